// A position is a setting and a path in it: { flags, start, path: [{Label, Body}], run, plain }. It has a
// run if the path is an infinite run, and is plain if its moves are made as plain Go. The address of the page contains the position.

// link returns the address. It contains the bodies of messages whose labels are ambiguous.
export function link(position) {
  const { flags: f, start: s, run: r } = position;
  const p = position.path.map((m) => (m.Body ? [m.Label, m.Body] : m.Label));
  return "#" + encodeURIComponent(JSON.stringify({ f, s, p, r: r || undefined, g: position.plain || undefined }));
}

export function readLink(hash) {
  const { f, s, p, r, g } = JSON.parse(decodeURIComponent(hash.slice(1)));
  if (typeof f !== "string" || !Array.isArray(p)) throw new Error("the flags or the path are missing");
  return {
    flags: f,
    start: Number.isInteger(s) ? s : 0,
    path: p.map((m) => (Array.isArray(m) ? { Label: String(m[0]), Body: String(m[1]) } : { Label: String(m), Body: "" })),
    run: r && { Property: String(r.Property), LoopFrom: Number.isInteger(r.LoopFrom) ? r.LoopFrom : null },
    plain: g === true,
  };
}
