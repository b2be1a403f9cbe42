package sample

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// A library's worker makes dozens of calls in the background, which share one small weight among the targets. Only a few of them are
// durable writes, such as those that claim and complete a task. A fault there is repaired only when a lease has ended, and
// most executions are too short for that. So each such write gets a crash after it, and a hold before it, in a long execution.
// Without these executions, their order or their length, TestWorkerRecovers fails.

// recoveryWork is the work that loops get after such a fault. With two clients of River, that is about a minute.
const recoveryWork history.Work = 1_500_000

// recoveryMoves ends that wait sooner if calls are cheap. Without it, TestCheapLoopsLeaveWorkForOtherExecutions fails.
const recoveryMoves = 2_000

// writeKey tells writes apart by the code that makes them, because all scripts of Redis have one method. The commits of a
// connection are one operation, so the statement before a commit counts, too.
type writeKey struct{ stack, statement uint64 }

// writeFault is a crash or a hold for the write with which an execution ends.
type writeFault struct {
	*judge.Execution
	kind rules.Kind
	rank int // the lowest comes first
}

// backgroundWrites collects the durable writes in the background of executions without faults.
type backgroundWrites struct {
	seen  map[writeKey]bool
	open  []writeFault
	isOff bool
}

// visit adds the faults for the last move of an execution, if that is a new such write.
func (w *backgroundWrites) visit(e *judge.Execution) {
	left := e.Rules.Left(e.Last())
	if w.isOff || e.Last().Spent() > 0 || left.Total() == 0 || !hasJustWritten(e) || !e.CanGoOn() {
		return
	}
	i := len(e.Moves) - 1
	if isAwaited(e, i) || !isDurable(e, i) {
		return
	}
	before := e.States[i]
	c := before.Call(e.Moves[i]).Call
	key := writeKey{stack: c.StackHash}
	if c.Session != "" && durableData(e, i, before) != before.Data[c.Fake] {
		key.statement = lastStatement(e, c.Session)
	}
	if w.seen[key] {
		return
	}
	w.seen[key] = true
	rank := 2 // before a job has written, workers only register, or elect a leader
	for k := range i {
		if isWrite(e, k) && e.States[k].Call(e.Moves[k]).Job != process.Background && isDurable(e, k) {
			rank = 0
			break
		}
	}
	if left.Crashes > 0 {
		w.open = append(w.open, writeFault{e.Fork(), rules.Crash, rank})
	}
	if left.Timeouts > 0 {
		w.open = append(w.open, writeFault{e.Fork(), rules.Hold, rank + 1})
	}
	slices.SortStableFunc(w.open, func(a, b writeFault) int { return a.rank - b.rank })
}

// isAwaited reports whether the call of move i belongs to a constructor or a job that still runs.
func isAwaited(e *judge.Execution, i int) bool {
	p := &e.States[i].Processes[e.Moves[i].Process]
	job := e.States[i].Call(e.Moves[i]).Job
	if job == process.Background {
		return !p.Built
	}
	return p.Jobs[job].Running
}

// isDurable reports whether the write of move i completes its call, can be seen by others, and would outlast a crash.
func isDurable(e *judge.Execution, i int) bool {
	m, before, after := e.Moves[i], e.States[i], e.States[i+1]
	c := before.Call(m).Call
	if c.Traits.Has(fake.Private) || after.Processes[m.Process].Mark(c).Begun {
		return false
	}
	return durableData(e, i, before) != durableData(e, i, after)
}

// durableData returns the data that the call of move i acts on, without what its caller's crash would undo in a state.
func durableData(e *judge.Execution, i int, s *rules.State) *fake.Data {
	m := e.Moves[i]
	c := e.States[i].Call(m)
	p := &s.Processes[m.Process]
	data := s.Data[c.Fake]
	if f := e.Rules.Table.Host.Fakes[c.Fake]; f.Crash != nil {
		data = e.Rules.Table.Crash(f, data, s.Now, process.Name(m.Process, p.Life)).Data
	}
	for _, end := range p.Sessions {
		if end.Session == c.Session {
			data = e.Rules.LateOutcome(rules.Stray{Node: p.Node, Call: end}, data, s.Now).Data
		}
	}
	return data
}

// lastStatement returns the StackHash of the last write of a session before the last move, or 0.
func lastStatement(e *judge.Execution, session string) uint64 {
	for i, m := range slices.Backward(e.Moves[:len(e.Moves)-1]) {
		if isWrite(e, i) && e.States[i].Call(m).Session == session {
			return e.States[i].Call(m).StackHash
		}
	}
	return 0
}

// take removes the first open fault, and returns it with the execution that leads to it. There must be one.
func (w *backgroundWrites) take() (*judge.Execution, rules.Move) {
	e, kind := w.open[0].Execution, w.open[0].kind
	w.open = w.open[1:]
	fault := rules.Move{Kind: kind, Process: lastMover(e)}
	if kind == rules.Crash {
		return e.Fork(), fault
	}
	n := len(e.Moves) - 1
	c := e.States[n].Call(e.Moves[n]).Call
	for e.States[n].Processes[fault.Process].Mark(c).Begun { // or its locks would keep others from taking over
		n--
	}
	fault.Call = e.Moves[n].Call
	if len(e.Last().Processes) > 1 { // or its heartbeats would keep its lease
		fault.Call = rules.All
	}
	return e.Follow(e.Moves[:n]), fault
}

// runWrite makes the only fault of an execution that has just started at a write.
func (x *execution) runWrite(fault rules.Move) {
	x.faults = 0
	x.isLossy = true
	x.withholds = true
	x.release = 0
	x.allowance = recoveryWork
	x.isLong = true
	if x.Rules.Allows(x.Last(), fault) {
		x.awaitsRecovery = x.makeFault(fault)
	}
}

// awaitRecovery gives the loops time to repair the fault at a write. Then it ends a hold, whose late steps can do harm.
func (t *tails) awaitRecovery(x *execution) Ending {
	moves, work := len(x.Moves), x.work()
	// A held request must still arrive after the wait, even if its caller has given up. Otherwise TestClaim of examples/incidents misses its bug.
	holdEnds := x.Last().Now + x.Rules.Assume.RequestLifetime/2
	isPolling := x.goOn(func() bool {
		if x.Last().HasHolds() && x.Last().Now > holdEnds {
			return true
		}
		return len(x.Moves)-moves > recoveryMoves || x.hasOnlyLoops() && x.work()-work > recoveryWork
	})
	if isPolling && (x.Last().HasHolds() || !x.hasOnlyLoops()) {
		x.hurry()
		isPolling = x.pollUntil(shortestTail, never)
	}
	if !isPolling {
		return x.ending()
	}
	return t.conclude(x)
}
