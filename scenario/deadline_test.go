package scenario

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// counter is an agent that counts for ever.
type counter struct{}

func (counter) Fresh(model.ID, []model.ID, int) (int, []model.Message[claim]) { return 0, nil }

func (counter) Receive(n int, _ model.Message[claim]) (int, []model.Message[claim]) { return n, nil }

func (counter) Actions() []model.Action[int, claim] {
	return []model.Action[int, claim]{{Name: "count", Do: func(n int) (int, []model.Message[claim], bool) { return n + 1, nil, true }}}
}

func TestEndless(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Of(counter{})}}
	const limit = 50 * time.Millisecond
	for name, c := range map[string]struct {
		options explorer.Options
		want    Want
		says    []string // nil: the case passes
	}{
		"nothing is wanted":      {says: []string{"The search was stopped after 50ms, ", "bound the search with Depth", "The case checks nothing", "incomplete: no violation in "}},
		"it should hold":         {want: Want{Verdict: explorer.Holds}, says: []string{"The search was stopped after 50ms, ", "verdict: incomplete, want holds"}},
		"it may be incomplete":   {want: Want{Verdict: explorer.Incomplete}, says: []string{"The search was stopped after 50ms, "}},
		"it has an effort":       {options: explorer.Options{Effort: 100}, want: Want{NoViolation: true}, says: []string{"before the end of its effort"}},
		"it has its own limit":   {options: explorer.Options{MaxTime: limit / 2}, want: Want{Verdict: explorer.Incomplete}},
		"it is bounded in depth": {options: explorer.Options{Depth: new(3)}, want: Want{Verdict: explorer.Incomplete, States: 4}},
	} {
		failure := check(t.Context(), t, Case{System: sys, Options: c.options, Want: c.want}, 2*limit)
		if c.says == nil && failure != "" {
			t.Errorf("%s: it fails:\n%s", name, failure)
		}
		for _, part := range c.says {
			if !strings.Contains(failure, part) {
				t.Errorf("%s: %q is missing in:\n%s", name, part, failure)
			}
		}
		if strings.Contains(failure, "caulk explore --algo") {
			t.Errorf("%s: there is a command for a system without a name:\n%s", name, failure)
		}
	}
}

// A case ends its search early to have time for the report.
func TestTheDeadlineIsNoInterrupt(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Of(counter{})}}
	for _, effort := range []int{0, 1} {
		ctx, o, _, cancel := limited(t.Context(), t, explorer.Options{Effort: effort}, time.Hour)
		cancel()
		r, err := explorer.Explore(ctx, sys, o)
		if err != nil {
			t.Fatal(err)
		}
		text := describe(r, &sys)
		if r.EndedBy().Name != "interrupted" || !strings.Contains(text, "The deadline ") || strings.Contains(text, "interrupt") {
			t.Errorf("the bounds are %v, and the report is:\n%s", r.Bounds, text)
		}
	}
}

func TestSearchTime(t *testing.T) {
	for left, want := range map[time.Duration]time.Duration{
		time.Hour: 54 * time.Minute, 12 * time.Second: 9 * time.Second, time.Second: time.Second / 2,
	} {
		if got := searchTime(left); got != want {
			t.Errorf("of %s, the search gets %s, want %s", left, got, want)
		}
	}
}

func TestWarnOfGrowth(t *testing.T) {
	var out strings.Builder
	progress := withProgress(explorer.Options{}, &out, "TestRetry").Progress
	progress(explorer.Progress{States: 1})
	progress(explorer.Progress{Growing: []string{"N keeps growing"}})
	if got := out.String(); got != "TestRetry: N keeps growing.\n" {
		t.Errorf("%q", got)
	}
}

func TestProgressOfALongCase(t *testing.T) {
	var out strings.Builder
	progress := withProgress(explorer.Options{MaxStates: 1 << 30}, &out, "TestBig").Progress
	for seconds := range int64(21) {
		progress(explorer.Progress{States: 1000 * seconds, Depth: 7, Elapsed: time.Duration(seconds) * time.Second})
	}
	progress(explorer.Progress{Violated: "one leader"})
	want := `TestBig: still searching after 5s: 5,000 states, to a depth of 7 moves.
TestBig: still searching after 10s: 10,000 states, to a depth of 7 moves.
TestBig: still searching after 20s: 20,000 states, to a depth of 7 moves.
TestBig: "one leader" is violated; the path follows when the search has ended, or after an interrupt.
`
	if got := out.String(); got != want {
		t.Errorf("it writes:\n%s", got)
	}
}

func TestProgressCountsInEfforts(t *testing.T) {
	got := progressText(explorer.Progress{Step: "hunting", Spent: 0.3, EffortSpent: 0.9, Elapsed: time.Minute})
	if want := "still searching after 1m0s: 90% of the effort"; got != want {
		t.Errorf("%q, not %q", got, want)
	}
}

func TestTheFixedTwinHasItsOwnPauses(t *testing.T) {
	var out strings.Builder
	progress := withProgress(explorer.Options{Effort: 1}, &out, "TestFix").Progress
	progress(explorer.Progress{Elapsed: time.Minute})
	progress(explorer.Progress{Elapsed: time.Minute, Broken: &explorer.Report{Violation: &explorer.Violation{}}})
	progress(explorer.Progress{Elapsed: firstProgress})
	if got := out.String(); !strings.Contains(got, "begins.\nTestFix: still searching after 5s") {
		t.Errorf("it writes:\n%s", got)
	}
}

func TestProgressOfLiveness(t *testing.T) {
	var out strings.Builder
	progress := withProgress(explorer.Options{}, &out, "TestLive").Progress
	for seconds := time.Duration(20); seconds < 30; seconds++ {
		progress(explorer.Progress{States: 9, Depth: 7, Elapsed: seconds * time.Second, IsCheckingLiveness: seconds > 21})
	}
	want := `TestLive: still searching after 20s: 9 states, to a depth of 7 moves.
TestLive: still searching after 22s: checking liveness in 9 states.
`
	if got := out.String(); got != want {
		t.Errorf("it writes:\n%s", got)
	}
}

// scribe writes a word of 100 letters, in slow steps. Each shorter path has other states, so shortening takes hours.
type scribe struct{}

func (scribe) Fresh(model.ID, []model.ID, int) (string, []model.Message[claim]) { return "", nil }

func (scribe) Receive(s string, _ model.Message[claim]) (string, []model.Message[claim]) {
	return s, nil
}

func (scribe) Actions() (actions []model.Action[string, claim]) {
	for _, letter := range []string{"a", "b"} {
		actions = append(actions, model.Action[string, claim]{Name: letter, Do: func(s string) (string, []model.Message[claim], bool) {
			<-time.After(10 * time.Millisecond)
			return s + letter, nil, true
		}})
	}
	return actions
}

// The clock is simulated.
func TestAViolationIsReportedBeforeTheDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const left = time.Minute
		short := model.EachAgent("short", func(_ model.ID, s string) error {
			if len(s) == 100 {
				return errors.New("it is long")
			}
			return nil
		})
		sys := model.System{Agents: []model.Node{model.Of(scribe{})}, Properties: []model.Property{short}}
		quiet := func(explorer.Progress) {}
		begun := time.Now()
		failure := check(t.Context(), t, Case{System: sys, Options: explorer.Options{Search: explorer.Random, Progress: quiet}, Want: Want{NoViolation: true}}, left)
		if taken := time.Since(begun); taken >= left || !strings.HasPrefix(failure, "violated: short") {
			t.Errorf("after %s, the failure is:\n%s", taken, failure)
		}
	})
}
