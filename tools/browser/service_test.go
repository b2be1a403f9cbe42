package browser

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/caulk-go/caulk/cli"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/internal/show/viewer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

const failingVariable = "CAULK_TEST_FAILING"

// markup would run, or end the page's data, if it did not stay text.
const markup = `</script><img src=x onerror="document.title='run'">`

type stock struct {
	Sold int
	Note string
}

// TestShop fails, so other tests run it in another process.
func TestShop(t *testing.T) {
	if os.Getenv(failingVariable) == "" {
		t.Skip("other tests run it")
	}
	cli.ConnectTest()
	books := service.NewTable("books", map[string]stock{"b1": {Note: markup}})
	sell := func(ctx context.Context, _ int) error {
		b, _ := books.Get(ctx, "b1") // </script><img src=x>
		fmt.Println("log", markup)
		b.Sold++
		return books.Put(ctx, "b1", b)
	}
	service.Check(t, service.Test[int]{
		New:    func(testing.TB) int { return 0 },
		Fakes:  []service.AnyFake{books},
		Jobs:   []service.Job[int]{{Name: "sell", Do: sell}},
		Faults: &service.Faults{Crashes: 1},
		Properties: []model.Property{model.Always("once", func(v model.View) error {
			if books.In(v)["b1"].Sold > 1 {
				return errors.New("sold twice " + markup)
			}
			return nil
		})},
	})
}

func shop(t *testing.T, args ...string) *exec.Cmd {
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), program, append(args, "-test.run=^TestShop$")...)
	cmd.Env = append(cmd.Environ(), failingVariable+"=1")
	return cmd
}

// shopCommand runs the command line on TestShop, as it does after building the test.
func shopCommand(t *testing.T, args ...string) *exec.Cmd {
	cmd := shop(t)
	line := `["./browser.TestShop", "caulk", "` + strings.Join(args, `", "`) + `", "--algo", "./browser.TestShop"]`
	cmd.Env = append(cmd.Env, cli.TestCommand+"="+line, cli.TestReached+"="+filepath.Join(t.TempDir(), "reached"))
	cmd.Env = append(cmd.Env, servicetest.ProtocolSetting(), servicetest.CaseVariable+"=TestShop")
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	return cmd
}

// The pages of go test, explore and serve show the steps that go test prints, with source, data and logs.
func TestStoryPages(t *testing.T) {
	b := newBrowser(t)
	dir := t.TempDir()
	out, _ := shop(t, "-test.artifacts", "-test.outputdir="+dir).CombinedOutput()
	var want []string
	for _, line := range regexp.MustCompile(`(?m)^ +\d+  sell .*`).FindAllString(string(out), -1) {
		want = append(want, strings.Join(strings.Fields(line), " "))
	}
	page := regexp.MustCompile(`open (.*path.html)`).FindSubmatch(out)
	if len(want) != 5 || page == nil {
		t.Fatalf("want five steps and a page:\n%s", out)
	}
	b.do(chromedp.Navigate("file://" + string(page[1])))
	b.showsShop(want)

	b.do(chromedp.EmulateViewport(390, 844))
	b.until("document.documentElement.scrollWidth <= window.innerWidth")
	b.do(chromedp.EmulateViewport(1380, 860))

	file := filepath.Join(dir, "explored.html")
	if out, _ := shopCommand(t, "explore", "--html", file).CombinedOutput(); !strings.Contains(string(out), "violated") {
		t.Fatalf("%s", out)
	}
	b.do(chromedp.Navigate("file://" + file))
	b.showsShop(want)

	server := shopCommand(t, "serve")
	pipe, err := server.StdoutPipe()
	if err := errors.Join(err, server.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { server.Wait() })
	address, _ := bufio.NewReader(pipe).ReadString('\n')
	b.do(chromedp.Navigate(strings.TrimSpace(address)))
	b.until("document.querySelector('#moves span')?.textContent === 'sell: begins'")
	b.press("#violation")
	b.showsShop(want)
	b.press("#branch")
	b.until("document.querySelector('#moves span').textContent.includes('returns') && document.querySelectorAll('#path li').length === 2")
}

// showsShop checks the page at the violation of TestShop, and leaves step 1 selected.
func (b *browser) showsShop(steps []string) {
	b.t.Helper()
	b.says("sold twice </script>")
	b.until(fmt.Sprintf(`[...document.querySelectorAll('#path button')].slice(1).map((b) => [...b.children].map((c) => c.textContent).join(' ')).join('\n') === %q`,
		strings.Join(steps, "\n")))
	b.until("document.querySelector('#source .here').textContent.includes('books.Put(')")
	b.until("document.querySelector('#data del').textContent + document.querySelector('#data ins').textContent === '12'")
	b.until("document.querySelector('#command').textContent.includes('-caulk.path=')")

	b.press("#path li:nth-child(3) button")
	b.press("#previous")
	b.until("document.querySelector('#source .here').textContent.endsWith('// </script><img src=x>') && !document.querySelector('#data ins')")
	for _, selector := range []string{"#data", "samp"} {
		b.until(fmt.Sprintf("document.querySelector(%q).textContent.includes(%q)", selector, markup))
	}
	b.until("!document.querySelector('img') && document.title.startsWith('caulk')")
}

func TestOnlyAStepWithALineMarksOne(t *testing.T) {
	b := newBrowser(t)
	at := []steps.Frame{{File: "service_test.go", Line: 1}}
	told := &steps.Story{Lanes: []string{"pay"}, Steps: []steps.Step{{Who: "pay", What: "calls", Stack: at}, {Who: "pay", What: "ends"}}}
	html, err := viewer.StoryHTML("TestPay", "violated", told, "")
	if err != nil {
		t.Fatal(err)
	}
	page := filepath.Join(t.TempDir(), "page.html")
	if err := os.WriteFile(page, html, 0o600); err != nil {
		t.Fatal(err)
	}
	b.do(chromedp.Navigate("file://" + page))
	b.until("document.querySelector('#source code') !== null && !document.querySelector('#source li[class]')")
	b.press("#previous")
	b.until("document.querySelector('#source .here i')?.textContent === '1'")
}
