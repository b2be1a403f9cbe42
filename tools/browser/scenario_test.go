package browser

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/caulk-go/caulk/cli"
)

// newModule makes a module with the test in testdata the current folder, and returns its go.mod.
func newModule(t *testing.T) []byte {
	t.Helper()
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	files := map[string][]byte{"go.mod": fmt.Appendf(nil, "module example.org/user\n\ngo 1.27.0\n\nreplace github.com/caulk-go/caulk => %q\n", root)}
	for to, from := range map[string]string{"go.sum": filepath.Join(root, "go.sum"), "till_test.go": "testdata/till_test.go"} {
		if files[to], err = os.ReadFile(from); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(t.TempDir())
	t.Setenv("GOWORK", "off")
	t.Setenv("GOPROXY", "off")
	for name, content := range files {
		if err := os.WriteFile(name, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if out, err := exec.CommandContext(t.Context(), "go", "list", "-mod=mod", "-test", "-deps").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return readFile(t, "go.mod")
}

func readFile(t *testing.T, name string) []byte {
	t.Helper()
	content, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// A new user gets from a failing scenario to its pictures and pages, with only what the failure prints.
func TestFromAFailingScenario(t *testing.T) {
	b := newBrowser(t)
	before := newModule(t)
	if modules := regexp.MustCompile(`\S+ v\d`).FindAll(before, -1); len(modules) != 3 {
		t.Errorf("the module needs more than caulk, emicklei/dot and x/text:\n%s", before)
	}
	out, _ := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "-artifacts", "-caulk.details").CombinedOutput()
	printed := regexp.MustCompile(`(?s)till_test.go:\d+: violated.*\n +(caulk explore .* --sequence (\S+))\n +caulk serve (\S+)\n.*The folder (\S+) has path.dot`).FindStringSubmatch(string(out))
	if printed == nil {
		t.Fatalf("the failure lacks its commands or its files:\n%s", out)
	}
	explore, svg, test, artifacts := printed[1], printed[2], printed[3], printed[4]

	broken, _ := filepath.Glob(filepath.Join(artifacts, "..", "..", "*", "*", "broken-path.dot")) // _artifacts/TEST/NUMBER
	if len(broken) != 1 || !bytes.Contains(readFile(t, filepath.Join(filepath.Dir(broken[0]), "roles.dot")), []byte("role till")) {
		t.Errorf("the twins lack their diagrams: %q", broken)
	}

	status := cli.Run(t.Context(), nil, strings.Fields(explore), cli.Streams{Out: io.Discard, Err: t.Output()})
	if status != 1 || !bytes.Contains(readFile(t, svg), []byte("paid twice &lt;b&gt;")) {
		t.Errorf("%s has ended with %d, and drawn:\n%s", explore, status, readFile(t, svg))
	}

	if status := cli.Run(t.Context(), nil, []string{"caulk", "show", "."}, cli.Streams{Out: io.Discard, Err: t.Output()}); status != 0 {
		t.Fatalf("show has ended with %d", status)
	}
	here, _ := os.Getwd()
	b.do(chromedp.Navigate("file://" + filepath.Join(here, "index.html")))
	b.until("document.querySelector('details').textContent.includes('paid twice <b>') && document.querySelector('details[open] img').naturalWidth > 0")
	b.press("details .page")
	b.until("location.pathname.endsWith('/" + filepath.Base(artifacts) + "/path.html') && document.readyState === 'complete'")
	b.says("paid twice <b>")
	b.press("#agents [data-field=Paid]")
	b.until("[...document.querySelectorAll('#path .value')].map((v) => v.textContent).join() === 'till: Paid 0,till: Paid 1,till: Paid 2'")

	b.do(chromedp.Navigate(serveList(t, nil, test)))
	b.says("paid twice <b>") // it opens at the failure
	b.until("document.getElementById('diagram').textContent.includes('paid twice <b>') && !document.querySelector('#diagram b')")

	// The downloaded test builds beside the case, and fails.
	b.script("window.URL.createObjectURL = (blob) => { blob.text().then((t) => { window.kept = t; }); return '#'; }")
	b.script("{ const d = document.getElementById('download'); d.value = 'test'; d.dispatchEvent(new Event('change')); }")
	b.until("Boolean(window.kept)")
	kept, err := chromedp.Run(b.ctx, chromedp.Evaluate[string]("window.kept"))
	if err := errors.Join(err, os.WriteFile("kept_test.go", []byte(kept), 0o644)); err != nil {
		t.Fatal(err)
	}
	if out, _ := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "-run", "_").CombinedOutput(); !bytes.Contains(out, []byte("still fails at move")) {
		t.Errorf("the test\n%s\nprints\n%s", kept, out)
	}

	if after := readFile(t, "go.mod"); !bytes.Equal(before, after) {
		t.Errorf("go.mod has changed from\n%s\nto\n%s", before, after)
	}
}
