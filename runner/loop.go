package runner

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/breaks"
	"github.com/caulk-go/caulk/runner/internal/link"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
	"github.com/caulk-go/caulk/runner/internal/timers"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// The steps of one commit are limited in number and time, because their messages wait for the last of them.
const (
	maxSteps        = 256
	batchesPerTimer = 10 // so that other nodes do not take a busy one for dead
)

// run makes steps until the node ends. It is the only goroutine that uses the agent.
func (a *agent) run() error {
	n := a.n
	defer func() {
		if p := recover(); p != nil { // a bug in this package
			where := n.tracer.panicked(tracelog.Panic{Point: a.Point, Reason: fmt.Sprint(p), Stack: string(debug.Stack()), At: time.Now().UnixMicro()})
			n.log.Logf(slog.LevelError, "the node panics: %v%s", p, where)
			panic(p)
		}
	}()
	n.links.AwaitGreetings()
	a.reviewTimers()
	for {
		a.awaitAccusers()
		switch worked, err := a.batch(); {
		case n.killed.Err() != nil:
			return nil
		case err != nil:
			return err
		case n.stopping.Err() != nil:
			n.tracer.write(tracelog.Line{Stop: &tracelog.Stop{Point: a.Point, At: time.Now().UnixMicro()}})
			return nil
		case worked, a.owesProbes && a.probes.isReady():
			a.reviewTimers()
		case !a.schedule.MayStep():
			timers.Sleep(n.stopping, a.idleTime(), n.inbox.Wake)
		}
	}
}

// batch is one round of the loop: it makes steps, commits them, and sends their messages.
// It returns false if there was nothing to do.
func (a *agent) batch() (worked bool, err error) {
	n := a.n
	defer n.vitals.busySince.Store(nil)
	worked, err = a.makeSteps()
	if err != nil {
		return true, err
	}
	n.vitals.begin()
	if n.roster.IsAccused.Load() { // before the commit, because the packet that has shown it can have caused a step
		worked = true
		if err := a.remedyLoss(); err != nil {
			return true, err
		}
	}
	if err := a.commit(); err != nil || n.killed.Err() != nil {
		return true, err
	}
	a.send()
	if a.halted {
		return true, &AgentError{Point: a.Point, Halted: true, Reason: "the agent has halted in state " + abridge(a.state)}
	}
	if w := n.tracer.writer; w != nil && w.Full() {
		n.tracer.do(func(w *tracelog.Writer) error { return w.Begin(a.head()) })
	}
	return worked, nil
}

// makeSteps makes the steps that wait, up to the maximum for one commit.
func (a *agent) makeSteps() (worked bool, err error) {
	n := a.n
	deadline := time.Now().Add(a.schedule.ShortestTimer() / batchesPerTimer)
	for i := 0; i < maxSteps && a.mayStep(); i++ {
		n.vitals.begin()
		did, err := a.next()
		if err != nil {
			return true, err
		}
		worked = worked || did
		if !did || n.c.EachCommits || time.Now().After(deadline) {
			break
		}
	}
	return worked, nil
}

func (a *agent) mayStep() bool {
	n := a.n
	return n.stopping.Err() == nil && !a.halted && !n.roster.IsAccused.Load() && n.waitError() == nil
}

// idleTime returns the time until a countdown, a timer or a pause ends, or a seal is due.
func (a *agent) idleTime() time.Duration {
	d := a.schedule.IdleTime()
	if _, due, running := a.countdowns.Next(); running {
		d = min(d, time.Until(due))
	}
	if a.owesProbes {
		d = min(d, time.Until(a.probes.until))
	}
	return min(d, a.n.links.UntilSeal())
}

// next makes one step. It prefers expired countdowns and timers to own actions, these to notices,
// and these to events in the inbox.
func (a *agent) next() (did bool, err error) {
	a.network.Refresh()
	if action, isDue := a.countdowns.Advance(); isDue {
		a.schedule.StateChanged()
		return true, a.step(tracelog.Step{Move: tracelog.Act, Action: action})
	}
	if action, ok := a.schedule.Expired(); ok {
		return a.act(action)
	}
	if did, err := a.schedule.Step(a.stateDigest, a.act); did {
		return true, err
	}
	peer, isBroken := a.network.TakeNotice()
	if isBroken {
		a.schedule.StateChanged()
		a.schedule.Requested() // it is no sign of life, so it resets no timer
		return true, a.step(machine.Notice(peer))
	}
	e, ok := a.n.inbox.Pop(a.n.c.System.Network.Ordered(), a.accepts)
	if !ok {
		return false, nil
	}
	if a.network.FateOf(&e) == breaks.Lost {
		a.network.Discard(&e)
		return true, nil
	}
	if e.IsOverdue() {
		e.Done(ErrBusy)
		return true, nil
	}
	a.schedule.StateChanged()
	if e.Done == nil {
		a.schedule.Received()
		return true, a.step(e.Step)
	}
	a.schedule.Requested()
	var disabled error
	if e.Step.Move != "" {
		err = a.step(e.Step)
	}
	if errors.Is(err, machine.ErrDisabled) {
		disabled, err = fmt.Errorf("%q %w", e.Step.Action, ErrDisabled), nil
	}
	a.answers = append(a.answers, func(discarded error) { e.Done(cmp.Or(discarded, disabled)) })
	return true, err
}

// accepts reports whether an event is to leave the inbox now. It does not check own actions, because step does.
//
// The event has arrived before this call. So this is the moment to read the clock and the known runs for its step: with
// an earlier reading, a request that was sent after the end of a lease could be served under it.
func (a *agent) accepts(e *link.Event) bool {
	if _, isDue := a.countdowns.Advance(); isDue {
		return false
	}
	a.network.Refresh()
	s := &e.Step
	s.Agent = a.Agent
	if fate := a.network.FateOf(e); fate != breaks.Delivered {
		return fate == breaks.Lost
	}
	return s.Message == nil || !a.n.node.CanRefuse() || a.n.machine.Accepts(s, a.state)
}

// awaits returns the progress that a timer waits for. ok is false if its action does not say.
func (a *agent) awaits(action string) (progress string, ok bool) {
	actions, state := a.n.node.Actions(), a.state
	awaits := actions[slices.IndexFunc(actions, func(b model.NodeAction) bool { return b.Name == action })].Awaits
	if awaits == nil {
		return "", false
	}
	progress, err := call.Guard(call.Site{Agent: a.Agent, What: "Awaits"}, machine.Limit, func() (string, error) { return awaits(state), nil })
	if err != nil {
		a.n.log.PrintOnce(nodelog.ThisNode, "%v", err)
	}
	return progress, err == nil
}

// act makes an own action if it is possible, and no countdown has to expire first.
func (a *agent) act(action string) (did bool, err error) {
	if _, isDue := a.countdowns.Advance(); isDue {
		return false, nil
	}
	err = a.step(tracelog.Step{Move: tracelog.Act, Action: action})
	if errors.Is(err, machine.ErrDisabled) {
		return false, nil
	}
	return true, err
}
