package explorer_test

import (
	"hash/fnv"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// mirrored has a value that clients can flip, and a copy that follows it, unless it is lazy.
type mirrored struct{ Value, Copy bool }

func mirroring(isLazy, mustWrite bool) model.System {
	sys := systemOf(printed(scripted[mirrored, int]{actions: []model.Action[mirrored, int]{
		{Name: "write", Fair: mustWrite, Do: func(s mirrored) (mirrored, []model.Message[int], bool) { return mirrored{!s.Value, s.Copy}, nil, true }},
		{Name: "sync", Fair: true, Do: func(s mirrored) (mirrored, []model.Message[int], bool) {
			return mirrored{s.Value, s.Value}, nil, !isLazy || s.Value
		}},
	}}))
	return sys
}

func TestAPropertyCanAssumeThatMovesStop(t *testing.T) {
	converges := model.EventuallyAlways("converges", func(v model.View) bool {
		s := model.StateOf[mirrored](v, 1)
		return s.Value == s.Copy
	})
	quiet := converges.AssumingStop("nobody writes from some time on", func(m model.Move) bool { return m.Action == "write" })
	for name, c := range map[string]struct {
		sys      model.System
		property model.Property
		want     explorer.Verdict
	}{
		"without the assumption":              {mirroring(false, false), converges, explorer.Violated},
		"with it":                             {mirroring(false, false), quiet, explorer.Holds},
		"a bug in spite of it":                {mirroring(true, false), quiet, explorer.Violated},
		"an assumption that no run satisfies": {mirroring(true, true), quiet, explorer.Untested},
	} {
		c.sys.Properties = []model.Property{c.property}
		r := explore(t, c.sys, explorer.Options{})
		isNamed := strings.Contains(strings.Join(r.Assumptions, "\n"), "nobody writes")
		if r.Verdict != c.want || isNamed != (c.property.Stop != nil) {
			t.Errorf("%s: %s, assuming %q; want %s", name, r.Verdict, r.Assumptions, c.want)
		}
	}

	// A stored loop of writes is no violation any more.
	sys := mirroring(false, false)
	sys.Properties = []model.Property{converges}
	v := explore(t, sys, explorer.Options{}).Violation
	sys.Properties = []model.Property{quiet}
	if o, err := trace.Replay(&sys, trace.Path{Property: v.Property, Steps: v.Path, LoopFrom: v.LoopFrom}); err != nil || o.Verdict != trace.Fixed {
		t.Errorf("%s, with the error %v", o, err)
	}
}

// A run can stay at the start, and so satisfy the assumption. But none that becomes due does.
func TestAnAssumptionThatExcludesEveryDueRun(t *testing.T) {
	const start, goal = 5, 9
	ask := func(n int) (int, []model.Message[int], bool) { return 0, nil, n == start }
	flip := func(n int) (int, []model.Message[int], bool) { return 1 - n, nil, n < 2 }
	sys := systemOf(model.Of(scripted[int, int]{
		fresh:   func(model.ID, int) (int, []model.Message[int]) { return start, nil },
		actions: []model.Action[int, int]{{Name: "ask", Do: ask}, {Name: "flip", Fair: true, Do: flip}},
	}))
	is := func(n int) func(model.View) bool { return func(v model.View) bool { return floorOf(v) == n } }
	sys.Properties = []model.Property{model.LeadsTo("p", is(0), is(goal)).AssumingStop("flips stop", func(m model.Move) bool { return m.Action == "flip" })}
	r := explore(t, sys, explorer.Options{})
	if r.Verdict != explorer.Untested || !strings.Contains(r.WhyUntested(), "no fair run in which it is due") {
		t.Errorf("%s: %s", r.Verdict, r.WhyUntested())
	}
}

// The graph has an element for a timer that waits for the messages, although it is no move.
func TestAnAssumptionBesideAPostponedTimer(t *testing.T) {
	sys := systemOf(sending(2, 1), model.Of(scripted[int, int]{
		receive: func(int, model.Message[int]) (int, []model.Message[int]) { return 1, nil },
		actions: []model.Action[int, int]{{Name: "expire", Kind: model.Timer, Do: func(int) (int, []model.Message[int], bool) { return 2, nil, true }}},
	}))
	sys.TimersLast = true
	hasExpired := func(v model.View) bool { return model.StateOf[int](v, 2) == 2 }
	sys.Properties = []model.Property{model.Eventually("p", hasExpired).AssumingStop("losses stop", func(m model.Move) bool { return m.Kind == model.Drop })}
	if r := explore(t, sys, explorer.Options{}); r.Verdict != explorer.Violated {
		t.Errorf("the verdict is %s", r.Verdict)
	}
}

// The reference explorer leaves the moves that stop out of its loops.
func TestRandomStops(t *testing.T) {
	compareMany(t, longtest.Scale[uint64](30, 1000), func(t *testing.T, seed uint64) bool {
		sys, ok := drawWithRuns(seed)
		if !ok {
			return false
		}
		sys.Properties = []model.Property{sys.Properties[0].AssumingStop("some moves stop", func(m model.Move) bool {
			h := fnv.New32()
			h.Write([]byte(m.Label()))
			return (uint64(h.Sum32())+seed)%3 == 0
		})}
		if !fits(t, sys, 60) {
			return false
		}
		r := explore(t, sys, explorer.Options{})
		compareRuns(t, sys, r)
		comparePaths(t, sys, r)
		reduced, err := explorer.ExploreReduced(t.Context(), sys, explorer.Options{}, 1)
		if err != nil || reduced.Properties[0].Verdict != r.Properties[0].Verdict {
			t.Errorf("the reduced search differs: %v", err)
		}
		hunt := spend(t, sys, explorer.Options{Seed: seed}, 6_000_000, only(schedule.Hunting))
		comparePaths(t, sys, hunt)
		if hunt.Verdict == explorer.Violated && r.Verdict != explorer.Violated {
			t.Errorf("a hunt finds a violation, but the verdict is %s", r.Verdict)
		}
		return true
	})
}

// In the specification, a request comes, and must be served. A light can blink meanwhile.
func TestARefinementPreservesFairSteps(t *testing.T) {
	type desk struct{ IsAsked, IsLit bool }
	spec := model.Spec[desk]{Starts: []desk{{}}, Next: func(d desk, step func(string, desk)) {
		step("ask", desk{true, d.IsLit})
		step("blink", desk{d.IsAsked, !d.IsLit})
		step("serve", desk{false, d.IsLit})
		if d.IsLit {
			step("serve in the light", desk{false, true})
		}
	}}
	do := func(name string, isFair bool, next func(d desk) (desk, bool)) model.Action[desk, int] {
		return model.Action[desk, int]{Name: name, Fair: isFair, Do: func(d desk) (desk, []model.Message[int], bool) {
			d, ok := next(d)
			return d, nil, ok
		}}
	}
	ask := do("ask", false, func(d desk) (desk, bool) { return desk{true, d.IsLit}, true })
	blink := do("blink", true, func(d desk) (desk, bool) { return desk{d.IsAsked, !d.IsLit}, true })
	serve := func(d desk) (desk, bool) { return desk{false, d.IsLit}, true }
	serveIfDark := func(d desk) (desk, bool) { return desk{}, !d.IsLit }
	for name, c := range map[string]struct {
		serve        model.Action[desk, int]
		weak, strong []string
		want         explorer.Verdict
	}{
		"no fair step":                  {do("serve", false, serve), nil, nil, explorer.Holds},
		"a fair action":                 {do("serve", true, serve), []string{"serve"}, nil, explorer.Holds},
		"an action that is not fair":    {do("serve", false, serve), []string{"serve"}, nil, explorer.Violated},
		"an action that is interrupted": {do("serve", true, serveIfDark), []string{"serve"}, nil, explorer.Violated},
		"a step that is interrupted":    {do("serve", true, serveIfDark), []string{"serve in the light"}, nil, explorer.Holds},
		"the same with strong fairness": {do("serve", true, serveIfDark), nil, []string{"serve in the light"}, explorer.Violated},
		"a step that is never possible": {do("serve", true, serve), []string{"srve"}, nil, explorer.Untested},
	} {
		spec.Fair, spec.StronglyFair = c.weak, c.strong
		sys := systemOf(printed(scripted[desk, int]{actions: []model.Action[desk, int]{ask, blink, c.serve}}))
		sys.Properties = []model.Property{model.Refines("desk", spec, func(v model.View) desk { return model.StateOf[desk](v, 1) })}
		r := explore(t, sys, explorer.Options{Properties: []string{"desk"}})
		if r.Verdict != c.want || len(r.Properties) != 1+len(slices.Concat(c.weak, c.strong)) {
			t.Errorf("%s: %s, with %d properties; want %s", name, r.Verdict, len(r.Properties), c.want)
		}
		if v := r.Violation; v != nil {
			o, err := trace.Replay(&sys, trace.Path{Property: v.Property, Steps: v.Path, LoopFrom: v.LoopFrom})
			if err != nil || o.Verdict != trace.StillFails {
				t.Errorf("%s: %s, with the error %v", name, o, err)
			}
		}
	}
}
