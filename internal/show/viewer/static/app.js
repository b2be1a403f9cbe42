// The page of caulk serve. Its only state is the position that it shows, which its address
// contains; everything else comes from the server.
import { $, ask, element, get, scrollsPane } from "./kit.js";
import { link, readLink } from "./link.js";
import { keys, lastMove, show } from "./show.js";
import { diagramRequest, showDiagram, showSequence } from "./drawings.js";
import { showDetails } from "./details.js";
import { selectedStep } from "./story.js";
import { about, choose, load } from "./setting.js";

let position = { flags: "", start: 0, path: [] }; // what the page shows
let state = null; // the server's answer for it
let fullPath = []; // the moves of its path, and those that were undone
let fullRun = null; // the infinite run that fullPath shows, if any
let playing = null; // the last position that play showed
let pending = null; // the current request: { key, control }

function say(text, bad) {
  $("status").textContent = text;
  $("status").classList.toggle("bad", Boolean(bad));
}

const withCaveat = (text, caveat) => (caveat && !text.includes(caveat) ? `${text}; ${caveat}` : text);

// latest sends a request, and cancels the one before. It returns undefined if it is cancelled
// itself, if the same request is pending, and after an error, which it shows.
async function latest(what, where, extra) {
  const key = what + JSON.stringify(extra || "") + link(where);
  if (pending && pending.key === key) return;
  if (pending) pending.control.abort();
  const mine = (pending = { key, control: new AbortController() });
  try {
    const answer = await ask(what, where, extra, mine.control.signal);
    if (pending === mine) return answer;
  } catch (e) {
    if (pending === mine) say(e.message, true);
  } finally {
    if (pending === mine) pending = null;
  }
}

// go shows a position. The message says appears if the state has no failures.
async function go(next, says, caveat) {
  const answer = await latest("state", next);
  if (!answer) return false;
  const same = !state || location.hash === link(next); // no new entry in the browser's history
  state = answer;
  const undone = next.flags === position.flags && next.start === position.start && state.Path.every((m, i) => fullPath[i] && m.Label === fullPath[i].Label && m.Body === fullPath[i].Body);
  fullPath = [...state.Path, ...(undone ? fullPath.slice(state.Path.length) : [])];
  if (fullPath.length === state.Path.length) fullRun = next.run;
  state.Moves = [...state.Moves.filter((m) => !m.Idle), ...state.Moves.filter((m) => m.Idle)]; // moves that change nothing come last
  if (next.flags !== position.flags) $("others").hidden = true;
  position = { ...next, path: state.Path.map(named) };
  if (same) history.replaceState(null, "", link(position));
  else if (location.hash !== link(position)) history.pushState(null, "", link(position));
  show(state, position, fullPath, make, jump);
  about(position.flags);
  const wrong = state.Wrong || [];
  say(withCaveat(wrong.join("; ") || says || (state.Story ? "" : lastMove(state)), caveat), wrong.length > 0);
  if (!state.Story) {
    const whole = { ...position, run: null, path: fullPath.map(named) };
    showDetails(state.Handler, ({ agent, field }) => ask("history", whole, { Agent: Number(agent), Field: field }));
    showSequence(state.Sequence);
    showDiagram(position, state, go, find);
  }
  return true;
}

const named = (m) => ({ Label: m.Label, Body: m.Ambiguous ? m.Body : "" });
const make = (m) => go({ ...position, run: null, path: [...position.path, named(m)] });
const jump = (n) => go({ ...position, run: n === fullPath.length ? fullRun : null, path: fullPath.slice(0, n).map(named) });

async function find(to, label) {
  say("searching …");
  const a = await latest("find", position, { To: to, Label: label || "" });
  if (!a) return;
  if (!a.Path) return say(withCaveat(a.Says, a.Caveat));
  const others = a.Others || [];
  $("others").hidden = others.length === 0;
  $("others").replaceChildren(...others.map((o) => {
    const button = element("button", {}, o.Name, " ", element("small", {}, o.Path.length + " moves"));
    button.onclick = () => visit(o);
    return button;
  }));
  return visit(a, a.Says);
}

const visit = (found, says) => go({ flags: found.Flags || position.flags, start: found.Start, path: found.Path, run: found.Run, plain: found.AsPlainGo }, says, found.Caveat);

// play repeats the moves that were undone, or all from the start, one after another. It stops
// at the next call, or when the user does something else.
async function play() {
  if (playing) return (playing = null);
  if (!fullPath.length) await find("violation");
  $("play").textContent = "Pause";
  for (let n = position.path.length % fullPath.length; n <= fullPath.length; n++) {
    if (!(await jump(n))) break;
    playing = position;
    await new Promise((done) => setTimeout(done, 1500));
    if (playing !== position) break;
  }
  playing = null;
  $("play").textContent = "Play";
}

// begin shows the start state of a setting or, if bug is set, the nearest violation. It returns why the setting is refused, or "".
async function begin(flags, bug) {
  if (!(await go({ flags, start: 0, path: [] }))) return $("status").textContent;
  if (bug) await find("violation");
  return "";
}

function keep(name, type, content) {
  const a = element("a", { download: name, href: URL.createObjectURL(new Blob([content], { type })) });
  a.click();
  setTimeout(() => URL.revokeObjectURL(a.href), 1000);
}

async function download(what, expression) {
  if (what === "sequence") return keep("path.svg", "image/svg+xml", state.Sequence);
  try {
    const f = await ask("file", position, { As: what, Expr: expression || "", ...diagramRequest(position) });
    keep(f.Name, f.Type, f.Content);
  } catch (e) {
    const answer = e.noExpr && prompt(e.message, "[]model.Algorithm{algorithm()}");
    if (answer) return download(what, answer);
    say(e.message, true);
  }
}

async function fromAddress() {
  if (location.hash.length < 2) return false;
  try {
    return await go(readLink(location.hash));
  } catch (e) {
    say("the link is damaged: " + e.message, true);
    return false;
  }
}

const commands = {
  Backspace: () => position.path.length && jump(position.path.length - 1),
  redo: () => position.path.length < fullPath.length && jump(position.path.length + 1),
  Home: () => position.path.length && jump(0),
  v: () => find("violation"),
  e: () => find("end"),
  r: () => find("random"),
  s: () => choose(position.flags),
  play,
};
for (const [id, key] of Object.entries({ undo: "Backspace", redo: "redo", play: "play", again: "Home", violation: "v", end: "e", random: "r", choose: "s" })) {
  $(id).onclick = commands[key];
}
$("branch").onclick = () => jump(selectedStep().Moves);
$("start").onchange = () => go({ ...position, start: Number($("start").value), path: [], run: null });
$("download").onchange = (e) => { const what = e.target.value; e.target.value = ""; if (what) download(what); };
$("link").onclick = async () => {
  try {
    await navigator.clipboard.writeText(location.href);
    say("the link is copied");
  } catch {
    say("copy the address of this page: it contains the setting and the path");
  }
};
window.onpopstate = fromAddress;

document.onkeydown = (e) => {
  if (!state || scrollsPane(e) || $("setting").open || e.target.closest("input, select") || e.ctrlKey || e.metaKey || e.altKey) return;
  const move = state.Moves[keys.indexOf(e.key)];
  const step = { ArrowDown: 1, ArrowUp: -1 }[e.key];
  const large = document.querySelector(".large .enlarge");
  if (move) make(move);
  else if (commands[e.key]) commands[e.key]();
  else if (e.key === "Escape" && large) large.click();
  else if (step && e.target.closest(state.Story ? "#moves" : "#moves, #path")) moveFocus(step);
  else return;
  e.preventDefault();
};

// moveFocus moves the focus up or down in the list of moves, or in the path.
function moveFocus(step) {
  const all = [...document.activeElement.closest("ol").querySelectorAll("button")];
  all[(all.indexOf(document.activeElement) + step + all.length) % all.length].focus();
}

const flags = await load(begin);
if (!(await fromAddress())) {
  const problem = $("status").textContent;
  await go({ flags, start: 0, path: [] });
  const { saved, isTest } = await get("algorithms");
  if (problem) say(problem, true);
  else if (saved) await find("saved");
  else if (isTest) await find("violation");
}
