package rules

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
)

// maxReturns limits the returns of hidden messages while no queue shrinks.
const maxReturns = 10

// queues contains the rules by which hidden messages become visible without a tick.
type queues struct{ execution }

// earlyReturns appends the first returns that need no rung. Like repeats, they can race with other jobs.
func (x queues) earlyReturns(moves []Move) []Move {
	if x.s.Returns+x.s.Postponed > 0 || x.s.Rest.Until != 0 {
		return moves
	}
	var known, held uint64
	for _, job := range x.s.Jobs {
		known |= job.Queues
		if job.Holds {
			held |= job.Queues
		}
	}
	for q, data := range x.s.Data {
		if data.Hidden > 0 && (known&^held)>>q&1 != 0 {
			moves = append(moves, Move{Kind: Return, Process: -1, Fake: q})
		}
	}
	return moves
}

// rung returns the rung for which hidden messages wait in a rest.
func (x queues) rung() int { return min(x.s.Returns+x.s.Postponed, len(x.Ladder)) }

// returning returns the queues whose hidden messages nobody is handling: none of its workers
// runs, or a whole ladder has passed.
func (x queues) returning() (list []int) {
	var known, busy uint64
	for _, job := range x.s.Jobs {
		known |= job.Queues
		if job.Phase == Running {
			busy |= job.Queues
		}
	}
	for q, data := range x.s.Data {
		if data.Hidden > 0 && ((known&^busy)>>q&1 != 0 || x.s.Rest.Calm >= len(x.Ladder)) {
			list = append(list, q)
		}
	}
	return list
}

// returnMessages makes hidden messages visible. If they have returned after every rung, the other fakes
// take steps for free: what a fault has taken down can come back.
func (x queues) returnMessages(list []int) {
	fakes := x.Table.Host.Fakes
	x.s.Returns++
	x.s.Postponed = 0
	if x.s.Returns > max(maxReturns, len(x.Ladder)+2) {
		x.messageStays(list[0])
		return
	}
	x.s.endRest()
	for _, q := range list {
		x.show(q)
	}
	for k, f := range fakes {
		if x.s.Returns <= len(x.Ladder) || x.Faults.Timeouts == 0 || f.Queue != nil {
			continue
		}
		if ticks := x.Ticks(x.s, k); len(ticks) > 0 {
			tick := ticks[x.s.Returns%len(ticks)]
			x.tell(k, tick.Name, tick.Outcome)
		}
	}
}

// HidesMessages reports whether any queue has a hidden message.
func (s *State) HidesMessages() bool {
	return slices.ContainsFunc(s.Data, func(d *fake.Data) bool { return d.Hidden > 0 })
}

// showAll makes all hidden messages visible, even those that workers are handling.
func (x queues) showAll() {
	for q, data := range x.s.Data {
		if data.Hidden > 0 {
			x.show(q)
		}
	}
}

func (x queues) show(q int) {
	f := x.Table.Host.Fakes[q]
	var o history.Outcome
	o.Data = x.Table.Catalog.Store.Change(f, x.s.Data[q], func(data any) bool {
		f.Queue(data).ShowHidden()
		return true
	})
	x.tell(q, "makes a message visible again", o)
}

// tell changes the data of a fake, and tells why.
func (x queues) tell(index int, what string, o history.Outcome) {
	x.s.setData(index, o)
	if x.Tell != nil {
		x.Tell(x.Table.Host.Fakes[index].Name, what)
	}
}
