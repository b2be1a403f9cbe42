package machine_test

import (
	"bytes"
	"testing"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// die can roll 2 or 3, but not 1.
type die struct{ chooser model.Chooser }

func (die) Fresh(model.ID, []model.ID, int) (int, []model.Message[int])     { return 0, nil }
func (die) Receive(s int, _ model.Message[int]) (int, []model.Message[int]) { return s, nil }

func (d die) Actions() []model.Action[int, int] {
	return []model.Action[int, int]{{Name: "roll", Do: func(int) (int, []model.Message[int], bool) {
		n := model.Choose(d.chooser, 1, 2, 3)
		return n, nil, n > 1
	}}}
}

func TestChoices(t *testing.T) {
	agent := model.Choosing(func(c model.Chooser) model.Node { return model.Of(die{c}) })
	m, err := machine.New(&model.System{Agents: []model.Node{agent}})
	if err != nil {
		t.Fatal(err)
	}
	zero := []byte{0}
	state := m.States[0].MustDecode(string(zero))
	roll := func(choices ...int) *tracelog.Step {
		return &tracelog.Step{Point: tracelog.Point{Agent: 1}, Move: tracelog.Act, Action: "roll", Choices: choices}
	}
	if !m.Possible(roll(), state) {
		t.Error("the first alternative decides whether the action is possible")
	}
	seen := map[string]bool{}
	for range 100 { // nodes have no seed; the chance of 100 equal rolls is 2^-99
		after, o, err := m.Advance(roll(), state)
		if err != nil {
			t.Fatal(err)
		}
		seen[o.Chosen.Text] = true
		if again, err := m.Execute(roll(o.Chosen.Indexes...), zero); err != nil || !bytes.Equal(again.After, m.AppendState(nil, 1, after)) {
			t.Fatalf("%+v is repeated as %+v, %v", o, again, err)
		}
	}
	if len(seen) != 2 || seen["1"] {
		t.Errorf("it rolls %v", seen)
	}
	for _, choices := range [][]int{nil, {0}, {3}, {-1}, {1, 1}} {
		if _, err := m.Execute(roll(choices...), zero); err == nil {
			t.Errorf("the choices %v are accepted", choices)
		}
	}
}
