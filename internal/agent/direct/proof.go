package direct

import (
	"reflect"

	"github.com/caulk-go/caulk/model"
)

// Most properties check each agent, or each pair of agents, by itself. After a move, only the checks
// with the agent that has moved can fail.

// localCheck is what model.EachAgent, EachPair and EachChange offer to a view.
type localCheck interface {
	Shape() (stateType reflect.Type, isPair, isChange bool)
	Holds(a model.ID, x any, b model.ID, y any) bool
}

// proof is a localCheck with its Shape, and the state of the view that it was offered to.
type proof struct {
	check            localCheck
	stateType        reflect.Type
	isPair, isChange bool
	at               *state
}

// Proves reports whether a localCheck holds for the agent that has moved. It has held for the others
// before. If Proves returns false, the property reads all agents itself.
func (v *view) Proves(part any, _ model.View) bool {
	w, j := v.walker, &v.walker.judge
	check, isLocal := part.(localCheck)
	if !isLocal || j.moved == 0 {
		return false
	}
	p := proof{check: check, at: v.state}
	p.stateType, p.isPair, p.isChange = check.Shape()
	holds := w.proves(&p, j.moved, func(a model.ID, x value, b model.ID, y value) bool { return w.callCheck(check, a, x, b, y) })
	j.proofs++
	j.proved = proof{}
	if holds {
		j.proved = p
	}
	return holds
}

// proves reports whether holds is true of all arguments of a check that concern an agent.
func (w *Walker) proves(p *proof, moved model.ID, holds func(a model.ID, x value, b model.ID, y value) bool) bool {
	x := p.at.locals[moved-1].state
	switch {
	case w.stateTypes[moved-1] != p.stateType:
		return true
	case p.isChange:
		next := w.now.locals[moved-1].state
		return next == x || holds(moved, x, moved, next)
	case !p.isPair:
		return holds(moved, x, 0, 0)
	}
	for _, id := range w.ids {
		if id != moved && w.stateTypes[id-1] == p.stateType && !holds(moved, x, id, p.at.locals[id-1].state) {
			return false
		}
	}
	return true
}

// callCheck must run as user code.
func (w *Walker) callCheck(check localCheck, a model.ID, x value, b model.ID, y value) bool {
	w.judge.bytesRead += w.sizeOf(x) + w.sizeOf(y)
	return check.Holds(a, w.decoded(x), b, w.decoded(y))
}

// passes reports whether the check of a property's proof holds for some arguments. It calls the check
// unless the memo has the answer.
func (w *Walker) passes(p *property, a model.ID, x value, b model.ID, y value) bool {
	first, second := uint64(a)<<32|uint64(x), uint64(b)<<32|uint64(y)
	if p.proof.isPair && a > b { // the check of a pair tries both orders
		first, second = second, first
	}
	// The hashes of several properties for the same arguments are adjacent, so they share a cache line.
	hash := mix(first, second) + 2*p.number
	if _, isKnown := recall(w, &w.memo.passed, hash); isKnown {
		return true
	}
	holds := w.test(func() bool { return w.callCheck(p.proof.check, a, x, b, y) })
	if holds {
		remember(w, &w.memo.passed, hash, struct{}{})
	}
	return holds
}
