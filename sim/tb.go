package sim

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/sim/internal/world"
)

// TB returns a testing.TB for this execution, for assertions, test loggers and helpers. Any node can
// use it.
//
// Each failure through it is like a call of World.Fail for the property "assertions hold", so Error
// does not return either, except in a check of Finally. A check of Eventually that fails in this way
// is not repeated. Its log is World.Log. Skip refuses the test.
//
// The cleanups run after the checks of Eventually and Finally, the last first, each on the node that
// has added it. Running actions get Options.Recovery to end before that, and so does each cleanup
// itself. A crash drops the cleanups of its node. They also run after a violation, but the
// goroutine that has failed keeps its mutexes. Context is cancelled just before the first cleanup.
// Without cleanups, the goroutines that wait for it end with their processes. Chdir and Setenv are
// undone before the cleanups that were added earlier. The cleanups that a check of Finally adds run
// after all others, and its Context is cancelled just before them.
//
// TempDir makes a folder on the caller's disk or, in the setup, on all disks. The start function of
// a node gets the same folders again after a crash, with their files. ArtifactDir is such a folder, too,
// with one name on all nodes. In a check of Finally, both are on the real disk.
func (w *World) TB() testing.TB { return tb{w.world.Test(), w.world} }

// assertionsHold is the property that a failure through a tb violates.
const assertionsHold = "assertions hold"

// tb is the result of World.TB. It leaves only Name to the real test.
type tb struct {
	testing.TB
	world *world.World
}

func (t tb) Output() io.Writer               { return t.world.Output() }
func (t tb) Log(args ...any)                 { fmt.Fprintln(t.world, args...) }
func (t tb) Logf(format string, args ...any) { fmt.Fprintf(t.world, format, args...) }
func (t tb) Attr(key, value string)          { t.Log(key+":", value) }
func (t tb) Helper()                         {} // a story has the whole stack

func (t tb) Fail()                             { t.fail("the test calls Fail") }
func (t tb) FailNow()                          { t.failNow("the test calls FailNow") }
func (t tb) Error(args ...any)                 { t.fail(fmt.Sprintln(args...)) }
func (t tb) Errorf(format string, args ...any) { t.fail(fmt.Sprintf(format, args...)) }
func (t tb) Fatal(args ...any)                 { t.failNow(fmt.Sprintln(args...)) }
func (t tb) Fatalf(format string, args ...any) { t.failNow(fmt.Sprintf(format, args...)) }
func (t tb) Failed() bool                      { return t.world.Fails() }

func (t tb) fail(message string) {
	// A message of testify begins with a stack. The story has that, and headlines need the cause.
	if _, cause, hasStack := strings.Cut(message, "\n\tError:  "); hasStack {
		message = cause
	}
	t.world.Fail(assertionsHold, strings.TrimSpace(message))
}

func (t tb) failNow(message string) {
	t.fail(message)
	panic(message) // this ends a check of Finally, and the violation stays
}

func (t tb) Skip(...any)          { t.SkipNow() }
func (t tb) Skipf(string, ...any) { t.SkipNow() }
func (t tb) Skipped() bool        { return false }

func (t tb) SkipNow() {
	t.world.Refuse("one execution cannot be skipped: call t.Skip before sim.Check")
}

func (t tb) Cleanup(f func())         { t.world.AddCleanup(f) }
func (t tb) Context() context.Context { return t.world.Context() }
func (t tb) TempDir() string          { return t.world.TempDir() }
func (t tb) ArtifactDir() string      { return t.world.ArtifactDir() }

func (t tb) Setenv(key, value string) {
	err := t.world.Setenv(key, value)
	if err != nil {
		t.Fatal(err)
	}
}

func (t tb) Chdir(dir string) {
	err := t.world.Chdir(dir)
	if err != nil {
		t.Fatal(err)
	}
}
