package runner

import (
	"reflect"
	"time"

	"github.com/caulk-go/caulk/trace/tracelog"
)

// A handler must not modify what its state refers to. If it does, that is harmless as long as its result becomes the
// next state. But the node also calls handlers whose result it discards: an own action that can be impossible, the
// probe of a timer, and Persist. These get a copy of the state, which shares its strings and each model.Map.

// A copy of up to smallCopy parts costs little. After a larger one, a pacer pauses for a time for each part.
const (
	smallCopy      = 1 << 10
	pauseOfProbes  = 4 * time.Microsecond   // about ten times the copy; it delays the start of a timer
	pauseOfPersist = 100 * time.Microsecond // it delays nothing, and this copy is also compared
)

// pacer keeps the copies of a large state from taking the time of its steps.
type pacer struct{ until time.Time }

func (p *pacer) isReady() bool { return !time.Now().Before(p.until) }

// copied starts the pause after a copy, and reports whether there is one.
func (p *pacer) copied(parts int, pausePerPart time.Duration) (isLarge bool) {
	if parts > smallCopy {
		p.until = time.Now().Add(time.Duration(parts) * pausePerPart)
	}
	return parts > smallCopy
}

func (a *agent) copyOfState() (state any, parts int) {
	return a.n.machine.States[a.Agent-1].Detach(a.state)
}

// reviewTimers starts and stops the timers. While the probes pause, it only starts the running ones again.
func (a *agent) reviewTimers() {
	a.owesProbes = !a.probes.isReady()
	isPossible := a.canAct
	if a.owesProbes {
		isPossible = a.schedule.IsRunning
	}
	a.schedule.Review(isPossible, a.awaits)
	a.warnIfStarved()
}

func (a *agent) canAct(action string) bool {
	state, parts := a.copyOfState()
	a.probes.copied(parts, pauseOfProbes)
	return a.n.machine.Possible(&tracelog.Step{Point: a.Point, Move: tracelog.Act, Action: action}, state)
}

// stateToPersist returns the argument for Persist, and a function to call after it. That call cannot wait for a pause. So
// Persist gets a large state itself during the pauses, unless it has ever modified a copy.
func (a *agent) stateToPersist() (state any, done func()) {
	if !a.isPersistImpure && !a.persists.isReady() {
		return a.state, func() {}
	}
	state, parts := a.copyOfState()
	return state, func() {
		isLarge := a.persists.copied(parts, pauseOfPersist)
		if isLarge && !a.isPersistImpure {
			a.isPersistImpure = !reflect.DeepEqual(state, a.state)
		}
	}
}
