// The timeline of a cluster: a lane for each node, with a dot for each step, bars for what lasts, and arrows for messages.
import { $, element } from "./kit.js";
import { select } from "./story.js";
import { isMessage, newAxis, seconds } from "./axis.js";
import { callItems, orderLines } from "./calls.js";

// Lengths in pixels.
const rail = 11; // from the top of a lane to its dots
const firstRow = 19; // and to its first labels
const lastRow = 130; // a label below this would crowd out other lanes, so only a vital one goes there
const margin = 14; // around the axis
const lastLabel = 210; // after it
const narrowest = 7; // a unit of the axis

const legend = { call: "an action runs", down: "down", paused: "paused", link: "network fault", disk: "disk fault" };

let selected = 0;

// showTimeline adds the timeline to the page. steps has the text of each of its marks.
export function showTimeline(timeline, lanes, steps) {
  const axis = newAxis(timeline);
  const box = element("div", { id: "timeline", tabindex: 0, role: "region", "aria-label": "timeline of the nodes" });
  let zoom = 1;
  const redraw = () => {
    const names = 64;
    const whole = Math.max(1, box.clientWidth - names - 2 * margin - lastLabel) / (axis.length || 1); // the unit that shows all
    const usual = Math.max(narrowest, whole);
    zoom = Math.max(whole / usual, Math.min(zoom, 64));
    const unit = zoom * usual;
    const scale = { step: (i) => margin + unit * axis.steps[i], time: (at) => margin + unit * axis.times.get(at), end: (bar) => margin + unit * axis.end(bar) };
    draw(box, { timeline, lanes, steps, scale, axis, width: Math.floor(2 * margin + unit * axis.length + lastLabel) });
    markSelected();
  };
  const zoomButton = (name, factor) => {
    const button = element("button", {}, name);
    button.onclick = () => {
      zoom *= factor;
      redraw();
    };
    return button;
  };
  const kinds = Object.keys(legend).filter((kind) => timeline.Bars.some((b) => b.Kind === kind));
  const heading = element("h2", { id: "h-timeline" }, "Timeline", element("small", {}, "simulated time, with long gaps shortened"),
    ...kinds.map((kind) => element("small", { class: "key " + kind }, legend[kind])),
    timeline.Bars.some((b) => b.IsOpen) ? element("small", { class: "key open" }, "has not finished") : "",
    timeline.Marks.some(isMessage) ? element("small", {}, "↘ message, dashed if lost") : "",
    timeline.Order.length ? element("small", { class: "key ordered" }, "the longest order of calls that the specification allows") : "",
    element("span", { id: "zoom" }, zoomButton("Zoom out", 1 / 2), zoomButton("Zoom in", 2)));
  document.querySelector("main").before(element("section", { class: "timeline", "aria-labelledby": "h-timeline" }, heading, box));
  redraw();
  addEventListener("resize", redraw);
  document.addEventListener("step", (e) => {
    selected = e.detail;
    markSelected();
  });
}

function markSelected() {
  const box = $("timeline");
  for (const e of box.querySelectorAll("[data-step]")) e.ariaCurrent = Number(e.dataset.step) === selected ? "step" : null;
  const dot = box.querySelector(".dot[aria-current]");
  const isInView = !dot || (dot.offsetLeft > box.scrollLeft && dot.offsetLeft < box.scrollLeft + box.clientWidth - lastLabel);
  if (!isInView) box.scrollLeft = dot.offsetLeft - box.clientWidth / 2;
}

function draw(box, view) {
  const { timeline, lanes, scale, width } = view;
  const sheet = element("div", { class: "sheet" }, ticks(view));
  box.replaceChildren(sheet);
  const tracks = [];
  const addLane = (name, items) => {
    const track = element("div", { class: "track", style: `width:${width}px` });
    sheet.append(element("div", { class: "lane", role: "group", "aria-label": name }, element("h3", {}, name), track));
    placeLabels(track, items, view);
    return track;
  };
  lanes.forEach((name, lane) => {
    const track = addLane(name, stepItems(view, lane));
    track.prepend(...washes(view, lane));
    track.append(...dots(view, lane));
    tracks.push(track);
  });
  if (timeline.Calls.length) {
    const items = callItems(timeline, scale.step);
    addLane("clients", items).append(picture(orderLines(items)));
  }
  const y = (lane) => tracks[lane].parentElement.offsetTop - tracks[0].parentElement.offsetTop + rail;
  const arrows = timeline.Marks.flatMap((m, i) => {
    const points = isMessage(m) && [[scale.time(m.Sent), y(m.From)], [scale.step(i), y(m.Lane)]];
    return points ? [{ kind: "arrow " + m.Kind, points }] : [];
  });
  tracks[0].append(picture(arrows));
}

// ticks returns the times of as many moments as there is room for, first those of faults.
function ticks({ timeline, scale, width }) {
  const tickWidth = 68;
  const all = timeline.Marks.map((m, i) => ({ at: m.At, x: scale.step(i), isFault: m.Kind === "fault" }));
  const chosen = [];
  for (const tick of [all.at(-1), ...all.filter((t) => t.isFault), { at: 0, x: scale.time(0) }, ...all]) {
    if (chosen.every((other) => Math.abs(other.x - tick.x) > tickWidth)) chosen.push(tick);
  }
  return element("div", { class: "lane ticks" }, element("h3"),
    element("div", { class: "track", style: `width:${width}px` }, ...chosen.map((t) => element("small", { style: `left:${t.x}px` }, seconds(t.at)))));
}

// stepItems returns the labels of a lane, with their bars. The more a kind says about the cause, the earlier it comes.
function stepItems({ timeline, steps, scale }, lane) {
  const ofClients = new Set(timeline.Calls.flatMap((c) => [c.Begin, c.End])); // they have a lane of their own
  const bars = new Map(timeline.Bars.filter((b) => b.Lane === lane).map((b) => [b.Step, b]));
  const items = timeline.Marks.flatMap((m, step) => {
    const bar = bars.get(step);
    const hasLabel = m.Lane === lane && !m.IsMinor && !ofClients.has(step);
    if (!bar && !hasLabel) return [];
    const text = m.Lane === lane ? steps[step].What : "is cut off, together with " + steps[step].Who;
    const isVital = m.Kind === "fault" || m.Kind === "violation" || (bar && bar.Kind !== "call");
    return [{
      step, kind: `${m.Kind} ${bar?.Kind ?? ""}`, from: scale.step(step), to: bar && scale.end(bar), isOpen: bar?.IsOpen, isVital,
      rank: isVital ? 0 : ["note", "action"].indexOf(m.Kind) + 1 || 3,
      content: [element("i", {}, String(step + 1)), text],
    }];
  });
  return items.sort((a, b) => a.rank - b.rank);
}

// placeLabels puts each item into the highest free place of a track, and notes that in its top.
function placeLabels(track, items, { width }) {
  const labels = items.map((item) => stepButton(item.step, { class: "label " + item.kind }, ...item.content));
  track.append(...labels);
  const sizes = labels.map((label) => [label.offsetWidth + 1, label.offsetHeight]); // before any change, so that the browser lays out once
  const taken = [];
  items.forEach((item, i) => {
    const barHeight = item.to === undefined ? 0 : 7;
    const [labelWidth, height] = [sizes[i][0], sizes[i][1] + barHeight + 2];
    const left = Math.max(0, Math.min(item.from, width - labelWidth - 2));
    const right = Math.max(left + labelWidth + 3, item.to ?? 0);
    const inTheWay = taken.filter((t) => t.left < right && left < t.right).sort((a, b) => a.top - b.top);
    const top = inTheWay.reduce((y, t) => (t.top < y + height && y < t.bottom ? t.bottom : y), firstRow);
    if (top > lastRow && !item.isVital) {
      labels[i].remove();
      return;
    }
    item.top = top;
    taken.push({ left, right, top, bottom: top + height });
    labels[i].style = `left:${left}px;top:${top + barHeight}px;width:${labelWidth}px`;
    labels[i].title = labels[i].textContent;
    track.append(element("span", { class: "stem " + item.kind, style: `left:${item.from}px;top:${rail}px;height:${top - rail + barHeight}px` }));
    if (barHeight) {
      const style = `left:${item.from}px;top:${top}px;width:${item.to - item.from}px`;
      track.append(element("span", { class: `bar ${item.kind}${item.isOpen ? " open" : ""}`, style }));
    }
  });
  track.style.height = taken.reduce((height, t) => Math.max(height, t.bottom), firstRow + 4) + 2 + "px";
}

// washes colour a whole lane while it has a fault.
function washes({ timeline, scale }, lane) {
  return timeline.Bars.filter((b) => b.Lane === lane && b.Kind !== "call").map((b) =>
    element("span", { class: "wash " + b.Kind, style: `left:${scale.step(b.Step)}px;width:${scale.end(b) - scale.step(b.Step)}px` }));
}

function dots({ timeline, steps, scale }, lane) {
  return timeline.Marks.flatMap((m, i) => {
    const title = `${i + 1}  ${seconds(m.At)}  ${steps[i].What}`;
    return m.Lane === lane ? [stepButton(i, { class: "dot " + m.Kind, style: `left:${scale.step(i)}px;top:${rail}px`, title })] : [];
  });
}

// stepButton returns a button that selects a step. The keyboard reaches the steps in their list.
function stepButton(step, attributes, ...content) {
  const button = element("button", { ...attributes, "data-step": step + 1, tabindex: -1 }, ...content);
  button.onclick = () => select(step + 1);
  return button;
}

// picture returns lines through points, in the coordinates of a track.
function picture(lines) {
  const shape = (name, attributes, ...content) => {
    const e = document.createElementNS("http://www.w3.org/2000/svg", name);
    for (const [key, value] of Object.entries(attributes)) e.setAttribute(key, value);
    e.append(...content);
    return e;
  };
  const marker = (id, refX, form) => shape("marker", { id, viewBox: "0 0 10 10", refX, refY: 5, markerWidth: 9, markerHeight: 9, markerUnits: "userSpaceOnUse", orient: "auto" }, form);
  return shape("svg", { "aria-hidden": true },
    marker("head", 14, shape("path", { d: "M0 1 10 5 0 9z" })), marker("effect", 5, shape("circle", { cx: 5, cy: 5, r: 5 })),
    ...lines.map((line) => shape("polyline", { class: line.kind, points: line.points.join(" ") })));
}
