// Package adapters holds implementations to their models with conform, and reads what v0.1.9 has
// stored in testdata. Its tests pass with v0.1.9, and must pass with every later release: do not
// change them.
package adapters

import (
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario/conform"
)

type message = model.Message[int]

// register keeps the highest number that it has received. Agent 1 sends 1 and 2, and the network can repeat them.
type register struct{}

type state struct{ Highest int }

func (register) Fresh(self model.ID, _ []model.ID, _ int) (state, []message) {
	if self == 1 {
		return state{}, []message{{To: 2, Body: 1}, {To: 2, Body: 2}}
	}
	return state{}, nil
}

func (register) Receive(s state, m message) (state, []message) {
	return state{max(s.Highest, m.Body)}, nil
}

func registers() model.System {
	return model.System{
		Agents:  []model.Node{model.Named("writer", model.Of(register{})), model.Named("register", model.Of(register{}))},
		Network: model.Set,
	}
}

// adapter hands each number to an implementation, and reads its highest one.
type adapter struct {
	receive func(number int)
	highest func() int
}

func (a adapter) Read(s *state) { s.Highest = a.highest() }

func (a adapter) Do(m model.Move) []message {
	if m.Kind == model.Deliver {
		a.receive(m.Body.(int))
	}
	return nil
}

// checkRegister checks an implementation of agent 2. wanted is its known difference, or empty.
func checkRegister(t *testing.T, wanted string, start func(*testing.T) adapter) {
	t.Helper()
	create := func(t *testing.T, _ model.ID) conform.Node[state, int] { return start(t) }
	conform.Check(t, registers(), create, conform.Options{Role: "register", WantDifference: wanted})
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
