package complete

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/setup"
)

// A process is local if its only step changes no data, and no other move can change or prevent that
// step: it begins a job, receives an answer, ends an attempt, runs a ready goroutine, or makes a call that is constant. Then
// only the moves of this process are tried, with its faults. These must neither read nor change data; for crashes, see below.
//
// Nothing is lost. Time waits for the step, so every execution that reaches the end has a move of this
// process, and one that does not can be extended by the step. Take the first such move to the front. The
// moves that it passes see the same data, so properties see the same sequence of data. Three kinds of things
// besides data connect processes, and each is excluded below:
//
//   - The clock: it must not be able to advance before the step.
//   - A fault makes jobs repeat that fail after it. That matters only if a job fails without a fault to
//     explain it; the first such failure is also reached with this shortcut, and ends the round.
//   - A crash can change data, a property can read the result of a job, and a step of New can start its process again,
//     which takes time. The same holds for these.
//
// A move of the process can allow a Return. It prevents one only by ending a pause, which matters to a message that is due, and to
// a failed job; and time does not wait for a held step. None of these states has a local process. A stall, which needs a possible
// step, also allows a Return: for a single hidden message, a tick does the same without a step.

// localProcess returns a process that is local in a state, or -1.
func (r *round) localProcess(s *rules.State) int {
	left := r.rules.Left(s)
	switch {
	case !r.Takes(setup.LocalMoves) || s.Failure != nil:
		return -1
	case s.Chooser() >= 0: // there are no other moves
		return s.Chooser()
	case len(s.Processes) != len(s.Jobs), r.Bounds.Holds && r.Faults.Timeouts > 0, r.awaitsPause(s),
		left.Timeouts > 0 && (r.rules.Clock != bounds.NoClock || len(s.Messages) > 1),
		left.Total() > 0 && (r.assumed.met&rules.FailureWithoutFault != 0 || s.Pause.Polling || r.rules.Clock == bounds.FineClock),
		left.Crashes > 0 && r.assumed.met&rules.CrashChangedData != 0,
		r.assumed.met&rules.NewRestarted != 0 && slices.ContainsFunc(s.Processes, func(p rules.Process) bool { return p.Owed != rules.Nothing }):
		return -1
	}
	local := -1
	for i := range s.Processes {
		if r.isLocal(s, i) && (local < 0 || r.keys.Precedes(s, i, local)) {
			local = i
		}
	}
	return local
}

// awaitsPause reports whether a pending event can happen in this pause, or only while others are in a certain phase.
func (r *round) awaitsPause(s *rules.State) bool {
	hasFailed := slices.ContainsFunc(s.Jobs, func(j rules.Job) bool { return j.Phase == rules.Failed })
	return hasFailed && (s.Pause.Length > 0 || r.Bounds.ExtraTries || slices.ContainsFunc(s.Jobs, rules.Job.HasHadExtraTry)) ||
		len(s.Messages) > 0 && s.Pause.Length > 0
}

func (r *round) isLocal(s *rules.State, i int) bool {
	p := &s.Processes[i]
	job := s.Jobs[i]
	attempt := p.Jobs[0]
	switch {
	case r.rules.HasConnMoves(s, i):
		return false
	case len(p.Ready) > 0:
		onlyRuns := len(p.Ready) == 1 && !p.Ready[0].Yields && len(p.Calls) == 0
		return onlyRuns && r.rules.Clock != bounds.FineClock && (attempt.Running || r.isDue(s, i) || job.Phase == rules.Done && job.Queues == 0)
	case len(p.Calls) == 0 && job.Phase == rules.Running:
		readsQueue := job.Queues != 0 && !job.Received // the end of such a turn depends on the visible messages
		return !attempt.Running && !attempt.Lingers && !readsQueue && !r.assumed.readsResults
	case r.rules.Clock == bounds.FineClock && (len(p.Calls) == 0 || r.canAnyBegin(s, i)): // a Begin takes time
		return false
	case len(p.Calls) == 0:
		return p.Built && r.isDue(s, i)
	case len(p.Calls) > 1 || !attempt.Running && (job.Phase != rules.Done || job.Queues != 0):
		return false
	}
	c := p.Calls[0]
	if p.Mark(c.Call).Answer != nil {
		return true
	}
	if c.Traits.Has(fake.Private) && c.Traits.Has(fake.ReadOnly) {
		return r.Takes(setup.EagerCalls)
	}
	return r.Takes(setup.EagerCalls) && !c.Expired && c.Traits.Has(fake.Exact) && !c.IsRemote() && // a guess would ask its engine about all data
		r.inert.guess(rules.Stray{Node: p.Node, Call: c.Call}, s.Data[c.Fake]) == constant
}

// isDue reports whether a job is due, whatever other processes do.
func (r *round) isDue(s *rules.State, j int) bool {
	return s.Jobs[j].Phase == rules.Due && s.Jobs[j].Backoff == 0 || s.Jobs[j].Phase == rules.Unstarted && r.Jobs[j].After == nil
}

// canAnyBegin reports whether a job other than i can begin without a fault, before time passes.
func (r *round) canAnyBegin(s *rules.State, i int) bool {
	for j, job := range s.Jobs {
		switch {
		case j == i, job.Backoff > 0, job.Phase == rules.Failed:
		case job.Phase == rules.Done && job.Queues == 0:
		case job.Phase == rules.Running && !slices.ContainsFunc(r.Host.Fakes, (*fake.Fake).IsQueue) && (r.Jobs[j].NoRetry || job.Owed != rules.AnyRetry && r.assumed.met&rules.RetriedConflict == 0):
		default:
			return true
		}
	}
	return false
}

// isUselessStall reports whether a move is a stall that only spends its budget. Without a clock or a hidden message, it does
// nothing else than make jobs repeat that fail without a fault of their own.
func (r *round) isUselessStall(s *rules.State, m rules.Move) bool {
	return m.Kind == rules.Stall && len(s.Messages) == 0 && r.Takes(setup.LocalMoves) && r.rules.Clock == bounds.NoClock && r.assumed.met&rules.FailureWithoutFault == 0
}

// isUselessPreemption reports whether a move is a preemption after which every execution has the same data and results as one
// without it.
func (r *round) isUselessPreemption(s *rules.State, m rules.Move) bool {
	if !r.Takes(setup.LocalMoves) || !s.Preempts(m) {
		return false
	}
	// Only TryLock can see that a mutex is still held. Any other operation waits for the Unlock, or commutes with it.
	return s.Thread(m).Unlocks() && !r.assumed.triesLocks || isUndisturbed(r.rules, s, m.Process)
}

// isUndisturbed reports whether a process could get no input while its running goroutine is preempted. Other processes do
// not see its memory, so to them a preemption would look like a later last input. A crash could come before that, too.
func isUndisturbed(r *bounds.Rules, s *rules.State, i int) bool {
	preempted := *s
	preempted.Preempted++
	left := r.Left(&preempted)
	p := &s.Processes[i]
	if len(p.Ready)+len(p.Calls) > 0 || p.Choice.More || left.Cancels > 0 || left.Timeouts > 0 && r.Clock != bounds.NoClock {
		return false
	}
	for j, job := range s.Jobs {
		waits := len(s.Processes) == 1 && slices.ContainsFunc(r.Jobs[j].After, func(k int) bool { return !s.Jobs[k].Succeeded() })
		isQuiet := r.Attempt(s, j).Running || job.Phase == rules.Done && job.Queues == 0 || waits
		if r.Jobs[j].Process == i && !isQuiet {
			return false
		}
	}
	return true
}
