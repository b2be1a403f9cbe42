package effort

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/search"
)

// Fixed weights dilute the one search that can finish. So once a search has won in a smaller
// setting, the other provers give most of their slices away: to that search, or to the ladder while
// a smaller setting is cheaper. Hunts give only to other searches for violations.

// method is a search that can prove a system.
type method struct {
	kind Kind
	with relaxations // of its attempt
}

// win describes the search that has proved a system.
type win struct {
	method
	work   search.Work
	memory int64
}

func (t *Turn) win() win { return win{t.method, t.work, t.memory} }

// favourite returns the strategy of a method, or nil if that is over. The method can be nil.
func (e *Effort) favourite(m *method) (found *Turn) {
	for _, t := range e.loop.turns {
		if m == nil || t.isOver || t.kind != m.kind {
			continue
		}
		if found == nil || t.method == *m {
			found = t
		}
	}
	return found
}

// lead returns the ladder that decides where the work goes, or nil.
func (e *Effort) lead() *climber {
	for _, c := range slices.Backward(e.climbers) {
		if !c.IsDone() {
			return c
		}
	}
	return nil
}

// receiver returns the strategy that gets the next slice of another, which can be the same. Only
// the strategies of a loop are running.
func (e *Effort) receiver(t *Turn, among loop) *Turn {
	if t.kind == Hunting {
		return e.receiverOfHunts(t)
	}
	expected, lead := e.expected, e.lead()
	if lead != nil {
		expected = lead.winner
	}
	to := e.favourite(expected)
	if lead != nil && among.has(lead.turn) && lead.precedes() {
		to = lead.turn
	}
	own := t.work - t.received - ownWork.Of(t.Unit)
	hasGivenEnough := t.given+own >= own*search.Work(kept)
	// A sweep must first close its table. So it loses small settings to the symbolic search, and can
	// still be the only one that proves a large one.
	scalesBetter := t.kind == Sweep && to != nil && to.kind == SymbolicSearch
	if to == nil || hasGivenEnough || scalesBetter || !e.canGive(t) || t.StableCounts || e.found.Fails() {
		return t
	}
	return to
}

// receiverOfHunts returns the strategy that gets the next slice of the hunts. The search without
// faults and the direct walks have no other slices, so they cost no proof.
func (e *Effort) receiverOfHunts(hunts *Turn) *Turn {
	isBelow := func(t *Turn, work search.Work) bool { return t != nil && !t.isOver && t.work < work }
	if t := e.turnOf(WithoutFaults); isBelow(t, faultless.Of(hunts.paid())) {
		return t
	}
	// Where the table of the hunts answers nearly everything, a walk would only repeat its calls,
	// which can be slow. So the walks get as much work as the hunts have spent on filling it.
	if t := e.turnOf(DirectWalks); isBelow(t, hunts.ofCalls) {
		return t
	}
	return hunts
}

// canGive reports whether a strategy has no other job than a proof that another can make.
func (e *Effort) canGive(t *Turn) bool {
	for _, c := range e.climbers {
		if c.turn == t {
			return c.winner != nil
		}
	}
	return t.kind.proves() && !(t.kind == BreadthFirst && e.seeksBugs)
}
