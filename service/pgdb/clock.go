package pgdb

// The times of transactions
//
// On a real server, each transaction has another now(), and these are in the order of the BEGINs. But steps take no time. So
// the data remembers the latest time that was given out in this millisecond, and the next transaction gets a later one.
//
// A transaction that can write gets an odd microsecond. A single query gets the even one between those, and leaves no trace, or
// each turn of a polling loop would change the data. For the same reason, a statement that has written nothing gives its time back.
//
// A BEGIN cannot know whether its transaction will read the clock, and most never do. So a search guesses that none does, and
// starts again with a time for each BEGIN when one has. The guess changes nothing else, because nobody has seen such a time.

import (
	"time"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb/internal/oracle"
)

// readClock returns the end of the current millisecond. So a row that the service has marked as due now is due for the
// database. A finer clock would multiply the states.
func readClock(now service.Clock) oracle.Time {
	return oracle.TimeOf(now(time.Millisecond).Add(time.Millisecond))
}

// nextTime returns a time after all that have been kept.
func (d *Data) nextTime(now service.Clock, canWrite bool) oracle.Time {
	t := max(readClock(now), d.latest+1)
	if canWrite {
		t++
	}
	return t
}

func (d *Data) forgetTime(now service.Clock) {
	if d.latest != 0 && d.latest < readClock(now) {
		d.latest = 0
	}
}

// timesBegin reports whether a BEGIN gets a time.
func (e *engine) timesBegin() bool { return !e.mayGuess.Load() || e.readsBeginTime.Load() }

// addTime gives a request the time of its client's transaction, if it needs that.
func (e *engine) addTime(r *request, status oracle.Status, began oracle.Time) {
	begins := r.has(e, isBegin)
	readsClock := !r.fixed.Clock && r.has(e, (*oracle.Analysis).ReadsClock)
	if readsClock && status != oracle.Idle && !e.timesBegin() {
		e.readsBeginTime.Store(true)
	}
	r.needsTime = readsClock || begins && e.timesBegin()
	if r.needsTime {
		r.began = began
	}
}

func isBegin(a *oracle.Analysis) bool { return a.Verb == oracle.Begin }

// timesFor returns the times that a statement can read.
func (x *execution) timesFor(a *oracle.Analysis, startsTransaction bool) oracle.Times {
	if x.needsTime && (startsTransaction || x.times.Transaction == 0) {
		x.times.Transaction = x.draw()
	}
	began := x.times.Transaction
	switch {
	case !a.ReadsClock():
		return oracle.Times{}
	case x.fixed.Clock:
		return oracle.FixedTimes
	case !a.ReadsLaterClock() || !x.needsTime:
		return oracle.Times{Transaction: began, Statement: began, Clock: began}
	case x.times.Statement == 0:
		x.times.Statement = x.draw()
	}
	return oracle.Times{Transaction: began, Statement: x.times.Statement, Clock: x.draw()}
}

// draw returns the time of this step.
func (x *execution) draw() oracle.Time {
	canWrite := x.has(x.engine, isBegin) || x.has(x.engine, (*oracle.Analysis).Writes)
	t := x.data.nextTime(x.now, canWrite)
	if canWrite {
		x.drawn = t
	}
	return t
}

// keepTime ends a step. A write is never committed in the step in which it runs, so a transaction that has ended has stored nothing.
func (x *execution) keepTime() {
	if x.drawn != 0 && x.session().Status != oracle.Idle {
		x.data.latest = x.drawn
	}
}
