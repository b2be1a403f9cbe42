package direct

import (
	"slices"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/model"
)

// source is a kind of move with its agent, and with its message, action or cut. Only a call of a
// handler can tell whether it has a move.
type source struct {
	kind    model.MoveKind
	signal  connection.Signal // if the kind is OfMessage, and there is no message
	link                      // its receiver makes the move
	message int               // an index into the network, or noMessage
	index   int               // of an action or a cut
}

const noMessage = -1

// idleness remembers the actions and messages that have had no move which changes anything. They
// are not tried again until their agent enters a new epoch.
type idleness struct {
	epochs    []int // by agent
	ofActions []int // the epoch in which each was idle
}

func (i *idleness) wake(id model.ID) { i.epochs[id-1]++ }

func (i *idleness) wakeAll() {
	for agent := range i.epochs {
		i.epochs[agent]++
	}
}

// markIdle notes that a source has had no move.
func (w *Walker) markIdle(from *source) {
	epoch := w.idleness.epochs[from.to-1]
	switch {
	case from.kind == model.Act:
		w.idleness.ofActions[from.index] = epoch
	case from.message != noMessage && !from.kind.Fault():
		w.now.network[from.message].idleIn = epoch
	}
}

// listMessages lists the arrivals of some messages, unless they are idle.
func (w *Walker) listMessages(isWanted func(*posted) bool) {
	for i := range w.heads {
		if !isWanted(&w.now.network[i]) {
			continue
		}
		if from, canArrive := w.arrivalOf(i); canArrive {
			w.sources = append(w.sources, from)
		}
	}
}

// listActions lists some actions, unless they are idle or have to wait.
func (w *Walker) listActions(actions []action, isWanted func(*action) bool) {
	s := &w.now
	hasTimers := s.left[model.Timeouts] != 0 && !w.mustTimersWait()
	w.Usage.Sources += len(actions)
	for i := range actions {
		a := &actions[i]
		isIdle := w.idleness.ofActions[a.number] == w.idleness.epochs[a.agent-1]
		isEarly := a.Ticks > 0 && s.elapsed[a.number] < a.Ticks
		isAllowed := a.Kind != model.Timer || hasTimers
		if !isIdle && !isEarly && isAllowed && s.runs(a.agent) && isWanted(a) {
			w.addSource(model.Act, a.agent, a.number)
		}
	}
}

func (w *Walker) listTick() {
	if w.canTick() && !w.mustTimersWait() {
		w.addSource(model.Tick, 1, 0)
	}
}

// listRecoveries lists the sources by which an agent or an end of a connection goes on after a fault.
func (w *Walker) listRecoveries() {
	w.listLateEnds()
	for _, id := range w.ids {
		if w.now.locals[id-1].isDown {
			w.addSource(model.Recover, id, 0)
		}
	}
}

// addSource lists a source without a message.
func (w *Walker) addSource(k model.MoveKind, id model.ID, index int) {
	w.sources = append(w.sources, source{kind: k, link: link{id, id}, message: noMessage, index: index})
}

// heads yields the index of each message that can have moves: it is not behind another in a queue,
// a cut or a break.
func (w *Walker) heads(yield func(int) bool) {
	w.Usage.Sources += len(w.now.network)
	clear(w.hasHead)
	for i := range w.now.network {
		m := &w.now.network[i]
		isBehind := w.isOrdered && w.hasHead[w.indexOf(m.link)]
		w.hasHead[w.indexOf(m.link)] = true
		if !isBehind && !w.isBlocked(m) && !yield(i) {
			return
		}
	}
}

// isBlocked reports whether a message is behind a cut or a break.
func (w *Walker) isBlocked(m *posted) bool { return m.marks > 0 || !w.hasEnds && w.isSevered(m.link) }

// canArrive reports whether a message can reach its receiver once it is at the head of its queue, and is not idle.
func (w *Walker) canArrive(m *posted) bool {
	receiver := &w.now.locals[m.to-1]
	if receiver.isCrashed || m.idleIn == w.idleness.epochs[m.to-1] || w.isBlocked(m) {
		return false
	}
	return !receiver.isDown || model.Miss.Concerns(w.sys, m.to)
}

// arrivalOf returns the source by which the message with an index reaches its receiver.
func (w *Walker) arrivalOf(message int) (_ source, canArrive bool) {
	m := &w.now.network[message]
	from := source{kind: model.Deliver, link: m.link, message: message}
	if w.now.locals[m.to-1].isDown {
		from.kind = model.Miss
	}
	return from, w.canArrive(m)
}

// mustTimersWait reports whether timers expire last, and a message may still have an effect.
func (w *Walker) mustTimersWait() bool {
	if !w.sys.TimersLast {
		return false
	}
	for i := range w.heads {
		if w.canArrive(&w.now.network[i]) {
			return true
		}
	}
	return w.holdsTimers()
}

// listFaults lists the sources of a kind of fault. addSignals adds the sources that have a connection
// in place of a message.
func (w *Walker) listFaults(k model.MoveKind, addSignals func(model.MoveKind)) {
	w.sources = w.sources[:0]
	switch {
	case k.Global():
		w.listCuts(k)
		return
	case k.OfMessage():
		for i := range w.heads {
			w.sources = append(w.sources, source{kind: k, link: w.now.network[i].link, message: i})
		}
		addSignals(k)
	case k.IsAction():
		for i := range w.actions {
			w.addSource(k, w.actions[i].agent, i)
		}
	default:
		for _, id := range w.ids {
			w.addSource(k, id, 0)
		}
	}
	w.sources = slices.DeleteFunc(w.sources, func(from source) bool { return !k.Concerns(w.sys, from.to) || !w.permits(from) })
}

func (w *Walker) listCuts(k model.MoveKind) {
	for i := range w.allCuts {
		isPossible := slices.Contains(w.now.cuts, i)
		if k == model.Partition {
			isPossible = !isPossible && w.now.left[model.Partitions] > 0
		}
		if isPossible {
			w.addSource(k, 1, i)
		}
	}
}

// drawSignal lists a source of a kind of fault on one random connection. With all connections, most
// faults would hit one that nobody uses.
func (w *Walker) drawSignal(k model.MoveKind) {
	if len(w.watchers) == 0 {
		return
	}
	l := link{oneOf(w, w.ids...), oneOf(w, w.watchers...)}
	if signals := w.signalsOf(l); len(signals) > 0 {
		w.addSignal(k, l, oneOf(w, signals...))
	}
}

// addSignals lists each source that drawSignal can draw for a link.
func (w *Walker) addSignals(k model.MoveKind, l link) {
	for _, s := range w.signalsOf(l) {
		w.addSignal(k, l, s)
	}
}

func (w *Walker) addSignal(k model.MoveKind, l link, s connection.Signal) {
	w.sources = append(w.sources, source{kind: k, signal: s, link: l, message: noMessage})
}
