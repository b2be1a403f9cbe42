package walk_test

import (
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

func TestAStoryCallsNoHandlerBeyondItsPath(t *testing.T) {
	highest := 0
	sys := &model.System{Agents: []model.Node{model.Of(tally{func(n int) { highest = max(highest, n) }})}}
	replay, err := trace.Replay(sys, staleRead)
	if err != nil {
		t.Fatal(err)
	}
	found, replayed := walk.Along(sys, nil, staleRead, ""), walk.OfReplay(sys, replay, nil)
	for i, want := range []string{"Read", "Answer"} {
		if found.Steps[i].What != want || replayed.Steps[i].What != want {
			t.Errorf("a message is %q, and in a replay %q, want %q", found.Steps[i].What, replayed.Steps[i].What, want)
		}
	}
	if highest != 0 {
		t.Errorf("a handler gets the state %d, which is not on the path", highest)
	}
}

type (
	order struct {
		Client string
		Serial int
	}
	ownType struct {
		A, B, C int
		Job     order
	}
	narrow struct {
		Type string
		N    int
		Job  order
	}
	broad struct {
		narrow
		M int
	}
)

func (n narrow) Kind() string { return n.Type }

func TestWhichZerosAMessageShows(t *testing.T) {
	for _, test := range []struct {
		bodies []any  // on one path
		want   string // the text of the first
	}{
		{[]any{ownType{}}, "ownType A 0, B 0, C 0, Job {}"},
		{[]any{ownType{Job: order{Serial: 1}}}, `ownType A 0, B 0, C 0, Job.Client "", Job.Serial 1`},
		{[]any{narrow{Type: "Put"}}, "Put N 0"},
		{[]any{narrow{Type: "Job"}}, "Job N 0"},
		{[]any{query{Type: "Answer"}, query{Type: "Answer", Value: 1}}, "Answer Value 0"},
		{[]any{query{Type: "Answer"}, query{Type: "Write", Value: 1}}, "Answer"},
		{[]any{broad{narrow{Type: "Put"}, 1}}, "Put M 1"},
		{[]any{broad{narrow{Type: "Put"}, 1}, broad{narrow{Type: "Put", Job: order{"a", 1}}, 1}}, "Put Job {}, M 1"},
	} {
		sys := pairOf(false, "send", func(bool) (_ bool, sent []model.Message[any], _ bool) {
			for _, body := range test.bodies {
				sent = append(sent, model.Message[any]{To: 2, Body: body})
			}
			return true, sent, true
		})
		if got := along(sys, stepsOf("send 1"), "").Messages[0].Text; got != test.want {
			t.Errorf("the first of %v is %q, want %q", test.bodies, got, test.want)
		}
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
	if got := told.Messages[0].Text; got != "answer A 0, B 0, C 0, Named secret" {
		t.Errorf("the message is %s", got)
	}
}
