package rules

import (
	"fmt"
	"math/bits"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/process"
)

// Job is the state of a job.
type Job struct {
	Result   *process.Result // of a job that is Done; nil if it was lost in a crash
	Queues   uint64          // a bit for each fake from which it has received: it is a worker
	Backoff  time.Duration   // the pause for which it waits before it is Due
	Waited   time.Duration   // the longest span that has passed since it was Lost; this changes no move
	Phase    Phase
	Owed     Owed
	Extra    int  // extra tries since the last fault
	Setbacks int  // conflicts in a row; of a worker, turns in a row without a Receive
	Turns    int  // of a worker
	Conflict bool // this attempt has received ErrConflict
	Received bool // this attempt has called Receive
}

// Succeeded reports whether the job is done, without an error.
func (j Job) Succeeded() bool { return j.Phase == Done && j.Result != nil && j.Result.Err == nil }

// IsRunning reports whether an attempt has begun, and has not been acknowledged.
func (j Job) IsRunning() bool { return j.Phase == Running }

// HasHadExtraTry reports whether the job has had an extra try since the last fault.
func (j Job) HasHadExtraTry() bool { return j.Extra > 0 }

// Phase is how far a job is.
type Phase uint8

// The phases.
const (
	Unstarted Phase = iota // it is due when the jobs of JobSpec.After have succeeded
	Due                    // after its Backoff
	Running                // until its End
	Lost                   // a fault has hit it; it is repeated at any time, at the latest when everything has settled
	Failed                 // after a fault elsewhere; it can have extra tries, and has a final one
	Done                   // a worker is due again when its queue has a visible message
)

// Owed is what happens to a job if its attempt fails.
type Owed uint8

// What a job is owed.
const (
	Nothing  Owed = iota // the error is its result
	FinalTry             // there has been a fault, which can have left a lease or a lock behind
	AnyRetry             // a fault has hit this attempt
)

// Attempt returns the last attempt at a job.
func (t *Test) Attempt(s *State, job int) process.Attempt {
	return s.Processes[t.Jobs[job].Process].Jobs[t.Jobs[job].Local]
}

// JobOf returns the index of the job that has made a call in a process, or -1.
func (t *Test) JobOf(process int, c *process.Call) int {
	return slices.IndexFunc(t.Jobs, func(j JobSpec) bool { return j.Process == process && j.Local == c.Job })
}

func (x execution) hasReturned(j int) bool {
	return x.s.Jobs[j].Phase == Running && !x.Attempt(x.s, j).Running
}

func (x execution) canBegin(j int) bool { return x.s.Processes[x.Jobs[j].Process].Built }

func (x execution) isDue(j int) bool {
	switch job := &x.s.Jobs[j]; job.Phase {
	case Unstarted:
		return !slices.ContainsFunc(x.Jobs[j].After, func(k int) bool { return !x.s.Jobs[k].Succeeded() })
	case Due:
		return job.Backoff == 0
	case Failed:
		return x.hasSettled()
	case Done:
		return x.s.visibleQueue(job.Queues) >= 0
	}
	return false
}

// anyWaits reports whether a job in a phase could begin.
func (x execution) anyWaits(phase Phase) bool {
	for j := range x.s.Jobs {
		if x.s.Jobs[j].Phase == phase && x.canBegin(j) {
			return true
		}
	}
	return false
}

// The order of retries matters: a job may give up, and a message may count as stuck, only after all other work that could help it has
// been retried. So after the longest pause, lost jobs and young messages come first; then final tries, one at a time; then old messages,
// and the jobs with the longest backoff.

// hasSettled reports whether it is time for final tries.
func (x execution) hasSettled() bool {
	return x.s.Pause.Length >= x.Assume.Settle && !x.anyWaits(Lost) && (len(x.s.Messages) == 0 || x.areMessagesOld())
}

// haveAllTried reports whether it is time for what comes last.
func (x execution) haveAllTried() bool { return x.hasSettled() && !x.anyWaits(Failed) }

// visibleQueue returns one of some queues that has a visible message, or -1.
func (s *State) visibleQueue(queues uint64) int {
	for ; queues != 0; queues &= queues - 1 {
		if q := bits.TrailingZeros64(queues); s.Data[q].Visible > 0 {
			return q
		}
	}
	return -1
}

// repeats appends the repeats of lost jobs, and the extra tries of failed ones. None of the latter disturbs a final try.
func (x execution) repeats(moves []Move) []Move {
	isFinal := func(j Job) bool { return j.Phase == Running && j.Owed == Nothing && j.Queues == 0 }
	for j, spec := range x.Jobs {
		job := &x.s.Jobs[j]
		hasExtra := job.Phase == Failed && job.Extra < x.Assume.ExtraTries && !slices.ContainsFunc(x.s.Jobs, isFinal)
		if (job.Phase == Lost || hasExtra) && x.canBegin(j) {
			moves = append(moves, Move{Kind: Repeat, Process: spec.Process, Job: j})
		}
	}
	return moves
}

func (x execution) beginAttempt(m Move) {
	job := &x.s.Jobs[m.Job]
	retry := job.Phase == Lost && x.Attempt(x.s, m.Job).Result != nil && len(x.s.Processes) == len(x.Jobs)
	if job.Phase == Failed && m.Kind == Repeat {
		job.Extra++
		job.Owed = FinalTry
	}
	*job = Job{Phase: Running, Queues: job.Queues, Owed: job.Owed, Extra: job.Extra, Setbacks: job.Setbacks, Turns: job.Turns}
	x.s.endPause()
	x.passMoment()
	x.input(m.Process, process.Input{Kind: process.Begin, Retry: retry, Job: x.Jobs[m.Job].Local})
}

// endAttempt acknowledges an attempt, and decides whether the job runs again.
func (x execution) endAttempt(j int) {
	before := x.s.Jobs[j]
	result := x.Attempt(x.s, j).Result
	job := &x.s.Jobs[j]
	*job = Job{Phase: Done, Result: result, Queues: before.Queues, Extra: before.Extra, Turns: before.Turns}
	switch {
	case job.Queues != 0:
		x.endTurn(j, before)
	case result.Err == nil || x.Jobs[j].NoRetry:
	case before.Owed == AnyRetry:
		job.lose()
	case before.Conflict:
		x.s.Met |= RetriedConflict
		*job = Job{Phase: Due, Owed: before.Owed, Extra: before.Extra, Setbacks: before.Setbacks + 1}
		x.backOff(j)
	case before.Owed == FinalTry:
		x.s.Met |= FailureWithoutFault
		*job = Job{Phase: Failed, Extra: before.Extra}
		if job.Extra == x.Assume.ExtraTries {
			x.s.Met |= TriesUsedUp
		}
	default:
		x.s.Met |= FailureWithoutFault
	}
	x.releaseAttempt(j, result.Err == nil && before.Owed != AnyRetry)
}

// releaseAttempt frees what an attempt has held, and cancels its context if its process has not done so. A message of
// an attempt that went well can have been handed on, so it does not return at once.
func (x execution) releaseAttempt(j int, wentWell bool) {
	spec := x.Jobs[j]
	pause := time.Duration(0)
	if wentWell {
		pause = x.Assume.backoff(0)
	}
	x.s.freeMessages(func(m Message) bool { return m.Process == spec.Process && m.Job == spec.Local }, pause)
	x.s.endPause()
	if x.Attempt(x.s, j).Lingers {
		x.input(spec.Process, process.Input{Kind: process.Cancel, Job: spec.Local})
	}
}

func (j *Job) lose() { *j = Job{Phase: Lost, Owed: FinalTry, Queues: j.Queues, Turns: j.Turns} }

func (x execution) recordWait() {
	for j := range x.s.Jobs {
		if job := &x.s.Jobs[j]; job.Phase == Lost {
			job.Waited = max(job.Waited, x.s.Pause.Length)
		}
	}
}

// backOff delays a job that has had many conflicts in a row.
func (x execution) backOff(j int) {
	job := &x.s.Jobs[j]
	earlier := job.Setbacks - x.Assume.Conflicts - 1
	switch {
	case earlier > len(backoffs):
		x.s.violate(process.Ends, fmt.Sprintf("%s fails after a conflict %d times in a row, however long it waits", x.Jobs[j].Name, job.Setbacks))
	case earlier >= 0:
		x.s.Met |= BackedOff
		job.Backoff = x.Assume.backoff(earlier)
	}
}

// endBackoffs makes the jobs due whose pause is over.
func (x execution) endBackoffs() {
	for j := range x.s.Jobs {
		job := &x.s.Jobs[j]
		if job.Backoff <= x.s.Pause.Length && (job.Backoff < x.Assume.Settle || x.haveAllTried()) {
			job.Backoff = 0
		}
	}
}

// endTurn ends a turn of a worker. One that did not get to its Receive waits before the next.
func (x execution) endTurn(j int, before Job) {
	job := &x.s.Jobs[j]
	job.Turns++
	queue := x.s.visibleQueue(job.Queues)
	hasMissedTooOften := !before.Received && before.Setbacks >= x.Assume.Deliveries
	switch {
	case queue < 0:
	case job.Turns > x.Assume.JobTurns || hasMissedTooOften:
		x.failUnhandled(queue)
	case !before.Received:
		job.Phase = Due
		job.Backoff = x.Assume.backoff(before.Setbacks)
		job.Setbacks = before.Setbacks + 1
		job.Result = nil
	}
}
