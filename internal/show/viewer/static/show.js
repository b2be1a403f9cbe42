// The state on the page.
import { $, element, reveal } from "./kit.js";
import { showStory } from "./story.js";

// keys are the shortcuts of the moves, in order. v, e, r and s have other functions.
export const keys = "123456789abcdfghijklmnopqtuwxyz";

const list = (id, items, none) => $(id).replaceChildren(...(items.length ? items : [element("li", { class: "none" }, none)]));

// show fills the page. Its buttons call make for a possible move, and jump for a position on the
// path. fullPath also has the moves that were undone.
export function show(state, position, fullPath, make, jump) {
  const focused = document.activeElement;
  const from = ["moves", "path"].find((id) => $(id).contains(focused));

  document.title = "caulk: " + state.Title;
  const labelled = !state.Story && (state.Agents || []).some((a) => a.Label); // else the label repeats what the agents show
  document.body.classList.toggle("unlabelled", !labelled && !state.Story && Boolean(state.Agents));
  $("label").textContent = labelled ? state.Label : "";
  $("command").textContent = state.Command;
  $("count").textContent = state.Moves.length || "";
  list("moves", state.Moves.map((m, i) => moveItem(m, i, labelled, make)), "none: nothing more can happen here");
  if (state.Story) showStory(state.Story);
  else list("path", pathItems(state, labelled, position, fullPath, jump));
  const here = $("path").querySelector("[aria-current]");
  reveal($("path"), here);
  $("moves").scrollTop = 0;
  showAgents(state);
  showNetwork(state.Network || []);
  list("properties", (state.Properties || []).map((p) =>
    element("li", { class: p.Is, title: p.Kind + (p.Doc ? ": " + p.Doc : "") }, element("b", {}, p.Name), " ", element("span", {}, p.Here))), "none");

  $("undo").disabled = $("again").disabled = position.path.length === 0;
  $("redo").disabled = position.path.length === fullPath.length;
  const starts = state.Starts || [];
  $("startbox").hidden = starts.length < 2;
  $("start").replaceChildren(...starts.map((s, i) => element("option", { value: i }, i + ": " + (s || "as it is"))));
  $("start").value = position.start;

  // If the focused button is gone or disabled, the focus moves to a similar one.
  if (from === "path") here.focus({ preventScroll: true });
  else if (from || focused.disabled) ($("moves").querySelector("button") || $("violation")).focus({ preventScroll: true });
}

// moveItem shows the label of the next state or, if states have no labels, what the move changes.
function moveItem(m, i, labelled, make) {
  const kind = [m.Fault && "fault", m.Idle && "idle", m.Wrong && "wrong"].filter(Boolean).join(" ");
  const button = element("button", { class: kind, title: m.Body || m.Label, "aria-keyshortcuts": keys[i] },
    element("kbd", { "aria-hidden": "true" }, keys[i] || ""),
    element("span", {}, m.Text + (m.Ambiguous ? " " + m.Body : "")),
    element("small", {}, m.Idle ? "no change" : (m.Wrong ? "✗ " : "") + (m.Leads ? (labelled ? m.Leads : m.Changes) : "panics")));
  button.onclick = () => make(m);
  return element("li", {}, button);
}

export function pathItems(state, labelled, position, fullPath, jump) {
  const loop = position.run && position.run.LoopFrom;
  return [{ Text: "the start" }, ...fullPath].map((m, i) => {
    const again = Number.isInteger(loop) && i > loop;
    const button = element("button", { "aria-current": i === position.path.length && "step", class: (m.Fault || m.Unusual ? "fault " : "") + (again ? "again" : ""), title: again ? "repeats for ever" : m.Label },
      element("i", {}, String(i)), element("span", {}, m.Text, m.Remark ? " " + m.Remark : ""), element("small", { title: m.Changes ?? "" }, i ? m.Changes : labelled ? state.Begins : ""));
    if (m.Fix) button.append(element("small", { class: "fix" }, "the fix changes this move: " + m.Fix));
    button.onclick = () => jump(i);
    return element("li", { class: i > position.path.length && "ahead" }, button);
  });
}

export function showAgents(state) {
  const cards = (state.Agents || []).map((a) =>
    element("article", { class: (a.Moved ? "moved " : "") + (a.Wrong ? "wrong" : ""), "aria-label": a.Name },
      element("h3", {}, String(a.ID), " ", element("span", {}, a.Kind), " ", element("code", {}, a.Label), a.Crashed ? " crashed" : ""),
      ...(a.Late || []).map((text) => element("p", { class: "late" }, text)),
      element("dl", {}, ...a.Fields.map((f) => field(f, a.ID)))));
  if (state.Observer) cards.push(element("article", { class: "observer", "aria-label": "observer" }, element("h3", {}, element("span", {}, "Observer")), element("dl", {}, ...state.Observer.map((f) => field(f)))));
  $("agents").replaceChildren(...cards);
  reveal($("agents"), $("agents").querySelector(".moved"));
}

// field returns a name and a value, after the crossed-out old value. The field of an agent is a button for details.js.
function field(f, agent) {
  const value = element("dd", {}, f.Was ? element("del", {}, f.Was) : "", f.Was ? " " : "", element(f.Changed ? "ins" : "span", {}, f.Value));
  const button = agent && { role: "button", tabindex: 0, title: "show its value at each step", "data-agent": agent, "data-field": f.Name };
  return element("div", { class: f.Changed && "changed", ...button }, f.Name ? element("dt", {}, f.Name) : "", value);
}

export function showNetwork(messages) {
  $("flying").textContent = messages.reduce((n, m) => n + m.Copies, 0) || "";
  list("network", messages.map((m) =>
    element("li", { title: m.Body, class: m.New && "new" }, m.Text, m.Copies > 1 ? " × " + m.Copies : "",
      m.Remark ? element("span", { class: "late" }, ` (${m.Remark})`) : "", m.New ? element("span", { class: "unseen" }, " new") : "")), "no message");
}

// lastMove describes the last move in a sentence, for screen readers.
export function lastMove(state) {
  const last = state.Path[state.Path.length - 1];
  if (!last) return state.Label ? "the start: " + state.Label : "";
  const moved = (state.Agents || []).find((a) => a.Moved);
  const changed = moved ? moved.Fields.filter((f) => f.Changed).map((f) => f.Name.split(".").pop()) : [];
  const names = changed.filter(Boolean).join(", ");
  return last.Text + (changed.length ? ` changes ${names && names + " of "}${moved.Name}` : " changes no agent") +
    (state.Moves.length ? "" : "; nothing more can happen");
}
