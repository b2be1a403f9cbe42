package symbolic

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

// Saturation knows that a state is reachable, but not how. So a search goes backwards from that state, one move at a time, as in the
// test of coverability by Abdulla et al. (LICS 1996). It keeps only what the diagram shows to be reachable, so it meets no dead end,
// and it always continues where a start seems nearest. It can give up, because a path is only a hint.

// A need has the least values that lead from a state to the goal. At a level whose values have no
// order, that is one value.
type need struct {
	vector []uint32
	move   *move // the first of those moves; nil at the goal
	next   *need // after that move
	round  int   // it is looked for in the states after this one

	// An edit of a level without an order cannot be undone, so the diagram must supply the value. The
	// vector still has that of the next need there.
	open  []chain
	tried []uint32 // the values that other needs have for the first of these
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
	if goal.vector == nil {
		return nil, false
	}
	t := newTracer(s, func(m *move) bool { return m.hasHappened })
	n := cmp.Or(goal.loop, &need{vector: s.neededFor(goal)})
	if goal.owed != nil {
		n = t.trace(n, goal.due, goal.owed)
	}
	if n != nil {
		n = t.trace(n, s.origins, append(slices.Clip(s.rounds), s.root))
	}
	if n == nil {
		return nil, false
	}
	moves = n.moves()
	if goal.move != nil && !goal.move.Fails {
		moves = append(moves, goal.move.Move)
	}
	return moves, true
}

// neededFor returns the vector of a suspect, without the messages that it does not need.
func (s *space) neededFor(goal suspect) []uint32 {
	vector := slices.Clone(goal.vector)
	if !s.coversLinks {
		return vector
	}
	for at, lv := range s.levels {
		if lv.kind == ofLink {
			vector[at] = 0
		}
	}
	if goal.move != nil && goal.move.Message != noMessage {
		vector[s.edits[goal.move.take].level] = s.contents.of([]uint32{uint32(goal.move.Message)})
	}
	return vector
}

// tracer is the search for one path.
type tracer struct {
	*space
	start  []uint32 // the vector of the first start
	mayUse func(*move) bool

	// By agent and local state.
	into      []map[uint32][]*move
	distances []map[uint32]uint32 // the fewest moves of that agent from a start

	needs   []*need
	waiting queue // of the complements of indexes, so that the newest need comes first among equals
}

func newTracer(s *space, mayUse func(*move) bool) *tracer {
	t := &tracer{space: s, start: s.vectorOf(s.starts[0]), mayUse: mayUse}
	for a := range s.agentLevel {
		t.learnAgent(a)
	}
	return t
}

// trace returns a need that one of some origins meets, and that leads to a goal; or nil. rounds
// contains ever larger sets, each of whose states can be reached from the origins within that set.
func (t *tracer) trace(goal *need, origins node, rounds []node) *need {
	t.needs, t.waiting = nil, nil
	goal.round = len(rounds) - 1
	t.add(goal)
	seen := map[string]bool{}
	for len(t.waiting) > 0 && len(t.needs) < mostNeeds {
		t.meter.countCall()
		n := t.needs[^t.waiting.pop()]
		zone := rounds[n.round]
		if n.move != nil {
			zone = t.zoneFor(n.move, zone)
		}
		found := t.meeting(n, zone)
		if found == nil {
			continue
		}
		t.close(n, found)
		if t.meeting(n, origins) != nil {
			return n
		}
		for n.round > 0 && t.meeting(n, rounds[n.round-1]) != nil {
			n.round--
		}
		key := fmt.Sprint(n.vector)
		if seen[key] {
			continue
		}
		seen[key] = true
		for _, before := range t.needsBefore(n) {
			t.add(before)
		}
	}
	return nil
}

// close gives the open levels of a need the values of a vector. It adds needs for all other values.
func (t *tracer) close(n *need, vector []uint32) {
	for len(n.open) > 0 {
		at := t.edits[n.open[0]].level
		other := *n
		other.vector = slices.Clone(n.vector)
		other.tried = append(n.tried, vector[at])
		t.add(&other)
		n.vector[at] = vector[at]
		n.open, n.tried = n.open[1:], nil
	}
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
				if m.Fails || !m.hasHappened {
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
	const ofRound = 1 << 12 // more than most estimates
	t.waiting.push(uint32(n.round)*ofRound+t.estimate(n.vector), ^uint32(len(t.needs)))
	t.needs = append(t.needs, n)
}

// estimate is larger the farther a need is from a start. A move counts more than a message, so that undoing a delivery is progress.
func (t *tracer) estimate(vector []uint32) (distance uint32) {
	for at, lv := range t.levels {
		switch lv.kind {
		case ofAgent:
			distance += 2 * t.distances[lv.index][vector[at]]
		case ofLink:
			for _, m := range t.contents.on(vector[at]) {
				if !slices.Contains(t.contents.on(t.start[at]), m) {
					distance++
				}
			}
		}
	}
	return distance
}

// needsBefore returns the needs from which one move leads to another.
func (t *tracer) needsBefore(next *need) (all []*need) {
	moves := slices.Clone(t.environment)
	for a, at := range t.agentLevel {
		moves = append(moves, t.into[a][next.vector[at]]...)
	}
	isPermitted := t.meeting(next, t.permitted) != nil
	for _, m := range moves {
		isExcluded := m.gate&isAssumed != 0 && !isPermitted
		if !t.mayUse(m) || isExcluded {
			continue
		}
		n := t.needBefore(next, m)
		if n != nil {
			all = append(all, n)
		}
	}
	return all
}

// needBefore returns what is needed before a move, or nil if nothing is enough.
func (s *space) needBefore(next *need, m *move) *need {
	n := &need{vector: slices.Clone(next.vector), move: m, next: next, round: next.round}
	if !m.Kind.Global() {
		n.vector[s.agentLevel[m.Agent]] = m.from
	}
	for c := s.wholeOf(m); c != 0; c = s.edits[c].next {
		e := &s.edits[c]
		value := &n.vector[e.level]
		switch kind := s.levels[e.level].kind; {
		case kind == ofBudget:
			*value += e.spends
		case kind == ofCuts && *value != e.cutsAfter:
			return nil
		case kind == ofLink && s.coversLinks:
			*value = s.neededBefore(e, *value)
		default:
			n.open = append(n.open, c)
		}
		if *value == impossible {
			return nil
		}
	}
	return n
}

// neededBefore is the inverse of editedLink, for a link that covers others. It ignores the flags.
func (s *space) neededBefore(e *edit, after content) content {
	messages := slices.Clone(s.contents.lists[after])
	for _, sent := range slices.Backward(s.contents.lists[e.sends]) {
		first := 0
		if s.Sys.Model.Network.Ordered() { // only the last message of a queue can be the newest
			first = max(0, len(messages)-1)
		}
		if i := slices.Index(messages[first:], sent); i >= 0 {
			messages = slices.Delete(messages, first+i, first+i+1)
		}
	}
	if e.clears && len(messages) > 0 {
		return impossible
	}
	// A set that loses a message then needs two copies, which no reached state has.
	if e.needs != noMessage && (e.takes || !slices.Contains(messages, uint32(e.needs))) {
		messages = slices.Insert(messages, 0, uint32(e.needs))
	}
	return s.contentOf(messages)
}

// meeting returns a vector of a zone that is enough for a need, or nil.
func (s *space) meeting(n *need, zone node) []uint32 {
	open := make([]chain, len(s.levels))
	for _, c := range n.open {
		open[s.edits[c].level] = c
	}
	taking := -1 // the link of the move's message, which must not be cut
	if n.move != nil && n.move.take != 0 {
		taking = s.edits[n.move.take].level
	}
	return s.diagram.find(zone, func(at int, value uint32) bool {
		needed := n.vector[at]
		switch {
		case open[at] != 0:
			isTried := open[at] == n.open[0] && slices.Contains(n.tried, value)
			return !isTried && s.edited(open[at], value) == needed
		case s.below[at] == nil:
			return value == needed
		case at == taking && value&linkFlags != 0:
			return false
		case s.levels[at].kind == ofLink:
			value &^= linkFlags
		}
		return value == needed || s.below[at](needed, value)
	})
}
