package index_test

import (
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/caulk-go/caulk/cli/internal/index"
	"github.com/caulk-go/caulk/internal/longtest"
)

func folder(t testing.TB, contents map[string]string) string {
	t.Helper()
	files, root := fstest.MapFS{}, t.TempDir()
	for name, content := range contents {
		files[name] = &fstest.MapFile{Data: []byte(content)}
	}
	if err := os.CopyFS(root, files); err != nil {
		t.Fatal(err)
	}
	return root
}

func written(t *testing.T, root string) (x *index.Index, page string, warnings []string) {
	t.Helper()
	x, err := index.Read(root)
	if err != nil {
		t.Fatal(err)
	}
	if warnings, err = x.Write(t.Context(), func(int, int) {}); err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(filepath.Join(root, index.File))
	if err != nil {
		t.Fatal(err)
	}
	return x, string(content), warnings
}

func TestFailuresComeFirst(t *testing.T) {
	root := folder(t, map[string]string{
		"1/outcome.json":   `{"schema": "caulk/outcome/v1", "test": "A", "fails": false, "verdict": ["holds", "Caveat (x): y"], "page": "../../secret", "files": ["../../secret"]}`,
		"1/._outcome.json": "attributes",
		"a b#/2-outcome.json": `{"schema": "caulk/outcome/v1", "test": "Z<script>` + strings.Repeat("z", 40_000) + `", "fails": true, "verdict": ["<b>violated"],
			"picture": "s.svg", "page": "p.html", "files": ["s.svg", "p.html"]}`,
		"a b#/s.svg": "", "a b#/p.html": "",
		"4/outcome.json":           `{"schema": "caulk/outcome/v1", "test": "C"}`,
		"_artifacts/5/path.html":   "",
		"_artifacts/6/report.json": `{"schema": "caulk/report/v1", "algo": "D", "verdict": "holds"}`,
		"3/outcome.json":           `{"schema": "caulk/outc`,
		"old/report.json":          `{"schema": "caulk/report/v1", "algo": "B", "verdict": "violated", "violation": {"property": "p", "reason": "r", "path": []}}`,
		"old/path.html":            "", "old/other.json": "[]",
	})
	written(t, root) // the second run must accept the files of the first
	x, page, _ := written(t, root)
	var got []string
	for _, e := range x.Entries {
		got = append(got, fmt.Sprintf("%.3s %s %s", e.Test, e.Result(), e.Page))
	}
	if want := []string{"3/o failed ", "B ( failed path.html", "C failed ", "Z<s failed p.html", "D ( unknown ", "_ar unknown ", "A passed "}; !slices.Equal(got, want) {
		t.Errorf("the entries are %q, want %q", got, want)
	}
	for text, want := range map[string]bool{
		"4 of 7 checks failed, and of 2 it is unknown": true, "Caveat (x): y": true, `src="a%20b%23/s.svg"`: true, `href="old/path.html"`: true,
		"<script>": false, "<b>violated": false, "secret": false, strings.Repeat("z", 300): false,
	} {
		if strings.Contains(page, text) != want {
			t.Errorf("%.40q is on the page: %t", text, !want)
		}
	}
}

const (
	good     = `{"schema": "caulk/outcome/v1", "test": "Good", "fails": false, "files": ["report.json"]}`
	bad      = `{"schema": "caulk/outcome/v1", "test": "Bad", "fails": true}`
	violated = `{"schema": "caulk/report/v1", "verdict": "violated", "violation": {"property": "p", "path": []}}`

	nothingHidden = "0 of 1 check failed"
	counted       = "1 of 2 checks failed"
	listed        = "1 unread file may hide a failure; 1 of 1 check passed"
)

func gzipped(text string) string {
	var packed strings.Builder
	w := gzip.NewWriter(&packed)
	io.WriteString(w, text)
	w.Close()
	return packed.String()
}

func TestNoResultIsLeftOut(t *testing.T) {
	inUTF16 := "\xff\xfe" + strings.Join(strings.Split(violated, ""), "\x00") + "\x00"
	for _, c := range []struct{ file, content, want string }{
		{"1/report.json", violated, nothingHidden}, // the test expects it
		{"1/REPORT.JSON.txt", violated, nothingHidden},
		{"__MACOSX/1/._outcome.json", "\x00\x05", nothingHidden},
		{"2/log.json", `{"Action": "start"}` + "\n" + `{"Action": "pass"}`, nothingHidden},
		{"2/cover.out", "mode: set", nothingHidden},
		{"junit.xml", `<testsuites><testsuite name="shop/caulk"><testcase classname="shop/caulk">`, nothingHidden},
		{"cover.html", "<title>caulk: Go Coverage Report</title>", nothingHidden},
		{"tests.json", `{"Action": "start", "Package": "shop/caulk"}`, nothingHidden},
		{"lint.sarif", `{"$schema": "sarif-2.1.0.json", "uri": "caulk/a.go", "driver": {"name": "lint"}}`, nothingHidden},
		{"2/cpu.out", gzipped("samples"), nothingHidden},

		{"1/other.json", violated, counted},
		{"1/outcome (1).json", bad, counted},
		{"2/OUTCOME.JSON.txt", bad, counted},
		{".hidden/outcome.json", bad, counted},
		{"2/download", inUTF16, counted},
		{"2/diff.json", `{"schema": "caulk/diff/v1", "broke": true, "newer": {"verdict": "violated"}}`, counted},
		{"2/twins.json", `{"schema": "caulk/twins/v1", "broken": ` + violated + `, "fixed": ` + violated + `}`, counted},
		{"2/run.json", `{"schema": "caulk/run/v1", "verdict": "not linearizable", "validation": {"verdict": "valid"}}`, counted},
		{"2/fixed.json", `{"schema": "caulk/twins/v1", "broken": ` + violated + `, "fixed": {"verdict": "holds"}}`, "0 of 2 checks failed, and of 1 it is unknown"},

		{"2/cut.json", violated[:40], listed},
		{"2/empty.json", "", listed},
		{"2/list.json", "[" + violated + "]", listed},
		{"2/bare.json", `{"verdict": "violated"}`, listed},
		{"2.ZIP", "", listed},
		{"2/download", "PK\x03\x04", listed},
		{"2/download", gzipped(violated), listed},
		{"2/download", gzipped(strings.Repeat("\x00", 257) + "ustar"), listed},
		{"2/path.html", "<!doctype html><title>caulk</title>", listed},
		{"2/path.json", `{"schema": "caulk/path/v1"}`, listed},
		{"2/long.sarif", `{"$schema": "sarif-2.1.0.json", ` + strings.Repeat(" ", 8192) + `"driver": {"name": "caulk"}}`, listed},
		{"2/all.txz", "\xfd7zXZ\x00", listed},
		{"2/junit.xml", `<testsuites><testsuite><testcase classname="caulk.mark2">`, listed},
		{"1/junit.xml", `<testsuites><testsuite><testcase classname="caulk.mark2">`, listed},
	} {
		x, page, _ := written(t, folder(t, map[string]string{"1/outcome.json": good, c.file: c.content}))
		if x.Summary() != c.want || c.want == listed && !strings.Contains(page, c.file) {
			t.Errorf("with %s: %s, want %s; the entries are %+v", c.file, x.Summary(), c.want, x.Entries)
		}
	}
}

func TestLinksAreFollowed(t *testing.T) {
	elsewhere := folder(t, map[string]string{"outcome.json": bad})
	for target, want := range map[string]string{
		elsewhere:                                counted,
		filepath.Join(elsewhere, "outcome.json"): counted,
		"1":                                      nothingHidden,
		".":                                      nothingHidden,
		"..":                                     listed,
		"nowhere":                                listed,
		"link":                                   listed,
	} {
		root := folder(t, map[string]string{"1/outcome.json": good})
		if err := os.Symlink(target, filepath.Join(root, "link")); err != nil {
			t.Skip(err) // Windows needs a privilege
		}
		if x, _, _ := written(t, root); x.Summary() != want {
			t.Errorf("with a link to %s: %s, want %s", target, x.Summary(), want)
		}
	}
}

// BenchmarkRead shows that the time for each report does not grow with their number.
func BenchmarkRead(b *testing.B) {
	for _, count := range []int{1000, 10_000} {
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			reports := map[string]string{}
			for i := range count {
				reports[fmt.Sprintf("%d.json", i)] = violated
			}
			root := folder(b, reports)
			for b.Loop() {
				if _, err := index.Read(root); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*count), "ns/report")
		})
	}
}

func TestDOTFilesAreRendered(t *testing.T) {
	longtest.Require(t) // Graphviz takes long to start
	root := folder(t, map[string]string{
		"outcome.json": `{"schema": "caulk/outcome/v1", "test": "A", "files": ["bad.dot", "roles.dot"]}`,
		"bad.dot":      "digraph {", "roles.dot": "digraph { leader }",
	})
	_, page, warnings := written(t, root)
	svg, _ := os.ReadFile(filepath.Join(root, "roles.dot.svg"))
	if !strings.Contains(string(svg), ">leader<") || !strings.Contains(page, `src="roles.dot.svg"`) {
		t.Errorf("the picture is not rendered, or not shown:\n%s", svg)
	}
	if !strings.Contains(string(svg), "font-size-adjust") {
		t.Errorf("without Helvetica, the text leaves its box:\n%s", svg)
	}
	if len(warnings) != 1 || !strings.Contains(warnings[0], "bad.dot") {
		t.Errorf("the warnings are %q", warnings)
	}
}

func TestRefusals(t *testing.T) {
	if _, err := index.Read(folder(t, map[string]string{"a.json": "{}"})); err == nil {
		t.Error("a folder without results has an index")
	}
	if _, err := index.Read(folder(t, map[string]string{"job.zip": ""})); err == nil || !strings.Contains(err.Error(), "job.zip: it is an archive") {
		t.Errorf("with only an archive, the error is %v", err)
	}
	x, err := index.Read(folder(t, map[string]string{"outcome.json": `{"schema": "caulk/outcome/v1"}`, index.File: "the user's"}))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := x.Write(t.Context(), func(int, int) {}); err == nil {
		t.Error("the user's page is overwritten")
	}
}

func TestTheAnswerComesFirst(t *testing.T) {
	for _, c := range []struct {
		fails         bool
		verdict, want string
		isOpen        bool
	}{
		{false, `"violated: p"`, "violated, as expected</p><p>violated: p", true},
		{true, `"violated: p"`, "violated: p", true},
		{false, `"holds", "\"p\" is violated with n=1"`, "holds", false},
		{false, `"holds", "\"p\" is fixed: holds", "assuming: a"`, "&#34;p&#34; is fixed: holds</p><p>assuming: a</p><p>The fixed twin: holds", false},
	} {
		stored := fmt.Sprintf(`{"schema": "caulk/outcome/v1", "fails": %t, "verdict": [%s]}`, c.fails, c.verdict)
		_, page, _ := written(t, folder(t, map[string]string{"outcome.json": stored}))
		_, card, _ := strings.Cut(page, "<details")
		if !strings.Contains(card, "</small><p>"+c.want+"</p>") || strings.Contains(card, " open>") != c.isOpen {
			t.Errorf("the card of %s is %s", stored, card)
		}
	}
}
