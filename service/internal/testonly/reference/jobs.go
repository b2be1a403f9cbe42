package reference

import (
	"fmt"
	"slices"
	"time"
)

type job struct {
	Job
	index    int
	code     int // its index in Test.Jobs
	process  int
	phase    phase
	delay    time.Duration // the pause for which it waits, if it is delayed
	attempt  *attempt      // the last one
	result   Result        // if it is done
	owed     bool          // there has been a fault since its last final try
	extra    int           // tries since the last fault
	worker   bool
	turns    int
	setbacks int // conflicts in a row; of a worker, turns in a row without a Receive
}

type phase int

const (
	unstarted phase = iota
	due
	delayed
	running
	lost
	failed
	done
)

func (j *job) name() string { return fmt.Sprint("job ", j.index) }

func (j *job) succeeded() bool { return j.phase == done && j.result.Ended && j.result.Err == "" }

func (j *job) lose() {
	j.phase = lost
	j.setbacks = 0
}

func (x *Execution) canBegin(j *job) bool { return x.processes[j.process].service != nil }

// anyJob reports whether a job is in a phase, and its New has returned.
func (x *Execution) anyJob(p phase) bool {
	return slices.ContainsFunc(x.jobs, func(j *job) bool { return j.phase == p && x.canBegin(j) })
}

func (x *Execution) isDue(j *job) bool {
	switch j.phase {
	case unstarted:
		return !j.After || !slices.ContainsFunc(x.jobs, func(k *job) bool { return k.code == j.code-1 && !k.succeeded() })
	case failed:
		return x.isTimeForFinalTries()
	case done:
		return j.worker && x.data.Queue.Visible != ""
	}
	return j.phase == due
}

func (x *Execution) isTimeForFinalTries() bool {
	return x.hasSettled() && !x.anyJob(lost) && (x.data.Queue.Hidden == "" || x.areMessagesOld())
}

func (x *Execution) areFinalTriesOver() bool { return x.isTimeForFinalTries() && !x.anyJob(failed) }

// repeats returns the attempts that can begin, but need not.
func (x *Execution) repeats() (moves []move) {
	isFinalTry := func(j *job) bool { return j.phase == running && !j.owed && !j.worker }
	for _, j := range x.jobs {
		p := x.processes[j.process]
		switch {
		case !x.canBegin(j):
		case j.phase == lost:
			moves = addOwn(moves, p, Repeat, j.name(), func() { x.begin(j) })
		case j.phase == failed && j.extra < x.assume.ExtraTries && !slices.ContainsFunc(x.jobs, isFinalTry):
			moves = addOwn(moves, p, ExtraTry, j.name(), func() {
				j.extra++
				j.owed = true
				x.begin(j)
			})
		}
	}
	return moves
}

// end acknowledges an attempt.
func (x *Execution) end(j *job) {
	a, setbacks := j.attempt, j.setbacks
	x.pause = pause{}
	a.cancel()
	j.phase = done
	j.result = a.result
	j.setbacks = 0
	switch {
	case j.worker:
		x.endTurn(j, setbacks)
	case j.succeeded() || j.NoRetry:
	case a.hit:
		j.lose()
	case a.conflict:
		x.retryConflict(j, setbacks)
	case j.owed:
		j.phase = failed
		j.owed = false
	}
}

// retryConflict repeats a job that has had a conflict, after some others in a row.
func (x *Execution) retryConflict(j *job, earlier int) {
	j.setbacks = earlier + 1
	j.phase = due
	switch pauses := earlier - x.assume.Conflicts; {
	case pauses > len(x.assume.Backoffs):
		x.violate(Ends)
	case pauses >= 0:
		j.phase = delayed
		j.delay = x.backoff(pauses)
	}
}

func (x *Execution) endDelays() {
	for _, j := range x.jobs {
		if j.phase == delayed && j.delay <= x.pause.length && (j.delay < x.assume.Settle || x.areFinalTriesOver()) {
			j.phase = due
		}
	}
}
