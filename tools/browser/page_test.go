package browser

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
)

// moves waits for a path of so many moves.
func (b *browser) moves(n int) {
	b.t.Helper()
	b.until(fmt.Sprintf("document.querySelectorAll('#path li:not(.ahead)').length === %d", n+1))
}

// numbered waits for the diagram to highlight the moves with these numbers.
func (b *browser) numbered(want string) {
	b.t.Helper()
	b.until("[...document.querySelectorAll('#diagram .edge.passed text')].map((t) => parseInt(t.textContent)).filter(Number.isInteger).sort().join() === '" + want + "'")
}

// graph chooses what the diagram shows.
func (b *browser) graph(name string) {
	b.t.Helper()
	b.script("{ const g = document.getElementById('graph'); g.value = '" + name + "'; g.dispatchEvent(new Event('change')); }")
}

// Moves by mouse and by key, undo, the violation, a link, and the diagram.
func TestPage(t *testing.T) {
	address := serve(t, "--algo", "mark2", "--wipe", "3")
	b := newBrowser(t)
	b.do(chromedp.Navigate(address))
	b.label("R1I0I0")

	b.do(chromedp.Click("#moves li:nth-child(1) button"))
	b.moves(1)
	b.until("document.querySelector('.moved .changed ins') !== null") // the difference is highlighted
	b.until("document.querySelector('#sequence svg .arrow') !== null")
	b.until("document.querySelector('#diagram .here title')?.textContent === 's1'")
	b.graph("roles")
	b.until("document.getElementById('diagram').textContent.includes('on Prepare, sends Promise')")
	b.graph("labels")
	b.until("document.querySelector('#diagram .here title')?.textContent === document.getElementById('label').textContent")
	b.do(chromedp.KeyEvent("1"))
	b.moves(2)
	b.do(chromedp.KeyEvent("\b"))
	b.moves(1)
	b.do(chromedp.Click("#again"))
	b.label("R1I0I0")

	b.do(chromedp.Click("#violation"))
	b.label("L1I0I0")
	b.says("agents 2 and 3 are idle at n=0 with different stores")
	b.until("document.querySelector('#properties .bad').textContent === 'consistent fails here'")
	b.numbered("1,2,3,4")
	b.until(`document.getElementById('diagram').textContent.includes('"consistent" is violated')`)

	// The address alone restores it, in a tab that knows nothing.
	link, err := chromedp.Run(b.ctx, chromedp.Location())
	if err != nil {
		t.Fatal(err)
	}
	b.do(chromedp.Navigate("about:blank"), chromedp.Navigate(link))
	b.label("L1I0I0")
	b.moves(4)
	b.until("document.getElementById('flags').textContent === '--wipe 3'")

	// The browser's own back goes back in the path.
	b.do(chromedp.Click("#path li:nth-child(3) button"))
	b.label("L1I0P1")
	b.script("history.back()")
	b.label("L1I0I0")

	// The default diagram is the path, and a box leads to its state.
	b.until("document.querySelector('#diagram .here title')?.textContent === 's4' && document.querySelector('#diagram .here [fill=firebrick]') !== null")
	b.until("[...document.querySelectorAll('#diagram text[textLength]')].every((t) => t.textLength.baseVal.value > 3 * t.textContent.length)") // none is crushed
	b.script("document.querySelectorAll('#diagram .node')[1].dispatchEvent(new MouseEvent('click'))")
	b.moves(1)

	// An answer that breaks off is an error, although its status is OK.
	b.script(`import("./kit.js").then(({ ask }) => {
		const real = window.fetch;
		window.fetch = async () => new Response("{");
		ask("diagram", {}).catch((e) => { window.refusal = e.message; });
		window.fetch = real;
	})`)
	b.until("window.refusal === 'the server did not answer as expected'")

	// A node of the diagram of labels leads to its label, and is then in sight.
	b.graph("labels")
	const node = "[...document.querySelectorAll('#diagram .node')].find((n) => n.querySelector('title').textContent === 'I1I1I1')"
	b.until(node + " !== undefined")
	b.script(node + ".dispatchEvent(new MouseEvent('click'))")
	b.label("I1I1I1")
	b.until("document.querySelector('#diagram .here title')?.textContent === 'I1I1I1'")
	b.until(`(() => {
		const [node, box] = ["#diagram .here", "#diagram"].map((s) => document.querySelector(s).getBoundingClientRect());
		return node.left >= box.left && node.right <= box.right && node.top >= box.top && node.bottom <= box.bottom;
	})()`)

	b.do(chromedp.Click("#end"))
	b.says("nothing more happens")
	b.do(chromedp.Click("#again"))
	b.label("R1I0I0")
	b.do(chromedp.Click("#random"))
	b.until("document.querySelectorAll('#path li:not(.ahead)').length > 1")
}

// A second click or key before the answer is there makes no second move, and breaks
// nothing; a server that refuses leaves the page as it was.
func TestHaste(t *testing.T) {
	address := serve(t, "--algo", "mark2", "--wipe", "3")
	b := newBrowser(t)
	b.do(chromedp.Navigate(address))
	b.label("R1I0I0")
	b.script("const first = document.querySelector('#moves button'); first.click(); first.click()")
	b.moves(1)
	b.script("for (const i of [1, 2]) document.body.dispatchEvent(new KeyboardEvent('keydown', { key: '1', bubbles: true }))")
	b.moves(2)
	b.until("!document.querySelector('#undo').disabled && !document.querySelector('#status.bad')")
	b.script("document.querySelector('#violation').click(); document.querySelector('#undo').click()") // the search is not waited for
	b.moves(1)
	b.script("const ask = window.fetch; window.fetch = () => Promise.reject(new Error('the server is gone'))")
	b.script("document.querySelector('#moves button').click()")
	b.says("the server is gone")
	b.script("window.fetch = ask; document.querySelector('#undo').click()")
	b.moves(0)
}

// Who uses the keyboard alone, or listens, goes on where he was: after a move, and after
// another algorithm is chosen. Every move can be made by a key.
func TestKeyboard(t *testing.T) {
	address := serve(t, "--algo", "twophase", "--param", "managers=9")
	b := newBrowser(t)
	b.do(chromedp.Navigate(address))
	b.label("WWWWWWWWWI0")
	b.do(chromedp.KeyEvent("b")) // the eleventh
	b.moves(1)
	b.until("document.querySelector('#path li:last-child span').textContent === 'manager 6: prepare'")
	b.script("document.querySelector('#moves button').focus()")
	b.do(chromedp.KeyEvent("\r"))
	b.moves(2)
	b.until("document.activeElement.closest('#moves') !== null")
	b.says("changes Prepared of coordinator")

	// What a key types comes to whoever has the focus then, in this browser alone: so
	// these two are made by a script.
	const press = "document.activeElement.dispatchEvent(new KeyboardEvent('keydown', { key: '%s', bubbles: true }))"
	b.script(fmt.Sprintf(press, "s"))
	b.until("document.activeElement.id === 'filter'")
	b.do(chromedp.KeyEvent("raft forgets"))
	b.script(fmt.Sprintf(press, "Enter"))
	b.until("document.activeElement.id === 'begin'")
	b.do(chromedp.KeyEvent("\r"))
	b.label("F0[]F0[]F0[]")
	b.do(chromedp.KeyEvent("r"))
	b.until("document.querySelectorAll('#path li:not(.ahead)').length > 1")
	b.until("document.getElementById('algo').textContent === 'raft-forgetsvote'")
}

// Another algorithm and setting are chosen on the page; what is wrong with one is
// said, and the page stays where it was.
func TestSettingOnThePage(t *testing.T) {
	address := serve(t, "--algo", "mark1")
	b := newBrowser(t)
	b.do(chromedp.Navigate(address))
	b.label("R1I0I0")
	const pick = "document.getElementById('choose').click(); [...document.querySelectorAll('#algorithms button')].find((b) => b.firstChild.textContent === '%s').click()"
	b.script(fmt.Sprintf(pick, "twophase"))
	b.script("document.querySelector('[name=\"--param managers\"]').value = 2; document.getElementById('begin').click()")
	b.label("WWI0")
	b.until("document.getElementById('flags').textContent === '--param managers=2'")
	b.script("document.getElementById('choose').click(); document.querySelector('[name=\"\"]').value = '--wype 3'; document.getElementById('begin').click()")
	b.says("explore has no flag --wype")
	b.press("#close")
	b.label("WWI0")

	// One click sets the flags that a bug needs, and goes there.
	b.script(fmt.Sprintf(pick, "raft-forgetsvote"))
	b.script("document.querySelector('#described .bug').click()")
	b.says("servers 1 and 2 both lead in term 1")
	b.until("document.getElementById('flags').textContent === '--restart 3 --max-restarts 1'")
	b.script("document.getElementById('choose').click()")
	b.until("document.querySelector('[name=\"--restart\"]').value === '3' && document.querySelector('[name=\"--max-restarts\"]').value === '1'")

	// An empty limit on timeouts says "any", so it must remove that of the algorithm.
	b.script(fmt.Sprintf(pick, "zab"))
	b.script("document.querySelector('[name=\"--max-timeouts\"]').value = ''; document.getElementById('begin').click()")
	b.until("document.getElementById('flags').textContent === '--max-timeouts unlimited'")

	b.do(chromedp.Navigate("about:blank"), chromedp.Navigate(address+"#nonsense"))
	b.says("the link is damaged")
	b.do(chromedp.Navigate("about:blank"), chromedp.Navigate(address+`#%7B%22f%22%3A%22--algo%20mark1%22%2C%22s%22%3A0%2C%22p%22%3A%5B%22Wipe%209%22%5D%7D`))
	b.says("move 1 of the link, Wipe 9, is not possible")
	b.do(chromedp.Navigate("about:blank"), chromedp.Navigate(address+`#%7B%22f%22%3A%22--algo%20mark9%22%2C%22s%22%3A0%2C%22p%22%3A%5B%5D%7D`))
	b.says("there is no algorithm")
	b.until("document.querySelector('#status.bad') !== null")
}
