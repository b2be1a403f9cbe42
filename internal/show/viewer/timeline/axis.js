// The axis of time. It keeps the order of all moments, but not the scale: a millisecond can decide as much as a minute.

export const seconds = (at) => (at / 1e9).toFixed(4) + "s";

// room returns the distance of two moments that are so many nanoseconds apart.
const room = (gap) => (gap ? 0.3 + Math.log10(1 + gap / 1e6) : 0);

// newAxis returns the place of each step, of each time and of the end of each bar on a timeline, from 0 to length.
export function newAxis({ Marks, Bars }) {
  const others = [0, ...Bars.map((b) => b.End), ...Marks.filter(isMessage).map((m) => m.Sent)];
  const moments = [...Marks.map((m, step) => ({ at: m.At, step })), ...others.map((at) => ({ at }))].sort((a, b) => a.at - b.at);
  const axis = { length: 0, steps: [], times: new Map() };
  moments.forEach(({ at, step }, i) => {
    const previous = moments[i - 1];
    if (previous) axis.length += room(at - previous.at);
    const followsAtOnce = previous?.at === at && step > 0;
    const hitsTogether = followsAtOnce && Marks[step].Kind === "fault" && Marks[step - 1].Kind === "fault";
    if (followsAtOnce && !hitsTogether) axis.length += 0.3;
    if (step !== undefined) axis.steps[step] = axis.length;
    axis.times.set(at, axis.length);
  });
  // Several steps can have the time at which a node starts again, and the node is down only until its first one.
  axis.end = (bar) => {
    const restart = bar.Kind === "down" && !bar.IsOpen ? Marks.findIndex((m, step) => step > bar.Step && m.Lane === bar.Lane && m.At === bar.End) : -1;
    return restart < 0 ? axis.times.get(bar.End) : axis.steps[restart];
  };
  return axis;
}

export const isMessage = (mark) => mark.Kind === "message" || mark.Kind === "lost";
