// Package browser tests caulk's pages in Chromium. It is a module of its own, so that users of caulk do not
// get its requirements.
package browser

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/caulk-go/caulk/internal/longtest"
)

// browser is a tab of headless Chromium, and what the page complained of.
type browser struct {
	t   *testing.T
	ctx context.Context

	mu         sync.Mutex
	complaints []string
}

// newBrowser starts Chromium, in long runs only. These run without the race detector,
// which would find nothing in a page: TestRequestsAtOnce in package web is for it.
func newBrowser(t *testing.T) *browser {
	t.Helper()
	longtest.Require(t)
	program := ""
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome"} {
		if found, err := exec.LookPath(name); err == nil {
			program = found
			break
		}
	}
	if program == "" {
		t.Skip("there is no chromium: apt-get install chromium")
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	t.Cleanup(cancel)
	ctx, cancel = chromedp.NewExecAllocator(ctx, append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(program), chromedp.NoSandbox, chromedp.DisableGPU)...)
	t.Cleanup(cancel)
	ctx, cancel = chromedp.NewContext(ctx)
	t.Cleanup(cancel)
	b := &browser{t: t, ctx: ctx}
	b.do(chromedp.EmulateViewport(1440, 900))
	go func() {
		for m, err := range chromedp.Console(ctx) {
			if err != nil {
				return
			}
			// What the server refuses is told on the page, and by the browser.
			if m.IsException() || m.Type == "error" && !strings.Contains(m.Text, "422") {
				b.mu.Lock()
				b.complaints = append(b.complaints, m.Text)
				b.mu.Unlock()
			}
		}
	}()
	t.Cleanup(func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		for _, c := range b.complaints {
			t.Errorf("on the console: %s", c)
		}
	})
	return b
}

func (b *browser) do(steps ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	if err := chromedp.Do(b.ctx, steps...); err != nil {
		b.t.Fatal(err)
	}
}

// until waits for a JavaScript expression to be true.
func (b *browser) until(expression string) {
	b.t.Helper()
	var err error
	for range 5 { // a page that is being left has no answer
		_, err = chromedp.Run(b.ctx, chromedp.Poll[bool](expression, chromedp.WithPollingTimeout(time.Minute)))
		if err == nil || !isOfLeftPage(err) {
			break
		}
	}
	if err != nil {
		text, _ := chromedp.Run(b.ctx, chromedp.Evaluate[string]("document.body.innerText"))
		b.t.Fatalf("%s: %v; the page says\n%s", expression, err, text)
	}
}

func isOfLeftPage(err error) bool {
	return strings.Contains(err.Error(), "context with specified id") || strings.Contains(err.Error(), "target navigated")
}

func (b *browser) script(expression string) {
	b.t.Helper()
	if _, err := chromedp.Run(b.ctx, chromedp.Evaluate[any](expression+"; null")); err != nil {
		b.t.Fatalf("%s: %v", expression, err)
	}
}

// label waits for the page to show a state.
func (b *browser) label(want string) {
	b.t.Helper()
	b.until("document.getElementById('label').textContent === '" + want + "'")
}

// says waits for the page to say something.
func (b *browser) says(want string) {
	b.t.Helper()
	b.until("document.getElementById('status').textContent.includes('" + want + "')")
}

// press clicks a visible element. chromedp.Click would also find its selector in the style sheet of a file.
func (b *browser) press(selector string) {
	b.t.Helper()
	b.until(fmt.Sprintf("document.querySelector(%q).checkVisibility()", selector))
	b.script(fmt.Sprintf("document.querySelector(%q).click()", selector))
}
