package runner

import (
	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/continuity"
	"github.com/caulk-go/caulk/runner/internal/link"
	"github.com/caulk-go/caulk/runner/internal/store"
	"github.com/caulk-go/caulk/runner/internal/timers"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// begin makes the first step of the agent: it is new, restarts with its persistent state, or has
// lost its storage.
//
// The incarnation is stored before any message contains it, so it is never used twice. A new agent
// is stored in the state after its first step.
func (a *agent) begin(stored store.Record, found bool, start continuity.Start, restored link.Restored) error {
	n := a.n
	_, refusal := n.roster.Own()
	own, err := n.proposeStamp(start)
	if err != nil {
		return err
	}
	a.Incarnation, a.countdowns = own.Incarnation, timers.NewCountdowns(n.node, n.tick)
	n.links.Begin(a.Incarnation)
	a.network = n.links.View()
	step := tracelog.Step{Move: tracelog.Wipe}
	restarts := n.node.Persists() && stored.Kept != nil
	switch {
	case restarts:
		step = tracelog.Step{Move: tracelog.Restart, Kept: n.machine.Digest(a.Agent, stored.Kept), Durable: &stored.Durable}
		a.state = n.machine.States[a.Agent-1].MustDecode(string(stored.Kept))
	case !found && a.Incarnation == 0:
		step = machine.Begin(n.c.System.Starts, a.Agent)
	}
	endsRefusal := refusal != stamp{} && own.Override > refusal.Override
	if restarts && (endsRefusal || own.Incarnation > stored.Incarnation+1) {
		n.reports.AddFault(model.Wipes, "can have lost data, and goes on with an old state")
	}
	n.reports.CheckStart(step.Move)
	n.checkInjected()
	if step.Move != tracelog.Begin {
		n.acceptLoss(restored)
	}
	persistsOnlyNow := n.node.Persists() && !restarts // an earlier version can have had no persistent state
	storesMessages := false
	if !found || persistsOnlyNow {
		stored, storesMessages, err = a.firstRecord(step)
		if err != nil {
			return err
		}
	}
	// A kill before the first commit loses the messages of this step. An agent that sees its incarnation does not send the same ones again.
	showsIncarnation := step.Move != tracelog.Begin && n.node.Incarnated()
	n.links.Review(storesMessages || showsIncarnation, nil)
	if err := a.saveIncarnation(stored); err != nil {
		return err
	}
	head := a.head()
	head.HasQueues = restored.HasQueues
	if restarts {
		head.Kept = stored.Kept
	}
	if err := n.tracer.begin(head); err != nil {
		return err
	}
	return a.step(step) // the first commit of the loop sends its messages
}

// saveIncarnation makes the first write of a run: the given record, with the new incarnation.
func (a *agent) saveIncarnation(r store.Record) (err error) {
	n := a.n
	a.durable, a.keptBytes = r.Durable, len(r.Kept)
	if n.node.Persists() {
		a.kept, err = n.machine.Follow(a.Agent, r.Kept)
		if err != nil {
			return err
		}
	}
	if err := n.store.Save(store.Record{Incarnation: a.Incarnation, Durable: r.Durable, Kept: r.Kept}); err != nil {
		return err
	}
	n.links.Committed()
	n.roster.Saved(positionOf(a.durable))
	return nil
}

// firstRecord returns the record of a new agent after its first step, and whether that step sends messages.
func (a *agent) firstRecord(step tracelog.Step) (r store.Record, sends bool, err error) {
	step.Point = a.Point
	o, err := a.n.machine.Execute(&step, nil)
	if err != nil {
		return r, false, a.stepError(step, err)
	}
	r.Durable = tracelog.Point{Incarnation: a.Incarnation, Seq: 1}
	if a.n.node.Persists() {
		r.Kept, err = a.n.machine.Kept(a.Agent, o.After)
	}
	return r, len(o.Sent) > 0, err
}
