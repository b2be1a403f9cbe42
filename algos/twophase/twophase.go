// Package twophase is two-phase commit, after Lamport's specification TwoPhase:
// Jim Gray and Leslie Lamport, "Consensus on Transaction Commit", ACM
// Transactions on Database Systems 31 (2006), section 3 and appendix.
//
// The resource managers, agents 1 to N, prepare or abort independently. The transaction
// manager, agent N+1, can commit once all are prepared, and can abort until it has
// decided. The resource managers follow its decision.
//
// A message that was sent can be delivered again and again, as in the
// specification: the network is a set.
package twophase

import (
	"fmt"

	"github.com/caulk-go/caulk/model"
)

const doc = `Two-phase commit, after Lamport's TwoPhase, on a set network.

Managers 1 to N each prepare or abort on their own. The transaction manager,
agent N+1, records which are prepared. It may commit once all are prepared, and
may abort until it has decided. The managers follow its decision.

There are 6^N + 4^N + 2^N states. Labels: W, P, C or A for a manager that is
working, prepared, committed or aborted. For the transaction manager, I and the
number of managers known to be prepared, or C or A once it has decided.

It holds as long as the transaction manager keeps its state. With two managers
and --wipe 3 it forgets that it committed, and presumes abort: nine moves.`

// Algorithm is the entry in the list of algorithms.
func Algorithm() model.Algorithm {
	return model.Algorithm{
		Name:    "twophase",
		Summary: "two-phase commit: all managers commit, or all abort",
		Doc:     doc,
		Source:  `Gray and Lamport, "Consensus on Transaction Commit" (2006), section 3`,
		Params: []model.Param{
			{Name: "managers", Doc: "resource managers; the transaction manager comes after them", Default: 3, Min: 1, Max: 16, IsSize: true},
		},
		Make: func(c model.Config) model.System {
			return coordinator{managers: c.Params["managers"]}.system(consistent())
		},
	}
}

func (c coordinator) system(safety model.Property) model.System {
	s := model.System{
		Network: model.Set,
		Properties: []model.Property{
			safety,
			model.Sometimes("all aborted", all(Aborted)),
			model.Sometimes("all committed", all(Committed)),
		},
		Bodies: []any{Prepared{}, Commit{}, Abort{}},
	}
	tm := model.ID(c.managers + 1)
	for range c.managers {
		s.Agents = append(s.Agents, model.Named("manager", model.Of(manager{tm})))
	}
	s.Symmetric = [][]model.ID{s.Population()} // so far, the managers
	s.Agents = append(s.Agents, model.Named("coordinator", model.Of(c)))
	return s
}

// consistent is the specification's TCConsistent.
func consistent() model.Property {
	p := model.EachPair("consistent", func(a model.ID, s Manager, b model.ID, t Manager) error {
		if s == Aborted && t == Committed {
			return fmt.Errorf("manager %d has aborted while manager %d has committed", a, b)
		}
		return nil
	})
	p.Doc = "no manager has aborted while another has committed"
	return p
}

// all reports whether every manager is in the given state.
func all(want Manager) func(model.View) bool {
	return func(v model.View) bool {
		for _, s := range model.StatesOf[Manager](v) {
			if s != want {
				return false
			}
		}
		return true
	}
}
