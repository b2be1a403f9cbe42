// Package machine makes the steps that traces contain, by calling the agents' handlers. The runner
// makes steps with it, and validation repeats them. Each handler gets its state and message in
// the same form as in a search.
package machine

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/agent/choice"
	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// Machine makes the steps of the agents of a system. It is safe for concurrent use.
type Machine struct {
	Sys *model.System
	call.Codecs

	// Messages and StateTypes are fingerprints of the types; StateTypes has the same indexes as
	// States. If they are equal in two processes, each can decode the other's encodings.
	Messages   string
	StateTypes []string

	bodies, states *canonical.Types      // of the codecs
	ids            *canonical.Identities // of the codecs
	nodes          []model.Node          // by agent; see call.OwnNodes
	upgrades       []model.Upgrade       // by agent
}

// Limit is the time limit for a handler.
const Limit = 10 * time.Second

// ErrDisabled means that an own action is not possible in a state, or that the agent does not
// accept a message.
var ErrDisabled = errors.New("is not possible in that state")

// Digest returns the digest that identifies a state in traces.
func (m *Machine) Digest(id model.ID, state []byte) string {
	return tracelog.Digest(m.StateTypes[id-1], state)
}

// State decodes a state of an agent.
func (m *Machine) State(id model.ID, b []byte) (any, error) { return m.Codecs.States[id-1].Decode(b) }

// FormatState returns a state as one line of text.
func (m *Machine) FormatState(id model.ID, b []byte) string { return format(m.State(id, b)) }

// FormatBody returns the body of a message as one line of text.
func (m *Machine) FormatBody(b []byte) string { return format(m.Codecs.Body.Decode(b)) }

func format(v any, err error) string {
	if err != nil {
		return "bytes that cannot be decoded"
	}
	return canonical.Format(v)
}

// Label returns the label of a message, or "" if it cannot be computed.
func (m *Machine) Label(body []byte) string {
	v, err := m.Codecs.Body.Decode(body)
	if err != nil {
		return ""
	}
	return label(v)
}

// label ignores panics in user code.
func label(body any) (text string) {
	defer func() { _ = recover() }()
	return model.MessageLabel(body)
}

// Actions returns the names of the agents' own actions of one kind, in order and each once.
func Actions(kind model.ActionKind, agents ...model.Node) (names []string) {
	for _, node := range agents {
		for _, a := range node.Actions() {
			if a.Kind == kind && !slices.Contains(names, a.Name) {
				names = append(names, a.Name)
			}
		}
	}
	return names
}

// Begin returns the first step of a new agent, with its value in starts if it has one.
func Begin(starts map[model.ID]string, id model.ID) tracelog.Step {
	s := tracelog.Step{Move: tracelog.Begin}
	if value, ok := starts[id]; ok {
		s.Value = &value
	}
	return s
}

// Outcome is the result of a step.
type Outcome struct {
	After  []byte          // the next state
	Sent   []tracelog.Sent // with labels
	Halted bool            // the agent is halted in the next state
	Timing engine.Timing
	Chosen Chosen
}

// Execute makes a step, given its agent, move, arguments and choices. before is the agent's state, the
// persistent state for a restart, or nil for a new agent.
//
// It returns ErrDisabled if the step is not possible, a *PanicError or *TimeoutError of package
// call, or an error that explains why the model has no such step.
func (m *Machine) Execute(r *tracelog.Step, before []byte) (Outcome, error) {
	var state any
	if before != nil {
		var err error
		state, err = m.State(r.Agent, before)
		if err != nil {
			return Outcome{}, fmt.Errorf("the state before it is not a valid state of agent %d: %w", r.Agent, err)
		}
	}
	after, o, err := m.execute(r, state, recorded(r.Choices))
	if err != nil {
		return o, err
	}
	o.After, err = m.States[r.Agent-1].Append(slices.Grow(o.After, len(before)), after)
	if err != nil {
		return o, err
	}
	return o, checkChoices(r, o.Chosen)
}

// execute returns the next state as the handler has returned it, and the outcome without it.
func (m *Machine) execute(r *tracelog.Step, state any, order choice.Order) (after any, o Outcome, err error) {
	site := call.Site{Agent: r.Agent, What: r.Move}
	made, err := call.Guard(site, Limit, func() (result, error) { return m.callChoosing(r, state, order) })
	if err != nil {
		return nil, o, err
	}
	o = Outcome{Timing: made.Timing, Chosen: made.chosen}
	o.Sent, err = m.encodeSent(made.Sent)
	if node := m.Sys.Node(r.Agent); err == nil && node.CanHalt() {
		site.What = "Halted"
		o.Halted, err = call.Guard(site, Limit, func() (bool, error) { return node.Halted(made.State), nil })
	}
	return made.State, o, err
}

// WithLocalParams returns the machine of a node with other local parameters: see model.System.WithLocalParams.
func (m *Machine) WithLocalParams(params map[string]int) (*Machine, error) {
	sys, err := m.Sys.WithLocalParams(params)
	if err != nil {
		return nil, err
	}
	if maps.Equal(sys.LocalParams(), m.Sys.LocalParams()) {
		return m, nil
	}
	hasSameType := func(a, b model.Node) bool { return a.StateType() == b.StateType() }
	if !slices.EqualFunc(sys.Agents, m.Sys.Agents, hasSameType) {
		return New(&sys)
	}
	other := *m
	other.Sys, other.nodes = &sys, call.OwnNodes(&sys, nil)
	if m.ids.HasConstants() { // its agents are new, and so are the pointers in their configuration
		err = other.discoverConstants()
	}
	return &other, err
}

// Adopt returns the encoding of a state that a machine with other local parameters has made. If the types differ,
// it keeps the fields that both have.
func (m *Machine) Adopt(id model.ID, state []byte, from *Machine) ([]byte, error) {
	if from.StateTypes[id-1] == m.StateTypes[id-1] {
		return state, nil
	}
	v, err := m.States[id-1].Convert(from.States[id-1].SchemaWithin(m.States[id-1]), state)
	if err != nil {
		return nil, err
	}
	return m.States[id-1].Append([]byte{}, v)
}

// call calls the handler for a step.
func (m *Machine) call(node model.Node, s *tracelog.Step, state any) (r model.Result, err error) {
	population, incarnation := m.Sys.Population(), 0
	if node.Incarnated() {
		incarnation = s.Incarnation
	}
	switch s.Move {
	case tracelog.Begin, tracelog.Wipe:
		r = node.Fresh(s.Agent, population, incarnation)
		if s.Value == nil || s.Move == tracelog.Wipe {
			return r, nil
		}
		return m.started(s.Agent, r, *s.Value)
	case tracelog.Restart:
		if !node.Persists() {
			return r, errors.New("the agent has no persistent state, so it cannot restart")
		}
		return node.Resume(s.Agent, population, incarnation, state), nil
	case tracelog.Start:
		if !node.CanStart() || s.Value == nil {
			return r, errors.New("the agent has no Start method, or the value is missing")
		}
		return node.Start(state, *s.Value), nil
	case tracelog.Deliver:
		if s.Message == nil {
			return r, errors.New("it delivers no message")
		}
		body, err := m.Codecs.Body.Decode(s.Message.Body)
		if err != nil {
			return r, fmt.Errorf("its message is not of the algorithm's type: %w", err)
		}
		message := model.Message[any]{From: s.Message.From, To: s.Agent, Body: body}
		if !m.Sys.Node(s.Agent).Accepts(state, message) { // unlike node, this one cannot choose
			return r, fmt.Errorf("the message %w: the agent does not accept it yet", ErrDisabled)
		}
		return node.Receive(state, message), nil
	case NoticeMove:
		return m.notify(node, s, state)
	case tracelog.Act:
		actions := node.Actions()
		i := slices.IndexFunc(actions, func(a model.NodeAction) bool { return a.Name == s.Action })
		if i < 0 {
			return r, fmt.Errorf("the agent has no action %q", s.Action)
		}
		r, enabled := actions[i].Do(state)
		if !enabled {
			return r, fmt.Errorf("the action %q %w", s.Action, ErrDisabled)
		}
		return r, nil
	}
	return r, fmt.Errorf("unknown move %q", s.Move)
}

// started calls Start on a new agent. It passes a copy of the state, as always.
func (m *Machine) started(id model.ID, fresh model.Result, value string) (r model.Result, err error) {
	if !m.Sys.Node(id).CanStart() {
		return r, errors.New("it starts the agent with a value, but the agent has no Start method")
	}
	o, err := m.encode(id, fresh)
	if err != nil {
		return r, err
	}
	r = m.nodes[id-1].Start(m.States[id-1].MustDecode(string(o.After)), value)
	r.Sent, r.Timing = slices.Concat(fresh.Sent, r.Sent), fresh.Timing.Then(r.Timing)
	return r, nil
}

func (m *Machine) encode(id model.ID, r model.Result) (o Outcome, err error) {
	if o.After, err = m.Codecs.States[id-1].Append(nil, r.State); err != nil {
		return Outcome{}, err
	}
	o.Sent, err = m.encodeSent(r.Sent)
	return o, err
}

func (m *Machine) encodeSent(messages []model.Message[any]) (sent []tracelog.Sent, err error) {
	for _, message := range messages {
		if message.To < 1 {
			return nil, call.NoReceiver(message)
		}
		body, err := m.Codecs.Body.Append(nil, message.Body)
		if err != nil {
			return nil, err
		}
		sent = append(sent, tracelog.Sent{To: message.To, Body: body, Text: label(message.Body)})
	}
	return sent, nil
}

// Kept returns the persistent part of a state, encoded.
func (m *Machine) Kept(id model.ID, state []byte) ([]byte, error) {
	v, err := m.State(id, state)
	if err != nil {
		return nil, err
	}
	return call.Guard(call.Site{Agent: id, What: "Persist"}, Limit, func() ([]byte, error) {
		return m.Codecs.States[id-1].Append(nil, m.Sys.Node(id).Persist(v))
	})
}

// ListSent returns messages as a part of a sentence.
func (m *Machine) ListSent(sent []tracelog.Sent) string {
	if len(sent) == 0 {
		return "nothing"
	}
	texts := make([]string, len(sent))
	for i, s := range sent {
		texts[i] = fmt.Sprintf("%s to %d", m.FormatBody(s.Body), s.To)
	}
	return strings.Join(texts, ", ")
}

// EqualSent reports whether the network cannot tell the messages of two steps apart.
func (m *Machine) EqualSent(a, b []tracelog.Sent) bool {
	return call.IsSameSending(m.Sys.Network, envelopes(a), envelopes(b))
}

func envelopes(sent []tracelog.Sent) (list []call.Envelope) {
	for _, s := range sent {
		list = append(list, call.Envelope{To: s.To, Body: string(s.Body)})
	}
	return list
}
