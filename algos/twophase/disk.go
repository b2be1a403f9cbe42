package twophase

import (
	"fmt"

	"github.com/caulk-go/caulk/model"
)

// Algorithms lists two-phase commit without faults, and then with a disk, followed by its broken twins,
// and then the same for the refinement of its specification.
func Algorithms() []model.Algorithm {
	refining, majority := specified()
	return []model.Algorithm{
		Algorithm(),
		variant("twophase-log", "two-phase commit whose transaction manager restarts, and finds its decision on disk", logDoc, "",
			disk{logs: true}, "twophase-nolog", "twophase-blocking"),
		variant("twophase-nolog", "two-phase commit whose transaction manager restarts, and presumes abort", noLogDoc,
			"the transaction manager forgets that it committed, and presumes abort: one commits, another aborts",
			disk{}, "twophase-log"),
		variant("twophase-blocking", "two-phase commit whose transaction manager may crash permanently", blockingDoc,
			"the transaction manager crashes for good: prepared managers wait for ever",
			disk{logs: true, crashes: true}, "twophase-log"),
		refining,
		majority,
	}
}

const logDoc = `Two-phase commit on a bag. The transaction manager writes its decision to disk
before sending it. It may restart once. It then resends its decision, or aborts
if it had not decided.

Prepared managers eventually learn the decision, assuming that the transaction
manager takes its enabled steps and every message arrives.

Labels: W, P, C or A for a manager that is working, prepared, committed or
aborted. For the transaction manager, I and the number of managers known to be
prepared, or C or A once it has decided.`

const noLogDoc = `Two-phase commit whose transaction manager writes nothing to disk. It decides to
commit, restarts, finds no decision, and aborts. This takes eight moves, one
fewer than twophase with --wipe 3, where presuming abort is a separate move.

Without a restart it holds: --max-restarts 0.`

const blockingDoc = `Two-phase commit whose transaction manager may crash permanently. The managers
stay consistent, but a prepared manager can neither commit nor abort on its own,
and waits forever. This takes two moves: a manager prepares, and the transaction
manager crashes. (Models that must count the manager as prepared first need
five.)

Without a crash it holds: --max-crashes 0. The fix is to replicate the
transaction manager: Gray and Lamport, "Consensus on Transaction Commit",
section 4.`

func variant(name, summary, doc, bug string, d disk, twins ...string) model.Algorithm {
	a := Algorithm()
	a.Name, a.Summary, a.Doc, a.Bug, a.Twins = name, summary, doc, bug, twins
	a.Params[0].Default = 2
	a.Make = func(c model.Config) model.System { return d.system(c.Params["managers"]) }
	return a
}

// disk is the transaction manager with a disk.
type disk struct {
	coordinator
	logs    bool // false is the bug of twophase-nolog
	crashes bool // the bug of twophase-blocking
}

// Actions returns the actions of the transaction manager, and makes them fair.
func (d disk) Actions() []model.Action[Coordinator, Body] {
	actions := d.coordinator.Actions()
	for i := range actions {
		actions[i].Fair = true
	}
	return actions
}

// Persist returns the decision.
func (d disk) Persist(s Coordinator) Coordinator {
	if !d.logs {
		return Coordinator{}
	}
	return Coordinator{Decision: s.Decision}
}

// Restart sends the decision again, or aborts if there was none.
func (d disk) Restart(_ model.ID, _ []model.ID, _ int, persistent Coordinator) (Coordinator, []Message) {
	if persistent.Decision == ToCommit {
		return persistent, model.ToAll[Body](model.IDs(d.managers), Commit{})
	}
	return Coordinator{Decision: ToAbort}, model.ToAll[Body](model.IDs(d.managers), Abort{})
}

func (d disk) system(managers int) model.System {
	d.managers = managers
	s := d.coordinator.system(consistent())
	tm := s.Population()[managers]
	s.Network = model.Bag
	s.Agents[managers] = model.Named("coordinator", model.Of(d))
	s.Restart, s.Budgets = []model.ID{tm}, map[model.Budget]int{model.Restarts: 1}
	if d.crashes {
		s.Restart, s.Crash, s.Budgets = nil, []model.ID{tm}, map[model.Budget]int{model.Crashes: 1}
	}
	for id := model.ID(1); id < tm; id++ {
		s.Properties = append(s.Properties, model.LeadsTo(fmt.Sprintf("manager %d learns the decision", id),
			func(v model.View) bool { return model.StateOf[Manager](v, id) == ReadyToCommit },
			func(v model.View) bool { return model.StateOf[Manager](v, id) > ReadyToCommit }))
	}
	return s
}
