// The dialog for the algorithm and its flags. Its controls produce flags of the command line.
import { $, element, get } from "./kit.js";

let algorithms = [];
let chosen = null; // the algorithm in the dialog
let begin = null;

// load gets the algorithms, and returns the initial flags. When the user selects a setting, the
// dialog calls start(flags, bug), which resolves to the reason if the setting is refused.
export async function load(start) {
  const answer = await get("algorithms");
  algorithms = answer.algorithms;
  begin = start;
  return answer.flags;
}

// about describes the algorithm and its bug at the top of the page.
export function about(flags) {
  const { algo, rest } = split(flags);
  const a = algorithms.find((a) => a.Name === algo);
  $("algo").textContent = algo;
  $("flags").textContent = rest;
  const shown = a && (!a.BugFlags || rest.includes(a.BugFlags));
  if (!a || !a.Bug) $("about").replaceChildren(a ? a.Summary : "");
  else if (shown) $("about").replaceChildren(element("b", {}, "Its bug:"), " " + a.Bug);
  else $("about").replaceChildren(bugButton(a), ` with ${a.BugFlags}: ${a.Bug}`);
}

function bugButton(a) {
  const button = element("button", { type: "button", class: "bug", title: a.BugFlags }, "Show the bug");
  button.onclick = () => {
    $("setting").close();
    begin(`--algo ${quote(a.Name)} ${a.BugFlags}`.trim(), true);
  };
  return button;
}

// split separates the algorithm from the other flags.
function split(flags) {
  const [, before, algo, after] = flags.match(/^(.*?)--algo[ =]((?:'[^']*'|\\.|[^\s'])+)(.*)$/) || [null, "", "", flags];
  return { algo: unquote(algo), rest: (before + after).trim() };
}

// choose opens the dialog with a setting.
export function choose(flags) {
  const { algo, rest } = split(flags);
  $("filter").value = "";
  list();
  pick(algorithms.find((a) => a.Name === algo) || algorithms[0], rest);
  $("setting").showModal();
  $("algorithms").querySelector("[aria-current]")?.scrollIntoView({ block: "center" });
  $("filter").focus();
}

function list() {
  const words = $("filter").value.toLowerCase().split(/\s+/);
  const found = algorithms.filter((a) => words.every((w) => `${a.Name} ${a.Summary} ${a.Bug} ${a.Source}`.toLowerCase().includes(w)));
  $("algorithms").replaceChildren(...found.map((a) => {
    const button = element("button", { type: "button", "aria-current": a === chosen && "true" }, element("b", {}, a.Name), a.Bug ? element("i", { title: a.Bug }, "has a bug") : "", element("small", {}, a.Summary));
    button.onclick = () => pick(a, "");
    return element("li", {}, button);
  }));
}

// pick shows an algorithm in the dialog, and sets the controls from flags.
function pick(a, flags) {
  chosen = a;
  $("refusal").textContent = "";
  for (const button of $("algorithms").querySelectorAll("button")) button.ariaCurrent = button.firstChild.textContent === a.Name ? "true" : null;
  const twins = algorithms.filter((t) => (a.Twins || []).includes(t.Name)).map((twin) => {
    const button = element("button", { type: "button", class: "twin" }, twin.Name);
    button.onclick = () => pick(twin, "");
    return button;
  });
  const doc = element("details", {}, element("summary", {}, "What it is"));
  doc.ontoggle = async () => {
    if (doc.children.length > 1) return;
    const text = await get("doc/" + encodeURIComponent(a.Name));
    doc.append(...paragraphs(String(text)), element("p", {}, a.Source));
  };
  $("described").replaceChildren(
    element("h2", { id: "h-setting" }, a.Name, " ", element("span", {}, a.Summary)),
    a.Bug ? element("p", { class: "callout" }, bugButton(a), " ", a.Bug) : "",
    doc,
    twins.length ? element("p", {}, "Compare ", ...twins) : "");
  $("controls").replaceChildren(...controls(a).map(([title, rows]) =>
    element("fieldset", {}, element("legend", {}, title), ...rows)));
  fill(a.Usual);
  for (const i of inputs()) i.dataset.usual = valueOf(i);
  fill(flags);
}

// paragraphs formats a text whose lines are broken for a terminal.
const paragraphs = (text) => text.split(/\n\n+/).map((p) => (/^ {2}/m.test(p) ? element("pre", {}, p) : element("p", {}, p.replace(/\n/g, " "))));

// controls returns a control for each flag of the system and its faults. A default value needs
// no flag.
function controls(a) {
  const row = (label, control, hint) => element("label", {}, element("span", {}, label), control, hint ? element("small", {}, hint) : "");
  const text = (name, label, placeholder) => row(label, element("input", { name, placeholder, spellcheck: "false", autocapitalize: "off", autocomplete: "off" }));
  const number = (name, label, more, hint) => row(label, element("input", { type: "number", min: 0, name, ...more }), hint);
  const most = (name, label = "at most", placeholder = "any") => number("--max-" + name, label, { placeholder });

  const agents = a.Agents ? [number("--agents", "agents", { min: Math.max(a.MinAgents, 1), max: 1000 })] : [];
  const params = (a.Params || []).map((p) => number("--param " + p.Name, p.Name, { min: p.Min, max: p.Max }, `${p.Doc} (${p.Min} to ${p.Max})`));
  const network = element("select", { name: "--network" }, ...["bag", "set", "fifo", "tcp"].map((n) => element("option", {}, n)));
  return [
    ["System", [...agents, ...params, text("--start", "started with", "1=x 2=y")]],
    ["Network", [row("network", network, "bag: once, in any order; set: again and again; fifo: in order; tcp: in order, but can be lost with the connection"),
      row("loses messages", element("input", { type: "checkbox", name: "--lossy" })),
      most("drops", "losses at most"), most("duplicates", "duplicates at most", "none"), most("disconnects", "broken connections at most", "none"),
      most("partitions", "partitions at most", "none")]],
    ["Faults", [text("--wipe", "may lose everything", "1,3, a role or all"), most("wipes"), text("--restart", "may restart", "1,3, a role or all"), most("restarts"),
      row("restarts take time", element("input", { type: "checkbox", name: "--slow-restarts" }), "the agent is down for a while"),
      text("--crash", "may crash for good", "1,3 or all"), most("crashes"), most("power-failures", "power failures at most", "none"),
      most("timeouts", "timeouts at most"),
      row("timers expire last", element("input", { type: "checkbox", name: "--timers-last" }), "only when no message can be delivered")]],
    ["More", [text("", "further flags of explore", "--faults")]],
  ];
}

const inputs = () => [...$("controls").querySelectorAll("input, select")];

// fill sets the controls from flags. The last control takes the flags without their own.
function fill(flags) {
  for (const i of inputs()) put(i, i.dataset.usual || "");
  const starts = [], rest = [];
  const words = flags.match(/(?:'[^']*'|\\.|[^\s'])+/g) || [];
  while (words.length) {
    const [word, value] = words[0].startsWith("--") && words[0].includes("=") ? words.shift().split(/=(.*)/s) : [words.shift()];
    const next = () => unquote(value ?? (words.length && !words[0].startsWith("--") ? words.shift() : ""));
    const of = (name) => inputs().find((i) => i.name === name);
    if (word === "--start") starts.push(next());
    else if (word === "--without" && of("--" + (value ?? words[0]))) put(of("--" + next()), "");
    else if (of(word)?.type === "checkbox") put(of(word), "on");
    else if (word === "--param") {
      const [key, v] = next().split("=");
      if (of("--param " + key)) put(of("--param " + key), v);
      else rest.push(word, quote(key + "=" + v));
    } else if (word.startsWith("--") && of(word)) put(of(word), next());
    else rest.push(value === undefined ? word : word + "=" + value);
  }
  if (starts.length) put(inputs().find((i) => i.name === "--start"), starts.join(" "));
  put(inputs().at(-1), rest.join(" "));
}

function put(input, value) {
  if (input.type === "checkbox") input.checked = value === "on";
  else input.value = value;
}

const valueOf = (input) => (input.type === "checkbox" ? (input.checked ? "on" : "") : input.value.trim());

// An empty size has the default of the algorithm.
const isSize = (input) => input.name === "--agents" || input.name.startsWith("--param ");

// selectedFlags returns the flags for the values of the controls.
function selectedFlags() {
  const flags = ["--algo", quote(chosen.Name)];
  for (const i of inputs()) {
    const value = valueOf(i) || (i.name === "--max-timeouts" && i.dataset.usual ? "unlimited" : ""); // the empty field says "any"
    if (value === i.dataset.usual || value === "" && isSize(i)) continue;
    if (i.name === "") flags.push(value);
    else if (value === "") flags.push("--without", i.name.slice("--".length));
    else if (i.type === "checkbox") flags.push(i.name);
    else if (i.name === "--start") for (const s of value.split(/\s+(?=\d+=)/)) flags.push(i.name, quote(s));
    else if (i.name.startsWith("--param ")) flags.push("--param", quote(i.name.slice("--param ".length) + "=" + value));
    else flags.push(i.name, quote(value));
  }
  return flags.join(" ");
}

const quote = (s) => (/^[\w=.,:@%+\/-]+$/.test(s) ? s : `'${s.replaceAll("'", "'\\''")}'`);
const unquote = (word) => word.replace(/'([^']*)'|\\(.)/g, (_, quoted, escaped) => quoted ?? escaped);

$("filter").oninput = list;
$("filter").onkeydown = (e) => {
  const first = $("algorithms").querySelector("button");
  if (e.key === "Enter" && first) { e.preventDefault(); first.click(); $("begin").focus(); }
};
$("close").onclick = () => $("setting").close();
$("form").onsubmit = async (e) => {
  e.preventDefault(); // the dialog keeps its input until the setting is accepted
  const refusal = await begin(selectedFlags());
  $("refusal").textContent = refusal;
  if (!refusal) $("setting").close();
};
