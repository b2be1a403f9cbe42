// The page of a path of agents as a file. It contains the path's story (see package story), and computes each state from that.
import { $, answers, element, reveal, scrollsPane } from "./kit.js";
import { pathItems, showAgents, showNetwork } from "./show.js";
import { showDetails } from "./details.js";
import { fillDiagram, markDiagram, markRow, showSequence } from "./drawings.js";

const { name, verdict, command, story, handlers, handlerOfStep, remarks, sequence, diagram, graph } = answers;
story.agents ||= [];
story.steps ||= [];
const steps = [story.start || {}, ...story.steps];
const last = steps.length - 1;
const labels = steps.map((step) => step.state);
const labelled = story.agents.some((a) => a.has_label);
let selected = last;
let playing = null;
document.body.classList.toggle("sources", Boolean(handlers?.some(Boolean)));

// states has for each step the state of the observer, and then that of each agent: { label, outage, fields }.
const states = [];
for (const step of steps) {
  const next = [...(states.at(-1) || [])];
  for (const update of step.updates || []) {
    const fields = new Map(next[update.agent]?.fields);
    for (const field of update.removed || []) fields.delete(field);
    for (const field of update.fields || []) fields.set(field.name || "", field);
    next[update.agent] = { ...update, fields };
  }
  states.push(next);
}

// fieldsOf returns the fields of an agent as showAgents wants them.
function fieldsOf(id) {
  const before = states[Math.max(selected - 1, 0)][id]?.fields;
  const fields = [...(states[selected][id]?.fields || [])];
  const showsZeros = fields.length <= 20; // the objects of a library can have hundreds
  return fields.flatMap(([Name, field]) => {
    const old = before?.get(Name);
    const Changed = old?.text !== field.text;
    return Changed || showsZeros || !field.zero ? [{ Name, Value: field.text, Changed, Was: Changed && old?.text }] : [];
  });
}

// undelivered returns the messages that have been sent, and have neither arrived nor been lost yet.
function undelivered() {
  const isPast = (n) => n > 0 && n <= selected;
  const shown = new Map();
  for (const m of story.messages || []) {
    const began = m.copied || m.sent;
    if (began > selected || [m.arrives, m.lost, m.gone].some(isPast)) continue;
    const Text = `${story.agents[m.from - 1].name} → ${story.agents[m.to - 1].name}: ${m.text}`;
    shown.set(Text, { Text, Copies: (shown.get(Text)?.Copies || 0) + 1, New: isPast(began) && began === selected });
  }
  return [...shown.values()];
}

// changesOf returns the changes of a step, and its hint.
function changesOf({ changes = [], hint }) {
  return [...changes, hint].filter(Boolean).join(", ");
}

function select(n) {
  selected = Math.max(0, Math.min(n, last));
  const items = [...$("path").children];
  items.forEach((item, i) => {
    item.classList.toggle("ahead", i > selected);
    item.firstChild.ariaCurrent = i === selected ? "step" : null;
  });
  if ($("path").contains(document.activeElement)) items[selected].firstChild.focus({ preventScroll: true });
  $("previous").disabled = selected === 0;
  $("next").disabled = selected === last;
  $("label").textContent = (labelled && labels[selected]) || "";
  const Agents = story.agents.map((a, i) => {
    const state = states[selected][i + 1];
    return { ID: i + 1, Name: a.name, Kind: a.role, Label: state?.outage || state?.label, Moved: steps[selected].agent === i + 1, Fields: fieldsOf(i + 1) };
  });
  showAgents({ Agents, Observer: states[selected][0] && fieldsOf(0) });
  showNetwork(undelivered());
  showDetails(handlers[handlerOfStep[selected]], async ({ agent, field }) => states.map((all) => all[agent]?.fields.get(field)?.text));
  reveal($("path"), items[selected]);
  if (sequence) markRow(selected);
  if (diagram) markDiagram(labels.slice(0, selected + 1));
}

// play shows the following steps, or all, one after another. It stops at the next call.
function play() {
  clearInterval(playing);
  playing = playing ? null : setInterval(() => (selected < last ? select(selected + 1) : play()), 1500);
  $("play").textContent = playing ? "Pause" : "Play";
  if (playing && selected === last) select(0);
}

document.title = "caulk: " + name;
document.body.classList.toggle("unlabelled", !labelled);
$("about").textContent = name;
$("status").textContent = verdict;
$("status").classList.toggle("bad", Boolean(story.end));
$("command").textContent = command;
$("command").parentElement.hidden = !command;
$("h-network").firstChild.textContent = "Not delivered ";
$("play").hidden = last === 0;
$("sequence").parentElement.hidden = !sequence;
$("diagram").parentElement.hidden = !diagram;

const path = story.steps.map((step, i) => ({
  Label: step.label, Text: `${step.who}: ${step.what}`, Changes: changesOf(step), Remark: remarks[i], Fix: step.fix, Fault: step.fault, Unusual: step.repeats || step.overtaken,
}));
$("path").replaceChildren(...pathItems({ Begins: labels[0] }, labelled, { path, run: { LoopFrom: story.loop_from } }, path, select));
if (story.end?.note) $("path").after(element("small", {}, story.end.note));
if (sequence) showSequence(sequence);
$("network").parentElement.after($("source").parentElement); // this column has no possible moves
if (diagram) {
  $("graph").value = graph;
  const stepOf = (box) => (graph === "path" ? Number(box.slice(1)) : labels.lastIndexOf(box)); // box sN is the state after N moves
  fillDiagram(diagram, (box) => stepOf(box) >= 0 && select(stepOf(box)));
}
const changedByFix = steps.findIndex((step) => step.fix);
select(changedByFix < 0 ? last : changedByFix);
if (last === 0 && !story.end) $("report").showPopover();

$("previous").onclick = () => select(selected - 1);
$("next").onclick = () => select(selected + 1);
$("play").onclick = play;
document.onkeydown = (e) => {
  const to = { ArrowUp: selected - 1, ArrowDown: selected + 1, Home: 0, End: last }[e.key];
  if (e.key === "Escape") document.querySelector(".large .enlarge")?.click();
  if (to === undefined || scrollsPane(e) || e.ctrlKey || e.metaKey || e.altKey) return;
  e.preventDefault();
  select(to);
};
