package cases

import (
	"context"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service"
)

// groupAfterATask returns a group with one slot, whose task has done its work. The library frees
// that slot a moment later, on its own goroutine.
func groupAfterATask() *errgroup.Group {
	var g errgroup.Group
	g.SetLimit(1)
	done := make(chan struct{})
	g.Go(func() error {
		close(done)
		return nil
	})
	<-done
	return &g
}

// reusedSlot is a job that needs the slot of groupAfterATask.
func reusedSlot(waits bool) plain {
	return plain{New: func(testing.TB) none { return none{} }, Jobs: jobs{job("main", func(context.Context) error {
		g := groupAfterATask()
		if waits {
			g.Wait()
		}
		hasSlot := g.TryGo(func() error { return nil })
		if !hasSlot {
			return service.Reject("the slot is still taken")
		}
		return g.Wait()
	})}}
}

func TestControlledGoroutinesOfLibrariesAreOnlySampled(t *testing.T) {
	requireCheck(t)
	r, notes := service.Explore(t, reusedSlot(true))
	isSampled := strings.Contains(notes, "their switches were tried in") && strings.Contains(notes, "such as golang.org/x/sync/errgroup")
	if r.Verdict != explorer.Holds || !isSampled {
		t.Errorf("%s:\n%s", r.Verdict, notes)
	}
}

func TestControlledPathRecordsItsSwitchesInLibraries(t *testing.T) {
	checkPathWithExtra(t, reusedSlot(false), "also switches in the goroutines that libraries start", "the slot is still taken", "main, goroutine 2")
}

// checkPathWithExtra checks that a failure has a note, and that its printed path and its kept path both repeat some texts.
func checkPathWithExtra(t *testing.T, test plain, note string, texts ...string) {
	requireCheck(t)
	const variable = "CASES_IS_CHILD"
	if os.Getenv(variable) != "" {
		service.Check(t, test)
		return
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	run := func(flag, want string) string {
		cmd := exec.Command(self, "-test.run=^"+t.Name()+"$", flag)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), variable+"=1")
		output, _ := cmd.CombinedOutput()
		for _, text := range append(texts, want) {
			if !strings.Contains(string(output), text) {
				t.Fatalf("with %s, %q is missing in:\n%s", flag, text, output)
			}
		}
		return string(output)
	}
	found := run("-test.v", note)
	run(regexp.MustCompile(`-caulk\.path=\S+`).FindString(found), "FAIL")
	run("-caulk.keep", "the path is kept")
	run("-test.v", "so there was no search")
}

func TestControlledCallerCanSpinInALibrary(t *testing.T) {
	requireCheck(t)
	spin := job("main", func(context.Context) error {
		g := groupAfterATask()
		for hasSlot := false; !hasSlot; {
			hasSlot = g.TryGo(func() error { return nil })
		}
		return g.Wait()
	})
	r, notes := service.Explore(t, plain{New: func(testing.TB) none { return none{} }, Jobs: jobs{spin}})
	if r.Verdict != explorer.Holds || !strings.Contains(notes, "their switches were tried in") {
		t.Errorf("%s:\n%s", r.Verdict, notes)
	}
}

func TestControlledLongLoopInALibraryIsNoSpin(t *testing.T) {
	requireCheck(t)
	loop := job("main", func(context.Context) error {
		var g errgroup.Group
		g.SetLimit(1)
		started, done := make(chan struct{}), make(chan struct{})
		g.Go(func() error {
			close(started)
			<-done
			return nil
		})
		// The loop takes about one time slice of Go's scheduler. A goroutine that could still run
		// would therefore start within the loop in some replays, and after it in others.
		<-started
		for range 50_000 {
			g.TryGo(func() error { return nil })
		}
		close(done)
		return g.Wait()
	})
	r, notes := service.Explore(t, plain{New: func(testing.TB) none { return none{} }, Jobs: jobs{loop}})
	if r.Verdict != explorer.Holds || !strings.Contains(notes, "their switches were tried in") {
		t.Errorf("%s:\n%s", r.Verdict, notes)
	}
}
