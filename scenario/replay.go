package scenario

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/pass"
	"github.com/caulk-go/caulk/internal/harness/purity"
	"github.com/caulk-go/caulk/internal/harness/recheck"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/internal/show/knob"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Replay repeats the moves of a path, and fails the test if an agent halts, a handler panics, or a
// property is violated. path is the text of a path file, or its content. It names an algorithm in
// the list.
//
// After a fix, a move is often no longer possible. But it may also have been renamed. So Replay
// skips such moves and, if nothing fails then, searches the path's setting for a violation of the
// path's property. It also searches if the path no longer leads to an end, or its loop can no
// longer repeat. The search has a limit of two million states and one minute.
//
// The test also fails if that search has a caveat, or leaves the property untested, unless this is accepted; see
// Want.Accept. A fix can cause that by hiding the agents from the property.
//
// If the search cannot decide, or no move is possible, Replay skips the test.
func Replay[P string | trace.Path](t testing.TB, algorithms []model.Algorithm, path P, accept ...explorer.Caveat) {
	t.Helper()
	checkPath(t, algorithms, path, Want{Accept: accept})
}

// ReplayStrict is Replay with Want.Strict. Stored generated tests call it.
func ReplayStrict[P string | trace.Path](t testing.TB, algorithms []model.Algorithm, path P, accept ...explorer.Caveat) {
	t.Helper()
	checkPath(t, algorithms, path, Want{Strict: true, Accept: accept})
}

// checkPath implements Replay. It uses only Strict and Accept of the Want.
func checkPath(t testing.TB, algorithms []model.Algorithm, path any, want Want) {
	t.Helper()
	code := enrollPath(t, algorithms, path)
	if purity.IsChild() {
		return
	}
	record := beginReplay(t)
	if text, ok := path.(string); ok {
		for _, warning := range recheck.IgnoredKeys([]byte(text)) {
			t.Logf("warning: the path: %s", warning)
		}
	}
	ending, text := judgePath(algorithms, path, want)
	if ending == replayPasses || ending == replayPassesBySearch {
		if err := code.inTest(context.Background(), t); err != nil {
			ending, text = replayFails, "the path cannot be replayed: "+printable.Lines(err.Error())
		}
	}
	record(text, ending == replayFails)
	switch ending {
	case replayFails:
		t.Errorf("%s", text)
	case replayIsUndecided:
		t.Skipf("%s", text)
	case replayPassesBySearch:
		t.Logf("%s", text)
	}
}

// enrollPath is enroll for the system of a path. Only a test has children, and judgePath reports the errors.
func enrollPath(t testing.TB, algorithms []model.Algorithm, path any) purityCheck {
	test, isTest := t.(*testing.T)
	p, err := pathOf(path)
	if !isTest || err != nil {
		return purityCheck{}
	}
	sys, err := systemOf(algorithms, p)
	if err != nil {
		return purityCheck{}
	}
	return enroll(test, sys.Name, sys)
}

// replayEnding is what the replay of a path means for its test.
type replayEnding int

const (
	replayPasses replayEnding = iota
	replayPassesBySearch
	replayIsUndecided
	replayFails
)

// judgePath replays a path, and returns the result with its text.
func judgePath(algorithms []model.Algorithm, path any, want Want) (replayEnding, string) {
	p, err := pathOf(path)
	if err != nil {
		return replayFails, fmt.Sprintf("the path cannot be read: %s", err)
	}
	r, err := replay(algorithms, p)
	if err != nil {
		return replayFails, "the path cannot be replayed: " + printable.Lines(err.Error())
	}
	text := r.String() + timeouts.Clause(r.TimeoutLimit, r.Verdict == trace.StillFails, knob.Test)
	if len(r.Skipped) > 0 {
		text += "\nskipped, because no longer possible: " + printable.Line(strings.Join(r.Skipped, ", "))
	}
	var objections pass.Objections
	if r.Search != nil {
		text = strings.Join(append([]string{text}, caveats.Lines(r.Search.Caveats)...), "\n")
		objections = pass.Judge(r.Search, want.terms())
	}
	o := r.Replay
	sys := o.Stepper.System()
	switch {
	case o.Verdict == trace.StillFails:
		return replayFails, text + "\n" + strings.Join(walk.OfReplay(sys, o, p.LoopFrom).Text(0), "\n")
	case o.Verdict == trace.Diverged:
		return replayIsUndecided, "the path cannot be followed any more: it " + text
	case r.Verdict == trace.StillFails:
		return replayFails, text + "\n" + printable.Lines(describe(r.Search, sys))
	case !objections.Passes():
		const cure = "If the system is meant to be so, let this be the last argument:"
		return replayFails, fmt.Sprintf("%s\nThe test fails on %s. %s\n    %s...", text, objections.Doubts(), cure, objections.AcceptInGo())
	case r.Verdict == trace.Diverged:
		return replayIsUndecided, text + "\nTo search further, give scenario.Run a case with the setting of this path, and with Options.Effort."
	case r.Search != nil:
		return replayPassesBySearch, text
	}
	return replayPasses, text
}

func pathOf(path any) (trace.Path, error) {
	if text, ok := path.(string); ok {
		return trace.Read(strings.NewReader(text))
	}
	return path.(trace.Path), nil
}

// replay creates the system of a path, and checks the path on it.
func replay(algorithms []model.Algorithm, p trace.Path) (recheck.Result, error) {
	sys, err := systemOf(algorithms, p)
	if err != nil {
		return recheck.Result{}, err
	}
	return recheck.Path(context.Background(), &sys, p, recheck.Options{LeaveOut: true})
}

func systemOf(algorithms []model.Algorithm, p trace.Path) (sys model.System, err error) {
	if p.Setting == nil {
		return sys, errors.New("it has no setting, so its system is unknown")
	}
	if p.Setting.From != "" {
		return sys, fmt.Errorf("it starts in %s, a state of a trace: replay it with caulk replay", p.Setting.From)
	}
	a, err := model.FindAlgorithm(algorithms, p.Setting.Algo)
	if err != nil {
		return sys, err
	}
	return p.Setting.System(a)
}
