package uploaders

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// A nightly job gives a long search a fixed budget, and resumes it. This checkpoint has more than
// 500 states of a system without restarts, whose states are the same in both releases.
func TestResumeKeepsItsProgress(t *testing.T) {
	r := report(t, 3, "explore", "--resume", "testdata/uploads.checkpoint", "--max-states", "100")
	if r.States < 500 {
		t.Errorf("it goes on from %d states, with the notes %q", r.States, r.Notes)
	}
}

// In the stored path, the uploader restarts while it cannot reach the store. The bug is still there.
func TestStoredPathWithARestartInAPartition(t *testing.T) {
	run(t, 1, "replay", "testdata/forgetful.json")
}

// A bot posts the last line of the outcome of twins, which says whether the bug is fixed.
func TestLastLineOfTwins(t *testing.T) {
	folder := t.TempDir()
	check(t, exec.Command(os.Args[0], "-test.run=^TestProvedTwinsWithNotices$", "-test.artifacts", "-test.outputdir="+folder).Run())
	lines := map[string][]string{}
	check(t, filepath.WalkDir(folder, func(name string, _ os.DirEntry, err error) error {
		var outcome struct{ Verdict []string }
		content, _ := os.ReadFile(name)
		if json.Unmarshal(content, &outcome) == nil {
			lines[filepath.Base(name)] = outcome.Verdict
		}
		return err
	}))
	if verdict := lines["outcome.json"]; len(verdict) == 0 || !strings.Contains(verdict[len(verdict)-1], "is fixed") {
		t.Errorf("the lines are %q", verdict)
	}
}

// The exit status 0 also covers "incomplete". So a job for each property looks for the text of a proof.
func TestGrepForAProofOfOneProperty(t *testing.T) {
	if text := run(t, 0, "explore", "uploads", "--property", "billed once"); !strings.Contains(string(text), "every property") {
		t.Errorf("there is no proof:\n%s", text)
	}
}
