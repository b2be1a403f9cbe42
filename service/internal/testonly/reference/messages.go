package reference

import (
	"fmt"
	"time"
)

// claim is what keeps a message hidden.
type claim struct {
	owner *job          // whose turn has received it; or nil
	pause time.Duration // after which it is free, without an owner
}

// returns counts the returns of messages since the queue has shrunk.
type returns struct{ together, early int }

func messageName(m rune) string { return fmt.Sprint("message ", m) }

// free makes the messages of some jobs free after a pause.
func (x *Execution) free(pause time.Duration, selects func(owner *job) bool) {
	for _, m := range x.data.Queue.Hidden {
		if owner := x.claims[m].owner; owner != nil && selects(owner) {
			x.claims[m] = claim{pause: pause}
		}
	}
}

func (x *Execution) freeMessages() (free []rune) {
	for _, m := range x.data.Queue.Hidden {
		if c := x.claims[m]; x.hasSettled() || c.owner == nil && x.pause.length >= c.pause {
			free = append(free, m)
		}
	}
	return free
}

func (x *Execution) areMessagesOld() bool { return x.returns.together >= len(x.assume.Backoffs) }

func (x *Execution) areMessagesDue() bool {
	return x.freeMessages() != nil && x.pause.length >= x.backoff(x.returns.together) && (!x.areMessagesOld() || x.areFinalTriesOver())
}

func (x *Execution) messageReturns() (moves []move) {
	if x.areMessagesDue() {
		return add(nil, Return, "", x.returnTogether)
	}
	if x.returns.early >= x.assume.ExtraTries+x.used.Crashes+x.used.Timeouts+x.used.Cancels {
		return nil
	}
	for _, m := range x.freeMessages() {
		moves = add(moves, EarlyReturn, messageName(m), func() {
			x.returns.early++
			x.data.Queue.show(string(m))
			x.pause = pause{}
		})
	}
	return moves
}

func (x *Execution) returnTogether() {
	x.returns.together++
	x.data.Queue.show(string(x.freeMessages()))
	x.pause = pause{}
	if x.returns.together > len(x.assume.Backoffs)+1 && x.test.Faults.Timeouts > 0 && x.test.Tick != nil {
		x.tick()
	}
	if x.returns.together > x.assume.Deliveries {
		x.violate(Handled)
	}
}

// endTurn ends the turn of a worker, after some in a row that have ended before their Receive.
func (x *Execution) endTurn(j *job, setbacks int) {
	var pause time.Duration
	if j.succeeded() && !j.attempt.hit {
		pause = x.backoff(0)
	}
	x.free(pause, j.is)
	j.turns++
	switch {
	case x.data.Queue.Visible == "":
	case j.turns > x.assume.JobTurns:
		x.violate(Handled)
	case j.attempt.received:
	case setbacks >= x.assume.Deliveries:
		x.violate(Handled)
	default:
		j.setbacks = setbacks + 1
		j.phase = delayed
		j.delay = x.backoff(setbacks)
	}
}

func (j *job) is(other *job) bool { return j == other }

func (p *process) runs(j *job) bool { return j.process == p.index }
