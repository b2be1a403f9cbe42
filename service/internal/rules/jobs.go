package rules

import (
	"errors"
	"fmt"
	"math/bits"
	"slices"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/process"
)

// The limits of repeats.
const (
	QuickConflicts = 5   // so many conflicts in a row are retried at once; later ones after a rung each
	maxTurns       = 100 // of a worker
)

// Attempt returns the last attempt at a job.
func (t *Test) Attempt(s *State, job int) process.Attempt {
	return s.Processes[t.Jobs[job].Process].Jobs[t.Jobs[job].Local]
}

func (x execution) hasReturned(j int) bool {
	return x.s.Jobs[j].Phase == Running && !x.Attempt(x.s, j).Running
}

func (x execution) isDue(j int) bool {
	switch job := x.s.Jobs[j]; job.Phase {
	case Unstarted:
		return !slices.ContainsFunc(x.Jobs[j].After, func(k int) bool { return !x.s.Jobs[k].Succeeded() })
	case Done:
		return x.s.visibleQueue(job) >= 0
	default:
		return job.Phase == Due
	}
}

// visibleQueue returns a queue of a worker that has a visible message, or -1.
func (s *State) visibleQueue(job Job) int {
	for queues := job.Queues; queues != 0; queues &= queues - 1 {
		if q := bits.TrailingZeros64(queues); s.Data[q].Visible > 0 {
			return q
		}
	}
	return -1
}

// repeats appends the repeats that can begin: at once, or between two rungs.
func (x execution) repeats(moves []Move) []Move {
	for j, spec := range x.Jobs {
		if x.s.Jobs[j].Phase == Repeated && x.s.Rest.Until == 0 && x.s.Processes[spec.Process].Built {
			moves = append(moves, Move{Kind: Repeat, Process: spec.Process, Job: j})
		}
	}
	return moves
}

func (x execution) begin(j int) {
	job := &x.s.Jobs[j]
	retry := job.Retry && x.Attempt(x.s, j).Result != nil && len(x.s.Processes) == len(x.Jobs)
	*job = Job{Phase: Running, Queues: job.Queues, Owed: job.Owed, Setbacks: job.Setbacks, Turns: job.Turns}
	x.s.endRest()
	clock{x}.tick()
	x.input(x.Jobs[j].Process, process.Input{Kind: process.Begin, Retry: retry, Job: x.Jobs[j].Local})
}

// end acknowledges an attempt, and decides whether the job runs again.
func (x execution) end(j int) {
	before := x.s.Jobs[j]
	result := x.Attempt(x.s, j).Result
	if before.Owed == AnyRetry {
		queues{x}.drop(j)
	}
	job := &x.s.Jobs[j]
	*job = Job{Phase: Done, Result: result, Queues: before.Queues, Turns: before.Turns}
	switch {
	case job.Queues != 0:
		x.endTurn(j, before)
	case result.Err == nil || x.Jobs[j].NoRetry:
	case before.Owed == AnyRetry:
		job.repeat()
	case before.Conflict:
		x.Met |= RetriedConflict
		*job = Job{Phase: Due, Owed: before.Owed, Setbacks: before.Setbacks + 1}
		x.backOff(j)
	case before.Owed == LastTry:
		x.Met |= FailureWithoutFault | HadLastTry
		*job = Job{Phase: Last, Rung: uint8(len(x.Ladder))}
	default:
		x.Met |= FailureWithoutFault
	}
	x.release(j)
}

// release cancels the context of an attempt that has ended, if its process has not done so.
func (x execution) release(j int) {
	x.s.endRest()
	if x.Attempt(x.s, j).Lingers {
		x.input(x.Jobs[j].Process, process.Input{Kind: process.Cancel, Job: x.Jobs[j].Local})
	}
}

func (j *Job) repeat() {
	*j = Job{Phase: Repeated, Retry: true, Owed: LastTry, Queues: j.Queues, Turns: j.Turns}
}

// backOff delays a job that has had many conflicts in a row.
func (x execution) backOff(j int) {
	job := &x.s.Jobs[j]
	rung := int(job.Setbacks) - QuickConflicts - 1
	switch {
	case rung >= len(x.Ladder):
		x.s.violate(process.Ends, fmt.Sprintf("%s fails after a conflict %d times in a row, however long it waits", x.Jobs[j].Name, job.Setbacks))
	case rung >= 0:
		x.Met |= BackedOff
		job.Phase = Late
		job.Rung = uint8(rung)
	}
}

// endTurn ends a turn of a worker. One that did not get to its Receive waits before the next.
func (x execution) endTurn(j int, before Job) {
	job := &x.s.Jobs[j]
	job.Turns++
	queue := x.s.visibleQueue(*job)
	switch {
	case queue < 0:
	case job.Turns > maxTurns || before.Setbacks >= maxReturns:
		x.messageStays(queue)
	case !before.Received:
		job.Phase = Late
		job.Rung = min(before.Setbacks, uint8(len(x.Ladder)))
		job.Setbacks = before.Setbacks + 1
		job.Result = nil
	}
}

func (x execution) messageStays(queue int) {
	reason := fmt.Sprintf("a message stays in %s, however often it is delivered", x.Table.Host.Fakes[queue].Name)
	for j, job := range x.s.Jobs {
		if job.Queues>>queue&1 != 0 && job.Result != nil && !errors.Is(job.Result.Err, fake.ErrEmpty) {
			reason += fmt.Sprintf(": %s ends: %s", x.Jobs[j].Name, job.Result.Text)
			break
		}
	}
	x.s.violate(process.Handled, reason)
}
