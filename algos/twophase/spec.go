package twophase

import (
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// transaction is the state of the specification TCommit (Gray and Lamport, section 2). It has neither messages nor a
// transaction manager.
type transaction struct{ Managers map[model.ID]Manager }

func (t transaction) next(step func(name string, next transaction)) {
	states := slices.Sorted(maps.Values(t.Managers))
	canCommit := !slices.Contains(states, Working) && !slices.Contains(states, Aborted)
	canAbort := !slices.Contains(states, Committed)
	for _, id := range model.IDs(len(states)) {
		s := t.Managers[id]
		if s == Working {
			step(fmt.Sprintf("manager %d prepares", id), t.with(id, ReadyToCommit))
		}
		if s == ReadyToCommit && canCommit {
			step(fmt.Sprintf("manager %d commits", id), t.with(id, Committed))
		}
		if s != Aborted && canAbort {
			step(fmt.Sprintf("manager %d aborts", id), t.with(id, Aborted))
		}
	}
}

func (t transaction) with(id model.ID, s Manager) transaction {
	t.Managers = maps.Clone(t.Managers)
	t.Managers[id] = s
	return t
}

func refinesCommit(managers int) model.Property {
	start := transaction{map[model.ID]Manager{}}
	for _, id := range model.IDs(managers) {
		start.Managers[id] = Working
	}
	spec := model.Spec[transaction]{Starts: []transaction{start}, Next: transaction.next}
	p := model.Refines("commit is atomic", spec, func(v model.View) transaction {
		return transaction{maps.Collect(model.StatesOf[Manager](v))}
	})
	p.Doc = "a manager commits only if all are ready to commit or have committed, and aborts only if none has committed"
	return p
}

// specified returns two-phase commit with its specification in place of the invariant, and a broken twin.
func specified() (correct, broken model.Algorithm) {
	correct = Algorithm()
	correct.Name = "twophase-spec"
	correct.Summary = "two-phase commit as a refinement of the commit of a transaction"
	correct.Doc = specDoc
	correct.Twins = []string{"twophase-majority"}
	correct.Make = func(c model.Config) model.System { return coordinator{managers: c.Params["managers"]}.specified() }

	broken = Algorithm()
	broken.Name = "twophase-majority"
	broken.Summary = "two-phase commit whose transaction manager waits only for a majority"
	broken.Doc = majorityDoc
	broken.Bug = "the transaction manager waits only for a majority: one manager commits while another still works"
	broken.Twins = []string{"twophase-spec"}
	broken.Make = func(c model.Config) model.System {
		return coordinator{managers: c.Params["managers"], trustsMajority: true}.specified()
	}
	return correct, broken
}

func (c coordinator) specified() model.System { return c.system(refinesCommit(c.managers)) }

const specDoc = `The system of twophase, checked against the specification TCommit.

There, a manager prepares, commits once all are prepared, or aborts as long as
none has committed. The mapping keeps the states of the managers, so the moves
of the transaction manager change nothing in the specification.`

const majorityDoc = `Two-phase commit whose transaction manager commits once a majority is prepared.

The refinement fails as soon as a manager commits. The invariant of twophase
would need a further move, in which the last manager aborts. With two managers
it holds: --param managers=2.`
