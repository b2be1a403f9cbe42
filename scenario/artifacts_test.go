package scenario

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

func TestArtifactsOpenAgain(t *testing.T) {
	const name = "example.org/m.TestElect/<b>two"
	sys := elect(2)
	r, err := explorer.Explore(t.Context(), sys, explorer.Options{Graph: explorer.DefaultGraph})
	if err != nil {
		t.Fatal(err)
	}
	files, err := artifacts("out", name, searched{sys: &sys, report: r}, "</pre><b>")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{"path.json", "report.json"} {
		path, err := trace.Read(bytes.NewReader(files[file]))
		if err != nil {
			t.Fatal(err)
		}
		opened, err := systemOf([]model.Algorithm{algorithmOf(name, sys, nil)}, path)
		if err != nil {
			t.Fatal(err)
		}
		again, err := trace.Replay(&opened, path)
		if err != nil || again.Verdict != trace.StillFails {
			t.Errorf("%s: the verdict is %s, and the error %v", file, again.Verdict, err)
		}
	}
	for file, content := range files {
		if !bytes.Contains(content, []byte("m.TestElect/")) {
			t.Errorf("%s does not name its test", file)
		}
	}
	html := files["path.html"]
	if bytes.Contains(html, []byte("<b>two")) || bytes.Contains(html, []byte("</pre><b>")) {
		t.Error("the page has the user's text as markup")
	}
	if !bytes.Contains(html, []byte("claims = append(claims")) {
		t.Error("the page lacks the source of the action")
	}
}

func TestACaseWritesTheSummary(t *testing.T) {
	summary := filepath.Join(t.TempDir(), "summary.md")
	t.Setenv("CAULK_SUMMARY", summary)
	check(t.Context(), t, Case{System: elect(2), Want: Want{Verdict: explorer.Holds}}, 0)
	text, _ := os.ReadFile(summary)
	if !regexp.MustCompile(`^    \S+TestACaseWritesTheSummary\n    violated: .+\n    The test fails: .+want holds\n\n$`).Match(text) {
		t.Errorf("the summary is\n%s", text)
	}
}
