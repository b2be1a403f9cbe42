package browser

import (
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"
)

// A saved report opens at its violation, on a server and as a file. Both show a handler's source, and the values of a field.
func TestSavedPath(t *testing.T) {
	b := newBrowser(t)
	report := filepath.Join(t.TempDir(), "report.json")
	file := explored(t, 1, "--algo", "mark2", "--wipe", "3", "--json", report)
	for _, address := range []string{serve(t, report), file} {
		b.do(chromedp.Navigate(address))
		b.says("agents 2 and 3 are idle at n=0 with different stores")
		b.press("[data-agent]")
		b.until("document.querySelectorAll('#path .value').length === 5")
		b.press("#path li:nth-child(2) button")
		b.until("document.getElementById('source').checkVisibility() && document.getElementById('source').textContent.includes('Receive(')")
		b.until("document.querySelectorAll('#path .value').length === 5")
	}
}
