package explorer_test

import (
	"context"
	"errors"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// These tests concern the work after a search. They count calls of user code, and do not measure time.

// piling is a system in which agent 1 sends a hundred copies of a message again and again, which nobody receives.
// Its assumption could read them all.
func piling() model.System {
	sys := systemOf(model.Of(scripted[int, ticket]{actions: action("beat", func(int) (int, []model.Message[ticket], bool) {
		return 0, slices.Repeat(send(2, ticket{}), 100), true
	})}), model.Of(deaf{}))
	sys.Assumptions = []model.Assumption{{Name: "anything goes", Holds: func(model.View) bool { return true }}}
	return sys
}

type deaf struct{ scripted[int, ticket] }

func (deaf) Accepts(int, model.Message[ticket]) bool { return false }

func TestLabelsDoNotEvaluateTheBoundaryAgain(t *testing.T) {
	var calls atomic.Int64
	sys := counters(3, 9)
	sys.Boundary = func(v model.View) bool {
		calls.Add(1)
		return model.StateOf[int](v, 1) < 10
	}
	r := explore(t, sys, explorer.Options{})
	if r.States != 1000 || *r.LabelNodes != 1000 || calls.Load() > 100 {
		t.Errorf("%d states, %d labels, and %d evaluations of the boundary", r.States, *r.LabelNodes, calls.Load())
	}
}

func TestNoLabelsOfWideStatesAfterALimit(t *testing.T) {
	if r := explore(t, piling(), explorer.Options{MaxStates: 10}); r.LabelNodes == nil {
		t.Error("a small search has no labels")
	}
	longtest.Require(t)
	if r := explore(t, piling(), explorer.Options{MaxStates: 250}); r.LabelNodes != nil || r.Unhandled != nil {
		t.Error("a search with three million messages in its states has labels")
	}
}

// interruptedInLabels returns a system of about 100,000 states that ends a context in the pass over its labels.
// Its third agent halts on a message that the first one sends late.
func interruptedInLabels(cancel func(), calls *atomic.Int64) model.System {
	const last = 300
	sys := counters(2, last)
	sys.Agents[0] = model.Of(scripted[int, ticket]{actions: action("count", func(n int) (int, []model.Message[ticket], bool) {
		if n == last-1 {
			return last, send(3, ticket{}), true
		}
		return n + 1, nil, n < last
	})})
	sys.Agents = append(sys.Agents, model.Of(scripted[bool, ticket]{
		receive: func(bool, model.Message[ticket]) (bool, []model.Message[ticket]) { return true, nil },
		halted:  func(s bool) bool { return s },
	}))
	sys.Boundary = func(v model.View) bool {
		if calls.Add(1) == 10_000 { // the search remembers the results, and needs far fewer
			cancel()
		}
		return model.StateOf[int](v, 2) < last
	}
	return sys
}

func TestAnInterruptEndsThePassOverLabels(t *testing.T) {
	longtest.Require(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var calls atomic.Int64
	r, err := explorer.Explore(ctx, interruptedInLabels(cancel, &calls), explorer.Options{Graph: explorer.LabelGraph, NoReduction: true})
	if err != nil {
		t.Fatal(err)
	}
	if calls.Load() > r.States/2 {
		t.Errorf("the pass has gone on for %d of %d states", calls.Load(), r.States)
	}
	// The search was not interrupted, so an empty list would be a wrong result.
	if r.Halted == 0 || r.Unhandled != nil || r.LabelNodes != nil {
		t.Errorf("%d halted states, the unhandled messages %v, and %v labels", r.Halted, r.Unhandled, r.LabelNodes)
	}
	if !slices.Contains(r.Notes, "the interrupt has ended the search for unhandled messages") {
		t.Errorf("the notes are %q", r.Notes)
	}
	if want := "Only the surroundings of the start are drawn: the interrupt has left no time for more."; r.Diagram.Note != want {
		t.Errorf("the diagram has the note %q", r.Diagram.Note)
	}
}

// violatedAfter returns a system that counts, and whose property fails at a number, after a call of a function.
func violatedAfter(moves int, then func()) model.System {
	sys := counters(1, moves)
	sys.Properties = []model.Property{model.Always("low", func(v model.View) error {
		if model.StateOf[int](v, 1) < moves {
			return nil
		}
		then()
		return errors.New("too high")
	})}
	return sys
}

func TestAnInterruptEndsALongPath(t *testing.T) {
	longtest.Require(t)
	for moves, want := range map[int]string{1000: "", 20_000: `interrupted while a path of 20,000 moves was repeated for the report: context canceled; "low" is violated`} {
		ctx, cancel := context.WithCancel(t.Context())
		r, err := explorer.Explore(ctx, violatedAfter(moves, cancel), explorer.Options{Search: explorer.DFS})
		switch {
		case want == "" && (err != nil || r.Violation == nil || len(r.Violation.Path) != moves):
			t.Errorf("%d moves: no path, and the error %v", moves, err)
		case want != "" && (!errors.Is(err, context.Canceled) || !strings.HasPrefix(err.Error(), want)):
			t.Errorf("%d moves: the error is %v", moves, err)
		}
	}
}

func TestAnInterruptEndsTheShorteningOfAWalk(t *testing.T) {
	longtest.Require(t)
	ctx, cancel := context.WithCancel(t.Context())
	const moves = 900
	calls := 0
	sys := violatedAfter(moves, cancel)
	check := sys.Properties[0].Check
	sys.Properties[0].Check = func(v model.View) error {
		calls++
		return check(v)
	}
	r, err := explorer.Explore(ctx, sys, explorer.Options{Search: explorer.Random, MaxStates: 2 * moves})
	if err != nil || r.Violation == nil || r.Violation.Moves != moves {
		t.Fatalf("no path, and the error %v", err)
	}
	if calls > moves*moves/10 { // an attempt to leave out each move takes the square
		t.Errorf("the property was evaluated %d times", calls)
	}
}

func TestCheapLabels(t *testing.T) {
	r := explore(t, counters(2, 3), explorer.Options{CheapLabels: true})
	if r.LabelNodes != nil || r.Unhandled == nil || len(*r.Unhandled) > 0 {
		t.Errorf("without a halted agent, the labels are %v, and the unhandled messages %v", r.LabelNodes, r.Unhandled)
	}
	r = explore(t, made(t, "mark1", model.Config{}), explorer.Options{CheapLabels: true})
	if r.Unhandled == nil || len(*r.Unhandled) != 4 {
		t.Errorf("the unhandled messages of mark1 are %v", r.Unhandled)
	}
	longtest.Require(t)
	r = explore(t, counters(6, 7), explorer.Options{CheapLabels: true, Graph: explorer.LabelGraph})
	if want := "Only the surroundings of the start are drawn: there are more than 1000 labels."; r.Diagram.Note != want {
		t.Errorf("after %d transitions, the diagram has the note %q", r.Transitions, r.Diagram.Note)
	}
}

// The states at the depth limit are checked after the search. If that is interrupted, the depth is no longer the bound.
func TestAnInterruptEndsTheLastLevel(t *testing.T) {
	longtest.Require(t)
	const depth = 6
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	calls := int64(0)
	sys := counters(18, depth)
	sys.Boundary = func(v model.View) bool {
		moves := 0
		for _, n := range model.StatesOf[int](v) {
			moves += n
		}
		if moves == depth {
			calls++
			cancel()
		}
		return true
	}
	r, err := explorer.Explore(ctx, sys, explorer.Options{Depth: new(depth), CheapLabels: true})
	if err != nil {
		t.Fatal(err)
	}
	const last = 100_947 // 23 choose 6
	if want := []explorer.Bound{{Name: "interrupted", Cut: last}}; !slices.Equal(r.Bounds, want) || calls > last/2 {
		t.Errorf("the bounds are %v, after %d states of the last level", r.Bounds, calls)
	}
}

// cancelledIn is a context that ends when a function is the first to ask. It interrupts work that calls no user code.
type cancelledIn struct {
	context.Context
	function string
	ended    bool
}

func (c *cancelledIn) Err() error {
	c.ended = c.ended || strings.Contains(string(debug.Stack()), c.function)
	if c.ended {
		return context.Canceled
	}
	return nil
}

func TestAnInterruptEndsANewLayout(t *testing.T) {
	longtest.Require(t)
	const last = 150
	sys := counters(3, last)
	sys.Agents[0] = model.Of(scripted[int, ticket]{actions: action("count", func(n int) (int, []model.Message[ticket], bool) {
		if n == last-1 { // the copies need a counter
			return last, slices.Repeat(send(2, ticket{}), 2), true
		}
		return n + 1, nil, n < last
	})})
	sys.Properties = []model.Property{model.Sometimes("ten", func(v model.View) bool { return model.StateOf[int](v, 1) == 10 })}
	ctx := &cancelledIn{Context: t.Context(), function: "copySpace"}
	r, err := explorer.Explore(ctx, sys, explorer.Options{CheapLabels: true, NoReduction: true})
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Bounds) != 1 || r.Bounds[0].Name != "interrupted" || r.Depth > last || len(r.Properties[0].Witness) != 10 {
		t.Errorf("the bounds are %v at depth %d, and the witness has %d moves", r.Bounds, r.Depth, len(r.Properties[0].Witness))
	}
}
