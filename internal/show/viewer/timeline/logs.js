// The logs of a cluster: folded, complete, and between the steps at which they were written.
import { $, element } from "./kit.js";
import { seconds } from "./axis.js";

// linesInBlock is how many lines the browser lays out at once. It skips the blocks that are out of view.
const linesInBlock = 200;

// showLogs adds the logs to the page, if there are any.
export function showLogs({ Logs, Marks }, lanes, steps) {
  if (!Logs.length) return;
  const writers = [...new Set(Logs.map((l) => l.Lane))].sort((a, b) => a - b);
  const node = element("select", { id: "lognode", "aria-label": "show the logs of a node" },
    element("option", { value: "" }, "all nodes"), ...writers.map((lane) => element("option", { value: lane }, lanes[lane])));
  const text = element("input", { id: "logtext", type: "search", placeholder: "Filter by text", "aria-label": "filter the logs by text" });
  const count = element("small", { id: "logcount", role: "status" });
  const lines = element("div", { id: "loglines", tabindex: 0, role: "region", "aria-label": "lines of the logs" });
  const fold = element("details", { id: "logs" }, element("summary", {}, "Logs ", element("small", {}, plural(Logs.length))), element("p", {}, node, text, count), lines);
  document.querySelector("main").after(fold);

  let selected = 0;
  const scroll = () => {
    const heading = lines.querySelectorAll("h3")[selected - 1];
    lines.scrollTop = heading ? heading.offsetTop - lines.clientHeight / 2 : 0;
  };
  const width = Math.max(...lanes.map((name) => name.length));
  const line = (at, lane, what) => `${seconds(at).padStart(9)}  ${lanes[lane].padEnd(width)}  ${what}`;
  const fill = () => {
    const sought = text.value.toLowerCase();
    const shown = Logs.filter((l) => (node.value === "" || l.Lane === Number(node.value)) && l.Text.toLowerCase().includes(sought));
    count.textContent = plural(shown.length);
    const after = Map.groupBy(shown, (l) => l.After);
    const content = document.createDocumentFragment();
    for (let n = 0; n <= steps.length; n++) {
      const mark = Marks[n - 1];
      const isShown = mark && (shown.length === Logs.length || mark.Kind === "fault" || mark.Kind === "violation");
      if (mark) content.append(element("h3", { class: mark.Kind + (isShown ? "" : " omitted") }, line(mark.At, mark.Lane, `step ${n}: ${steps[n - 1].What}`)));
      const group = after.get(n) || [];
      for (let i = 0; i < group.length; i += linesInBlock) {
        const block = group.slice(i, i + linesInBlock).map((l) => line(l.At, l.Lane, l.Text));
        content.append(element("pre", { style: `contain-intrinsic-height:auto ${block.length}lh` }, block.join("\n")));
      }
    }
    lines.replaceChildren(content);
    scroll();
  };
  node.onchange = text.oninput = fill;
  fold.ontoggle = () => fold.open && fill();
  document.addEventListener("step", (e) => {
    selected = e.detail;
    scroll();
  });
}

const plural = (n) => n.toLocaleString("en") + (n === 1 ? " line" : " lines");
