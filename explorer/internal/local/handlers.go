package local

import (
	"slices"
	"strings"
	"unsafe"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// Receive returns the possible moves with a message for an agent in a state: deliveries, and faults
// of the network.
func (t *Table) Receive(agent int, state, message uint32) ([]Transition, error) {
	if moves, known := t.Known(state, message); known {
		return moves, nil
	}
	if t.IsPaused() {
		return nil, ErrPaused
	}
	var moves []Transition
	for _, k := range t.Agents[agent].messageKinds {
		isOfReconnect := t.IsSignal(message) && t.Connections.SignalOf(message) >= connection.Leave
		if isOfReconnect != (k == model.Reconnect) { // it has no outcome, and finding that out would copy the state
			continue
		}
		t.Last = MoveName{Agent: agent, Message: int(message), Kind: k}
		outcomes, found, err := t.outcomes(k, Input{int32(agent), state, int32(message)}, nil)
		if err != nil && k.Fault() {
			budget := model.Restarts
			if k == model.PowerInterrupt {
				budget = model.PowerFailures
			}
			failure := &Effect{Kind: k, Cost: t.costOf([]model.Budget{budget}), Fault: true, Fails: true}
			moves = append(moves, Transition{failure, state, Unseen})
			continue
		}
		if err != nil {
			return nil, err
		}
		isHandled := k == model.Deliver || k == model.Notice
		if isHandled && len(outcomes) > 0 {
			t.HandlerCalls++
		}
		if moves, err = t.appendTransitions(moves, agent, state, int(message), outcomes, found); err != nil {
			return nil, err
		}
	}
	s := &t.Agents[agent].States[state] // computed again, because the slice can have moved
	if s.inbox == nil {
		s.inbox = &inbox{}
	}
	in := s.inbox
	i, _ := slices.BinarySearch(in.known, message)
	in.known, in.received = slices.Insert(in.known, i, message), slices.Insert(in.received, i, moves)
	in.since = slices.Insert(in.since, i, uint32(t.Results))
	t.received.add(state, message, moves)
	t.record(agent, state, int(message), moves)
	return moves, nil
}

// record stores the moves with a message, or own moves if message is -1.
func (t *Table) record(agent int, state uint32, message int, moves []Transition) {
	t.Results++
	t.Log.add(t, agent, state, message, moves)
	if t.Learned != nil {
		t.Learned(agent, state, message, moves)
	}
}

// IgnoresHere reports whether an agent in a state ignores a message. It assigns no numbers, so it can
// be called for messages that never arrive. If the handler fails, the message is not ignored.
func IgnoresHere(t *Table, agent int, state, message uint32) bool {
	s := &t.Agents[agent].States[state]
	if s.Halted {
		return true // nothing can happen
	}
	if moves, known := t.Known(state, message); known {
		return !slices.ContainsFunc(moves, func(tr Transition) bool { return !tr.IsIdle(state) })
	}
	for _, k := range t.Agents[agent].messageKinds {
		if k.Handler() == "" {
			continue
		}
		outcomes, err := t.Caller.Outcomes(k, model.ID(agent+1), s.Bytes, &t.Messages[message].Envelope)
		if err != nil || !areIdle(outcomes, s.Bytes) {
			return false
		}
	}
	return true
}

// OwnMoves returns the moves of an agent in a state that need no message. An error of user code is
// ignored if the move needs one of the unmet conditions.
func (t *Table) OwnMoves(agent int, state uint32, unmet Needs) ([]Transition, error) {
	s := &t.Agents[agent].States[state]
	if s.OwnKnown && s.Omitted&^unmet == 0 {
		return s.Own, nil
	}
	if t.IsPaused() {
		return nil, ErrPaused
	}
	own, err := t.callActions(agent, state, 0)
	if err == nil {
		return own, nil
	}
	spent := unmet
	if s.OwnKnown {
		spent &= s.Omitted // budgets that sufficed before are not needed again
	}
	if spent == 0 {
		return nil, err
	}
	return t.callActions(agent, state, spent)
}

// ZeroBudgets returns the budgets that are 0 from the start.
func (t *Table) ZeroBudgets() (budgets Needs) {
	for i, b := range t.Budgets {
		if t.Model.Budgets[b] == 0 {
			budgets |= 1 << i
		}
	}
	return budgets
}

// OwnMovesForAnyBudgets is OwnMoves for a search that treats all remaining budgets at once.
// exhausted contains those that are 0 from the start. If user code fails only in the moves that
// need one of the Conditions, a transition that Fails and needs this condition stands for them.
func (t *Table) OwnMovesForAnyBudgets(agent int, state uint32, exhausted Needs) ([]Transition, error) {
	own, failure := t.OwnMoves(agent, state, exhausted)
	if failure == nil || failure == ErrPaused {
		return own, failure
	}
	all := Needs(1)<<len(t.Conditions) - 1
	own, err := t.OwnMoves(agent, state, all)
	if err != nil {
		return nil, failure
	}
	var failing []Transition
	for i := range t.Conditions {
		condition := Needs(1) << i
		if exhausted&condition != 0 {
			continue
		}
		more, err := t.OwnMoves(agent, state, all&^condition) // it keeps the moves of earlier conditions
		switch err {
		case nil:
			own = more
		case ErrPaused:
			return nil, err
		default:
			failing = append(failing, Transition{Effect: t.failureWith(condition), Next: state, Number: Unseen})
		}
	}
	if failing == nil { // the code has failed only once, so it is not pure
		return nil, failure
	}
	return slices.Concat(own, failing), nil
}

// failureWith returns the effect of a move that Fails if a condition is met.
func (t *Table) failureWith(needs Needs) *Effect {
	if t.Env == nil {
		return &Effect{Spends: uint16(needs), Fails: true}
	}
	if needs>>t.Env.firstDue != 0 { // a countdown is a timer, too
		needs |= t.Env.Timer
	}
	budgets := Needs(1)<<len(t.Budgets) - 1
	return &Effect{Spends: uint16(needs & budgets), Needs: needs, Fails: true}
}

// callActions computes the own moves of an agent, except those that need one of the given conditions.
func (t *Table) callActions(agent int, state uint32, omitted Needs) ([]Transition, error) {
	spent := omitted.Of(t.Conditions)
	var own []Transition
	t.Caller.Reuse(model.ID(agent+1), t.Agents[agent].States[state].Bytes, t.Agents[agent].States[state].value)
	for _, k := range t.Agents[agent].ownKinds {
		t.Last = MoveName{Agent: agent, Message: -1, Kind: k}
		outcomes, found, err := t.outcomes(k, Input{int32(agent), state, -1}, spent)
		if err != nil {
			return nil, err
		}
		if own, err = t.appendTransitions(own, agent, state, -1, outcomes, found); err != nil {
			return nil, err
		}
	}
	s := &t.Agents[agent].States[state] // computed again, because the slice can have moved
	s.Own, s.OwnKnown, s.Omitted = own, true, omitted
	t.record(agent, state, -1, own)
	return own, nil
}

// appendTransitions converts outcomes to transitions. message is -1 for own moves.
func (t *Table) appendTransitions(list []Transition, agent int, before uint32, message int, outcomes []call.Outcome, found []found) ([]Transition, error) {
	list = slices.Grow(list, len(outcomes))
	for i := range outcomes {
		o := &outcomes[i]
		t.Last.Action, t.Last.Choice = o.Move.Action, o.Move.Choice
		next := found[i].state - 1
		if found[i].state == 0 {
			var err error
			if next, err = t.state(agent, o, found[i].hash); err != nil {
				return nil, err
			}
		}
		sent, err := t.sent(o.Sent)
		if err != nil {
			return nil, err
		}
		tr := Transition{Next: next}
		tr.Effect = t.effects.get(t, o, sent)
		tr.Number = t.Observer.number(&tr, agent, before, message)
		t.addVersionStep(agent, message, tr)
		t.bytes += 4*len(tr.Sent) + int(unsafe.Sizeof(tr))
		list = append(list, tr)
	}
	t.countReplays(agent, before, len(outcomes))
	return list, nil
}

// maskOf returns a bit for each element of all that is among the budgets.
func maskOf(all, budgets []model.Budget) (mask Needs) {
	for i, b := range all {
		if slices.Contains(budgets, b) {
			mask |= 1 << i
		}
	}
	return mask
}

// state returns the number of an agent's next state. hash is that of its encoding.
func (t *Table) state(agent int, o *call.Outcome, hash uint32) (uint32, error) {
	a := &t.Agents[agent]
	if n, known := a.numbers.find(a.States, o.Next, hash); known {
		return n, nil
	}
	bytes := strings.Clone(o.Next)
	t.Caller.Reuse(model.ID(agent+1), bytes, o.Value)
	traits, err := t.Caller.Traits(model.ID(agent+1), bytes)
	if err != nil {
		return 0, err
	}
	n := len(a.States)
	a.numbers.add(hash, uint32(n))
	size := len(t.Caller.NeutralLocal(model.ID(agent+1), bytes))
	t.bytes += size + int(unsafe.Sizeof(State{}))
	if n == cap(a.States) {
		a.States = append(make([]State, 0, 2*n+4), a.States...) // append alone would copy large tables four times as much
	}
	a.States = append(a.States, State{Bytes: bytes, Size: uint32(size), Named: traits.Named, Halted: traits.Halted, Crashed: traits.Crashed, isAway: !call.Runs(bytes), value: o.Value})
	if traits.Label != "" {
		a.labels = append(a.labels, make([]string, n-len(a.labels))...)
		a.labels = append(a.labels, traits.Label)
	}
	a.States[n].Listens = t.Caller.Listens(model.ID(agent+1), bytes)
	t.AnyHalted = t.AnyHalted || traits.Halted
	if t.VersionSteps != nil {
		a.States[n].IsOld = t.Caller.IsOld(model.ID(agent+1), bytes)
	}
	return uint32(n), nil
}

// sent returns the numbers of messages.
func (t *Table) sent(list []call.Envelope) (numbers []uint32, err error) {
	for _, e := range list {
		m, known := t.messages[e]
		if !known {
			if m, err = t.learn(e); err != nil {
				return nil, err
			}
		}
		numbers = append(numbers, m)
	}
	return numbers, nil
}

func (t *Table) learn(e call.Envelope) (uint32, error) {
	label, err := t.Caller.MessageLabel(e)
	if err != nil {
		return 0, err
	}
	if t.Talks != nil && !t.Caller.IsSignal(e.Body) {
		t.Talks.add(e.From, e.To)
	}
	n := uint32(len(t.Messages))
	to := &t.Agents[e.To-1]
	m := Message{Envelope: e, Size: len(t.Caller.NeutralBody(e.Body)), Label: label, Rank: len(to.Messages)}
	if t.Model.Network.Ordered() {
		m.Queue = t.queueBetween(ends{e.From, e.To})
		t.QueueOf = append(t.QueueOf, int32(m.Queue))
	}
	t.messages[e] = n
	t.bytes += m.Size
	t.Messages = append(t.Messages, m)
	t.Receivers = append(t.Receivers, int32(e.To-1))
	to.Messages = append(to.Messages, n)
	return n, nil
}
