package direct

import (
	"slices"

	"github.com/caulk-go/caulk/model"
)

// A walk adds a few causal chains to a past. A chain begins with an action, a fault or a waiting message, and goes
// on with the newest message, as a search depth first would. The spare messages of the past could repair its damage,
// so they wait until a chain begins with them.

// opening is a way to begin a chain.
type opening int

const (
	byAction opening = iota // an input or an own step
	byTimer                 // or by a tick
	byMessage
	byRecovery // of an agent or a connection
	byFault

	openings
)

// rank orders the messages in flight by their age, and those of one move at random.
type rank int32

const (
	ranksOfMove      = 256
	waiting     rank = -1 // the message is part of no chain
)

func firstRankAt(moves int) rank { return rank(moves * ranksOfMove) }

// drawRank returns the rank for a message of the present move.
func (w *Walker) drawRank() rank { return firstRankAt(len(w.Moves)) + rank(w.rng.Uint32()%ranksOfMove) }

// advance makes a random move, or ends the walk.
func (w *Walker) advance() {
	if w.chance(w.plan.impatience) && w.beginChain() {
		return
	}
	if w.continueChain() || w.beginChain() || w.makeAnyOwnMove() {
		return
	}
	w.judgeEnd()
	if w.Status == Walking && !w.makeFault(0) {
		w.Status = Ended
	}
}

// continueChain lets the last agent take an own step, or delivers the newest message.
func (w *Walker) continueChain() (hasMoved bool) {
	const eagerness = 70 // per cent; a bug can also need an own step to be late, as a write to a disk can be
	changed := w.changedAgent
	w.changedAgent = 0
	if changed != 0 && w.chance(eagerness) {
		w.sources = w.sources[:0]
		w.listActions(w.actionsOf(changed), func(a *action) bool { return a.Kind == model.Step })
		if w.tryListed() {
			return true
		}
	}
	for {
		newest := w.newestMessage()
		if newest == noMessage {
			return false
		}
		first, l := newest, w.now.network[newest].link
		if w.isOrdered {
			first = slices.IndexFunc(w.now.network, func(m posted) bool { return m.link == l })
		}
		if from, canArrive := w.arrivalOf(first); canArrive && w.try(&from) {
			return true
		}
		w.now.network[newest].rank = waiting
	}
}

// newestMessage returns the index of the last one of a chain that can arrive, or noMessage.
func (w *Walker) newestMessage() (index int) {
	w.Usage.Sources += len(w.now.network)
	index = noMessage
	least := w.plan.oldest
	for i := range slices.Backward(w.now.network) {
		if m := &w.now.network[i]; m.rank >= least && w.canArrive(m) {
			index, least = i, m.rank
		}
	}
	return index
}

// beginChain tries the openings in a random order.
func (w *Walker) beginChain() (hasMoved bool) {
	odds, total := w.plan.odds, 0
	for _, share := range odds {
		total += share
	}
	for total > 0 {
		drawn, rest := opening(0), w.rng.IntN(total)
		for ; rest >= odds[drawn]; drawn++ {
			rest -= odds[drawn]
		}
		if w.open(drawn) {
			return true
		}
		total -= odds[drawn]
		odds[drawn] = 0
	}
	return false
}

func (w *Walker) open(o opening) (hasMoved bool) {
	w.sources = w.sources[:0]
	switch o {
	case byAction:
		w.listActions(w.actions, func(a *action) bool { return a.Kind != model.Timer && !w.leavesOut(a) })
	case byTimer:
		w.listActions(w.actions, func(a *action) bool { return a.Kind == model.Timer && !w.leavesOut(a) })
		w.listTick()
	case byMessage:
		takesRepeats := w.chance(30) // a set keeps all its messages, and most of them have no effect any more
		w.listMessages(func(m *posted) bool { return takesRepeats || !m.wasDelivered })
	case byRecovery:
		w.listRecoveries()
	case byFault:
		return w.plan.faults > 0 && w.makeFault(oneOf(w, 0, w.delayingFaults, w.delayingFaults, w.delayingFaults))
	}
	return w.tryListed()
}

// makeAnyOwnMove makes a move that is no fault, if there is one, whatever the plan says.
func (w *Walker) makeAnyOwnMove() (hasMoved bool) {
	w.sources = w.sources[:0]
	w.listMessages(func(*posted) bool { return true })
	if w.tryListed() {
		return true
	}
	w.listRecoveries()
	w.listActions(w.actions, func(a *action) bool { return !w.leavesOut(a) })
	w.listTick()
	if w.tryListed() {
		return true
	}
	w.listActions(w.actions, w.leavesOut)
	return w.tryListed()
}

// makeFault tries one source of each kind of fault that is not in a set, until one has a move.
func (w *Walker) makeFault(leftOut uint64) (hasMoved bool) {
	w.rng.Shuffle(len(w.faults), func(i, j int) { w.faults[i], w.faults[j] = w.faults[j], w.faults[i] })
	for _, k := range w.faults {
		if leftOut>>k&1 != 0 {
			continue
		}
		w.listFaults(k, w.drawSignal)
		w.Usage.Sources += len(w.sources)
		if len(w.sources) == 0 {
			continue
		}
		if from := oneOf(w, w.sources...); w.try(&from) {
			w.plan.faults--
			return true
		}
	}
	return false
}

// tryListed tries the listed sources at random, until one has a move. It takes them from the list.
func (w *Walker) tryListed() (hasMoved bool) {
	for len(w.sources) > 0 {
		i, last := w.rng.IntN(len(w.sources)), len(w.sources)-1
		from := w.sources[i]
		w.sources[i] = w.sources[last]
		w.sources = w.sources[:last]
		if w.try(&from) {
			return true
		}
	}
	return false
}
