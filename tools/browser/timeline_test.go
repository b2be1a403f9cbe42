package browser

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/internal/show/viewer"
)

// forgetfulCluster returns the page of a cluster that loses a write in a crash. Each text of its user has markup.
func forgetfulCluster(t *testing.T) string {
	line := &steps.Timeline{
		Bars: []steps.Bar{{Kind: steps.DownBar, Step: 2, End: 3 * time.Second}, {Kind: steps.NetworkBar, Step: 4, Lane: 1, End: 7 * time.Second, IsOpen: true}},
		Calls: []steps.ClientCall{
			{What: "put " + markup, Result: markup, Begin: 0, End: 1, State: markup},
			{What: "get", Result: "0", Begin: 5, End: 6, Expected: markup},
		},
		Order: []int{0},
	}
	story := &steps.Story{Lanes: []string{"node 1", "node 2", "test"}, Timeline: line}
	for i, m := range []steps.Mark{
		{Kind: steps.NoteMark, Lane: 1}, {Kind: steps.NoteMark, Lane: 1}, {Kind: steps.FaultMark}, {Kind: steps.ActionMark},
		{Kind: steps.FaultMark, Lane: 1}, {Kind: steps.NoteMark, Lane: 1}, {Kind: steps.MessageMark, Lane: 1, Sent: 5 * time.Second},
		{Kind: steps.ViolationMark, Lane: 2},
	} {
		m.At = time.Duration(i) * time.Second
		if i == 4 { // at the time of the restart
			m.At = 3 * time.Second
		}
		line.Marks = append(line.Marks, m)
		story.Steps = append(story.Steps, steps.Step{Who: story.Lanes[m.Lane], What: fmt.Sprint(m.Kind, " ", markup), Time: m.At})
	}
	for i := range 3000 {
		line.Logs = append(line.Logs, steps.TimedLog{Lane: i % 2, At: 3 * time.Second, After: 4, Text: fmt.Sprintf("Line %d. %s", i, markup)})
	}
	page, err := viewer.StoryHTML("TestCluster"+markup, "linearizable: "+markup, story, markup)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "path.html")
	if err := os.WriteFile(file, page, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestTimeline(t *testing.T) {
	b := newBrowser(t)
	b.do(chromedp.Navigate("file://" + forgetfulCluster(t)))
	b.says("linearizable: </script>")
	b.script(`window.all = (s) => [...document.querySelectorAll(s)]; window.box = (s) => all(s)[0].getBoundingClientRect()`)
	b.until(`all('.lane[role=group]').map((l) => l.ariaLabel).join() === 'node 1,node 2,test,clients'`)

	// The bar of the crash reaches from its step to the restart, and no label covers another.
	b.until(`Math.abs(box('.bar.down').left - box('.dot[data-step="3"]').left - 4) < 1 && Math.abs(box('.bar.down').right - box('.dot[data-step="4"]').left - 4) < 1`)
	b.until(`all('[aria-label="node 2"] .bar.link.open').length === 1 && all('.arrow').length === 1`)
	b.until(`all('.bar, .wash, .label, .dot, .key').every((e) => e.checkVisibility())`) // no rule for another part of the page hides one
	b.until(`all('.label').map((l) => l.getBoundingClientRect()).every((r, i, rs) =>
		rs.slice(i + 1).every((s) => r.right <= s.left || s.right <= r.left || r.bottom <= s.top || s.bottom <= r.top))`)

	// The page opens at the call that does not fit, and a label selects its step.
	b.until(`all('.label.misfit')[0].ariaCurrent === 'step' && all('.label.ordered')[0].textContent.includes('1st in the order')`)
	b.press(".label.down")
	b.until(`all('#path [aria-current] i')[0].textContent === '3'`)
	b.script(`window.before = box('.bar.down').width`)
	b.press("#zoom button:last-child")
	b.until(`box('.bar.down').width > 1.9 * before`)

	const lines = `all('#loglines pre').flatMap((p) => p.textContent.split('\n'))`
	b.until(`!all('#loglines')[0].checkVisibility() && !all('samp').length`)
	b.press("#logs summary")
	b.until(lines + `.length === 3000 && ` + lines + `[0].includes('Line 0.')`)
	b.script(`lognode.value = '1'; lognode.dispatchEvent(new Event('change'))`)
	b.until(lines + `.length === 1500 && ` + lines + `.every((l) => l.includes('node 2'))`)
	b.script(`logtext.value = 'line 299'; logtext.dispatchEvent(new Event('input'))`)
	b.until(lines + `.length === 6 && logcount.textContent === '6 lines'`)

	for _, selector := range []string{".label.down", ".label.ordered", ".label.misfit", ".label.violation", "#loglines pre", "#loglines h3", "#about"} {
		b.until(fmt.Sprintf("all(%q)[0].textContent.includes(%q)", selector, markup))
	}
	b.until("!document.querySelector('img') && document.title.startsWith('caulk')")
	b.do(chromedp.EmulateViewport(390, 844))
	b.until("document.documentElement.scrollWidth <= window.innerWidth")
}
