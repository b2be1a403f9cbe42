package cli

import (
	"archive/zip"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/internal/sys/checkout"
)

// changedRun is a command line, after a change of the file that it reads.
type changedRun struct {
	name   string
	change func(text string) string
	status int
	stderr string // a part of it; empty if it is empty
}

func replacing(old, new string) func(string) string {
	return func(text string) string { return strings.Replace(text, old, new, 1) }
}

func checkChangedRuns(t *testing.T, line, file string, runs []changedRun) {
	t.Helper()
	original, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range runs {
		if err := os.WriteFile(file, []byte(r.change(string(original))), 0o666); err != nil {
			t.Fatal(err)
		}
		out, errs, status := runLine(t, algos.All(), line)
		if status != r.status || !strings.Contains(errs, r.stderr) || r.stderr == "" && errs != "" {
			t.Errorf("%s: status %d, want %d and %q:\n%s%s", r.name, status, r.status, r.stderr, out, errs)
		}
	}
}

func TestChangedTraces(t *testing.T) {
	checkout.Require(t)
	archive, err := zip.OpenReader("../validate/testdata/f13cef4/traces.zip")
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	t.Chdir(t.TempDir())
	traces, _ := fs.Sub(archive, "xsync") // the name is valid
	if err := os.CopyFS(".", traces); err != nil {
		t.Fatal(err)
	}
	endInWrongStep := func(text string) string {
		at := strings.LastIndex(text, `"after":"`)
		rest, _, _ := strings.Cut(text[at:], "\n")
		return text[:at] + strings.Replace(rest, `:"`, `:"0000`, 1)
	}
	checkChangedRuns(t, "caulk validate .", "agent-1.jsonl", []changedRun{
		{"a wrong last line without a newline", endInWrongStep, command.StatusViolated, ""},
		{"broken JSON", replacing(`{"step":`, `{"step"`), command.StatusBad, "agent-1.jsonl:2: it is not the JSON of a trace"},
		{"empty", func(string) string { return "" }, command.StatusOK, "warning: agent-1.jsonl is left out: it is empty"},
	})
	if out, _, _ := runLine(t, algos.All(), "caulk validate ."); !strings.Contains(out, " steps; nothing is known of machine") {
		t.Errorf("the verdict does not name the empty trace:\n%s", out)
	}
	checkChangedRuns(t, "caulk validate agent-2.jsonl", "agent-2.jsonl", []changedRun{
		{"only a head", func(text string) string { return strings.SplitAfter(text, "\n")[0] }, command.StatusBad, "agent-2.jsonl has no step"},
	})
}

func TestChangedPaths(t *testing.T) {
	t.Chdir(t.TempDir())
	runLine(t, algos.All(), "caulk explore mark2 --wipe 3 --cover --verbose --json report.json")
	const path = `{"schema": "caulk/path/v1", "algo": "mark2", "agents": 3, "starts": {"1": "x"}, "wipe": [3], "network": "bag", "path": [
		{"label": "{Prepare;1->3;n=1}"}, {"label": "{Promise;3->1;n=1}"}, {"label": "{Accept;1->2;n=1}"}, {"label": "Wipe 3"}]}`
	if err := os.WriteFile("path.json", []byte(path), 0o666); err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{"report.json", "path.json"} {
		checkChangedRuns(t, "caulk replay "+file, file, []changedRun{
			{"stray spaces", replacing(`"Wipe 3"`, `" Wipe \u00a03 "`), command.StatusViolated, ""},
			{"another label", replacing(`"Wipe 3"`, `"Wipe3"`), command.StatusDiverged, ""},
			{"a misspelt key", replacing(`"network"`, `"netwrok"`), command.StatusViolated, `the key "netwrok" is unknown`},
			{"a key twice", replacing(`"network"`, `"network": "set", "network"`), command.StatusViolated, `the key "network" is there twice`},
		})
	}
}

func TestChangedConfiguration(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("node.json", []byte(`{"algo": "twophase", "id": 1, "drop": 2, "data": "d"}`), 0o666); err != nil {
		t.Fatal(err)
	}
	checkChangedRuns(t, "caulk node --config node.json", "node.json", []changedRun{ // the value of drop keeps the node from starting
		{"a key twice", replacing(`"id": 1`, "\"id\": 1,\n\"id\": 2"), command.StatusBad, `warning: node.json: line 2: the key "id" is there twice`},
		{"a peer twice", replacing(`"id": 1`, `"id": 1, "peer": ["2=a:1", "2=b:1"]`), command.StatusBad, "manager 2 has two addresses"},
		{"a word for a switch", replacing(`"id": 1`, `"id": 1, "lossy": "yes"`), command.StatusBad, `node.json: "lossy" must be true or false`},
		{"a large number", replacing(`"id": 1`, `"id": 9007199254740993`), command.StatusBad, "9007199254740993"},
	})
}
