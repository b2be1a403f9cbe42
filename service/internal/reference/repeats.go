package reference

import "slices"

type job struct {
	Job
	code     int // its index in Test.Jobs
	process  int
	phase    phase
	rung     int // for which it waits
	attempt  *attempt
	result   Result // if it is done
	hit      bool   // by a fault, in this attempt
	owed     bool   // there has been a fault for which it has not had a last try
	worker   bool
	turns    int
	setbacks int // conflicts in a row; of a worker, turns in a row without a Receive
}

type phase int

const (
	unstarted phase = iota
	due
	running
	repeated // it begins now, or after any rung
	delayed  // it begins after its rung
	lastTry
	done
)

const (
	quickConflicts = 5
	maxReturns     = 10
	maxTurns       = 100
)

func (j *job) succeeded() bool { return j.phase == done && j.result.Ended && j.result.Err == "" }

func (j *job) holds() bool { return j.phase == running && j.attempt.holds }

func (j *job) waits() bool { return j.phase == repeated || j.phase == delayed || j.phase == lastTry }

func (j *job) await(p phase, rung int) {
	j.phase = p
	j.rung = rung
}

func (j *job) finish(r Result) {
	j.phase = done
	j.result = r
	j.hit = false
	j.owed = false
	j.setbacks = 0
}

func (j *job) repeat() {
	j.finish(Result{})
	j.owed = true
	j.await(repeated, 0)
}

func (x *execution) isDue(j *job) bool {
	switch j.phase {
	case unstarted:
		return !j.After || !slices.ContainsFunc(x.jobs, func(k *job) bool { return k.code == j.code-1 && !k.succeeded() })
	case done:
		return j.worker && x.data.Queue.Visible != ""
	}
	return j.phase == due
}

// repeats returns the attempts that can begin, but need not.
func (x *execution) repeats() (moves []func()) {
	for _, j := range x.jobs {
		if j.phase == repeated && x.rest.until == 0 && x.processes[j.process].service != nil {
			moves = append(moves, func() { x.begin(j) })
		}
	}
	return moves
}

// end acknowledges an attempt.
func (x *execution) end(j *job) {
	before := *j
	x.dropped = x.dropped || j.hit && j.holds()
	x.rest = rest{}
	j.attempt.cancel()
	j.finish(j.attempt.result)
	switch {
	case j.worker:
		x.endTurn(j, before.setbacks)
	case j.succeeded() || j.NoRetry:
	case before.hit:
		j.repeat()
	case j.attempt.conflict:
		j.owed = before.owed
		j.setbacks = before.setbacks + 1
		j.phase = due
		if j.setbacks > quickConflicts {
			j.await(delayed, j.setbacks-quickConflicts-1)
		}
		if j.setbacks > quickConflicts+len(ladder) {
			x.violate(Ends)
		}
	case before.owed:
		j.await(lastTry, beyond)
	}
}

func (x *execution) endTurn(j *job, setbacks int) {
	j.turns++
	switch {
	case x.data.Queue.Visible == "":
	case j.turns > maxTurns || setbacks >= maxReturns:
		x.violate(Handled)
	case !j.attempt.received:
		j.setbacks = setbacks + 1
		j.await(delayed, min(setbacks, beyond))
	}
}
