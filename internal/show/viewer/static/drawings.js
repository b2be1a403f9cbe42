// The sequence diagram and the diagram of states, scaled to their boxes and scrolled to the
// current state.
import { $, ask, reveal } from "./kit.js";
import { link } from "./link.js";

const cache = new Map(); // of diagrams
const cacheSize = 40;
const shortPath = 6; // moves, which leave room for the diagram below them
const large = new Set(); // settings whose diagram is too large to be drawn whole
let drawn = null; // the diagram on the page
let pending = null; // cancels the current request

export function showSequence(svg) {
  $("sequence").innerHTML = svg || "";
  if (!svg) $("sequence").textContent = "The path is too long to draw.";
  const drawn = $("sequence").querySelector("svg");
  if (drawn) drawn.before(names(drawn));
  const arrow = $("sequence").querySelector(".last");
  if (arrow) {
    const message = arrow.cloneNode();
    message.setAttribute("class", "flying");
    arrow.after(message);
  }
  fit($("sequence"));
  $("sequence").scrollTop = $("sequence").scrollHeight; // to the last move
}

// names returns a copy of the boxes with the names in a sequence diagram, which stays in view.
function names(svg) {
  const copy = svg.cloneNode();
  for (const box of svg.querySelectorAll('rect[rx="5"]')) copy.append(box.cloneNode(), box.nextElementSibling.cloneNode(true));
  copy.setAttribute("class", "names");
  copy.setAttribute("viewBox", `0 0 ${svg.viewBox.baseVal.width} 40`);
  copy.setAttribute("preserveAspectRatio", "xMinYMin");
  copy.ariaHidden = "true";
  return copy;
}

// markRow highlights the row with a number in the sequence diagram, and scrolls to it.
export function markRow(n) {
  const svg = $("sequence").lastElementChild;
  const number = svg.querySelectorAll('text[opacity="0.6"]')[n];
  const band = svg.querySelector(".row") || svg.appendChild(document.createElementNS(svg.namespaceURI, "rect"));
  const attributes = { class: "row", x: 1, y: number.getAttribute("y") - 25, width: svg.viewBox.baseVal.width - 2, height: 36, rx: 4 };
  for (const [name, value] of Object.entries(attributes)) band.setAttribute(name, value);
  reveal($("sequence"), band);
  $("sequence").scrollBy(0, Math.min(0, band.getBoundingClientRect().top - $("sequence").firstChild.getBoundingClientRect().bottom));
}

// showDiagram draws the diagram that the user has chosen. Of a large diagram of labels, that is the part around a position.
// A click on a state goes there: by the way in the server's answer, or by find.
export async function showDiagram(position, state, go, find) {
  $("graph").onchange = () => showDiagram(position, state, go, find);
  if (pending) pending.abort();
  const { signal } = (pending = new AbortController());
  $("drawn").textContent = "";
  try {
    const d = await diagramOf(position, signal);
    if (signal.aborted) return;
    const visit = (label) => {
      const way = d.Ways?.[label] || (shown() === "path" && { Keep: Number(label.slice(1)) }); // box sN is the state after N moves
      return way ? go({ ...position, run: null, path: [...position.path.slice(0, way.Keep), ...(way.More || [])] }) : find("label", label);
    };
    if (d !== drawn) fillDiagram(d.SVG, visit);
    drawn = d;
    $("drawn").textContent = d.Part ? "around this state" : "";
    place(d.Part || (shown() !== "labels" && state.Path.length > shortPath));
    markDiagram([state.Begins, ...state.Path.map((m) => m.Leads)]);
  } catch (e) {
    if (signal.aborted) return;
    drawn = null;
    $("diagram").replaceChildren(e.message);
  }
}

// place puts the diagram below the path, unless the path needs its column: it is long, or belongs to a large system.
function place(needsColumn) {
  const [above, section] = [$(needsColumn ? "sequence" : "path").parentElement, $("diagram").parentElement];
  if (above.nextElementSibling !== section) above.after(section);
}

const diagramKey = (position) => position.flags + " " + position.start;

// diagramRequest returns what a request needs to say about the diagram.
export const diagramRequest = (position) => ({ Graph: $("graph").value, Part: large.has(diagramKey(position)) });

// shown returns the kind of the diagram on the page.
const shown = () => $("graph").value;

// diagramOf returns a diagram from the cache or from the server.
async function diagramOf(position, signal) {
  const key = $("graph").value + ($("graph").value === "roles" ? position.flags : link(position));
  if (cache.has(key)) return cache.get(key);
  $("drawn").textContent = "drawing …";
  const d = await ask("diagram", position, diagramRequest(position), signal);
  if (d.Part) large.add(diagramKey(position));
  cache.set(key, d);
  while (cache.size > cacheSize) cache.delete(cache.keys().next().value);
  return d;
}

// fillDiagram shows a diagram. A click on a state calls visit with the name of its box.
export function fillDiagram(svg, visit) {
  $("diagram").innerHTML = svg;
  for (const node of $("diagram").querySelectorAll(".node")) {
    const label = node.querySelector("title").textContent;
    squeeze(node);
    if (shown() === "roles") continue;
    node.setAttribute("tabindex", "0");
    node.setAttribute("role", "button");
    node.onclick = () => visit(label);
    node.onkeydown = (e) => { if (e.key === "Enter") visit(label); };
  }
}

// squeeze keeps the texts of a node within their cells: a font of this machine may be wider than the one that they were drawn for.
function squeeze(node) {
  let cell = null;
  for (const part of node.children) {
    if (part.tagName === "polygon") cell = part.getBBox();
    if (part.tagName !== "text" || !cell) continue;
    const room = part.getAttribute("text-anchor") === "start" ? cell.x + cell.width - part.getAttribute("x") - 3 : cell.width - 6;
    if (room <= 0 || part.getComputedTextLength() <= room) continue;
    part.setAttribute("textLength", room);
    part.setAttribute("lengthAdjust", "spacingAndGlyphs");
  }
}

// markDiagram highlights the path and its last state in the diagram, given the labels of its states.
export function markDiagram(labels) {
  const isPath = shown() === "path";
  const here = isPath ? "s" + (labels.length - 1) : labels.at(-1);
  const made = (text) => Number(/^\s*(\d+)\. /.exec(text.textContent)?.[1]) < labels.length; // a file also shows later moves
  $("diagram").parentElement.classList.toggle("labels", shown() === "labels");
  for (const node of $("diagram").querySelectorAll(".node")) {
    const label = node.querySelector("title").textContent;
    node.classList.toggle("here", label === here);
    node.classList.toggle("passed", !isPath && labels.includes(label));
    node.ariaCurrent = label === here ? "true" : null;
  }
  for (const edge of $("diagram").querySelectorAll(".edge")) {
    edge.classList.toggle("passed", [...edge.querySelectorAll("text")].some(made));
  }
  fit($("diagram"));
}

// fit scales a drawing to its box, keeps it large enough to read, and scrolls to the current state.
function fit(box) {
  const svg = box.querySelector("svg:not(.names)");
  if (!svg || !box.clientWidth) return;
  const { width, height } = svg.viewBox.baseVal;
  const room = box.id === "sequence" ? box.clientWidth : box.offsetWidth; // only the sequence always keeps room for its scroll bar
  const wide = (room - 2) / width;
  const high = box.id === "diagram" ? (box.offsetHeight - 2) / height : 1;
  const least = box.id === "diagram" ? 0.8 : wide >= 0.58 ? wide : 0.68; // somewhat smaller letters are better than changes out of sight
  const scale = Math.min(box.closest(".large") ? 1.5 : 1.1, Math.max(Math.min(wide, high), least));
  for (const part of box.querySelectorAll("svg")) {
    part.setAttribute("width", Math.floor(width * scale));
    part.setAttribute("height", Math.ceil(part.viewBox.baseVal.height * scale));
  }
  const here = box.querySelector(".here");
  if (!here) return;
  const [a, b] = [here.getBoundingClientRect(), box.getBoundingClientRect()];
  const failed = $("status").classList.contains("bad"); // then the path matters more than what follows
  const across = failed ? a.right + 40 - b.right : a.left + a.width / 2 - b.left - b.width / 2;
  box.scrollBy(shown() === "path" ? 0 : across, a.top + a.height / 2 - b.top - b.height / 2);
}

const resized = new ResizeObserver((boxes) => boxes.forEach((b) => fit(b.target)));
for (const id of ["sequence", "diagram"]) resized.observe($(id), { box: "border-box" });

for (const button of document.querySelectorAll(".enlarge")) {
  button.onclick = () => {
    const large = button.closest("section").classList.toggle("large");
    button.setAttribute("aria-pressed", large);
    button.textContent = large ? "Back" : "Enlarge";
    button.focus();
  };
}
