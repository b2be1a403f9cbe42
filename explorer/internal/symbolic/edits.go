package symbolic

import (
	"slices"

	"github.com/caulk-go/caulk/internal/agent/tcp"
	"github.com/caulk-go/caulk/model"
)

// An edit is what a move does to one level, other than that of its agent.
type edit struct {
	level int

	spends uint32 // of a budget

	// Of a link, in this order.
	needs          int     // a message without which the move is impossible, or noMessage
	labels         content // a list of contents, of each of which it needs one message; an edit with labels changes nothing
	takes          bool
	clears         bool
	sends          content
	raises, lowers uint32 // flags

	// Of a link with connectionFlags, before it sends.
	checks               model.MoveKind // whose move tcp.End.Permits must allow; Deliver: none
	needsHeld            bool           // the link must hold timers back; such an edit changes nothing
	atReceiver, atSender tcp.Change

	// Of a countdown.
	ticks, isDue, starts, stops bool

	seen uint32 // of the observer: the number of the transition

	cutsBefore, cutsAfter content

	next chain
	// wakes is a level below which no agent has new moves because of this edit or a later one.
	wakes int
}

// chain is the number of an edit, with those that follow it at later levels. 0 is none. Equal chains have the same number, so moves
// that end alike share their cached results.
type chain uint32

const noMessage = -1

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
		if value < e.spends {
			return impossible
		}
		return value - e.spends
	case ofObserver:
		return s.observed(e.seen, value)
	case ofCountdown:
		return s.editedCountdown(e, value)
	case ofCuts:
		if value != e.cutsBefore {
			return impossible
		}
		return e.cutsAfter
	}
	result, ok := s.recall(opEdit, uint32(c), value)
	if !ok {
		result = s.editedLink(e, value)
		s.remember(opEdit, uint32(c), value, result)
	}
	return result
}

// editedCountdown follows the rules of local.Environment for a slot.
func (s *saturator) editedCountdown(e *edit, slot uint32) uint32 {
	mustExpireFirst := e.ticks && slot == 1
	isEarly := e.isDue && slot > 1+uint32(s.Sys.Model.Drift)
	switch {
	case mustExpireFirst, isEarly:
		return impossible
	case e.ticks:
		return slot - min(slot, 1)
	case e.starts:
		return uint32(s.Sys.Env.Limits[s.levels[e.level].index])
	case e.stops:
		return 0
	}
	return slot
}

func (s *saturator) editedLink(e *edit, before uint32) uint32 {
	if e.needs != noMessage && !s.contents.has(s.inputs(e.level, before), uint32(e.needs)) {
		return impossible
	}
	if e.labels != 0 {
		s.meter.countVisit(len(s.contents.lists[before]))
		if !s.contents.meetsAll(before, e.labels) {
			return impossible
		}
		return before
	}
	l := s.levels[e.level].link
	if e.needsHeld && !s.receiverOf(before).HoldsTimers(s.Sys.Model.Node(l.to).CanRefuse()) {
		return impossible
	}
	if end := s.routes.endOf(l); end != nil {
		return s.editedConnection(e, end, before)
	}
	flags := before&s.contents.flags&^e.lowers | e.raises
	if flags&deaf != 0 || s.losesAll(flags) {
		return flags
	}
	network := s.Sys.Model.Network
	messages := slices.Clone(s.contents.on(before))
	s.meter.countVisit(len(messages))
	switch i := slices.Index(messages, uint32(e.needs)); {
	case e.clears:
		messages = nil
	case e.takes && network.Ordered(): // with Options.Skips, the first copy leaves the longest rest
		messages = messages[i+1:]
	case e.takes:
		messages = slices.Delete(messages, i, i+1)
	}
	for _, m := range s.contents.lists[e.sends] {
		isCopy := network == model.Set && slices.Contains(messages, m)
		if !isCopy {
			messages = append(messages, m)
		}
	}
	return flags | s.contentOf(messages)
}

// losesAll reports whether a link with a value is cut, in a network that does not retransmit.
func (s *saturator) losesAll(value uint32) bool { return value&severed != 0 && s.Sys.Env.Loses }

// isIdle reports whether an edit has changed nothing. A message to a crashed agent is a change,
// although it is not stored.
func (s *saturator) isIdle(e *edit, before, after uint32) bool {
	pilesUp := e.sends != 0 && before&deaf != 0 && !s.losesAll(before) && canSend(before&s.contents.flags)
	return before == after && !pilesUp
}

// isSubsequence is contents.isBelow for queues. Many have the same messages in another order, so
// their sketches seldom help, and the work depends on their length.
func (s *saturator) isSubsequence(v, w uint32) bool {
	s.meter.comparisons += len(s.contents.on(w)) / 4
	return s.contents.isBelow(v, w)
}

// contentOf returns the content of a link with some messages. It can sort and keep them.
func (s *saturator) contentOf(messages []uint32) content {
	if s.Sys.Model.Network.Ordered() {
		return s.contents.inOrder(messages)
	}
	return s.contents.of(messages)
}

// heads returns the sorted messages that can have moves on a link with a value.
func (s *saturator) heads(value uint32) content {
	if value&linkFlags != 0 {
		return 0
	}
	value &^= s.contents.flags
	if value == 0 || !s.Sys.Model.Network.Ordered() {
		return value
	}
	result, ok := s.recall(opHeads, value, 0)
	if !ok {
		messages := s.contents.lists[value]
		if !s.coversLinks {
			messages = messages[:1]
		}
		result = s.contents.of(slices.Clone(messages))
		s.remember(opHeads, value, 0, result)
	}
	return result
}
