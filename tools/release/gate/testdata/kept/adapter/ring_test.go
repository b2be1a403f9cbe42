package adapter

import (
	"flag"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario/conform"
)

// Agent 1 sends 1 and 2. Agent 2 keeps the highest number.
type agent struct{}

type highest struct{ N int }

func (agent) Fresh(self model.ID, _ []model.ID, _ int) (highest, []message) {
	if self == 1 {
		return highest{}, []message{{To: 2, Body: 1}, {To: 2, Body: 2}}
	}
	return highest{}, nil
}

func (agent) Receive(s highest, m message) (highest, []message) {
	return highest{max(s.N, m.Body)}, nil
}

// ring keeps only the last six numbers.
type ring struct {
	numbers [6]int
	count   int
}

func (r *ring) Read(s *highest) {
	s.N = 0
	for _, n := range r.numbers {
		s.N = max(s.N, n)
	}
}

func (r *ring) Do(m model.Move) []message {
	if m.Kind == model.Deliver {
		r.numbers[r.count%len(r.numbers)] = m.Body.(int)
		r.count++
	}
	return nil
}

// The word of v0.2.0 names a longer run, which repeats an event that changes nothing in the model.
func TestRing(t *testing.T) {
	if flag.Lookup("caulk.path").Value.String() == "" {
		t.Skip("a new search need not find this run")
	}
	sys := model.System{Agents: []model.Node{model.Named("sender", model.Of(agent{})), model.Named("keeper", model.Of(agent{}))}, Network: model.Set}
	conform.Check(t, sys, func(*testing.T, model.ID) conform.Node[highest, int] { return new(ring) }, conform.Options{Role: "keeper", WantDifference: "differs"})
}
