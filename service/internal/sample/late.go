package sample

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// A slow worker or a request in flight does harm if it arrives in the middle of the work of others: after they have taken its job over, and
// before they have finished it. Priorities seldom meet that moment. So most executions withhold such late moves, and release them
// only after a write. Without this, TestHoldEndsInTheWorkOfOthers fails.

// laggard is a call or a whole process whose steps come as late as the rules allow. That needs no fault, because no time passes.
type laggard struct {
	process int
	call    *process.Call // nil: all its steps
}

func (l *laggard) makes(s *rules.State, m rules.Move) bool {
	return l != nil && m.Process == l.process && (l.call == nil || m.Kind.IsOfCall() && s.Call(m).Call == l.call)
}

// lagAfterStall lets the others use the time of a stall, before the process or the call that it has hit goes on.
// Without it, Heartbeat of bench/bugs.sh needs more work.
func (x *execution) lagAfterStall(hit laggard) {
	if len(x.Last().Processes) > 1 {
		hit.call = nil
	}
	x.laggard = &hit
}

// startLag makes the call of a chosen move lag now and then, and reports whether it does. The goroutines of a job have one
// priority, so only this lets one get far ahead of another. Without it, TestGoroutineGetsFarAhead fails.
func (x *execution) startLag(s *rules.State, m rules.Move) bool {
	const probability = 0.15
	if !x.withholds || x.laggard != nil || !m.Kind.IsOfCall() || len(x.list) == 1 || x.rng.Float64() > probability {
		return false
	}
	x.laggard = &laggard{m.Process, s.Call(m).Call}
	return true
}

// isLate reports whether a move is a held step, that of the laggard, or the arrival of a request in flight.
func (x *execution) isLate(s *rules.State, m rules.Move) bool {
	isInFlight := (m.Kind == rules.Land || m.Kind == rules.Effect) && !s.IsStep(m)
	return isInFlight || s.IsHeld(m) || x.laggard.makes(s, m)
}

// withhold removes the late moves from the list. If their time has come, it removes all others instead, and returns true.
func (x *execution) withhold(s *rules.State) (isReleased bool) {
	isLate := func(m rules.Move) bool { return x.isLate(s, m) }
	isOther := func(m rules.Move) bool { return !isLate(m) && !rules.IsOptional(s, m) }
	if !slices.ContainsFunc(x.list, isLate) || !slices.ContainsFunc(x.list, isOther) {
		x.laggard = nil
		return false
	}
	switch {
	case hasJustWritten(x.Execution):
		x.recordRaces(s)
		isReleased = x.rng.Float64() < x.release
	case !x.awaitsRecovery && slices.ContainsFunc(x.list, isWait) && hasWritten(x.Execution):
		isReleased = x.rng.IntN(2) == 0
	}
	x.list = slices.DeleteFunc(x.list, func(m rules.Move) bool { return isLate(m) != isReleased })
	if isReleased {
		x.laggard = nil
	}
	return isReleased
}

// isWrite reports whether move i of an execution is the effect of a call that has changed data.
func isWrite(e *judge.Execution, i int) bool {
	return e.Moves[i].Kind == rules.Effect && !slices.Equal(e.States[i].Data, e.States[i+1].Data)
}

func hasJustWritten(e *judge.Execution) bool { return len(e.Moves) > 0 && isWrite(e, len(e.Moves)-1) }

// hasWritten reports whether data has changed since the last wait or hold.
func hasWritten(e *judge.Execution) bool {
	i := len(e.Moves)
	for i > 0 && e.Moves[i-1].Kind != rules.Wait && e.Moves[i-1].Kind != rules.Hold {
		i--
	}
	return !slices.Equal(e.States[i].Data, e.Last().Data)
}

// Of the writes that a late move waits through, often only one is the wrong moment, and the fault that has made the move late was costly
// to reach. So each new pair of a late call and a write is a race, which a later execution continues with the late move.
// Without races, Revoke of bench/bugs.sh needs several times the work.

// race is an execution whose last move is a write, with a move that it has withheld then.
type race struct {
	*judge.Execution
	late rules.Move
}

// site is where a call is made. Its arguments do not count.
type site struct{ line, method string }

func siteOf(c *process.Call) site { return site{c.Line, c.Method} }

// pair is what makes a race new.
type pair struct {
	late, write   site
	kind          rules.Kind // of the late move
	isSameProcess bool
}

// races are those that no execution has continued yet.
type races struct {
	open []race
	seen map[pair]int
}

// recordRaces records the races of the listed moves with the write that has just been made.
func (x *execution) recordRaces(s *rules.State) {
	last := x.Moves[len(x.Moves)-1]
	write := x.States[len(x.Moves)-1].Call(last).Call
	if s.Used.Timeouts+len(s.Strays) == 0 || s.Processes[last.Process].Mark(write).Begun {
		return
	}
	for _, m := range x.list {
		var late *process.Call
		switch {
		case !x.isLate(s, m):
		case m.Kind.IsOfCall():
			late = s.Call(m).Call
		case m.Kind == rules.Land && s.Stray(m).Call.Fake == write.Fake:
			late = s.Stray(m).Call
		}
		if late != nil && (x.hitsLibraries || !x.corpus.isOfLibrary(process.Open{Call: late})) {
			x.corpus.races.add(pair{siteOf(late), siteOf(write), m.Kind, m.Process == last.Process}, x.Execution, m)
		}
	}
}

// add keeps a race if its pair is seen for the first, second, fourth … time. What has come before the pair can matter, too.
func (r *races) add(p pair, e *judge.Execution, late rules.Move) {
	r.seen[p]++
	n := r.seen[p]
	if n&(n-1) == 0 && len(r.open) < maxPoints {
		r.open = append(r.open, race{e.Fork(), late})
	}
}

// take removes an open race, and returns it. There must be one.
func (r *races) take() race {
	first := r.open[0]
	r.open = r.open[1:]
	return first
}

// runRace makes the late move in an execution that has just started at a race, and lets its actor go on.
func (x *execution) runRace(late rules.Move) {
	s := x.Last()
	x.faults = 0
	x.withholds = false
	actor := x.indexOf(x.Rules.ActorOf(s, late))
	x.priorities[actor] = highestPriority
	if late.Kind != rules.Effect || !x.mustWait(s, late) {
		x.Make(late)
	}
}
