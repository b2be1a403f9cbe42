package explorer_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/model"
)

func TestHoldsNamesTheMessagesThatAreNeverSent(t *testing.T) {
	const note = "messages never sent: Accept, Accepted"
	sys := made(t, "mark2", model.Config{Agents: 5})
	for name, r := range map[string]*explorer.Report{
		"breadth first": explore(t, sys, explorer.Options{}),
		"depth first":   explore(t, sys, explorer.Options{Search: explorer.DFS}),
		"a proof":       spend(t, sys, explorer.Options{Depth: new(2)}, 40*littleWork, only(schedule.SymbolicSearch)),
	} {
		if r.Verdict != explorer.Holds || r.Caveats != nil || r.NeverHappened != note {
			t.Errorf("%s: %s, with the caveats %v and the note %q", name, r.Verdict, r.Caveats, r.NeverHappened)
		}
	}
	for name, r := range map[string]*explorer.Report{
		"three agents": explore(t, made(t, "mark3", model.Config{}), explorer.Options{}),
		"a depth":      explore(t, sys, explorer.Options{Depth: new(2)}),
	} {
		if r.NeverHappened != "" {
			t.Errorf("%s: %s", name, r.NeverHappened)
		}
	}
}

// wrapped is a body whose zero value has no kind.
type wrapped struct{ Inner model.Kinder }

func (w wrapped) Kind() string { return w.Inner.Kind() }

func TestAMoveBeyondItsBudgetNeverHappens(t *testing.T) {
	timer := func(name string, at int, body any) model.Action[int, any] {
		return model.Action[int, any]{Name: name, Kind: model.Timer, Do: func(n int) (int, []model.Message[any], bool) {
			return n + 1, send(1, body), n == at
		}}
	}
	sys := systemOf(model.Of(scripted[int, any]{actions: []model.Action[int, any]{timer("put", 0, putMessage{}), timer("copy", 1, copyMessage{})}}))
	sys.Bodies = []any{putMessage{}, copyMessage{}, wrapped{}}
	for timeouts, want := range []string{
		"messages never sent: copyMessage, putMessage; actions never possible: copy, put",
		"messages never sent: copyMessage; actions never possible: copy",
		"",
	} {
		sys.Budgets = map[model.Budget]int{model.Timeouts: timeouts}
		if r := explore(t, sys, explorer.Options{}); r.NeverHappened != want {
			t.Errorf("with %d timeouts: %q, want %q", timeouts, r.NeverHappened, want)
		}
	}
	sys.Properties = []model.Property{neverAt(1, 3)}
	sys.Agents = append(sys.Agents, model.Of(scripted[int, any]{
		fresh:   func(model.ID, int) (int, []model.Message[any]) { return 0, send[any](2, okMessage{}) },
		receive: func(int, model.Message[any]) (int, []model.Message[any]) { return 1, nil },
	}))
	if r := swept(t, sys); r.Verdict != explorer.Holds || r.NeverHappened != "" {
		t.Errorf("after a sweep, the system is %s, with the note %q", r.Verdict, r.NeverHappened)
	}
}

func TestATimerSendsOnlyWhatItsBudgetAllows(t *testing.T) {
	miss := action("miss", func(n int) (int, []model.Message[any], bool) {
		if n == 2 {
			return n, send[any](1, copyMessage{}), true
		}
		return n + 1, send[any](1, putMessage{}), true
	})
	miss[0].Kind = model.Timer
	sys := systemOf(model.Of(scripted[int, any]{actions: miss}))
	sys.Bodies = []any{putMessage{}, copyMessage{}}
	for timeouts, want := range map[int]string{2: "messages never sent: copyMessage", 3: ""} {
		sys.Budgets = map[model.Budget]int{model.Timeouts: timeouts}
		for _, search := range []explorer.Search{explorer.BFS, explorer.DFS} {
			if r := explore(t, sys, explorer.Options{Search: search}); r.NeverHappened != want {
				t.Errorf("%s with %d timeouts: %q, want %q", search, timeouts, r.NeverHappened, want)
			}
		}
	}
}

// Only the right digits in a row open the lock, so no random walk meets its answer.
func TestASweepKnowsTheAnswersThatAreSent(t *testing.T) {
	const digits, length = 4, 20
	lock := scripted[int, any]{receive: func(right int, m model.Message[any]) (int, []model.Message[any]) {
		switch {
		case right == length:
			return right, send[any](1, okMessage{})
		case m.Body == right%digits:
			return right + 1, nil
		}
		return 0, nil
	}}
	dial := scripted[int, any]{fresh: func(model.ID, int) (_ int, sent []model.Message[any]) {
		for digit := range digits {
			sent = append(sent, send[any](2, digit)...)
		}
		return 0, sent
	}}
	sys := systemOf(model.Of(dial), model.Of(lock))
	sys.Network, sys.Bodies = model.Set, []any{okMessage{}, copyMessage{}}
	sys.Properties = []model.Property{neverAt(2, length+1)}
	if r := swept(t, sys); r.Verdict != explorer.Holds || r.NeverHappened != "messages never sent: copyMessage" {
		t.Errorf("the system is %s, with the note %q", r.Verdict, r.NeverHappened)
	}
}

// pulse is a message whose kind depends on a counter.
type pulse struct{ Term model.Counter }

func (b pulse) Kind() string { return fmt.Sprint("pulse", b.Term%3) }

func TestATimerSendsOtherKindsInAShift(t *testing.T) {
	type state struct {
		Term      model.Counter
		IsWaiting bool
	}
	next := action("next", func(s state) (state, []model.Message[pulse], bool) {
		return state{s.Term, true}, send(1, pulse{s.Term}), !s.IsWaiting
	})
	next[0].Kind = model.Timer
	sys := systemOf(model.Of(scripted[state, pulse]{
		fresh: func(model.ID, int) (state, []model.Message[pulse]) { return state{Term: 1}, nil },
		receive: func(s state, _ model.Message[pulse]) (state, []model.Message[pulse]) {
			return state{Term: s.Term + 1}, nil
		},
		actions: next,
	}))
	sys.TimersLast, sys.Bodies = true, []any{pulse{0}, pulse{1}, pulse{2}}
	if r := explore(t, sys, explorer.Options{Shift: true}); !r.Complete || r.NeverHappened != "" {
		t.Errorf("the search is complete: %t, with the note %q", r.Complete, r.NeverHappened)
	}
}

// The search stores only one of the states in which an agent has asked the other.
func TestATimerExpiresInAnImageOfAState(t *testing.T) {
	type state struct{ Self, Peer, Asked model.ID }
	var actions []model.Action[state, rumour]
	for id := model.ID(1); id <= 2; id++ {
		actions = append(actions, model.Action[state, rumour]{
			Name: fmt.Sprint("suspect ", id), Kind: model.Timer,
			Do: func(s state) (state, []model.Message[rumour], bool) {
				return state{s.Self, s.Peer, 0}, send(s.Self, rumour{about: id}), s.Asked == id
			},
		})
	}
	node := model.Of(scripted[state, rumour]{
		fresh:   func(self model.ID, _ int) (state, []model.Message[rumour]) { return state{self, 3 - self, 0}, nil },
		start:   func(s state, _ string) (state, []model.Message[rumour]) { return state{s.Self, s.Peer, s.Peer}, nil },
		actions: actions,
	})
	sys := systemOf(node, node)
	sys.Starts, sys.OtherStarts = map[model.ID]string{1: "x"}, []map[model.ID]string{{2: "x"}}
	sys.Symmetric, sys.Budgets = [][]model.ID{{1, 2}}, map[model.Budget]int{model.Timeouts: 1}
	sys.Bodies = []any{rumour{about: 1}, rumour{about: 2}}
	r := explore(t, sys, explorer.Options{Symmetry: true})
	isIdle := func(c explorer.Caveat) bool { return c.Kind == explorer.CaveatIdleTimer }
	if r.Symmetry == nil || r.NeverHappened != "" || slices.ContainsFunc(r.Caveats, isIdle) {
		t.Errorf("with the classes %v, the note is %q, and the caveats are %v", r.Symmetry, r.NeverHappened, r.Caveats)
	}
}
