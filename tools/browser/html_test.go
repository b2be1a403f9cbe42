package browser

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/cli"
	"github.com/caulk-go/caulk/internal/longtest"
)

// explored writes the page of a search, and returns its address.
func explored(t *testing.T, status int, flags ...string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "page.html")
	var complaints bytes.Buffer
	args := append([]string{"caulk", "explore", "--quiet", "--html", file}, flags...)
	if got := cli.Run(t.Context(), algos.All(), args, cli.Streams{In: strings.NewReader(""), Out: io.Discard, Err: &complaints}); got != status {
		t.Fatalf("explore ended with %d, want %d: %s", got, status, &complaints)
	}
	return "file://" + file
}

// The file has all that the page needs, and the report for those who run no scripts.
func TestFileIsWhole(t *testing.T) {
	longtest.Require(t) // it draws
	data, err := os.ReadFile(strings.TrimPrefix(explored(t, 1, "--algo", "mark2", "--wipe", "3"), "file://"))
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]bool{` src="`: false, `="style.css"`: false, "default-src 'none'": true, "agents 2 and 3 are idle at n=0 with different stores": true} {
		if strings.Contains(string(data), text) != want {
			t.Errorf("%q is in the file: %t", text, !want)
		}
	}
}

// A file shows the path to the violation without a server: in the list, and played.
func TestFile(t *testing.T) {
	b := newBrowser(t)
	b.do(chromedp.Navigate(explored(t, 1, "--algo", "mark2", "--wipe", "3")))
	b.says("agents 2 and 3 are idle at n=0 with different stores")
	b.moves(4)
	b.numbered("1,2,3,4")
	b.until(`document.getElementById('diagram').textContent.includes('"consistent" is violated')`)
	b.until("document.querySelector('#diagram .here title').textContent === 's4'")
	b.until("[...document.querySelectorAll('#path small')].every((s) => s.scrollWidth <= s.clientWidth)") // nothing is cut off
	b.press("#path li:nth-child(2) button")
	b.label("R1I0P1")
	b.press("#next")
	b.moves(2)
	b.numbered("1,2")
	b.press("#path li:nth-child(1) button")
	b.moves(0)
	b.press("#play")
	b.until("document.querySelector('#play').textContent === 'Pause'")
	b.moves(1)
	b.script("window.rowAtFirst = Number(document.querySelector('#sequence .row').getAttribute('y'))")
	b.moves(4)
	b.until("Number(document.querySelector('#sequence .row').getAttribute('y')) > rowAtFirst")
	b.says("agents 2 and 3 are idle at n=0 with different stores")
	b.script("[...document.querySelectorAll('#diagram .node')].find((n) => n.querySelector('title').textContent === 's2').dispatchEvent(new MouseEvent('click'))")
	b.moves(2)
	b.press("#next")
	b.until("document.querySelector('#source').textContent.includes('Receive(')")
	b.until(`/go:\d+–\d+$/.test(document.querySelector('#stack').textContent) && !document.querySelector('#source .here')`)
	b.until("document.querySelector('#network').textContent.includes('agent 2 → agent 1: Accepted n=1')")
	b.until("document.querySelector('#agents .moved del').textContent === '[]'")
}

// On a small screen, the sequence has its changes in sight, the table is dark, and the source is that of the wrapped handler.
func TestFileShowsTheCause(t *testing.T) {
	b := newBrowser(t)
	b.do(dark(), chromedp.EmulateViewport(1366, 768), chromedp.Navigate(explored(t, 1, "--algo", "raft-oldterm")))
	b.moves(18)
	b.until("document.querySelector('#sequence').scrollWidth <= document.querySelector('#sequence').clientWidth")
	b.until("document.querySelector('#stack [aria-current]').textContent.includes('server.Receive')")
	b.press("#stack button:last-child")
	b.until("document.querySelector('#source').textContent.includes('(b bounded) Receive')")
	b.until(`[...document.querySelectorAll('#diagram .node polygon')].every((cell) => !/^rgb\(2\d\d, 2\d\d/.test(getComputedStyle(cell).fill))`) // none is light
}

// On a laptop, six agents are in sight at once, and no pane covers another one or the footer.
func TestFileFitsSixAgents(t *testing.T) {
	b := newBrowser(t)
	b.do(chromedp.EmulateViewport(1440, 900), chromedp.Navigate(explored(t, 1, "--algo", "twophase-blocking", "--faults", "--param", "managers=5")))
	b.until("document.querySelectorAll('#agents article:not(.observer)').length === 6")
	b.press("#path li:nth-child(2) button") // a move with a handler, whose source is shown
	b.until("document.querySelector('.source').checkVisibility()")
	b.until("['#agents', 'html'].map((s) => document.querySelector(s)).every((e) => e.scrollHeight <= e.clientHeight)")
	b.until(`(() => {
		const boxes = [...document.querySelectorAll("section, footer")].filter((e) => e.checkVisibility()).map((e) => e.getBoundingClientRect());
		const areApart = (a, b) => a.right <= b.left || b.right <= a.left || a.bottom <= b.top || b.bottom <= a.top;
		return boxes.every((a, i) => boxes.slice(0, i).every((b) => areApart(a, b)));
	})()`)
}

// Where nothing is violated a file shows the report, or how an agent comes to halt.
func TestFileWithoutViolation(t *testing.T) {
	b := newBrowser(t)
	b.do(chromedp.Navigate(explored(t, 0, "--algo", "mark3")))
	b.says("holds: every property, in all 49 states")
	b.until("document.querySelector('#report').checkVisibility()")
	b.do(chromedp.Navigate(explored(t, 0, "--algo", "mark1", "--accept", "halt")))
	b.says("agent 3 is halted")
	b.moves(3)
	b.numbered("1,2,3")
	b.script("[...document.querySelectorAll('#diagram .node')].find((n) => n.querySelector('title').textContent === 'R1I0I0').dispatchEvent(new MouseEvent('click'))")
	b.moves(0)
}
