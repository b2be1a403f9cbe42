// The calls of a history that is not linearizable, as porcupine sees them: the longest order in which they can take effect, and the
// calls that cannot come next.
import { element } from "./kit.js";

// callItems returns an item for each call, for the lane of the clients. x gives the place of a step.
export function callItems({ Calls, Order, Marks }, x) {
  const places = new Map();
  let effect = 0;
  Order.forEach((i, place) => {
    effect = Math.max(effect, x(Calls[i].Begin)); // the earliest moment that keeps the order
    places.set(i, { number: place + 1, effect });
  });
  return Calls.map((call, i) => {
    const isAnswered = call.End >= 0;
    const place = places.get(i);
    const from = x(call.Begin);
    const to = x(isAnswered ? call.End : Marks.length - 1);
    const content = [`client ${i + 1}: `, element("b", {}, call.What, isAnswered ? " → " + call.Result : ""), isAnswered ? "" : ", no answer"];
    if (place) content.push(element("em", {}, `${ordinal(place.number)} in the order, leaves ${call.State}`));
    if (call.Expected) content.push(element("em", {}, `✗ cannot come next: it would get ${call.Expected}`));
    const kind = call.Expected ? "misfit" : place ? "ordered" : "unordered";
    return { step: isAnswered ? call.End : call.Begin, kind: "client " + kind, from, to, isOpen: !isAnswered, content, place, isVital: true };
  });
}

const suffixes = { one: "st", two: "nd", few: "rd", other: "th" };
const ordinals = new Intl.PluralRules("en", { type: "ordinal" });
const ordinal = (n) => n + suffixes[ordinals.select(n)];

// orderLines returns the line through the moments at which the calls take effect, and one from its end to each call that cannot come
// next. The items have been placed.
export function orderLines(items) {
  const order = items.filter((item) => item.place).sort((a, b) => a.place.number - b.place.number);
  const points = order.map((item) => [item.place.effect, item.top + 3]);
  const last = points.at(-1);
  const misfits = last ? items.filter((item) => item.kind.endsWith("misfit")) : [];
  return [
    { kind: "order", points },
    ...misfits.map((item) => ({ kind: "order misfit", points: [last, [Math.max(last[0], item.from), item.top + 3]] })),
  ];
}
