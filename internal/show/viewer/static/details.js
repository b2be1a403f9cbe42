// Details of a path of agents: the source of the last move's handler, and the value of one field at each step.
import { $, element } from "./kit.js";

let watched = null; // the field that the user has clicked: { agent, field, title }
let valuesOf = null; // returns the value of such a field at each step of the path, with the moves that were undone

// showDetails adds the details to a page that has its path and its agents.
export function showDetails(handler, values) {
  valuesOf = values;
  showHandler(handler);
  showValues();
}

function showHandler(h) {
  document.body.classList.toggle("handler", Boolean(h));
  const chain = [];
  for (let f = h; f; f = f.Inner) chain.unshift(f);
  if (h) showFunction(chain[0], chain);
}

// showFunction shows a function of a chain: a handler, and those that wrap it.
function showFunction(h, chain) {
  $("stack").replaceChildren(...chain.map((f) => {
    // It is unknown which lines of a handler have run, so none is singled out.
    const range = f.Lines?.length > 1 ? `${f.First}–${f.First + f.Lines.length - 1}` : f.Line;
    const name = element("small", { title: f.File }, `${f.Function} ${f.File.split("/").pop()}:${range}`);
    if (chain.length === 1) return name;
    const button = element("button", { "aria-current": f === h && "true" }, name);
    button.onclick = () => showFunction(f, chain);
    return button;
  }));
  const lines = (h.Lines || []).map((line, i) => element("li", {}, element("i", {}, String(h.First + i)), element("code", {}, line)));
  $("source").replaceChildren(...(lines.length ? lines : [element("li", { class: "none" }, h.File + " could not be read")]));
  $("source").scrollTo(0, 0);
}

const isWatched = (e) => Boolean(watched) && e.dataset.agent === watched.agent && e.dataset.field === watched.field;

async function showValues() {
  for (const e of $("agents").querySelectorAll("[data-agent]")) e.ariaPressed = String(isWatched(e));
  for (const old of $("path").querySelectorAll(".value")) old.remove();
  if (!watched) return;
  const [asked, field] = [valuesOf, watched];
  const values = await asked(field).catch((e) => void ($("status").textContent = e.message));
  if (!values || asked !== valuesOf || field !== watched) return;
  $("path").querySelectorAll("li > button").forEach((button, n) => {
    const isNew = n > 0 && values[n] !== values[n - 1];
    button.append(element("small", { class: "value" }, field.title + " ", element(isNew ? "ins" : "code", {}, values[n] || "nothing")));
  });
}

function toggle(event) {
  const e = event.target.closest("[data-agent]");
  if (!e) return;
  event.preventDefault();
  watched = isWatched(e) ? null : { ...e.dataset, title: `${e.closest("article").ariaLabel}: ${e.dataset.field}` };
  showValues();
}

$("agents").onclick = toggle;
$("agents").onkeydown = (e) => {
  if (e.key === "Enter" || e.key === " ") toggle(e);
};
