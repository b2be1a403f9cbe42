package walk_test

import (
	"errors"
	"testing"

	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// query is one struct for all kinds of messages.
type query struct {
	Type         string
	Value, Epoch int
	Held         [2]int
	Peers        [2]map[int]bool
}

func (q query) Kind() string { return q.Type }

// tally counts on its own, and answers one Read. Only a large count is in the answer.
type tally struct{ onCount func(int) }

const largeCount = 4

func (tally) Fresh(model.ID, []model.ID, int) (int, []model.Message[query]) {
	return 0, model.Send(1, query{Type: "Read"})
}

func (tally) Receive(n int, m model.Message[query]) (int, []model.Message[query]) {
	if m.Body.Type != "Read" {
		return n, nil
	}
	return n, m.Reply(query{Type: "Answer", Value: n / largeCount})
}

func (a tally) Actions() []model.Action[int, query] {
	return []model.Action[int, query]{{Name: "count", Kind: model.Input, Do: func(n int) (int, []model.Message[query], bool) {
		a.onCount(n)
		return n + 1, nil, n < largeCount
	}}}
}

var staleRead = trace.Path{Steps: stepsOf("{Read;1->1}", "{Answer;1->1}")}

func TestAZeroIsShownIfAnotherRunHasAValueThere(t *testing.T) {
	sys := &model.System{Agents: []model.Node{model.Named("client", model.Of(tally{func(int) {}}))}}
	replay, err := trace.Replay(sys, staleRead)
	if err != nil {
		t.Fatal(err)
	}
	found, replayed := walk.Along(sys, nil, staleRead, ""), walk.OfReplay(sys, replay, nil)
	for i, want := range []string{"Read", "Answer Value 0"} {
		if found.Steps[i].What != want || replayed.Steps[i].What != want {
			t.Errorf("a message is %q, and in a replay %q, want %q", found.Steps[i].What, replayed.Steps[i].What, want)
		}
	}
}

func TestTheSampleStopsAtViolationsAndAtTheBoundary(t *testing.T) {
	isSmall := func(v model.View) bool { return model.StateOf[int](v, 1) < 2 }
	check := func(v model.View) error {
		if isSmall(v) {
			return nil
		}
		return errors.New("too large")
	}
	for name, sys := range map[string]model.System{
		"a boundary": {Boundary: isSmall},
		"a state":    {Properties: []model.Property{model.Always("small", check)}},
		"a move":     {Properties: []model.Property{model.EveryStep("small", func(_, after model.View) error { return check(after) })}},
	} {
		highest := 0
		sys.Agents = []model.Node{model.Of(tally{func(n int) { highest = max(highest, n) }})}
		walk.Along(&sys, nil, staleRead, "")
		if highest != 1 {
			t.Errorf("%s: the highest state that a handler gets is %d, want 1", name, highest)
		}
	}
}

func TestTheSampleKeepsToTheDepth(t *testing.T) {
	for depth, want := range []int{0, 0, 1, 2} {
		highest := 0
		counter := tally{func(n int) { highest = max(highest, n) }}
		walk.AlongWithin(&depth, &model.System{Agents: []model.Node{model.Of(counter)}}, nil, staleRead, "")
		if highest != want {
			t.Errorf("at depth %d, the highest state that a handler gets is %d, want %d", depth, highest, want)
		}
	}
}

func TestTheSampleOfASmallSystemMakesFewCalls(t *testing.T) {
	calls := 0
	walk.Along(&model.System{Agents: []model.Node{model.Of(tally{func(int) { calls++ }})}}, nil, staleRead, "")
	if calls > 100 {
		t.Errorf("a system with 16 states gets %d calls of its action", calls)
	}
}

func TestValuesWithAMethodString(t *testing.T) {
	type state struct {
		IsSet  bool
		Secret secret
	}
	type answer struct {
		A, B, C int
		Named   secret
	}
	sys := pairOf(state{}, "set", func(state) (state, []model.Message[answer], bool) {
		return state{true, 7}, model.Send(2, answer{}), true
	})
	told := along(sys, stepsOf("set 1"), "")
	if got := told.Note(0); got != "IsSet → true, Secret 0 → 7" {
		t.Errorf("the changes are %s", got)
	}
	if got := told.Messages[0].Text; got != "answer Named secret" {
		t.Errorf("the message is %s", got)
	}
}
