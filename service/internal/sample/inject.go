package sample

import (
	"math"
	"slices"

	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/value"
)

// A third of the random executions have their faults at random moves, in a random mix. That spends most of them on the first
// calls, which every execution has. A third aim at writes: a process is hit between a change of data and its next step. The others
// seek novelty: they have a fault where a process is in a situation that has had few so far, and choose the one that it has had
// least. So each call soon fails in each way, also in a repeat.

// aim is where an execution has its faults.
type aim uint8

const (
	anywhere aim = iota
	atWrites
	atNovelty
	aims
)

// situation is what a process is doing, without times and data.
type situation struct {
	process int
	outline string
}

func (x *sample) situationOf(s *rules.State, i int) situation {
	p := &s.Processes[i]
	key := value.AppendNumbers(nil, s.Used.Total(), value.Flags(len(s.Strays) > 0))
	for j, job := range s.Jobs {
		if x.Rules.Jobs[j].Process == i {
			key = value.AppendNumbers(key, int(job.Phase), int(job.Owed))
		}
	}
	for _, c := range p.Calls {
		if !x.corpus.isOfLibrary(c) {
			key = value.AppendNumbers(appendCall(key, c), value.Flags(p.Mark(c.Call).Answer != nil))
		}
	}
	return situation{i, string(key)}
}

// injection is a fault in a situation. The zero Move stands for any.
type injection struct {
	situation
	fault rules.Move
}

// faultWeights are how likely each kind is where it is possible. Some are possible in few states.
var faultWeights = map[rules.Kind]float64{
	rules.Crash: 4, rules.Timeout: 1, rules.Error: 2, rules.LoseAck: 3, rules.Tick: 3,
	rules.Stall: 2, rules.Cancel: 2, rules.Disconnect: 2, rules.Hold: 2,
}

// injectFault makes the next fault if its time has come, and it is possible.
func (x *sample) injectFault() (injected bool) {
	s := x.Last()
	if x.faults == 0 || s.Chooser() >= 0 || x.timesHolds && s.HasHolds() || s.Pause.Polling && x.rng.IntN(20) > 0 {
		return false
	}
	if !x.mixesLoops && x.corpus.followsLibrary(x.Execution, len(x.Moves)) {
		return false
	}
	choose := [aims]func(*rules.State) (rules.Move, bool){x.randomFault, x.faultAfterWrite, x.novelFault}[x.aim]
	m, isDue := choose(s)
	return isDue && x.makeFault(m, lastMover(x.Execution))
}

// makeFault makes a fault, and reports whether that was possible. After a stall, the others are to overtake a slow process.
func (x *sample) makeFault(m rules.Move, slow int) bool {
	if m.Kind == rules.Stall {
		m.Span = x.span(0, x.rng.Float64())
		m.Span.WakeUps = max(x.rng.IntN(8)-4, 0)
	} else {
		slow = m.Process
	}
	if !x.Make(m) {
		return false
	}
	x.faults = max(x.faults-1, 0)
	x.outage = x.outageLength()
	x.countdown = x.rng.IntN(x.horizon)
	if x.rng.IntN(3) == 0 {
		x.countdown = x.rng.IntN(6)
	}
	for i, a := range x.actors {
		if x.rng.IntN(2) == 0 {
			x.priorities[i] = x.rng.Float64()
		}
		if (m.Kind == rules.Hold || m.Kind == rules.Stall) && a.Process == slow {
			x.priorities[i] /= 8
		}
	}
	return true
}

// outageLength returns how many more calls fail if an outage has begun.
func (x *sample) outageLength() int {
	return int(math.Pow(float64(x.Rules.Assume.OutageCalls), min(1.3*x.rng.Float64(), 1)))
}

// inOutage returns a move, or the failure that takes its place while an outage is to go on. Each attempt that it
// has made fail can be the last: the repeats would mostly do the same.
func (x *sample) inOutage(s *rules.State, m rules.Move) rules.Move {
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
	}
	return m
}

// listFaults lists the faults of a process and those of none, or for -1 all. It reports whether there is any.
func (x *sample) listFaults(s *rules.State, process int) bool {
	x.list = slices.DeleteFunc(x.Rules.Moves(x.list[:0], s), func(m rules.Move) bool {
		isForeign := process >= 0 && m.Process >= 0 && m.Process != process
		isForeign = isForeign || !x.mixesLoops && !x.hasTarget && (m.Kind == rules.Timeout || m.Kind == rules.Error) && x.corpus.isOfLibrary(s.Call(m))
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

func (x *sample) randomFault(s *rules.State) (m rules.Move, isDue bool) {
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

func (x *sample) faultAfterWrite(s *rules.State) (m rules.Move, isDue bool) {
	const movesPerWrite = 8
	hasWritten := lastMover(x.Execution) >= 0 && !slices.Equal(s.Data, x.States[len(x.Moves)-1].Data)
	if !hasWritten || x.rng.IntN(2+x.horizon/movesPerWrite/2) > 0 {
		return m, false
	}
	return x.weightedFault(s, lastMover(x.Execution))
}

// weightedFault returns one of the faults that listFaults lists for a process, in the mix of this execution.
func (x *sample) weightedFault(s *rules.State, process int) (m rules.Move, isPossible bool) {
	if !x.listFaults(s, process) {
		return m, false
	}
	chosen, total := rules.Crash, 0.0
	for kind := rules.Crash; kind <= rules.Hold; kind++ {
		if !slices.ContainsFunc(x.list, func(m rules.Move) bool { return m.Kind == kind }) {
			continue
		}
		if x.weights[kind] == 0 {
			x.weights[kind] = faultWeights[kind] * x.rng.ExpFloat64()
		}
		total += x.weights[kind]
		if x.rng.Float64()*total <= x.weights[kind] {
			chosen = kind
		}
	}
	return x.anyOf(func(m rules.Move) bool { return m.Kind == chosen }), true
}

func (x *sample) novelFault(s *rules.State) (m rules.Move, isDue bool) {
	process := lastMover(x.Execution)
	if process < 0 {
		process = x.rng.IntN(len(s.Processes))
	}
	here := x.situationOf(s, process)
	tried := x.corpus.injections
	n := tried[injection{situation: here}]
	if x.rng.IntN(2+n*n/4) > 0 && x.rng.IntN(2*x.horizon) > 0 {
		return m, false
	}
	tried[injection{situation: here}]++
	if !x.listFaults(s, process) {
		return m, false
	}
	rarest := slices.MinFunc(x.list, func(a, b rules.Move) int { return tried[injection{here, a}] - tried[injection{here, b}] })
	m = x.anyOf(func(m rules.Move) bool { return tried[injection{here, m}] == tried[injection{here, rarest}] })
	tried[injection{here, m}]++
	return m, true
}
