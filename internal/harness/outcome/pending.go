package outcome

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/sys/wholefile"
)

// IsWanted reports whether go test has the flag -artifacts.
func IsWanted() bool {
	f := flag.Lookup("test.artifacts")
	return f != nil && f.Value.String() == "true"
}

const unfinished = "unfinished: the test has ended before this check, by a panic, a timeout or a signal; see the log of go test"

// Begin makes sure that a check which ends without a verdict is recorded as a failure. The check calls finish when it returns, with
// its error or nil. number tells the checks of a test apart.
//
// With -artifacts, Begin stores the failure at once, so that not even a timeout or a kill can hide it. It is withdrawn only at the very end of
// the test, and only if the test has not failed or another outcome says that it has. Nothing can be withdrawn from the summary, so
// that gets the failure only if the test lives to run its cleanup, as it does after a panic.
func Begin(t testing.TB, test string, number int) (finish func(error)) {
	failure := func(why string) Outcome { return Outcome{Test: test, Fails: true, Verdict: []string{why}} }
	pending := ""
	store := func(why string) {
		if pending == "" {
			return
		}
		if err := wholefile.Write(pending, failure(why).JSON()); err != nil {
			t.Error(wholefile.CannotWrite(pending, err))
		}
	}
	summarize := func(why string) {
		if err := failure(why).AddToSummary(); err != nil {
			t.Error(printable.Lines(err.Error()))
		}
	}
	if IsWanted() {
		pending = filepath.Join(t.ArtifactDir(), fmt.Sprintf("pending-%d-%s", number, File))
	}
	store(unfinished)
	isFinished := false
	var cause error
	t.Cleanup(func() {
		switch {
		case !isFinished && !t.Skipped():
			summarize(unfinished)
		case t.Failed() && cause != nil:
			why := "error: " + printable.FirstLine(cause.Error())
			store(why)
			summarize(why)
		case pending == "":
		case t.Failed() && !hasOtherFailure(filepath.Dir(pending)):
			store("the test has failed, but not by a verdict; see the log of go test")
		default:
			_ = os.Remove(pending) // if it stays, the index errs on the safe side
		}
	})
	return func(err error) { isFinished, cause = true, err }
}

// hasOtherFailure reports whether a folder has the outcome of a finished check that fails.
func hasOtherFailure(dir string) bool {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if !strings.HasSuffix(e.Name(), File) || strings.HasPrefix(e.Name(), "pending-") {
			continue
		}
		var o Outcome
		text, _ := os.ReadFile(filepath.Join(dir, e.Name()))
		if json.Unmarshal(text, &o) == nil && o.Fails {
			return true
		}
	}
	return false
}
