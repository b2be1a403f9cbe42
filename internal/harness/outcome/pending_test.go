package outcome_test

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/harness/outcome"
)

const endingVariable = "CAULK_TEST_ENDING"

func TestOnlyAFinishedCheckOfAPassingTestLeavesNoFailure(t *testing.T) {
	if ending := os.Getenv(endingVariable); ending != "" {
		end(t, ending)
		return
	}
	for ending, want := range map[string]string{"pass": "", "skip": "", "panic": "unfinished", "exit": "unfinished", "error": "error: no disk", "fail": "not by a verdict"} {
		dir := t.TempDir()
		cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$", "-test.artifacts", "-test.outputdir="+dir)
		cmd.Env = append(cmd.Environ(), endingVariable+"="+ending, outcome.SummaryVariable+"=")
		out, _ := cmd.CombinedOutput() // most endings fail
		var got []byte
		_ = filepath.WalkDir(dir, func(name string, _ fs.DirEntry, err error) error { // the depth of the folder depends on the release of Go
			if strings.HasSuffix(name, outcome.File) {
				got, err = os.ReadFile(name)
			}
			return err
		})
		if (want == "") != (got == nil) || !strings.Contains(string(got), want) {
			t.Errorf("after %s, the outcome is %q, want %q:\n%s", ending, got, want, out)
		}
	}
}

func TestTheSummaryNamesACheckWithoutAVerdict(t *testing.T) {
	if ending := os.Getenv(endingVariable); ending != "" {
		end(t, ending)
		return
	}
	for ending, want := range map[string]string{"pass": "", "skip": "", "fail": "", "panic": "    T\n    unfinished", "error": "    T\n    error: no disk"} {
		summary := filepath.Join(t.TempDir(), "summary.md")
		cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(cmd.Environ(), endingVariable+"="+ending, outcome.SummaryVariable+"="+summary)
		out, _ := cmd.CombinedOutput() // most endings fail
		got, _ := os.ReadFile(summary)
		if (want == "") != (got == nil) || !strings.HasPrefix(string(got), want) {
			t.Errorf("after %s, the summary is %q, want %q:\n%s", ending, got, want, out)
		}
	}
}

func end(t *testing.T, ending string) {
	finish := outcome.Begin(t, "T", 1)
	switch ending {
	case "pass":
		finish(nil)
	case "skip":
		finish(errors.New("it is tried again"))
		t.SkipNow()
	case "panic":
		panic("in a check")
	case "exit":
		os.Exit(2)
	case "error":
		finish(errors.New("no disk"))
		t.Fail()
	case "fail":
		finish(nil)
		t.Fail()
	}
}
