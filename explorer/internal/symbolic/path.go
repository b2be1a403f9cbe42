package symbolic

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

// Saturation knows that a state is reachable, but not how. So a search goes backwards from that state, one move at a time, as in the
// test of coverability by Abdulla et al. (LICS 1996). It keeps only what the diagram shows to be reachable, so it meets no dead end,
// and it always continues where a start seems nearest. It can give up, because a path is only a hint.

// A need has the states of the agents and of the observer, with the least messages and budgets that lead from there to the goal.
type need struct {
	vector []uint32
	move   *move // the first of those moves; nil at the goal
	next   *need // after that move
}

func (n *need) moves() (moves []global.Move) {
	for ; n.move != nil; n = n.next {
		moves = append(moves, n.move.Move)
	}
	return moves
}

// mostNeeds limits the search for one path to about half a second.
const mostNeeds = 1 << 18

// pathTo returns the moves from a start to a suspect of the last check. If a handler panics there, they end before that move.
func (s *space) pathTo(goal suspect) (moves []global.Move, isFound bool) {
	t := newTracer(s)
	t.add(&need{vector: s.neededFor(goal)})
	seen := map[string]bool{}
	for len(t.waiting) > 0 && len(t.needs) < mostNeeds {
		s.meter.countCall()
		for _, n := range t.reached(t.needs[^t.waiting.pop()]) {
			if t.isMetAtStart(n.vector) {
				return append(n.moves(), goal.moves...), true
			}
			key := fmt.Sprint(n.vector)
			if !seen[key] {
				seen[key] = true
				t.addBefore(n)
			}
		}
	}
	return nil, false
}

// neededFor returns the vector of a suspect, without the messages that it does not need.
func (s *space) neededFor(goal suspect) []uint32 {
	goal.state.Net = nil
	vector := s.vectorOf(goal.state)
	if goal.message != noMessage {
		message := uint32(goal.message)
		vector[s.linkLevel[linkOf(s.Sys, message)]] = s.contents.of([]uint32{message})
	}
	return vector
}

// tracer is the search for one path.
type tracer struct {
	*space
	firsts [][]uint32 // the vectors of the starts

	// By agent and local state.
	into      []map[uint32][]*move
	distances []map[uint32]uint32 // the fewest moves of that agent from a start

	needs   []*need
	waiting queue // of the complements of indexes, so that the newest need comes first among equals
}

func newTracer(s *space) *tracer {
	t := &tracer{space: s}
	for _, f := range s.starts {
		t.firsts = append(t.firsts, s.vectorOf(f))
	}
	for a := range s.agentLevel {
		t.learnAgent(a)
	}
	return t
}

// learnAgent searches the known moves of an agent breadth first.
func (t *tracer) learnAgent(agent int) {
	into, distances := map[uint32][]*move{}, map[uint32]uint32{}
	var waiting []uint32
	reach := func(state, distance uint32) {
		if _, isKnown := distances[state]; !isKnown {
			distances[state] = distance
			waiting = append(waiting, state)
		}
	}
	for _, f := range t.starts {
		reach(f.Agents[agent], 0)
	}
	for ; len(waiting) > 0; waiting = waiting[1:] {
		from := waiting[0]
		t.places[agent] = extended(t.places[agent], from)
		for _, known := range t.places[agent][from].moves {
			for i := range t.space.moves[known] {
				m := &t.space.moves[known][i]
				if m.Fails {
					continue
				}
				into[m.Next] = append(into[m.Next], m)
				reach(m.Next, distances[from]+1)
			}
		}
	}
	t.into, t.distances = append(t.into, into), append(t.distances, distances)
}

func (t *tracer) add(n *need) {
	t.Charge(search.Move, 1)
	t.waiting.push(t.estimate(n.vector), ^uint32(len(t.needs)))
	t.needs = append(t.needs, n)
}

// estimate is larger the farther a need is from a start. A move counts more than a message, so that undoing a delivery is progress.
func (t *tracer) estimate(vector []uint32) (distance uint32) {
	for at, lv := range t.levels {
		switch lv.kind {
		case ofAgent:
			distance += 2 * t.distances[lv.index][vector[at]]
		case ofLink:
			for _, m := range t.contents.lists[vector[at]] {
				if !t.contents.has(t.firsts[0][at], m) {
					distance++
				}
			}
		}
	}
	return distance
}

// addBefore adds the needs from which one move leads to another.
func (t *tracer) addBefore(next *need) {
	for a, at := range t.agentLevel {
		for _, m := range t.into[a][next.vector[at]] {
			vector := slices.Clone(next.vector)
			vector[at] = m.from
			if t.undo(m.rest, vector) && t.undo(m.take, vector) {
				t.add(&need{vector, m, next})
			}
		}
	}
}

// undo changes a need to what is needed before a chain of edits, except for the observer. It reports whether anything is enough.
func (t *tracer) undo(c chain, vector []uint32) bool {
	for ; c != 0; c = t.edits[c].next {
		e := &t.edits[c]
		switch t.levels[e.level].kind {
		case ofBudget:
			vector[e.level]++
		case ofLink:
			vector[e.level] = t.neededBefore(e, vector[e.level])
		}
		if vector[e.level] == impossible {
			return false
		}
	}
	return true
}

// neededBefore is the inverse of editedLink.
func (t *tracer) neededBefore(e *edit, after content) content {
	messages := slices.Clone(t.contents.lists[after])
	for _, sent := range t.contents.lists[e.sends] {
		if i := slices.Index(messages, sent); i >= 0 {
			messages = slices.Delete(messages, i, i+1)
		}
	}
	if e.clears && len(messages) > 0 {
		return impossible
	}
	// A set that loses a message then needs two copies, which no reached state has.
	if e.needs != noMessage && (e.takes || !slices.Contains(messages, uint32(e.needs))) {
		messages = append(messages, uint32(e.needs))
	}
	return t.contents.of(messages)
}

// reached returns a need if some vector of the root meets it. The observer cannot be run backwards. So if it sees the move, there is
// a need for each of its states that occurs there, and from which it gets to the next one.
func (t *tracer) reached(n *need) (all []*need) {
	isSeen := n.move != nil && n.move.Number != local.Unseen
	vector := t.diagram.find(t.root, func(at int, value uint32) bool {
		if t.levels[at].kind != ofObserver || !isSeen {
			return t.meets(at, value, n.vector[at])
		}
		if after, err := t.observe(n.move.Number, value); err == nil && after == n.vector[at] {
			all = append(all, &need{append(slices.Clone(n.vector[:at]), value), n.move, n.next})
		}
		return false // the observer is the last level, so this finds all its states
	})
	if vector != nil {
		return []*need{n}
	}
	return all
}

func (t *tracer) isMetAtStart(vector []uint32) bool {
	return slices.ContainsFunc(t.firsts, func(first []uint32) bool {
		for at := range first {
			if !t.meets(at, first[at], vector[at]) {
				return false
			}
		}
		return true
	})
}

// meets reports whether the value of a level is enough for that of a need.
func (t *tracer) meets(at int, value, needed uint32) bool {
	switch t.levels[at].kind {
	case ofLink:
		return value == needed || t.contents.isBelow(needed, value)
	case ofBudget:
		return value >= needed
	}
	return value == needed
}
