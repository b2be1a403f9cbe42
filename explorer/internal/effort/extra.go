package effort

import "github.com/caulk-go/caulk/explorer/internal/search"

// A strategy that has not paid off must not cost a result that the others would have had without
// it. So these get some work back at the end of an effort.

// addExtraWork continues an effort that has reached its limit.
func (e *Effort) addExtraWork() {
	if e.Aim == AtNoViolation {
		e.HuntEnough(e.Work)
		return
	}
	others, limit := loop{}, e.Limit
	for _, t := range e.loop.turns {
		if t.isExtra && !t.isOver {
			limit += t.work - t.received
		} else {
			others.turns = append(others.turns, t)
		}
	}
	e.run(others, func() bool { return e.Spent() >= limit })

	// A test that wants a violation can rely on a hunt that needs nearly all of its allowance.
	hunts := e.turnOf(Hunting)
	if hunts != nil && e.Aim == AtViolation && e.Limit > e.Work {
		e.huntUpTo(hunts.paid())
	}
}

// HuntEnough lets the hunts go on until they have had two thirds of some work. A test that wants no
// violation passes by missing one, so the attempts at a proof must not take that from them.
func (e *Effort) HuntEnough(work search.Work) { e.huntUpTo(work - withoutHunts.Of(work)) }

// huntUpTo runs only the hunts, until their work in the whole effort has reached an amount.
func (e *Effort) huntUpTo(work search.Work) {
	t := e.turnOf(Hunting)
	if t == nil {
		return
	}
	e.run(loop{[]*Turn{t}}, func() bool { return t.work >= work || e.decision.IsFinal })
	e.lacksHunts = t.isOver && t.work < work
}
