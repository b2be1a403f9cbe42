package scenario

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/pass"
	"github.com/caulk-go/caulk/internal/harness/purity"
	"github.com/caulk-go/caulk/internal/harness/recheck"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/internal/show/knob"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Replay fails the test if a system still has the error of a path: a violated property, a panic, or a halted agent. path is
// the text of a path file, or its content. It names an algorithm in the list.
//
// Replay first repeats the moves. A fix often makes a move impossible, but so does a new name or a new field. So unless the
// replay fails, Replay looks for a violation of the path's property on similar paths, and then searches the path's setting
// for about a second; see explorer.ExploreNear. A violation fails the test, which prints the new path. Otherwise the
// test passes, and logs what was tried. It is never skipped. A path to a halt needs no search if all its moves are possible.
//
// The test fails as out of date if the algorithm, a parameter or the property no longer exists.
//
// A fix can also hide the agents from the property, or let them halt. So if the path could not be repeated whole, a caveat
// of the search fails the test, unless it is accepted or only says that the sample was small; see Want.Accept.
func Replay[P string | trace.Path](t testing.TB, algorithms []model.Algorithm, path P, accept ...explorer.Caveat) {
	t.Helper()
	p, err := readPath(t, path)
	if err != nil {
		beginReplay(t)(err.Error(), true)
		t.Errorf("%s", printable.Lines(err.Error()))
		return
	}
	check := pathCheck{path: p, terms: pass.Terms{Accept: accept}}
	check.sys, check.errOfSystem = systemOf(algorithms, p)
	if test, isTest := t.(*testing.T); isTest && check.errOfSystem == nil { // only a test has children
		check.purity = enroll(test, check.sys.Name, check.sys)
	}
	if !purity.IsChild() {
		check.run(t)
	}
}

// ReplayStrict is Replay. Stored generated tests call it.
func ReplayStrict[P string | trace.Path](t testing.TB, algorithms []model.Algorithm, path P, accept ...explorer.Caveat) {
	t.Helper()
	Replay(t, algorithms, path, accept...)
}

// readPath is pathOf for a path that a test can replay. It logs the keys that it ignores.
func readPath(t testing.TB, path any) (trace.Path, error) {
	t.Helper()
	if text, isText := path.(string); isText && !purity.IsChild() {
		for _, warning := range recheck.IgnoredKeys([]byte(text)) {
			t.Logf("warning: the path: %s", warning)
		}
	}
	p, err := pathOf(path)
	if err != nil {
		return p, fmt.Errorf("the path cannot be read: %w", err)
	}
	if err := checkSetting(p); err != nil {
		return p, fmt.Errorf("the path cannot be replayed: %w", err)
	}
	return p, nil
}

// pathCheck is the test of a path.
type pathCheck struct {
	path        trace.Path
	sys         model.System
	errOfSystem error
	options     explorer.Options
	terms       pass.Terms
	purity      purityCheck
}

func (c *pathCheck) run(t testing.TB) {
	t.Helper()
	record := beginReplay(t)
	text, fails := c.judge()
	if !fails {
		if err := c.purity.inTest(context.Background(), t); err != nil {
			text, fails = cannotReplay(err), true
		}
	}
	record(text, fails)
	if fails {
		t.Errorf("%s", text)
		return
	}
	t.Logf("%s", text)
}

// judge replays the path, and returns the result with its text.
func (c *pathCheck) judge() (text string, fails bool) {
	if c.errOfSystem != nil {
		return outOfDate(c.errOfSystem), true
	}
	r, err := recheck.Path(context.Background(), &c.sys, c.path, recheck.Options{LeaveOut: true, IsBrief: true, Search: c.options})
	switch {
	case err != nil && servicetest.Of(&c.sys) == nil && !recheck.Knows(&c.sys, c.path.Property):
		return outOfDate(fmt.Errorf("%s no longer has the property %q", c.sys.Name, c.path.Property)), true
	case err != nil:
		return cannotReplay(err), true
	}
	text = r.String()
	if r.Verdict == trace.Diverged {
		text = "no violation, but no proof: " + r.Tried()
	}
	text += timeouts.Clause(r.TimeoutLimit, r.Verdict == trace.StillFails, knob.Test)
	if len(r.Skipped) > 0 {
		text += "\nleft out, because no longer possible: " + printable.Line(strings.Join(r.Skipped, ", "))
	}
	switch {
	case r.Replay.Verdict == trace.StillFails:
		return text + "\n" + strings.Join(walk.OfReplay(r.Replay.Stepper.System(), r.Replay, c.path.LoopFrom).Text(0), "\n"), true
	case r.Search == nil:
		return strings.TrimSpace(text + "\n" + r.Story), r.Verdict == trace.StillFails
	case r.Verdict == trace.StillFails:
		return text + "\n" + printable.Lines(describe(r.Search, &c.sys)), true
	}
	return c.judgeCaveats(text, r)
}

// judgeCaveats is the end of judge for a search without a violation.
func (c *pathCheck) judgeCaveats(text string, r recheck.Result) (_ string, fails bool) {
	terms := c.terms
	terms.IsStrict, terms.ClaimsNothing = false, true // the search is too small for that
	objections := pass.Judge(r.Search, terms)
	doubts := slices.DeleteFunc(slices.Clone(r.Search.Caveats), func(c explorer.Caveat) bool { return c.IsOfSample })
	text = strings.Join(append([]string{text}, caveats.Lines(doubts)...), "\n")
	if objections.Passes() || r.IsWhole && objections.Unrepeated == nil {
		return text, false
	}
	const cure = "If the system is meant to be so, let this be the last argument of Replay, or the Accept of the case:"
	return fmt.Sprintf("%s\nThe test fails on %s. %s\n    %s...", text, objections.Doubts(), cure, objections.AcceptInGo()), true
}

func cannotReplay(err error) string {
	return "the path cannot be replayed: " + printable.Lines(err.Error())
}

func outOfDate(cause error) string {
	return "the kept path is out of date: " + printable.Lines(cause.Error()) + "\n" +
		`After a rename, change the name in the path: "algo", a key of "params", or "property". ` +
		"Otherwise put the bug back, and write the test again with go test -caulk.keep or caulk test."
}

func pathOf(path any) (trace.Path, error) {
	if text, ok := path.(string); ok {
		return trace.Read(strings.NewReader(text))
	}
	return path.(trace.Path), nil
}

func checkSetting(p trace.Path) error {
	if p.Setting == nil {
		return errors.New("it has no setting, so its system is unknown")
	}
	if p.Setting.From != "" {
		return fmt.Errorf("it starts in %s, a state of a trace: replay it with caulk replay", p.Setting.From)
	}
	return nil
}

func systemOf(algorithms []model.Algorithm, p trace.Path) (sys model.System, err error) {
	if err := checkSetting(p); err != nil {
		return sys, err
	}
	a, err := model.FindAlgorithm(algorithms, p.Setting.Algo)
	if err != nil {
		return sys, err
	}
	return p.Setting.System(a)
}
