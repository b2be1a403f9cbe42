package index_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/caulk-go/caulk/cli/internal/index"
	"github.com/caulk-go/caulk/internal/longtest"
)

func folder(t *testing.T, contents map[string]string) string {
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
	if want := []string{"3/o failed ", "B failed path.html", "C failed ", "Z<s failed p.html", "D unknown ", "_ar unknown ", "A passed "}; !slices.Equal(got, want) {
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
	if len(warnings) != 1 || !strings.Contains(warnings[0], "bad.dot") {
		t.Errorf("the warnings are %q", warnings)
	}
}

func TestRefusals(t *testing.T) {
	if _, err := index.Read(folder(t, map[string]string{"a.json": "{}"})); err == nil {
		t.Error("a folder without results has an index")
	}
	x, err := index.Read(folder(t, map[string]string{"outcome.json": `{"schema": "caulk/outcome/v1"}`, index.File: "the user's"}))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := x.Write(t.Context(), func(int, int) {}); err == nil {
		t.Error("the user's page is overwritten")
	}
}
