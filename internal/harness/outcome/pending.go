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

// Begin stores a failure for a check, so that a panic, a timeout or a kill cannot hide it. The check calls finish when it returns, with
// its error or nil. The failure is withdrawn only at the very end of the test, and only if the test has not failed or another outcome says that it
// has. number tells the checks of a test apart. Without -artifacts, Begin does nothing.
func Begin(t testing.TB, test string, number int) (finish func(error)) {
	if !IsWanted() {
		return func(error) {}
	}
	dir := t.ArtifactDir()
	name := filepath.Join(dir, fmt.Sprintf("pending-%d-%s", number, File))
	fail := func(why string) {
		if err := wholefile.Write(name, Outcome{Test: test, Fails: true, Verdict: []string{why}}.JSON()); err != nil {
			t.Error(wholefile.CannotWrite(name, err))
		}
	}
	fail("unfinished: the test has ended before this check, by a panic, a timeout or a signal; see the log of go test")
	isFinished := false
	var cause error
	t.Cleanup(func() {
		switch {
		case !isFinished && !t.Skipped():
		case t.Failed() && cause != nil:
			fail("error: " + printable.FirstLine(cause.Error()))
		case t.Failed() && !hasOtherFailure(dir):
			fail("the test has failed, but not by a verdict; see the log of go test")
		default:
			_ = os.Remove(name) // if it stays, the index errs on the safe side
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
