package explorer_test

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/model"
)

func TestHoldsNamesTheMessagesThatAreNeverSent(t *testing.T) {
	const note = "messages never sent: Accept, Accepted"
	sys := made(t, "mark2", model.Config{Agents: 5})
	for name, r := range map[string]*explorer.Report{
		"breadth first": explore(t, sys, explorer.Options{}),
		"depth first":   explore(t, sys, explorer.Options{Search: explorer.DFS}),
		"a proof":       spend(t, sys, explorer.Options{Depth: new(2)}, 40*littleWork, only(effort.SymbolicSearch)),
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
