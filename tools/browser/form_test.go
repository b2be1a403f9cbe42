package browser

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// enter opens the form, changes the control of a flag, and submits it.
func (b *browser) enter(flag, change string) {
	b.t.Helper()
	b.until("document.getElementById('label').textContent !== ''")
	b.press("#choose")
	b.script(fmt.Sprintf("document.querySelector('[name=%q]').%s", flag, change))
	b.press("#begin")
}

func TestTheFormSwitchesOffADefault(t *testing.T) {
	b := newBrowser(t)
	for _, c := range []struct{ algo, flag, change, isOff string }{
		{"stenning-silent", "lossy", "checked = false", "checked === false"},
		{"twophase-log", "restart", "value = ''", "value === ''"},
	} {
		b.do(chromedp.Navigate(serve(t, "--algo", c.algo)))
		b.until("document.getElementById('command').textContent.includes(' --" + c.flag + "')")
		b.enter("--"+c.flag, c.change)
		b.until("!document.getElementById('setting').open && document.getElementById('flags').textContent === '--without " + c.flag + "'")
		b.until("!document.getElementById('command').textContent.includes(' --" + c.flag + "')")
		b.until("document.getElementById('command').textContent.endsWith(' --without " + c.flag + "')")
		b.until("document.querySelector('#moves .fault') === null")
		b.press("#violation")
		b.says("every property holds")
		b.press("#choose")
		b.until(fmt.Sprintf("document.querySelector('[name=\"--%s\"]').%s", c.flag, c.isOff))
	}
}

func TestTheFormKeepsARefusedValue(t *testing.T) {
	b := newBrowser(t)
	b.do(chromedp.Navigate(serve(t, "--algo", "mark2")))
	b.enter("--wipe", "value = '7'")
	b.until("document.getElementById('refusal').textContent.includes('--wipe 7')")
	b.until("document.getElementById('setting').open && document.querySelector('[name=\"--wipe\"]').value === '7'")
	b.script("document.querySelector('[name=\"--wipe\"]').value = '3'")
	b.press("#begin")
	b.until("!document.getElementById('setting').open && document.getElementById('flags').textContent === '--wipe 3'")
}

func TestTheExplorerFitsSixAgents(t *testing.T) {
	b := newBrowser(t)
	b.do(chromedp.Navigate(serve(t, "--algo", "twophase-blocking", "--faults", "--param", "managers=5")))
	b.until("document.querySelectorAll('#agents article:not(.observer)').length === 6")
	b.until("['#agents', 'html'].map((s) => document.querySelector(s)).every((e) => e.scrollHeight <= e.clientHeight)")
}

func TestTheSourceOfAFileIsReadable(t *testing.T) {
	b := newBrowser(t)
	b.do(chromedp.Navigate(explored(t, 1, "--algo", "raft-oldterm")))
	b.moves(18)
	const source = "document.getElementById('source')"
	b.until(source + ".scrollWidth <= " + source + ".clientWidth && " + source + ".clientHeight >= 10 * " + source + ".firstChild.offsetHeight")
	b.script(source + ".focus()")
	b.do(chromedp.KeyEvent(kb.End))
	b.until(source + ".scrollTop > 0")
	b.do(chromedp.KeyEvent(kb.Home))
	b.until(source + ".scrollTop === 0")
	b.moves(18)
}
