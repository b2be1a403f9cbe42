package browser

import (
	"net/url"
	"testing"

	"github.com/chromedp/chromedp"
)

// A phone's width needs no scrolling from side to side, and the page can be used
// by the keyboard and read aloud: everything that can be pressed has a name.
func TestNarrowAndAccessible(t *testing.T) {
	address := serve(t, "--algo", "mark3", "--start", "1=x", "--start", "2=y")
	b := newBrowser(t)
	b.do(chromedp.EmulateViewport(390, 844), chromedp.Navigate(address))
	b.label("R1R1I0")
	b.until("document.documentElement.scrollWidth <= window.innerWidth")
	b.until("[...document.querySelectorAll('button, select, input')].every((e) => e.textContent.trim() || e.ariaLabel || e.labels && e.labels.length)")
	b.until("document.getElementById('status').getAttribute('role') === 'status' && document.documentElement.lang === 'en'")
}

// On a desktop all parts are in sight at once, also where there are many moves; and in
// the dark the diagram is dark, too.
func TestDesktop(t *testing.T) {
	address := serve(t, "--algo", "paxossynod-promiseonly")
	b := newBrowser(t)
	b.do(dark(), chromedp.Navigate(address))
	b.label("A0A0A0II")
	b.do(chromedp.Click("#violation"))
	b.says("agreement: ")
	b.until("document.querySelectorAll('#moves button').length > 20")
	b.until("document.documentElement.scrollHeight <= window.innerHeight")
	b.until("[...document.querySelectorAll('section:not(.source, .data)')].every((s) => s.clientHeight > 80 && s.getBoundingClientRect().bottom <= window.innerHeight)")
	b.until("document.querySelector('#diagram .here') !== null")
	b.until("getComputedStyle(document.querySelector('#diagram .graph > polygon')).fill === getComputedStyle(document.querySelector('section')).backgroundColor")
	b.until("getComputedStyle(document.querySelector('section')).backgroundColor !== 'rgb(255, 255, 255)'")

	// What is downloaded is of what is shown.
	b.script("window.URL.createObjectURL = (blob) => { blob.text().then((t) => { window.kept = t; }); return '#'; }")
	for value, want := range map[string]string{"svg": "</svg>", "dot": "digraph", "sequence": "</svg>", "path": "caulk/path/v1", "test": "func Test"} {
		b.script("window.kept = ''; { const d = document.getElementById('download'); d.value = '" + value + "'; d.dispatchEvent(new Event('change')); }")
		b.until("window.kept.includes('" + want + "')")
	}
}

// Hundreds of random moves leave nothing behind: the server keeps no state, and the
// page no more than its path and a few diagrams.
func TestManyMoves(t *testing.T) {
	address := serve(t, "--algo", "mark4", "--start", "1=x", "--start", "2=y")
	b := newBrowser(t)
	b.do(chromedp.Navigate(address))
	b.until("document.querySelectorAll('#moves button').length > 0")
	for range 10 {
		b.do(chromedp.Click("#random"))
		b.until("document.querySelectorAll('#path li:not(.ahead)').length > 1")
		b.do(chromedp.Click("#again"))
		b.until("document.querySelectorAll('#path li:not(.ahead)').length === 1")
	}
	count, err := chromedp.Run(b.ctx, chromedp.Evaluate[int]("document.getElementsByTagName('*').length"))
	if err != nil {
		t.Fatal(err)
	}
	if count > 5000 {
		t.Errorf("the page has %d elements", count)
	}
}

// A path of 18 moves is in view as a whole, and the names of the agents stay above the end of its sequence.
func TestLongPathIsInView(t *testing.T) {
	b := newBrowser(t)
	const link = `{"f":"--algo raft-oldterm","p":["timeout 1","{RequestVote;1->2;t=1}","{VoteGranted;2->1;t=1}","request 1","timeout 2",
		"{RequestVote;2->1;t=2}","{RequestVote;2->3;t=2}","{VoteGranted;3->2;t=2}","request 2","timeout 1","{RequestVote;1->2;t=3}",
		"{RequestVote;1->3;t=3}","{VoteGranted;3->1;t=3}","{AppendEntries;1->3;t=3 [1]}","{Appended;3->1;t=3 match=1}","timeout 2",
		"{RequestVote;2->1;t=4}","{VoteGranted;1->2;t=4}"]}`
	b.do(chromedp.EmulateViewport(1380, 900), chromedp.Navigate(serve(t)+"#"+url.PathEscape(link)))
	b.moves(18)
	b.until("document.querySelector('#path').scrollHeight <= document.querySelector('#path').clientHeight")
	b.until(`(() => {
		const [box, names] = ["#sequence", "#sequence .names"].map((s) => document.querySelector(s));
		return box.scrollTop > 0 && names.textContent.includes("server 3") && Math.abs(names.getBoundingClientRect().top - box.getBoundingClientRect().top) < 2;
	})()`)
}
