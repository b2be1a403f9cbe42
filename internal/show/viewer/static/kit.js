// Functions for all parts of the page.

export const $ = (id) => document.getElementById(id);

// element makes an element from attributes, texts and elements. It omits attributes that are
// undefined or false.
export function element(name, attributes, ...content) {
  const e = document.createElement(name);
  for (const [key, value] of Object.entries(attributes || {})) {
    if (value !== undefined && value !== false) e.setAttribute(key, value);
  }
  e.append(...content.filter((c) => c !== undefined && c !== ""));
  return e;
}

// A page in a file has no server. It contains all that it shows.
export const answers = $("answers") && JSON.parse($("answers").textContent);

// get requests data that does not depend on a position.
export const get = async (what) => (await fetch("api/" + what)).json();

// ask posts a request about a position, and returns the answer. It throws the server's errors.
export async function ask(what, position, extra, signal) {
  const response = await fetch("api/" + what, {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify({ Flags: position.flags, Start: position.start, Path: position.path, Run: position.run, AsPlainGo: position.plain || undefined, ...extra }),
    signal,
  });
  const answer = await response.json().catch(() => {
    // An aborted request can end here with the status OK, and no caller may cache that as an answer.
    throw new Error("the server did not answer as expected");
  });
  if (!response.ok) throw Object.assign(new Error(answer.error || response.statusText), answer);
  return answer;
}

// reveal scrolls a box, but not the page, until a part of it is visible, or at least its beginning.
export function reveal(box, part) {
  if (!part) return;
  const { top, height } = part.getBoundingClientRect();
  const offset = top - box.getBoundingClientRect().top + box.scrollTop;
  box.scrollTop = Math.min(offset, Math.max(box.scrollTop, offset + height - box.clientHeight));
}

// scrollsPane reports whether a key belongs to the pane with the focus, because that has more than it shows. In the
// path and among the moves, keys select.
export function scrollsPane(event) {
  const pane = event.target.closest("section:not(.path, .moves) > *");
  return Boolean(pane) && pane.scrollHeight > pane.clientHeight && ["ArrowUp", "ArrowDown", "Home", "End"].includes(event.key);
}
