package rules

import (
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
)

// maxReturns limits the returns of hidden messages while no queue shrinks.
const maxReturns = 10

// queues contains the rules by which hidden messages become visible without a tick.
type queues struct{ execution }

// earlyReturns appends a Return for each queue whose worker has lost a message in a fault. Like repeats, they can race
// with other jobs. The rules do not know who has which message, so all hidden ones return, and only while no turn holds any.
func (x queues) earlyReturns(moves []Move) []Move {
	dropped := x.s.Dropped
	for _, job := range x.s.Jobs {
		dropped &^= job.Held
	}
	for q, data := range x.s.Data {
		if data.Hidden > 0 && dropped>>q&1 != 0 {
			moves = append(moves, Move{Kind: Return, Process: -1, Fake: q})
		}
	}
	return moves
}

// takesNothing reports whether a call is a Receive that takes no message if it gives up. Giving up needs no fault, so it could
// otherwise lose the same message at every delivery.
func (x queues) takesNothing(c *process.Call) bool {
	return c.Traits.Has(fake.Receives) && x.s.Returns > 0
}

// hold records that a Receive has returned a message.
func (x queues) hold(i int, c *process.Call) {
	if j := x.JobOf(i, c); j >= 0 && x.s.Jobs[j].Phase == Running {
		x.s.Jobs[j].Held |= 1 << c.Fake
	}
}

// drop takes its messages from a turn that is over.
func (x queues) drop(j int) {
	if len(x.Jobs) > 1 { // otherwise there is no race, and the extra deliveries would triple the states of a lease
		x.s.Dropped |= x.s.Jobs[j].Held
	}
}

// dropAll takes their messages from all workers, as a pause does that outlasts the visibility timeout.
func (x queues) dropAll() {
	if x.s.Hidden() == 0 || len(x.Jobs) == 1 {
		return
	}
	for j := range x.s.Jobs {
		x.s.Dropped |= x.s.Jobs[j].Queues
		x.s.Jobs[j].Held = 0
	}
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
	x.Met |= Redelivered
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

// Hidden returns the number of hidden messages in all queues.
func (s *State) Hidden() (n int) {
	for _, data := range s.Data {
		n += data.Hidden
	}
	return n
}

// show makes the hidden messages of a queue visible.
func (x queues) show(q int) {
	x.s.endRest()
	x.s.Dropped &^= 1 << q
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
