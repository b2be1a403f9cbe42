package explorer_test

import (
	"math/rand/v2"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// talk is the state of an agent of drawTalkers.
type talk struct{ At, Said int }

// drawTalkers draws two agents with few states, which send to each other on queues, with one or two
// kinds of faults. Few robots are small enough for the reference once their messages cross.
func drawTalkers(r *rand.Rand) model.System {
	sys := systemOf(drawTalker(r, 2), drawTalker(r, 1))
	sys.Name, sys.Bodies = "talkers", []any{0}
	sys.Network = []model.Network{model.Fifo, model.TCP}[r.IntN(2)]
	sys.TimersLast = r.IntN(3) == 0
	for range 2 {
		kinds := []model.Budget{model.Disconnects, model.Drops, model.Partitions, model.Crashes, model.Wipes}
		kind := kinds[r.IntN(len(kinds))]
		more := withMore(sys, kind)
		if kind == model.Wipes {
			more.Wipe = []model.ID{model.ID(1 + r.IntN(2))}
		}
		if slices.Contains([]model.Budget{model.Drops, model.Wipes}, kind) && r.IntN(2) == 0 { // it can be on a cycle
			delete(more.Budgets, kind)
		}
		if more.Check() == nil {
			sys = more
		}
	}
	fact := func() func(model.View) bool {
		id, at, is := model.ID(1+r.IntN(2)), r.IntN(3), r.IntN(2) == 0
		return func(v model.View) bool { return (model.StateOf[talk](v, id).At == at) == is }
	}
	sys.Properties = []model.Property{
		model.Eventually("eventually", fact()), model.LeadsTo("leads to", fact(), fact()), model.EventuallyAlways("stays", fact()),
	}
	if r.IntN(3) == 0 {
		sys.Assumptions = []model.Assumption{{Name: "a fact", Holds: fact()}}
	}
	if r.IntN(3) == 0 {
		sys.Fairness = []model.Fairness{{Strong: r.IntN(2) == 0, Class: model.Move.Name}}
	}
	return sys
}

func drawTalker(r *rand.Rand, peer model.ID) model.Node {
	var next, answer [3][2]int // by state and message; an answer above 1 is none
	for at := range 3 {
		for m := range 2 {
			next[at][m], answer[at][m] = r.IntN(3), r.IntN(6)
		}
	}
	most, silentAt := 1+r.IntN(2), r.IntN(5)
	say := func(s talk) (talk, []model.Message[int], bool) {
		return talk{s.At, s.Said + 1}, send(peer, s.Said), s.Said < most && s.At != silentAt
	}
	return model.Of(scripted[talk, int]{
		actions: []model.Action[talk, int]{{Name: "say", Kind: model.Timer, Fair: r.IntN(4) > 0, Do: say}},
		receive: func(s talk, m model.Message[int]) (_ talk, sent []model.Message[int]) {
			if body := answer[s.At][m.Body]; body < 2 {
				sent = send(peer, body)
			}
			return talk{next[s.At][m.Body], s.Said}, sent
		},
	})
}
