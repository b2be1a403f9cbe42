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
	"github.com/caulk-go/caulk/runner/internal/link"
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

	network  *link.View // as the node knew it before the current step
	timeouts int        // of this incarnation
	starved  []string   // the timers of which the log has warned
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

// head returns the first line of a trace file that starts in the current state.
func (a *agent) head() tracelog.Head {
	m := a.n.machine
	h := tracelog.Head{
		Schema: tracelog.Schema, Setting: trace.SettingOf(m.Sys), Point: a.Point, Local: slices.Sorted(maps.Keys(m.Sys.LocalParams())),
		States: m.StateTypes[a.Agent-1], Messages: m.Messages, Migrations: m.Migrations(a.Agent), Tick: a.n.tick, At: time.Now().UnixMicro(),
	}
	h.Outside = a.n.c.standIns()
	h.Version = a.n.c.Version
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
	s.Point, s.At = a.Point, a.countdowns.Clock().UnixMicro()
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
		sent := wire.Message{Incarnation: s.Incarnation, Seq: s.Seq, Index: i, To: m.To, Body: m.Body}
		a.network.Address(&sent)
		a.out = append(a.out, sent)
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
	move, state := cmp.Or(s.Action, s.Move), ""
	text := move
	if s.Move == machine.NoticeMove {
		text += fmt.Sprintf(" from %d", s.Message.From)
	} else if s.Message != nil {
		text += fmt.Sprintf(" of %s from %d", abridge(a.n.machine.Body.MustDecode(string(s.Message.Body))), s.Message.From)
	}
	if a.state != nil {
		state = abridge(a.state)
		text += " in state " + state
	}
	failed := tracelog.Panic{Point: s.Point, Move: s.Move, Action: s.Action, Value: s.Value, Message: s.Message, Reason: err.Error(), At: s.At}
	failed.Seq-- // the last complete step
	how := ": "
	if panicked, ok := errors.AsType[*call.PanicError](err); ok {
		failed.Reason, failed.Stack, how = panicked.Value, panicked.Stack, " panics: "
	}
	cause := how + cut(failed.Reason)
	reason := call.CauseFirst(move+cause, text+cause, state)
	return &AgentError{Point: s.Point, Reason: reason + a.n.tracer.panicked(failed), Stack: failed.Stack}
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
