package conform

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/values/normal"
	"github.com/caulk-go/caulk/model"
)

// table says what an agent may do at an event. It is filled on demand. It is never searched: most
// paths through it are in no run, and a correct node can rightly fail on such a path.
type table struct {
	sys    *model.System
	codecs call.Codecs
	copier normal.Copier
	states map[stateKey]*state
	err    error // the first failure of the model's code; a transition with one has no results
}

type stateKey struct {
	agent       model.ID
	incarnation int // -1 before the agent has begun
	encoding    string
}

// state is a local state. Its value is never modified.
type state struct {
	stateKey
	number      int // from 1
	value       any
	transitions map[eventKey]*transition
}

// event is what a node is given.
type event struct {
	model.Move      // without the alternative; the Body of a notice is its signal
	isTorn     bool // the node crashes between two writes
	hasTimers  bool // the agent's timers may fire in it; see fitsWithTimers
}

type eventKey struct {
	kind              model.MoveKind
	isTorn, hasTimers bool
	from              model.ID
	detail            string // the action, or the encoded body
}

// transition is an event in a state. It has no results if the agent cannot take the event there.
type transition struct {
	event
	from    *state
	results []*result

	isCompared bool // a node has had one of its results
	isProbed   bool // a node has crashed at each of its writes
	declines   int  // by adapters
}

// isDeclined reports whether walks should give up on a transition. One decline is not enough,
// because an adapter may be able to give the event after another history.
func (t *transition) isDeclined() bool { return t.declines >= 3 && !t.isCompared }

// result is one of the alternatives of a transition.
type result struct {
	move      model.Move // as a run has it
	to        *state
	sent      []message
	envelopes []call.Envelope
	writes    int // after which a node is expected to have this result of a crash

	isCompared bool // a node has had it
	isAvoided  bool // by walks, because a node has taken another alternative
}

func newTable(sys *model.System) (*table, error) {
	types := canonical.NewTypes()
	codecs, err := call.NewCodecs(sys, types, types, types)
	return &table{sys: sys, codecs: codecs, states: map[stateKey]*state{}}, err
}

func (t *table) state(key stateKey, value any) *state {
	if t.states[key] == nil {
		t.states[key] = &state{key, len(t.states) + 1, t.copy(value), map[eventKey]*transition{}}
	}
	return t.states[key]
}

func (t *table) copy(value any) any {
	copied, _ := t.copier.Copy(value, nil)
	return copied
}

func (t *table) encode(codec *canonical.Codec, value any) string {
	encoding, err := codec.Append(nil, value)
	t.err = cmp.Or(t.err, err)
	return string(encoding)
}

func (t *table) transition(from *state, e event) *transition {
	key := eventKey{e.Kind, e.isTorn, e.hasTimers, e.From, e.Action}
	switch e.Kind {
	case model.Deliver:
		key.detail = t.encode(t.codecs.Body, e.Body)
	case model.Beginning:
		key.detail = canonical.Format(e.Body)
	}
	if from.transitions[key] == nil {
		from.transitions[key] = &transition{event: e, from: from, results: t.resultsOf(from, e)}
	}
	return from.transitions[key]
}

func (t *table) resultsOf(from *state, e event) (results []*result) {
	if e.hasTimers {
		return t.withTimers(from, e)
	}
	site := call.Site{Agent: from.agent, What: e.Kind.Handler()}
	outcomes, err := call.Guard(site, call.DefaultLimit, func() ([]model.Outcome, error) { return t.outcomes(from, e), nil })
	t.err = cmp.Or(t.err, err)
	writes := map[string]int{} // by choice
	for _, o := range outcomes {
		key := stateKey{from.agent, o.Next.Incarnation, t.encode(t.codecs.States[from.agent-1], o.Next.State)}
		r := &result{move: o.Move, to: t.state(key, o.Next.State)}
		r.sent, r.envelopes, err = t.inOrder(o.Sent)
		t.err = cmp.Or(t.err, err)
		if isInterruption(o.Move.Kind) {
			writes[o.Move.Choice]++
			r.writes = writes[o.Move.Choice]
		}
		results = append(results, r)
	}
	return results
}

func isInterruption(k model.MoveKind) bool { return k == model.Interrupt || k == model.InterruptAct }

// outcomes calls the agent. No restart is slow here: nothing happens to an agent while it is down.
func (t *table) outcomes(from *state, e event) []model.Outcome {
	if e.Kind == model.Beginning {
		sys := *t.sys
		sys.Starts = nil
		if value, isStarted := e.Body.(string); isStarted {
			sys.Starts = map[model.ID]string{from.agent: value}
		}
		return []model.Outcome{model.Begin(&sys, from.agent)}
	}
	site := model.Site{Node: t.sys.Node(from.agent), Self: from.agent, Agents: len(t.sys.Agents), Copy: t.copy}
	if site.Node.Halted(from.value) {
		return nil
	}
	interruption := model.Interrupt
	if e.Kind == model.Act {
		isOther := func(a model.NodeAction) bool { return a.Name != e.Action }
		site.Actions = slices.DeleteFunc(slices.Clone(site.Node.Actions()), isOther)
		interruption = model.InterruptAct
	}
	before := model.Local{State: from.value, Incarnation: from.incarnation}
	m := message{From: e.From, To: e.To, Body: e.Body}
	steps := e.Kind.Outcomes(site, before, m)
	if !e.isTorn || len(steps) == 0 {
		return steps
	}
	all := model.Restart.Outcomes(site, before, message{})
	if site.Node.CanInterrupt() {
		all = append(all, interruption.Outcomes(site, before, m)...)
	}
	for _, s := range steps {
		s.Next.State = t.copy(s.Next.State)
		silent := model.Restart.Outcomes(site, s.Next, message{})[0]
		whole := silent
		whole.Sent = slices.Concat(s.Sent, silent.Sent)
		all = append(all, silent, whole)
	}
	return all
}

// inOrder returns messages in a form that has only what the network keeps of their order and
// number, and their encodings.
func (t *table) inOrder(sent []message) (sorted []message, envelopes []call.Envelope, err error) {
	bodies := map[string]any{}
	for _, m := range sent {
		body, err := t.codecs.Body.Append(nil, m.Body)
		if err != nil {
			return nil, nil, fmt.Errorf("a message to agent %d is invalid: %w", m.To, err)
		}
		bodies[string(body)] = m.Body
		envelopes = append(envelopes, call.Envelope{To: m.To, Body: string(body)})
	}
	envelopes = call.InNetworkOrder(t.sys.Network, envelopes)
	if t.sys.Network == model.Set {
		envelopes = slices.Compact(envelopes)
	}
	for _, e := range envelopes {
		sorted = append(sorted, message{To: e.To, Body: bodies[e.Body]})
	}
	return sorted, envelopes, nil
}

// envelopesOf returns the encodings of inOrder, or nil if a message is invalid.
func (t *table) envelopesOf(sent []message) []call.Envelope {
	_, envelopes, _ := t.inOrder(sent)
	return envelopes
}

// without returns those of some messages that others do not match, in whatever order.
func (t *table) without(some, others []message) (rest []message) {
	sorted, envelopes, err := t.inOrder(some)
	if err != nil {
		return some
	}
	unmatched := t.envelopesOf(others)
	for i, e := range envelopes {
		if at := slices.Index(unmatched, e); at >= 0 {
			unmatched = slices.Delete(unmatched, at, at+1)
		} else {
			rest = append(rest, sorted[i])
		}
	}
	return rest
}

func (t *table) isPart(some, all []message) bool { return t.without(some, all) == nil }
