// The story of a service: its steps, and for the selected one the source code and the data of the fakes.
import { $, element, reveal, scrollsPane } from "./kit.js";
import { markRow, showSequence } from "./drawings.js";

let story = null;
let selected = 0; // the number of the step; 0 is the start
let watched = null; // the row that the user has clicked: { fake, table, key }

// showStory fills the page, and selects the last step.
export function showStory(s) {
  story = s;
  document.body.classList.add("service");
  $("path").parentElement.after($("sequence").parentElement); // the drawing is wide, and follows the steps
  if (!story.Fakes.length) $("data").parentElement.style.display = "none";
  $("path").replaceChildren(...story.Steps.map(stepItem));
  $("command").textContent = story.Command;
  $("same").textContent = story.Command ? "To run only this path:" : "";
  if (story.Sequence) showSequence(story.Sequence);
  watched = null;
  select(story.Steps.length - 1);
}

export const selectedStep = () => story.Steps[selected];

function stepItem(step, i) {
  const timePassed = i > 0 && step.Time !== story.Steps[i - 1].Time;
  const button = element("button", { class: step.Fault && "fault" },
    element("i", {}, String(i)), element("b", {}, i ? step.Who : "start"), element("span", {}, step.What),
    element("small", {}, step.Site || (timePassed ? "at " + step.Time : "")));
  button.onclick = () => select(i);
  const log = (l) => element("samp", { title: "written by " + l.Who }, !l.Who || l.Who === step.Who ? l.Text : l.Who + ": " + l.Text);
  return element("li", {}, button, ...(step.Logs || []).map(log));
}

// select selects a step, and sends the event "step" with its number to the document.
export function select(n) {
  selected = Math.max(0, Math.min(n, story.Steps.length - 1));
  const items = [...$("path").children];
  items.forEach((item, i) => (item.firstChild.ariaCurrent = i === selected ? "step" : null));
  if ($("path").contains(document.activeElement)) items[selected].firstChild.focus({ preventScroll: true });
  reveal($("path"), items[selected]);
  $("previous").disabled = selected === 0;
  $("next").disabled = selected === items.length - 1;
  showSource(0);
  showData();
  if (story.Sequence) markRow(selected);
  document.dispatchEvent(new CustomEvent("step", { detail: selected }));
}

// showSource shows a frame of the step's stack. A step without a line keeps its job's last call in
// view, but marks nothing, because it is unknown which lines have run since.
function showSource(depth) {
  const step = selectedStep();
  const stack = (story.Steps.slice(0, selected + 1).findLast((s) => s.Stack && s.Who === step.Who) || {}).Stack || [];
  $("stack").replaceChildren(...stack.map((f, i) => {
    const button = element("button", { "aria-current": i === depth && "true", title: f.File }, f.Function.replace(/^\w+\./, ""), " ", element("small", {}, f.File.split("/").pop() + ":" + f.Line));
    button.onclick = () => showSource(i);
    return button;
  }));
  const frame = stack[depth];
  const lines = frame ? story.Sources[frame.File] : {};
  if (!frame || lines[frame.Line] === undefined) {
    $("source").replaceChildren(element("li", { class: "none" }, frame ? frame.File + " could not be read" : "This step is at no line of your code."));
    return;
  }
  let first = frame.Line;
  while (lines[first - 1] !== undefined) first--;
  const items = [];
  for (let n = first; lines[n] !== undefined; n++) {
    items.push(element("li", { class: n === frame.Line && Boolean(step.Stack) && "here" }, element("i", {}, String(n)), element("code", {}, lines[n])));
  }
  $("source").replaceChildren(...items);
  const here = items[frame.Line - first];
  $("source").scrollTo(0, here.offsetTop - $("source").offsetTop - $("source").clientHeight / 2);
}

function showData() {
  const [before, after] = [story.Steps[Math.max(selected - 1, 0)], selectedStep()];
  $("when").textContent = (selected ? "after step " + selected : "at the start") + (after.Time ? ", at " + after.Time : "");
  $("data").replaceChildren(...story.Fakes.map((name, f) => {
    const [old, now] = [story.Data[before.Data[f]], story.Data[after.Data[f]]];
    const gone = old.filter((t) => !now.some((other) => other.Name === t.Name)).map((t) => ({ ...t, Rows: [] }));
    const tables = [...now, ...gone].map((t) => table(f, t, old.find((other) => other.Name === t.Name)));
    return element("article", { class: old !== now && "moved", "aria-label": name }, element("h3", {}, name), element("div", {}, ...tables));
  }));
  const change = $("data").querySelector("ins, del");
  if (change) reveal($("data"), change.closest("table").offsetHeight < $("data").clientHeight ? change.closest("table") : change.closest("tr"));
}

// watchable returns a row of a table. A click on it shows its value at each step.
function watchable(row, ...cells) {
  const isWatched = () => JSON.stringify(row) === JSON.stringify(watched);
  const e = element("tr", { role: "button", tabindex: 0, title: "show its value at each step", "aria-pressed": String(isWatched()) }, ...cells);
  e.onclick = () => {
    watched = isWatched() ? null : row;
    for (const other of $("data").querySelectorAll("[aria-pressed]")) other.ariaPressed = String(other === e && Boolean(watched));
    showValues();
  };
  e.onkeydown = (event) => { if (event.key === "Enter") e.onclick(); };
  return e;
}

function showValues() {
  for (const old of $("path").querySelectorAll(".value")) old.remove();
  if (!watched) return;
  const { fake, table, key } = watched;
  const rows = story.Steps.map((step) => keyed(story.Data[step.Data[fake]].find((t) => t.Name === table)).get(key));
  const values = rows.map((row) => (row ? row.slice(1).join(", ") || "present" : "nothing"));
  const title = `${story.Fakes[fake]}: ${rows.find(Boolean)[0].trim()} `;
  $("path").querySelectorAll("li > button").forEach((step, n) => {
    step.append(element("small", { class: "value" }, title, element(n > 0 && values[n] !== values[n - 1] ? "ins" : "code", {}, values[n])));
  });
}

// keyed returns the rows of a table by their first cells, with a count for equal ones.
function keyed(t) {
  const rows = new Map();
  for (const row of (t && t.Rows) || []) {
    let n = 0;
    while (rows.has(n + " " + row[0])) n++;
    rows.set(n + " " + row[0], row);
  }
  return rows;
}

// table returns a table in which new, changed and removed cells are marked.
function table(fake, t, old) {
  const [was, is] = [keyed(old), keyed(t)];
  const columns = t.Columns || (old && old.Columns) || [""];
  const cell = (of, row, name, i) => row[of.Columns && of !== t ? of.Columns.indexOf(name) : i] ?? "";
  const rows = [...new Set([...is.keys(), ...was.keys()])].map((key) => watchable({ fake, table: t.Name, key }, ...columns.map((name, i) => {
    const [a, b] = [was.has(key) ? cell(old, was.get(key), name, i) : "", is.has(key) ? cell(t, is.get(key), name, i) : ""];
    return a === b ? element("td", {}, b) : element("td", {}, a && element("del", {}, a), a && b && " ", b && element("ins", {}, b));
  })));
  const note = t.More ? `${t.More} more rows` : rows.length ? "" : "empty";
  const named = rows.length > 0 && columns.some((name) => name && name !== "value");
  return element("table", {}, t.Name && element("caption", {}, t.Name),
    named ? element("tr", {}, ...columns.map((name) => element("th", { scope: "col" }, name))) : "", ...rows,
    note && element("tr", {}, element("td", { class: "none", colspan: columns.length }, note)));
}

$("previous").onclick = () => select(selected - 1);
$("next").onclick = () => select(selected + 1);
document.addEventListener("keydown", (e) => {
  const step = { ArrowUp: -1, ArrowDown: 1 }[e.key];
  if (!story || !step || scrollsPane(e) || $("setting").open || e.target.closest("#moves, select") || e.ctrlKey || e.metaKey || e.altKey) return;
  e.preventDefault();
  select(selected + step);
});
