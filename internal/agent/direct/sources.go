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
	pace    pace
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

// makeOwnMove makes a move that is no fault, if there is one. Each source is as likely as its pace.
func (w *Walker) makeOwnMove() (hasMoved bool) {
	w.listOwn()
	for len(w.sources) > 0 {
		from := w.takeSource()
		hasMoved = w.try(&from)
		if hasMoved {
			return true
		}
		epoch := w.idleness.epochs[from.to-1]
		switch {
		case from.kind == model.Act:
			w.idleness.ofActions[from.index] = epoch
		case from.message != noMessage:
			w.now.network[from.message].idleIn = epoch
		}
		if w.sys.TimersLast { // the timers may have waited for this message
			w.listOwn()
		}
	}
	return false
}

// takeSource removes a random one from the list.
func (w *Walker) takeSource() source {
	w.Usage.Sources += len(w.sources)
	var total pace
	for i := range w.sources {
		total += w.sources[i].pace
	}
	rest, i := pace(w.rng.Int64N(int64(total))), 0
	for ; rest >= w.sources[i].pace; i++ {
		rest -= w.sources[i].pace
	}
	taken, last := w.sources[i], len(w.sources)-1
	w.sources[i] = w.sources[last]
	w.sources = w.sources[:last]
	return taken
}

// listOwn lists the sources of the moves that are no faults, unless they are idle.
func (w *Walker) listOwn() {
	s := &w.now
	w.sources = w.sources[:0]
	for i := range w.heads {
		m := &s.network[i]
		if kind, canArrive := w.arrivalOf(m); canArrive {
			w.sources = append(w.sources, source{kind: kind, link: m.link, message: i, pace: m.pace * w.paceOf(m.link)})
		}
	}
	w.listLateEnds()
	mustWait := w.mustTimersWait()
	hasTimers := !mustWait && s.left[model.Timeouts] != 0
	w.Usage.Sources += len(w.actions)
	for i := range w.actions {
		a := &w.actions[i]
		isIdle := w.idleness.ofActions[i] == w.idleness.epochs[a.agent-1]
		isEarly := a.Ticks > 0 && s.elapsed[i] < a.Ticks
		isAllowed := a.Kind != model.Timer || hasTimers
		if !isIdle && !isEarly && isAllowed && s.runs(a.agent) {
			w.addSource(model.Act, a.agent, i, w.variant.ofActions[i])
		}
	}
	for _, id := range w.ids {
		if s.locals[id-1].isDown {
			w.addSource(model.Recover, id, 0, w.variant.ofRecovery)
		}
	}
	if !mustWait && w.canTick() {
		w.addSource(model.Tick, 1, 0, w.variant.ofTicks)
	}
	if w.variant.isPlain {
		w.balance()
	}
}

// addSource lists a source without a message.
func (w *Walker) addSource(k model.MoveKind, id model.ID, index int, p pace) {
	w.sources = append(w.sources, source{kind: k, link: link{id, id}, message: noMessage, index: index, pace: p})
}

// heads yields the index of each message that can have moves: it is not behind another in a queue,
// a cut or a break.
func (w *Walker) heads(yield func(int) bool) {
	w.Usage.Sources += len(w.now.network)
	isOrdered := w.sys.Network.Ordered()
	clear(w.hasHead)
	for i := range w.now.network {
		l := w.now.network[i].link
		isBehind := isOrdered && w.hasHead[w.indexOf(l)]
		w.hasHead[w.indexOf(l)] = true
		if isBehind || w.now.network[i].marks > 0 || !w.hasEnds && w.isSevered(l) {
			continue
		}
		if !yield(i) {
			return
		}
	}
}

// arrivalOf returns the kind of the move by which a message reaches its receiver, unless it is idle.
func (w *Walker) arrivalOf(m *posted) (_ model.MoveKind, canArrive bool) {
	receiver := &w.now.locals[m.to-1]
	switch {
	case receiver.isCrashed || m.idleIn == w.idleness.epochs[m.to-1]:
		return 0, false
	case receiver.isDown:
		return model.Miss, model.Miss.Concerns(w.sys, m.to)
	}
	return model.Deliver, true
}

// mustTimersWait reports whether timers expire last, and a message may still have an effect.
func (w *Walker) mustTimersWait() bool {
	if !w.sys.TimersLast {
		return false
	}
	for i := range w.heads {
		if _, canArrive := w.arrivalOf(&w.now.network[i]); canArrive {
			return true
		}
	}
	return w.holdsTimers()
}

// makeFault tries one source of each kind of fault, until one has a move.
func (w *Walker) makeFault() (hasMoved bool) {
	w.rng.Shuffle(len(w.faults), func(i, j int) { w.faults[i], w.faults[j] = w.faults[j], w.faults[i] })
	for _, k := range w.faults {
		w.listFaults(k, w.drawSignal)
		if len(w.sources) == 0 {
			continue
		}
		from := w.takeSource()
		hasMoved = w.try(&from)
		if hasMoved {
			return true
		}
	}
	return false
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
			w.sources = append(w.sources, source{kind: k, link: w.now.network[i].link, message: i, pace: usual})
		}
		addSignals(k)
	case k.IsAction():
		for i := range w.actions {
			w.addSource(k, w.actions[i].agent, i, usual)
		}
	default:
		for _, id := range w.ids {
			w.addSource(k, id, 0, usual)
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
			w.addSource(k, 1, i, usual)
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
	signals := w.signalsOf(l)
	switch {
	case len(signals) == 1:
		w.addSignal(k, l, signals[0])
	case len(signals) > 1:
		w.addSignal(k, l, oneOf(w, signals...))
	}
}

func (w *Walker) addSignal(k model.MoveKind, l link, s connection.Signal) {
	w.sources = append(w.sources, source{kind: k, signal: s, link: l, message: noMessage, pace: usual})
}
