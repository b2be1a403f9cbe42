package process

import (
	"fmt"

	"github.com/caulk-go/caulk/internal/bubble"
)

// The limits of the calls of one owner. A vain call has a context that has ended. Nothing is sent then, so the
// rules cannot hold its loop.
const (
	maxCalls     = 200     // while no time passes
	maxVainTries = 10_000  // vain calls while Do or New runs, and has no other call open
	maxVainCalls = 200_000 // all of them
)

// count counts a call, and returns a failure if its loop does not end.
func (o *owner) count(c *call) *Failure {
	if at := RoundUp(max(now(), o.p.status.Now)); at != o.calledAt {
		o.calledAt = at
		o.calls = 0
	}
	o.calls++
	if c.err != nil {
		o.vainCalls++
	}
	if c.err != nil && o.open == 0 && o.isRunning() {
		o.vainTries++
	}
	switch {
	case o.calls > maxCalls:
		return o.endless()
	case o.vainTries > maxVainTries:
		return &Failure{Ends, fmt.Sprintf("%s still tries again after %d calls whose context had ended%s", o.name(), maxVainTries, bubble.Line())}
	case o.vainCalls > maxVainCalls:
		return &Failure{Refused, fmt.Sprintf("a goroutine of %s makes more than %d calls whose context has ended%s: let its loop end when its context does",
			o.name(), maxVainCalls, bubble.Line())}
	}
	return nil
}

// isRunning reports whether the owner's Do or New has not returned.
func (o *owner) isRunning() bool {
	if o.job == Background {
		return !o.p.status.Built
	}
	return o.p.attempts[o.job] == o && o.p.status.Jobs[o.job].Running
}

// endless returns the failure of an owner that makes too many calls.
func (o *owner) endless() *Failure {
	const manyConflicts = 10
	if o.conflicts >= manyConflicts {
		return &Failure{Ends, fmt.Sprintf("%s tries again after %d conflicts, without a pause and without an end%s", o.name(), o.conflicts, bubble.Line())}
	}
	return &Failure{Refused, fmt.Sprintf("%s makes more than %d calls without a pause%s: "+
		"let a loop that waits for an event sleep between its turns, and end when its context does", o.name(), maxCalls, bubble.Line())}
}
