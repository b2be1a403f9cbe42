package validate

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// This file decides whether a failure of the traced steps is only due to a lease that has ended. It
// makes the step again, with other states of the silent nodes. The first rule that applies counts:
//
//  1. It passes without what the expiries have only removed: it is excused.
//  2. It needs a stored term that the stepping node has too, as two leaders in one term do: it stands.
//     terms.go says what a term is.
//  3. It passes with the changes that the expiries make in memory, and also after a restart: it is
//     excused. If it needs a stored value that the stepping node has too, it is not judged.
//  4. It passes only with what they would store, and needs no term: it is not judged.
//
// Otherwise, it stands. The rows of checkSilences in the tests are the cases of all releases.

// question evaluates a property, or the observer.
type question func(trial) answer

// reading chooses a state of a silent node, and the move by which the observer sees it.
type reading func(*silence) ([]byte, model.Move)

func asLapsed(s *silence) ([]byte, model.Move)   { return s.lapsed, s.move }
func asUnstored(s *silence) ([]byte, model.Move) { return s.unstored(), s.move }
func asAlive(s *silence) ([]byte, model.Move)    { return s.alive, s.move }

// asRestarted restarts or wipes a node with changes in memory, if the model allows that.
func (c *propertyChecker) asRestarted(s *silence) ([]byte, model.Move) {
	id := s.last.Agent
	agents, budget, kind := c.Sys.Wipe, model.Wipes, model.Wipe
	if c.Sys.Node(id).Persists() {
		agents, budget, kind = c.Sys.Restart, model.Restarts, model.Restart
	}
	limit, isLimited := c.Sys.Budgets[budget]
	hasBudget := !isLimited || limit > 0
	isAllowed := slices.Contains(agents, id) && hasBudget && len(c.Sys.Assumptions) == 0
	if !isAllowed || bytes.Equal(s.unstored(), s.lapsed) {
		return asUnstored(s)
	}
	return s.restarted(s.lapsed), model.Move{Kind: kind, From: id, To: id}
}

// silences returns those of now, by agent.
func (c *propertyChecker) silences() []*silence {
	return slices.SortedFunc(maps.Values(c.silent), func(a, b *silence) int { return cmp.Compare(a.last.Agent, b.last.Agent) })
}

// withSilences returns a traced world with the expiries of the nodes that are still silent.
func (c *propertyChecker) withSilences(traced *world) *world {
	w := traced.clone()
	for _, s := range c.silences() {
		c.addGuess(w, s.last.Agent, c.lapsed.guesses[s.last.Agent-1])
		for _, show := range s.effects {
			show(w)
		}
		if s.hasExcused {
			c.applyInvented(w, s, s.move, s.shown(), nil)
		}
	}
	return w
}

// retry makes a step in the lapsed world, with a reading of its silent nodes.
func (c *propertyChecker) retry(name string, t *transition, read reading) trial {
	w := c.lapsed.clone()
	set := func(s *silence, state []byte, move model.Move) {
		if !bytes.Equal(state, s.shown()) {
			c.applyInvented(w, s, move, state, nil)
		}
	}
	for _, s := range c.silences() {
		state, move := read(s)
		set(s, state, move)
	}
	// No expiry may hide what a restart forgets, unless the property is known to depend on a lease.
	if s := t.returned; s != nil && c.excused[name] == nil {
		set(s, s.lapsed, s.move)
	}
	return c.try(w, t, nil)
}

// review applies the rules to a failure in the traced world. A doubt says why it is not judged.
func (c *propertyChecker) review(name string, t *transition, ask question) (stands bool, doubt string) {
	lapsed, isFirst := ask(c.retry(name, t, asLapsed)), c.excused[name] == nil
	isNew := !c.lasts[name]
	c.lasts[name] = lapsed.decides
	if isFirst && t.returned != nil {
		canMissMessages := t.returned.hasSent || c.reads.hasObserver // they have never left
		if canMissMessages && ask(c.try(c.withSilences(t.from), t, nil)).decides {
			return true, ""
		}
	}
	if !lapsed.decides {
		return false, cmp.Or(lapsed.unknown, lapsed.guess)
	}
	passes := func(read reading) bool { return !ask(c.retry(name, t, read)).decides }
	needsNextTerm := func() bool { return c.needs(allTerms, t, passes) && !passes(c.asAliveInOldTerms) }
	next := c.retry(name, t, asUnstored)
	unstored := ask(next)
	switch {
	case isNew && c.needs(sharedTerms, t, passes):
		return true, ""
	case !unstored.decides && passes(c.asRestarted):
		doubt = cmp.Or(unstored.unknown, unstored.guess)
		// The value can be a term without the evidence, or the stepping node a bystander of an older failure.
		if c.needs(sharedValues, t, passes) {
			doubt = unwritten
		}
	case unstored.decides && passes(asAlive) && !needsNextTerm():
		doubt = unwritten
		next.world.memory = c.retry(name, t, asAlive).world.memory
	default:
		return true, ""
	}
	t.excusing = next.world // an observer would remember the failure for ever
	for _, s := range c.silences() {
		c.observed = withExpiries(c.observed, s.counted...)
	}
	return false, doubt
}

const unwritten = "it depends on what a node that is down would have stored when its countdown was due"

// only returns the reading in which one node has a state.
func only(chosen *silence, state []byte) reading {
	return func(s *silence) ([]byte, model.Move) {
		if s == chosen {
			return state, s.move
		}
		return asLapsed(s)
	}
}
