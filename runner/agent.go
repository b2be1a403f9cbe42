package runner

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/values/patch"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/continuity"
	"github.com/caulk-go/caulk/runner/internal/link"
	"github.com/caulk-go/caulk/runner/internal/store"
	"github.com/caulk-go/caulk/runner/internal/timers"
	"github.com/caulk-go/caulk/runner/internal/wire"
	"github.com/caulk-go/caulk/trace"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// agent makes and commits the steps of a node. Only the loop uses it.
type agent struct {
	n          *Node
	schedule   *timers.Schedule
	countdowns *timers.Countdowns

	tracelog.Point        // the last step
	state          any    // after this step, or the persistent state before a restart
	digest         string // of state; empty if it is not computed yet
	encoding       []byte // a buffer: see encoded
	halted         bool
	shown          shownState

	runs     *link.Runs // as the node knew them before the current step
	timeouts int        // of this incarnation
	isFresh  bool       // the agent has only begun, without a value

	probes, persists pacer
	owesProbes       bool // the timers were not probed after the last step
	isPersistImpure  bool

	committed int                 // the last step whose messages can be sent
	durable   tracelog.Point      // the last step in the storage
	keptBytes int                 // the size of its state
	kept      *machine.Persistent // the state in the storage; nil if the agent has none
	out       []wire.Message      // waits for the next commit
	answers   []func(error)       // answer clients after the next commit
}

func newAgent(n *Node) *agent {
	random := rand.NewPCG(n.c.Faults.Seed, uint64(n.c.Self))
	return &agent{n: n, Point: tracelog.Point{Agent: n.c.Self}, schedule: timers.NewSchedule(n.node, n.c.durations(), random)}
}

// begin makes the first step of the agent: it is new, restarts with its persistent state, or has
// lost its storage.
//
// The incarnation is stored before any message contains it, so it is never used twice. A new agent
// is stored in the state after its first step. hasQueues says that the node has those of its last run.
func (a *agent) begin(stored store.Record, found bool, start continuity.Start, hasQueues bool) error {
	n := a.n
	_, refusal := n.roster.Own()
	own, err := n.proposeStamp(start)
	if err != nil {
		return err
	}
	a.Incarnation, a.countdowns = own.Incarnation, timers.NewCountdowns(n.node, n.tick)
	n.links.Begin(a.Incarnation)
	a.runs = n.links.Runs()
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
	if step.Move != tracelog.Begin && !hasQueues {
		n.loseQueues()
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
	if !storesMessages && !showsIncarnation {
		n.links.SealIfEmpty()
	}
	a.durable, a.keptBytes = stored.Durable, len(stored.Kept)
	if n.node.Persists() {
		a.kept, err = n.machine.Follow(a.Agent, stored.Kept)
		if err != nil {
			return err
		}
	}
	if err := n.store.Save(store.Record{Incarnation: a.Incarnation, Durable: stored.Durable, Kept: stored.Kept}); err != nil {
		return err
	}
	n.roster.Saved(positionOf(a.durable))
	head := a.head()
	head.HasQueues = hasQueues
	if restarts {
		head.Kept = stored.Kept
	}
	if err := n.tracer.begin(head); err != nil {
		return err
	}
	return a.step(step) // the first commit of the loop sends its messages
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

// head returns the first line of a trace file that starts in the current state.
func (a *agent) head() tracelog.Head {
	m := a.n.machine
	h := tracelog.Head{
		Schema: tracelog.Schema, Setting: trace.SettingOf(m.Sys), Point: a.Point, Local: slices.Sorted(maps.Keys(m.Sys.LocalParams())),
		States: m.StateTypes[a.Agent-1], Messages: m.Messages, Migrations: m.Migrations(a.Agent), Tick: a.n.tick, At: time.Now().UnixMicro(),
	}
	if a.Seq > 0 {
		h.State = a.encoded()
	}
	return h
}

// encoded returns the encoding of the state, which the next call overwrites.
func (a *agent) encoded() []byte {
	a.encoding = a.n.machine.AppendState(a.encoding[:0], a.Agent, a.state)
	return a.encoding
}

// stateDigest returns the digest of the state. It reads the whole state, so a node avoids it if it can.
func (a *agent) stateDigest() string {
	if a.digest == "" {
		a.digest = a.n.machine.Digest(a.Agent, a.encoded())
	}
	return a.digest
}

// step makes one step. Its effects are visible outside only after the next commit. It returns
// machine.ErrDisabled if an own action is not possible, and then changes nothing. All other errors
// end the node.
func (a *agent) step(s tracelog.Step) error {
	s.Point, s.At = a.Point, time.Now().UnixMicro()
	s.Seq++
	before := a.state
	if s.Move == tracelog.Act {
		before, _ = a.copyOfState()
	}
	after, o, err := a.n.machine.Advance(&s, before)
	switch {
	case errors.Is(err, machine.ErrDisabled):
		return err
	case err != nil:
		return a.stepError(s, err)
	}
	s.Before = a.digest
	a.Point, a.state, a.digest, a.halted = s.Point, after, "", o.Halted
	if a.n.tracer.writer != nil {
		s.After, s.Sent, s.Choices = a.stateDigest(), o.Sent, o.Chosen.Indexes
		a.n.tracer.write(tracelog.Line{Step: &s})
	}
	a.countdowns.Apply(o.Timing)
	a.checkStep(&s)
	for i, m := range o.Sent {
		a.out = append(a.out, wire.Message{Incarnation: s.Incarnation, Seq: s.Seq, Index: i, To: m.To, Addressee: a.runs.Addressee(m.To), Body: m.Body})
	}
	return nil
}

// AgentError is returned if the agent has halted, or its code has failed.
type AgentError struct {
	tracelog.Point        // the step
	Halted         bool   // if false, its code has panicked or violates the rules of model.Agent
	Reason         string // one line, with the beginnings of the state and the message, and the file of the trace
	Stack          string // of a panic, or empty
}

func (e *AgentError) Error() string {
	return fmt.Sprintf("agent %d, incarnation %d, step %d: %s", e.Agent, e.Incarnation, e.Seq, e.Reason)
}

// stepError returns the error for a step that failed, with the state and message, and records it in
// the trace.
func (a *agent) stepError(s tracelog.Step, err error) error {
	text := cmp.Or(s.Action, s.Move)
	if s.Message != nil {
		text += fmt.Sprintf(" of %s from %d", abridge(a.n.machine.Body.MustDecode(string(s.Message.Body))), s.Message.From)
	}
	if a.state != nil {
		text += " in state " + abridge(a.state)
	}
	failed := tracelog.Panic{Point: s.Point, Move: s.Move, Action: s.Action, Value: s.Value, Message: s.Message, Reason: err.Error(), At: s.At}
	failed.Seq-- // the last complete step
	how := ": "
	if panicked, ok := errors.AsType[*call.PanicError](err); ok {
		failed.Reason, failed.Stack, how = panicked.Value, panicked.Stack, " panics: "
	}
	return &AgentError{Point: s.Point, Reason: text + how + cut(failed.Reason) + a.n.tracer.panicked(failed), Stack: failed.Stack}
}

// abridge returns a state or a message for an error, which goes into a log.
func abridge(v any) string { return cut(canonical.Abridge(v, true)) }

func cut(text string) string {
	const most = 2000 // characters
	if short := fmt.Sprintf("%.*s", most, text); len(short) < len(text) {
		return short + "…"
	}
	return text
}

// commit makes all steps durable, and then sends their messages. It writes to the storage only if
// the persistent state has changed.
func (a *agent) commit() error {
	n := a.n
	hasSteps := a.Seq != a.committed
	written := n.links.ReviewSeal(hasSteps, a.out)
	if hasSteps {
		n.tracer.flush() // first, because the trace must contain every stored step
		if err := a.persist(); err != nil {
			return err
		}
	}
	if err := a.saveRoster(); err != nil {
		return err
	}
	written()
	if !hasSteps {
		return nil
	}
	n.tracer.write(tracelog.Line{Commit: &tracelog.Commit{Point: a.Point, At: time.Now().UnixMicro()}})
	n.tracer.flush()
	if n.killed.Err() != nil {
		return nil
	}
	a.committed = a.Seq
	n.vitals.steps.Store(int64(a.Seq))
	for _, m := range a.out {
		n.deliver(m)
	}
	n.links.Flush()
	a.out = nil
	return nil
}

// persist saves what has changed in the persistent state, and publishes the size of the state.
func (a *agent) persist() error {
	n := a.n
	if a.kept == nil {
		n.vitals.stateBytes.Store(int64(len(a.encoded())))
		return nil
	}
	state, done := a.stateToPersist()
	change, err := a.kept.Update(state)
	done()
	if err != nil {
		return err
	}
	n.vitals.stateBytes.Store(int64(a.kept.SizeOf(state)))
	if change == nil {
		return nil
	}
	began := time.Now()
	if err := n.store.SaveChange(store.Record{Incarnation: a.Incarnation, Durable: a.Point}, change, a.kept); err != nil {
		return err
	}
	a.durable, a.keptBytes = a.Point, change.Size()
	n.roster.Saved(positionOf(a.durable))
	n.vitals.commits.Add(1)
	n.vitals.saving.Add(int64(time.Since(began)))
	return nil
}

// saveRoster saves the roster with an unchanged state, if a peer has started since it was last saved.
func (a *agent) saveRoster() error {
	r := store.Record{Incarnation: a.Incarnation, Durable: a.durable}
	switch {
	case !a.n.roster.IsUnsaved.Load():
		return nil
	case a.kept == nil:
		return a.n.store.Save(r)
	}
	var same patch.Patch
	same.Copy(0, a.keptBytes)
	return a.n.store.SaveChange(r, &same, a.kept)
}

// deliver sends a message to an agent, possibly this one, or to a client.
func (n *Node) deliver(m wire.Message) {
	switch {
	case m.To == n.c.Self:
		n.links.Send(m)
	case n.c.System.Has(m.To) == nil:
		for _, m.Due = range n.faults[m.To].copies(time.Now()) {
			n.links.Send(m)
		}
	default:
		n.routeAnswer(m)
	}
}
