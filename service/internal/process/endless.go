package process

import (
	"fmt"

	"github.com/caulk-go/caulk/service/internal/bubble"
)

// The limits of the calls of one attempt.
const (
	maxCalls     = 200    // while no time passes
	maxVainCalls = 10_000 // with a context that has ended; nothing is sent then, so the rules cannot hold such a loop
)

// count counts a call, and returns a failure if its loop does not end.
func (o *owner) count(c *call) *Failure {
	p := o.p
	if at := RoundUp(max(now(), p.status.Now)); at != o.calledAt {
		o.calledAt = at
		o.calls = 0
	}
	o.calls++
	if c.err != nil && o.job != Background && p.attempts[o.job] == o && p.status.Jobs[o.job].Running {
		o.vainCalls++
	}
	switch {
	case o.calls > maxCalls:
		return o.endless()
	case o.vainCalls > maxVainCalls:
		return &Failure{Ends, fmt.Sprintf("%s still tries again after %d calls whose context had ended%s", o.name(), maxVainCalls, bubble.Line())}
	}
	return nil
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
