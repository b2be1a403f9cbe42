package direct

import (
	"math/bits"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/model"
)

// A move needs the last move that has changed its agent, and the move that has sent its message. Its causal past is
// all that it needs, directly or not (Lamport, 1978). That past is a path by itself. It has spent no budget in vain,
// each quorum in it is as small as it can be, and all other messages are still in flight.

// position is 1 + the index of a move in a walk. 0 stands for the start.
type position uint16

// positions is a set of them.
type positions [(longest + 64) / 64]uint64

func (p *positions) add(at position)      { p[at/64] |= 1 << (at % 64) }
func (p *positions) has(at position) bool { return p[at/64]>>(at%64)&1 != 0 }

func (p *positions) addAll(other *positions) {
	for i := range p {
		p[i] |= other[i]
	}
}

// event is a move, with all that it takes to repeat it without a call.
type event struct {
	result
	body     value // of its message, or 0
	index    int32 // see source
	from, to uint16
	kind     uint8
	signal   uint8
}

func (e *event) source() source {
	l := link{model.ID(e.from), model.ID(e.to)}
	return source{kind: model.MoveKind(e.kind), signal: connection.Signal(e.signal), link: l, message: noMessage, index: int(e.index)}
}

// eventOf describes a move that is about to be made. It also returns the move that has made its message or its break.
func (w *Walker) eventOf(from *source, r result) (e event, cause position) {
	e = event{result: r, index: int32(from.index), from: uint16(from.from), to: uint16(from.to), kind: uint8(from.kind), signal: uint8(from.signal)}
	switch {
	case from.message != noMessage:
		m := &w.now.network[from.message]
		e.body, cause = m.body, m.sentAt
	case from.kind.OfMessage():
		cause = w.now.firstBreakOf(from.link)
	}
	return e, cause
}

// history describes the moves of the present walk.
type history struct {
	events  []event
	pasts   [longest + 1]positions
	costs   [longest + 1]cost
	classes [longest + 1]class

	all      positions
	external positions  // the faults, timeouts and inputs
	lastOf   []position // by agent, the last move that its next one needs
	lastCut  position   // the last move that has made or healed a cut
}

func (h *history) clear() {
	h.events, h.all, h.external, h.lastCut = h.events[:0], positions{}, positions{}, 0
	clear(h.lastOf)
}

// cost is the length of a past, with a surcharge for each external move, because their budgets are small.
type cost uint16

// costOf returns the cost of the union of two pasts.
func (h *history) costOf(x, y *positions) cost {
	const surcharge = 4
	sum := 0
	for i := range len(h.events)/64 + 1 {
		both := x[i] | y[i]
		sum += bits.OnesCount64(both) + surcharge*bits.OnesCount64(both&h.external[i])
	}
	return cost(sum)
}

// record adds the move that was just made to the history.
func (w *Walker) record(e event, cause position, changed parts) {
	h, kind := &w.history, model.MoveKind(e.kind)
	h.events = append(h.events, e)
	at := position(len(h.events))
	h.all.add(at)
	past := &h.pasts[at]
	switch {
	case w.dependsOnTime(&e):
		*past = h.all
	case kind.Global():
		*past = h.pasts[h.lastCut]
		h.lastCut = at
	default:
		*past = h.pasts[h.lastOf[e.to-1]]
		past.addAll(&h.pasts[cause])
		if w.isOrdered && h.lastCut != 0 { // a cut can have lost the messages ahead in a queue
			past.addAll(&h.pasts[h.lastCut])
		}
	}
	past.add(at)
	isRead := kind == model.Deliver && !w.isOrdered && changed&(ofAgents|ofCountdowns) == 0
	if !isRead && !kind.Global() {
		h.lastOf[e.to-1] = at
	}
	if kind.Fault() || kind == model.Act && w.actions[e.index].Kind != model.Step {
		h.external.add(at)
	}
	h.costs[at], h.classes[at] = h.costOf(past, past), w.effects[e.move].class
}

// dependsOnTime reports whether a move needs all moves before it.
func (w *Walker) dependsOnTime(e *event) bool {
	kind := model.MoveKind(e.kind)
	if !kind.IsAction() {
		return kind == model.Tick
	}
	a := &w.actions[e.index]
	return a.Ticks > 0 || a.Kind == model.Timer && w.sys.TimersLast
}

// path is a list of moves from a start. The last ones need not be possible.
type path struct {
	start  int
	events []event
	known  int // the number of its first moves that a walk has made and judged in this order
}

// pathOf returns the union of the pasts of the last move and another one.
func (w *Walker) pathOf(other position) path {
	h := &w.history
	both := h.pasts[len(h.events)]
	both.addAll(&h.pasts[other])
	length := 0
	for _, word := range both {
		length += bits.OnesCount64(word)
	}
	p := path{start: w.Start, events: make([]event, 0, length)}
	for i, e := range h.events {
		if !both.has(position(i + 1)) {
			continue
		}
		if p.known == i {
			p.known++
		}
		p.events = append(p.events, e)
	}
	return p
}

// repeat begins a walk with the moves of a path, and reports whether it can go on after the last. Each agent
// meets the same states as in the walk that the path comes from, so the results of its handlers are the same.
// But a past can lack what a move needs of connections, and has system states that no walk has judged.
func (w *Walker) repeat(p *path) (isWhole bool) {
	w.startAt(p.start)
	for i := 0; i < p.known && w.Status == Walking; i++ {
		w.repeatKnown(&p.events[i])
	}
	w.judgeStart()
	for ; p.known < len(p.events) && w.Status == Walking; p.known++ {
		e := &p.events[p.known]
		from := w.sourceOf(e)
		if !w.isPossible(&from, e.body) {
			return false
		}
		if hasMoved, _ := w.make(&from, e.result); !hasMoved {
			return false
		}
	}
	return w.Status == Walking
}

// repeatKnown makes a move that is known to be possible, and to violate nothing.
func (w *Walker) repeatKnown(e *event) {
	w.Usage.Repeats++
	from := w.sourceOf(e)
	_, cause := w.eventOf(&from, e.result)
	w.record(*e, cause, w.change(&from, e.result))
}

// sourceOf returns the source of an event, with the first message in flight that is equal to the event's.
func (w *Walker) sourceOf(e *event) source {
	from := e.source()
	if e.body == 0 {
		return from
	}
	for i := range w.now.network {
		if m := &w.now.network[i]; m.body == e.body && m.link == from.link {
			from.message = i
			break
		}
	}
	return from
}

// isPossible reports whether the walk has a source of a past.
func (w *Walker) isPossible(from *source, body value) bool {
	w.sources = w.sources[:0]
	switch {
	case body != 0 && from.message == noMessage:
		return false
	case from.kind == model.Act: // it is either known, or depends only on its agent
		return true
	case from.kind.Fault():
		w.listFaults(from.kind, func(k model.MoveKind) {
			if body == 0 {
				w.addSignals(k, from.link)
			}
		})
	case body != 0:
		w.listMessages(func(m *posted) bool { return m.body == body })
	default:
		w.listRecoveries()
	}
	return slices.Contains(w.sources, *from)
}
