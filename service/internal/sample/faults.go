package sample

import (
	"math"
	"slices"

	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// Half of the random executions have their faults at random moves. That spends most of them on the first calls, which every execution
// has. The others aim at writes: a process is hit between a change of data and its next step. Without these,
// TestRetriesRaceAfterTwoFaults needs more work.

// faultWeights are how likely each kind is where it is possible. Some are possible in few states. A kind without
// a weight is never chosen.
var faultWeights = map[rules.Kind]float64{
	rules.Crash: 4, rules.Timeout: 1, rules.Error: 2, rules.LoseAck: 3, rules.Tick: 3,
	rules.Stall: 2, rules.Cancel: 2, rules.Disconnect: 2, rules.Hold: 2,
}

// targetKinds are the faults for the call of a target (targets.go), in the order of their first tries. They depend on the
// progress of the call: it is sent, has begun to take effect, or has an answer that its caller has not yet received.
var targetKinds = [...][]rules.Kind{
	written:  {rules.Crash, rules.Error, rules.Stall, rules.Hold, rules.Timeout, rules.Cancel, rules.Disconnect},
	answered: {rules.Crash, rules.Error, rules.Hold, rules.Timeout, rules.Stall, rules.Cancel, rules.Disconnect},
	sent:     {rules.Error, rules.Stall, rules.Timeout, rules.Hold, rules.Crash, rules.Cancel, rules.Disconnect},
	begun:    {rules.Hold, rules.Crash, rules.Error, rules.Timeout, rules.Stall, rules.Cancel, rules.Disconnect},
}

// injectFault makes the next fault if its time has come, and it is possible.
func (x *execution) injectFault() (injected bool) {
	s := x.Last()
	if x.faults == 0 || s.Chooser() >= 0 || x.withholds && s.HasHolds() {
		return false
	}
	if !x.hitsLibraries && x.corpus.followsLibrary(x.Execution, len(x.Moves)) {
		return false
	}
	choose := x.randomFault
	if x.aimsAtWrites {
		choose = x.faultAfterWrite
	}
	m, isDue := choose(s)
	if !isDue {
		return false
	}
	if m.Kind == rules.Stall {
		return x.stall(x.stallSpan(), laggard{process: lastMover(x.Execution)})
	}
	return x.makeFault(m)
}

func (x *execution) stallSpan() rules.Span {
	span := x.span(0)
	span.WakeUps = max(x.rng.IntN(8)-4, 0)
	return span
}

// stall makes a stall that hits a process or a call, and reports whether that was possible.
func (x *execution) stall(span rules.Span, hit laggard) bool {
	m := rules.Move{Kind: rules.Stall, Process: -1, Span: span}
	isMade := x.makeFault(m)
	if !isMade && span.WakeUps == 0 { // too many calls have piled up
		m.Span.WakeUps = 2
		isMade = x.makeFault(m)
	}
	if isMade && hit.process >= 0 {
		x.lagAfterStall(hit)
	}
	return isMade
}

// makeFault makes a fault, and reports whether that was possible.
func (x *execution) makeFault(m rules.Move) bool {
	isMade := x.Make(m)
	if !isMade {
		return false
	}
	x.faults = max(x.faults-1, 0)
	x.outage = x.outageLength()
	x.countdown = x.rng.IntN(x.horizon)
	if x.rng.IntN(3) == 0 {
		x.countdown = x.rng.IntN(6)
	}
	for i := range x.priorities {
		if x.rng.IntN(2) == 0 {
			x.priorities[i] = x.rng.Float64()
		}
	}
	return true
}

// shortOutage is how many calls an outage needs to outlast the retries of a usual client.
const shortOutage = 4

// outageLength returns how many more calls fail if an outage has begun.
func (x *execution) outageLength() int {
	return int(math.Pow(float64(x.Rules.Assume.OutageCalls), min(1.3*x.rng.Float64(), 1)))
}

// inOutage returns a move, or the failure that takes its place while an outage is to go on. Each attempt that it
// has made fail can be the last: the repeats would mostly do the same.
func (x *execution) inOutage(s *rules.State, m rules.Move) rules.Move {
	if len(s.Outages) == 0 || x.outage == 0 {
		return m
	}
	if m.Kind == rules.End && x.rng.IntN(2) == 0 {
		x.outage = 0
	}
	i := slices.IndexFunc(x.list, func(other rules.Move) bool {
		return s.IsInOutage(other) && other.Process == m.Process && other.Call == m.Call
	})
	if i >= 0 && m.Kind == rules.Effect {
		m = x.list[i]
	}
	if s.IsInOutage(m) {
		x.outage--
		x.isLong = x.isLong || s.Outages[0].Calls > shortOutage
	}
	return m
}

// listFaults lists the faults of a process and those of none, or for -1 all. It reports whether there is any.
func (x *execution) listFaults(s *rules.State, process int) bool {
	x.list = slices.DeleteFunc(x.Rules.Moves(x.list[:0], s), func(m rules.Move) bool {
		isForeign := process >= 0 && m.Process >= 0 && m.Process != process
		isForeign = isForeign || !x.hitsLibraries && !x.hasTarget && m.Kind.IsOfCall() && x.corpus.isOfLibrary(s.Call(m))
		return !m.Kind.IsFault() || isForeign || s.IsInOutage(m) || !x.hasRare && x.Rules.IsRare(s, m)
	})
	return len(x.list) > 0
}

// lastMover returns the process of the last move, or -1.
func lastMover(e *judge.Execution) int {
	if len(e.Moves) == 0 {
		return -1
	}
	return e.Moves[len(e.Moves)-1].Process
}

func (x *execution) randomFault(s *rules.State) (m rules.Move, isDue bool) {
	x.countdown--
	if x.countdown >= 0 {
		return m, false
	}
	process := -1
	if x.rng.IntN(2) == 0 { // the process that has just moved is in the middle of something
		process = lastMover(x.Execution)
	}
	return x.weightedFault(s, process)
}

func (x *execution) faultAfterWrite(s *rules.State) (m rules.Move, isDue bool) {
	const movesPerWrite = 8
	if !hasJustWritten(x.Execution) || x.rng.IntN(2+x.horizon/movesPerWrite/2) > 0 {
		return m, false
	}
	return x.weightedFault(s, lastMover(x.Execution))
}

// weightedFault returns one of the faults that listFaults lists for a process.
func (x *execution) weightedFault(s *rules.State, process int) (m rules.Move, isPossible bool) {
	if !x.listFaults(s, process) {
		return m, false
	}
	chosen, total := rules.Crash, 0.0
	for kind := rules.Crash; kind < rules.Kinds; kind++ {
		if !slices.ContainsFunc(x.list, func(m rules.Move) bool { return m.Kind == kind }) {
			continue
		}
		total += faultWeights[kind]
		if x.rng.Float64()*total <= faultWeights[kind] {
			chosen = kind
		}
	}
	return x.anyOf(func(m rules.Move) bool { return m.Kind == chosen }), true
}

// A library's worker makes dozens of calls for each one of the user's handler, which comes last. Faults at random moves would hardly
// ever hit the handler. So most executions have none in the library's own calls, except at their targets.
// Without this, TestRiverWorker often misses its bug.

// isOfLibrary reports whether a call in the background has no line in the user's code, or only waits for work.
func (c *corpus) isOfLibrary(o process.Open) bool {
	return c.hasLibrary && o.Job == process.Background && (o.Line == "" || c.waiters[o.Operation])
}

// isHandler reports whether a library's worker has called the code that makes a call.
func (c *corpus) isHandler(p *rules.Process, call *process.Call) bool {
	return c.hasLibrary && p.Built && call.Job == process.Background && !c.isOfLibrary(p.Open(call))
}

// followsLibrary reports whether a library has just made a step by itself in state i, and has the only open calls.
func (c *corpus) followsLibrary(e *judge.Execution, i int) bool {
	if i == 0 {
		return false
	}
	hasCall := func(p rules.Process) bool { return len(p.Calls) > 0 }
	hasOwnCall := func(p rules.Process) bool {
		return slices.ContainsFunc(p.Calls, func(o process.Open) bool { return !c.isOfLibrary(o) })
	}
	switch m, s := e.Moves[i-1], e.States[i]; m.Kind {
	case rules.Effect, rules.Answer, rules.GiveUp:
		return c.isOfLibrary(e.States[i-1].Call(m)) && !hasOwnCall(s.Processes[m.Process])
	case rules.Wait:
		return slices.ContainsFunc(s.Processes, hasCall) && !slices.ContainsFunc(s.Processes, hasOwnCall)
	}
	return false
}

// notice records whether the test has a library with calls of its own. After a fault, any client has some, to connect again.
func (c *corpus) notice(s *rules.State) {
	if s.Used.Total() > 0 {
		return
	}
	for _, p := range s.Processes {
		c.hasLibrary = c.hasLibrary || slices.ContainsFunc(p.Calls, func(o process.Open) bool { return o.Job == process.Background && o.Line == "" })
	}
}
