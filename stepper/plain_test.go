package stepper_test

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// overwriter starts with a log that has been cut, and a snapshot of its array. Each action appends to the log.
type overwriter struct{}

type cutLog struct{ Log, Snapshot []string }

func (overwriter) Fresh(model.ID, []model.ID, int) (cutLog, []model.Message[int]) {
	all := []string{"a", "b"}
	return cutLog{all[:1], all}, nil
}

func (overwriter) Receive(s cutLog, _ model.Message[int]) (cutLog, []model.Message[int]) {
	return s, nil
}

func (overwriter) Actions() (actions []model.Action[cutLog, int]) {
	for _, entry := range []string{"x", "y"} {
		actions = append(actions, model.Action[cutLog, int]{Name: entry, Do: func(s cutLog) (cutLog, []model.Message[int], bool) {
			s.Log = append(s.Log, entry)
			return s, nil, true
		}})
	}
	return actions
}

func TestAsPlainGo(t *testing.T) {
	copies, err := stepper.New(&model.System{Agents: []model.Node{model.Of(overwriter{})}}, 0)
	if err != nil {
		t.Fatal(err)
	}
	plain := copies.AsPlainGo()
	start, err := plain.Start()
	if err != nil {
		t.Fatal(err)
	}
	for s, want := range map[*stepper.Stepper][]string{copies: {"b", "b", "b"}, plain: {"x", "y", "b"}} {
		moves, err := s.Moves(start)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, st := range []stepper.State{moves[0].Next, moves[1].Next, start} {
			got = append(got, model.StateOf[cutLog](s.View(st), 1).Snapshot[1])
		}
		if !slices.Equal(got, want) {
			t.Errorf("as plain Go: %t; the snapshots after the two moves, and before them, end with %q, want %q", s.IsPlainGo(), got, want)
		}
	}
}
