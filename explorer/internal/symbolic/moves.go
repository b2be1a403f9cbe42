package symbolic

import (
	"errors"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// This file translates local transitions into changes of vectors. They must be those of global.System.Make.

// An edit is what a move does to one level below its agent. A budget is reduced by one.
type edit struct {
	level int

	// Of a link, in this order.
	needs  int     // a message without which the move is impossible, or noMessage
	labels content // a list of contents, of each of which it needs one message; an edit with labels changes nothing
	takes  bool
	clears bool
	sends  content

	seen uint32 // of the observer: the number of the transition

	next chain
	// wakes is a level below which no agent has new moves because of this edit or a later one.
	wakes int
}

// chain is the number of an edit, with those that follow it at later levels. 0 is none. Equal chains have the same number, so moves
// that end alike share their cached results.
type chain uint32

const noMessage = -1

// A move is a local transition in a state. One chain takes its message, and another does the rest. The rest is the larger part of
// the work, and is done once for all moves that end alike, such as the last votes of all quorums.
type move struct {
	local.Move
	from        uint32
	take, rest  chain
	hasHappened bool
}

// input is a local state, with a message or noMessage.
type input struct {
	agent   int
	state   uint32
	message int
}

// failure is an input for which a handler panics, if some budgets are left.
type failure struct {
	input
	spends uint16
}

// movesOf returns the moves for an input that occurs in some reached state. The first time, it calls the handlers.
func (s *space) movesOf(in input) []move {
	column := uint32(0)
	if in.message != noMessage {
		column = 1 + uint32(s.Sys.Messages[in.message].Rank)
	}
	p := &s.places[in.agent][in.state]
	p.moves = extended(p.moves, column)
	if p.moves[column] == unknownMoves {
		p.moves[column] = noMoves
		if moves := s.translate(in); moves != nil {
			p.moves[column] = uint32(len(s.moves))
			s.moves = append(s.moves, moves)
		}
	}
	return s.moves[p.moves[column]]
}

// The first indexes of space.moves. Most messages are ignored in most states.
const (
	unknownMoves = iota
	noMoves
	firstMoves
)

func (s *space) translate(in input) (moves []move) {
	for _, tr := range s.transitionsOf(in) {
		m := local.Move{Agent: in.agent, Message: in.message, Transition: tr}
		switch {
		case tr.Spends&uint16(s.exhausted) != 0:
		case tr.Fails: // it leads nowhere, and is a panic once the budgets permit it
			moves = append(moves, move{Move: m, from: in.state, take: s.takeOf(m)})
		case s.isNeedless(in.state, &tr):
			s.NoteMove(m)
			s.noteGoals(in.state, m)
		default:
			moves = append(moves, move{Move: m, from: in.state, take: s.takeOf(m), rest: s.restOf(m)})
		}
	}
	return moves
}

// transitionsOf returns none if a handler panics. The search then goes on until its next check, which has a whole state for that.
func (s *space) transitionsOf(in input) (transitions []local.Transition) {
	var err error
	if in.message == noMessage {
		transitions, err = s.Sys.OwnMovesForAnyBudgets(in.agent, in.state, s.exhausted)
	} else {
		transitions, err = s.Sys.Receive(in.agent, in.state, uint32(in.message))
	}
	s.meter.countCall()
	if _, isPanic := errors.AsType[*call.PanicError](err); isPanic {
		s.panicked = &failure{input: in}
		return nil
	}
	return must(transitions, err)
}

// isNeedless reports whether a transition leads to the same state, or to one that this state covers.
func (s *space) isNeedless(state uint32, tr *local.Transition) bool {
	if !tr.IsIdle(state) || tr.Number != local.Unseen || tr.Fate == model.Doubles {
		return false
	}
	losesNothing := tr.Fate == model.Stays && tr.Spends == 0
	return losesNothing || !s.options.KeepsCovered
}

// takeOf returns the chain that needs the message of a move, and removes it from a bag if the move does.
func (s *space) takeOf(m local.Move) chain {
	if m.Message == noMessage {
		return 0
	}
	takes := m.Fate.Takes() && s.Sys.Model.Network == model.Bag
	return s.chainOf(edit{level: s.linkLevel[linkOf(s.Sys, uint32(m.Message))], needs: m.Message, takes: takes})
}

// restOf returns the chain for all else that a move does.
func (s *space) restOf(m local.Move) (rest chain) {
	sends := make([][]uint32, len(s.levels))
	for _, sent := range m.Sent {
		at := s.levelOf(m.Agent, sent)
		sends[at] = append(sends[at], sent)
	}
	if m.Fate == model.Doubles {
		at := s.linkLevel[linkOf(s.Sys, uint32(m.Message))]
		sends[at] = append(sends[at], uint32(m.Message))
	}
	for at := len(s.levels) - 1; at > s.agentLevel[m.Agent]; at-- {
		lv := s.levels[at]
		e := edit{level: at, needs: noMessage, next: rest, wakes: s.edits[rest].wakes}
		var isChanged bool
		switch lv.kind {
		case ofBudget:
			isChanged = m.Spends>>lv.index&1 != 0
		case ofObserver:
			// The observer sees the order of moves, so this move commutes with none.
			isChanged = m.Number != local.Unseen
			e.seen, e.wakes = m.Number, at
		case ofLink:
			e.clears = s.Sys.Loses(m.Agent, m.Message, &m.Transition, lv.link.from, lv.link.to)
			if sends[at] != nil {
				e.sends = s.contents.of(sends[at])
				e.wakes = max(e.wakes, s.agentLevel[lv.link.to-1])
			}
			// If a set loses a message, it matters whether that is sent again before or after.
			losesFromSet := m.Fate.Takes() && s.Sys.Model.Network == model.Set
			if losesFromSet && lv.link == linkOf(s.Sys, uint32(m.Message)) {
				e.needs, e.takes, e.wakes = m.Message, true, max(e.wakes, at)
			}
			isChanged = e.takes || e.clears || e.sends != 0
		}
		if isChanged {
			rest = s.chainOf(e)
		}
	}
	return rest
}

// spendingOf returns the chain that only reduces the budgets of a move.
func (s *space) spendingOf(m local.Move) chain {
	m.Transition = local.Transition{Effect: &local.Effect{Spends: m.Spends}, Number: local.Unseen}
	return s.restOf(m)
}

func (s *saturator) chainOf(e edit) chain {
	c, isKnown := s.chains[e]
	if !isKnown {
		c = chain(len(s.edits))
		s.edits = append(s.edits, e)
		s.chains[e] = c
	}
	return c
}

// impossible is the result of an edit whose move cannot happen.
const impossible = ^uint32(0)

// edited returns a value after the first edit of a chain, or impossible.
func (s *saturator) edited(c chain, value uint32) uint32 {
	e := &s.edits[c]
	switch s.levels[e.level].kind {
	case ofBudget:
		if value == 0 {
			return impossible
		}
		return value - 1
	case ofObserver:
		return s.observed(e.seen, value)
	}
	result, ok := s.recall(opEdit, uint32(c), value)
	if !ok {
		result = s.editedLink(e, value)
		s.remember(opEdit, uint32(c), value, result)
	}
	return result
}

// observation is a state of the observer, with the number of a transition that it sees.
type observation struct{ number, before uint32 }

// observeOrNote is observe, but treats a panic as transitionsOf does.
func (s *space) observeOrNote(number, before uint32) uint32 {
	next, err := s.observe(number, before)
	if _, isPanic := errors.AsType[*call.PanicError](err); isPanic {
		s.misseen = &observation{number, before}
		return impossible
	}
	return must(next, err)
}

// observe returns the state of the observer after it has seen the transition with a number.
func (s *space) observe(number, before uint32) (uint32, error) {
	seen, _ := s.Sys.Observer.Seen(number)
	return s.Sys.Observer.Observe(before, &seen.Transition)
}

func (s *saturator) editedLink(e *edit, before content) content {
	if e.needs != noMessage && !s.contents.has(before, uint32(e.needs)) {
		return impossible
	}
	if e.labels != 0 {
		s.meter.countVisit(len(s.contents.lists[before]))
		if !s.contents.meetsAll(before, e.labels) {
			return impossible
		}
		return before
	}
	messages := slices.Clone(s.contents.lists[before])
	s.meter.countVisit(len(messages))
	if e.takes {
		i := slices.Index(messages, uint32(e.needs))
		messages = slices.Delete(messages, i, i+1)
	}
	if e.clears {
		messages = nil
	}
	for _, m := range s.contents.lists[e.sends] {
		if s.Sys.Model.Network == model.Bag || !slices.Contains(messages, m) {
			messages = append(messages, m)
		}
	}
	return s.contents.of(messages)
}

// deliverable returns the messages to an agent that some vector of a node has, without copies.
func (s *saturator) deliverable(at int, n node, agent int) content {
	if at > s.lastInbox[agent] {
		return 0
	}
	if result, ok := s.recall(opDeliverable, uint32(n), uint32(agent)); ok {
		return result
	}
	lv := &s.levels[at]
	isInbox := lv.kind == ofLink && int(lv.link.to-1) == agent
	var all content
	for _, e := range s.edges(n) {
		all = s.join(all, s.deliverable(at+1, e.child, agent))
		if isInbox {
			all = s.join(all, e.value)
		}
	}
	s.remember(opDeliverable, uint32(n), uint32(agent), all)
	return all
}

// join returns the messages of two contents, without copies. v must have none.
func (s *saturator) join(v, w content) content {
	if w == 0 || v == w {
		return v
	}
	result, ok := s.recall(opJoin, v, w)
	if !ok {
		all := slices.Concat(s.contents.lists[v], s.contents.lists[w])
		s.meter.countVisit(len(all))
		slices.Sort(all)
		result = s.contents.of(slices.Compact(all))
		s.remember(opJoin, v, w, result)
	}
	return result
}
