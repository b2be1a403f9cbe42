package explorer_test

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

type words = []model.Message[string]

func withProperties(sys model.System, properties ...model.Property) model.System {
	sys.Properties = properties
	return sys
}

// ticking returns a system whose only agent counts for ever, by fair moves.
func ticking(p model.Property) model.System { return withProperties(countingTo(0), p) }

func wantStalls(t *testing.T, name string, sys model.System, want int) {
	t.Helper()
	r := spend(t, sys, explorer.Options{}, 2*littleWork, only(schedule.Hunting))
	if r.Verdict != explorer.Incomplete || len(r.Effort.Stalls) != want {
		t.Errorf("%s: %s with %d stalls, want %d", name, r.Verdict, len(r.Effort.Stalls), want)
	}
}

func TestStallsUnderAnAssumption(t *testing.T) {
	longtest.Require(t)
	never := model.Eventually("never", func(model.View) bool { return false })
	wantStalls(t, "other moves stop", ticking(never.AssumingStop("nobody writes", func(m model.Move) bool { return m.Action == "write" })), 1)
	wantStalls(t, "its own moves stop", ticking(never.AssumingStop("nobody counts", func(m model.Move) bool { return m.Action == "count" })), 0)
}

func TestStallsOfAFairStep(t *testing.T) {
	longtest.Require(t)
	flips := model.Spec[bool]{Starts: []bool{false}, Fair: []string{"flip"}, Next: func(b bool, step func(string, bool)) { step("flip", !b) }}
	refining := func(mapping func(n int) bool) model.System {
		sys := ticking(model.Refines("flips", flips, func(v model.View) bool { return mapping(floorOf(v)) }))
		sys.Properties = sys.AllProperties()
		return sys
	}
	wantStalls(t, "one flip", refining(func(n int) bool { return n > 3 }), 1)
	wantStalls(t, "a flip in each move", refining(func(n int) bool { return n%2 == 1 }), 0)
	wantStalls(t, "a flip in 1,000 moves", refining(func(n int) bool { return n/1000%2 == 1 }), 0)
}

func TestStallsOfAGoalThatIsLostAgain(t *testing.T) {
	longtest.Require(t)
	lapsing := func(until int) model.System {
		return ticking(model.EventuallyAlways("stable", func(v model.View) bool { return floorOf(v)%600 != 599 || floorOf(v) > until }))
	}
	wantStalls(t, "for ever", lapsing(1<<40), 1)
	wantStalls(t, "ten times", lapsing(6000), 0)
}

// A writer flushes when it is some entries ahead. Until then, its moves look like a loop in which one counter grows, and one stays.
func TestALoopWithALaggingCounterMustLast(t *testing.T) {
	longtest.Require(t)
	type writer struct {
		Written, Flushed model.Counter
		HasFlushed       bool
	}
	for batch, want := range map[model.Counter]explorer.Verdict{100: explorer.Incomplete, 5000: explorer.Incomplete, -1: explorer.Violated} {
		write := action("write", func(s writer) (writer, words, bool) {
			s.Written++
			if s.Written-s.Flushed == batch {
				s.Flushed, s.HasFlushed = s.Written, true
			}
			return s, nil, true
		})
		write[0].Fair = true
		sys := systemOf(model.Of(scripted[writer, string]{fresh: func(model.ID, int) (writer, words) { return writer{1, 1, false}, nil }, actions: write}))
		sys.Properties = []model.Property{model.Eventually("flushed", func(v model.View) bool { return model.StateOf[writer](v, 1).HasFlushed })}
		r := spend(t, sys, explorer.Options{Shift: true}, 7*littleWork, only(schedule.Hunting)) // the first hunt has a seventh
		if r.Verdict != want || r.Effort.Stalls != nil {
			t.Errorf("batches of %d: %s with %d stalls, want %s", batch, r.Verdict, len(r.Effort.Stalls), want)
		}
	}
}

func TestTheAdviceOfAStallFitsWhatGrows(t *testing.T) {
	longtest.Require(t)
	never := model.Eventually("never", func(model.View) bool { return false })
	tick := action("tick", func(n model.Counter) (model.Counter, words, bool) { return n + 1, nil, true })
	tick[0].Fair = true
	counter := withProperties(systemOf(model.Of(scripted[model.Counter, string]{actions: tick})), never)
	for _, c := range []struct {
		sys   model.System
		shift bool
		want  string
	}{
		{ticking(never), false, "give it the type model.Counter, and search with shifts."},
		{ticking(never), true, "give it the type model.Counter."},
		{counter, false, "have the type model.Counter, so a search with shifts may close a loop."},
	} {
		stalls := hunted(t, c.sys, explorer.Options{Shift: c.shift}).Effort.Stalls
		if len(stalls) != 1 || !strings.HasSuffix(stalls[0].Advice, c.want) {
			t.Errorf("the stalls are %+v, want one whose advice ends in %q", stalls, c.want)
		}
	}
}
