package explorer_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// neverAt is violated where an agent, whose states are ints, is at a number.
func neverAt(id model.ID, n int) model.Property {
	return model.Always("never", func(v model.View) error {
		if model.StateOf[int](v, id) == n {
			return errors.New("it is there")
		}
		return nil
	})
}

func wantVerdict(t *testing.T, what string, r *explorer.Report, err error, want explorer.Verdict) {
	t.Helper()
	if err != nil {
		t.Errorf("%s: %v; want %s", what, err, want)
	} else if r.Verdict != want {
		t.Errorf("%s: %s, complete %t, after %d states, bounds %v; want %s", what, r.Verdict, r.Complete, r.States, r.Bounds, want)
	}
}

// Nobody minds a sometimes that panics after it was reached: the search goes on there.
func TestSometimesThatPanicsLater(t *testing.T) {
	sys := systemOf(model.Of(scripted[int, ticket]{actions: countTo[ticket](5)}))
	plain := model.Sometimes("is 1", func(v model.View) bool {
		s := model.StateOf[int](v, 1)
		if s == 3 {
			panic("three")
		}
		return s == 1
	})
	for _, p := range []model.Property{plain, plain.When(func(model.View) bool { return true })} {
		sys.Properties = []model.Property{p, neverAt(1, 5)}
		for _, o := range []explorer.Options{{}, {Search: explorer.DFS}} {
			r, err := explorer.Explore(t.Context(), sys, o)
			wantVerdict(t, o.Search.String(), r, err, explorer.Violated)
		}
	}
}

// No handler is asked about what lies beyond the boundary.
func TestNobodyIsAskedBeyondTheBoundary(t *testing.T) {
	table := []int{1, 2, 3}
	sys := systemOf(model.Of(scripted[int, ticket]{actions: action("go", func(s int) (int, []model.Message[ticket], bool) { return table[s], nil, true })}))
	sys.Boundary = func(v model.View) bool { return model.StateOf[int](v, 1) < 3 }
	for _, s := range []explorer.Search{explorer.DFS, explorer.BFS} {
		r, err := explorer.Explore(t.Context(), sys, explorer.Options{Search: s})
		wantVerdict(t, s.String(), r, err, explorer.Incomplete)
	}
}

// Code that fails on a move for which no budget is left is not to blame; where one is left, it is.
func TestCodeThatFailsBeyondTheBudget(t *testing.T) {
	epochs := []int{7, 8}
	wiped := systemOf(model.Of(incarnated[int, ticket]{scripted[int, ticket]{fresh: func(_ model.ID, n int) (int, []model.Message[ticket]) { return epochs[n], nil }}}))
	wiped.Wipe = []model.ID{1}
	ticks := []int{1, 2}
	timed := systemOf(model.Of(scripted[int, ticket]{actions: []model.Action[int, ticket]{
		{Name: "tick", Kind: model.Timer, Do: func(s int) (int, []model.Message[ticket], bool) { return ticks[s], nil, true }},
		{Name: "stay", Do: func(s int) (int, []model.Message[ticket], bool) { return s, nil, true }},
	}}))
	for _, tt := range []struct {
		sys    model.System
		budget model.Budget
		enough int
	}{{wiped, model.Wipes, 1}, {timed, model.Timeouts, 2}} {
		for _, o := range append(searches(), explorer.Options{Search: explorer.Random}) {
			for more, want := range []explorer.Verdict{explorer.Untested, explorer.Violated} {
				if more == 0 && o.Search == explorer.Random {
					want = explorer.Incomplete
				}
				tt.sys.Budgets = map[model.Budget]int{tt.budget: tt.enough + more}
				r, err := explorer.Explore(t.Context(), tt.sys, o)
				wantVerdict(t, fmt.Sprintf("%s, %d %s", o.Search, tt.enough+more, tt.budget), r, err, want)
			}
		}
	}
}

func oneT() any { type T struct{ N int }; return T{} }
func twoT() any { type T struct{ N int }; return T{} }

// Two types of one name, each declared in a function, are told apart to the end.
func TestTypesOfOneName(t *testing.T) {
	a := scripted[any, ticket]{
		fresh: func(model.ID, int) (any, []model.Message[ticket]) {
			return nil, []model.Message[ticket]{{To: 1, Body: ticket{1}}, {To: 1, Body: ticket{2}}}
		},
		receive: func(s any, m model.Message[ticket]) (any, []model.Message[ticket]) {
			if s == nil {
				s = []any{oneT(), twoT()}[m.Body.N-1]
			}
			return s, nil
		},
	}
	sys := systemOf(model.Of(a))
	sys.Properties = []model.Property{model.Always("never the second", func(v model.View) error {
		if model.StateOf[any](v, 1) == twoT() {
			return errors.New("it is")
		}
		return nil
	})}
	r, err := explorer.Explore(t.Context(), sys, explorer.Options{})
	wantVerdict(t, "T and T", r, err, explorer.Violated)
}

// Handlers that were not called, since a budget was used up, are not called by a resumed search either.
func TestCodeThatFailsBeyondTheBudgetElsewhere(t *testing.T) {
	epochs := []int{7, 8}
	a := model.Of(incarnated[int, ticket]{scripted[int, ticket]{fresh: func(_ model.ID, n int) (int, []model.Message[ticket]) { return epochs[n], nil }}})
	sys := systemOf(a, a, model.Of(scripted[int, ticket]{actions: countTo[ticket](9)}))
	sys.Wipe, sys.Budgets = []model.ID{1, 2}, map[model.Budget]int{model.Wipes: 1}
	o := explorer.Options{Checkpoint: filepath.Join(t.TempDir(), "c"), Depth: new(5)}
	explore(t, sys, o)
	r, err := explorer.Explore(t.Context(), sys, explorer.Options{Resume: o.Checkpoint})
	wantVerdict(t, "resumed", r, err, explorer.Untested)
}

// Walks come to what lies beyond many moves without a choice, again and again.
func TestRandomWalksGoDeep(t *testing.T) {
	longtest.Require(t)
	const chain, leaf = 250, 1 << 20
	turn := func(bit int) func(int) (int, []model.Message[ticket], bool) {
		return func(s int) (int, []model.Message[ticket], bool) {
			switch {
			case s < chain:
				return s + 1, nil, bit == 0
			case s == chain:
				return leaf + 1, nil, bit == 0
			}
			return leaf + (s-leaf)*2 + bit, nil, s-leaf < 1<<6
		}
	}
	sys := systemOf(model.Of(scripted[int, ticket]{actions: append(action("left", turn(0)), action("right", turn(1))...)}))
	sys.Properties = []model.Property{neverAt(1, leaf+0b1101010)}
	r, err := explorer.Explore(t.Context(), sys, explorer.Options{Search: explorer.Random})
	wantVerdict(t, "random", r, err, explorer.Violated)
}
