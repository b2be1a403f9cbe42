package outcome_test

import (
	"errors"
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
		cmd.Env = append(cmd.Environ(), endingVariable+"="+ending)
		out, _ := cmd.CombinedOutput() // most endings fail
		files, _ := filepath.Glob(filepath.Join(dir, "*", "*", "*"+outcome.File))
		var got []byte
		if len(files) > 0 {
			got, _ = os.ReadFile(files[0])
		}
		if (want == "") != (got == nil) || !strings.Contains(string(got), want) {
			t.Errorf("after %s, the outcome is %q, want %q:\n%s", ending, got, want, out)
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
