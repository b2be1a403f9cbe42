package symbolic

import (
	"cmp"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

// Vectors is a set of states of a system without an observer, whose network is a set. It is for package sweep, which supplies the
// moves, and changes what the numbers of local states and messages stand for. Call its functions within UntilStop.
type Vectors struct {
	*saturator
	set node

	moves  [][][]stepMove // by agent and local state, those of the current phase
	stamps []uint32       // by message; see expand
	stamp  uint32
}

// Step is a move of an agent.
type Step struct {
	From, To uint32
	Needs    [][]uint32 // each element lists messages of one link, of which one must be there
	Clears   bool       // the messages of the agent to itself are lost, before it sends any
	Sends    []uint32
	Cost     local.Cost

	HasHappened bool // Saturate sets it if the step is possible in some state
}

// stepMove is a step with the chains that test its needs, reduce its budgets, and do all but the test.
type stepMove struct {
	*Step
	take, spend, rest chain
}

// Forgotten is the new name of a message that is removed.
const Forgotten = ^uint32(0)

// NewVectors returns the set of some states. sent contains, by agent, all messages that its steps will send. firstCollection is as in Options.
func NewVectors(s *search.Search, starts []global.State, sent [][]uint32, firstCollection int) *Vectors {
	known := routes{sys: s.Sys, seen: map[route]bool{}}
	for a, messages := range sent {
		for _, m := range messages {
			known.seen[known.of(a, linkOf(s.Sys, m))] = true
		}
	}
	for _, f := range starts {
		for _, m := range s.Sys.InFlight(f) {
			l := linkOf(s.Sys, m)
			known.seen[known.of(int(cmp.Or(l.from, l.to))-1, l)] = true
		}
	}
	v := &Vectors{saturator: newSaturator(&meter{search: s}, known, Options{FirstCollection: firstCollection})}
	v.stamps = make([]uint32, len(s.Sys.Messages))
	v.makeMoves = v.expand
	v.afterTurn = func(*saturation) {}
	v.hasMoves = func(agent int) bool { return v.moves[agent] != nil }
	v.hold(&v.set)
	for _, f := range starts {
		v.set = v.union(0, v.set, v.only(v.vectorOf(f)))
	}
	return v
}

// Saturate adds all states to which some steps lead. They are given by agent.
func (v *Vectors) Saturate(steps [][]Step) {
	v.phase++
	clear(v.chains) // fire saturates with the current steps, so the cached results of earlier chains must not be found
	isNeeded := make([]bool, len(v.stamps))
	for _, own := range steps {
		for _, s := range own {
			for _, m := range slices.Concat(s.Needs...) {
				isNeeded[m] = true
			}
		}
	}
	v.moves = make([][][]stepMove, len(steps))
	for a, own := range steps {
		v.places[a] = nil
		for i := range own {
			s := &own[i]
			v.moves[a] = extended(v.moves[a], s.From)
			v.moves[a][s.From] = append(v.moves[a][s.From], v.moveOf(a, s, isNeeded))
		}
	}
	v.set = v.saturateAll(0, v.set)
	v.meter.poll()
}

// moveOf translates a step. Only a message that some step needs can wake its receiver.
func (v *Vectors) moveOf(agent int, s *Step, isNeeded []bool) stepMove {
	labels, sends := make([][]content, len(v.levels)), make([][]uint32, len(v.levels))
	for _, label := range s.Needs {
		at := v.linkLevel[linkOf(v.Sys, label[0])]
		labels[at] = append(labels[at], v.contents.of(label))
	}
	for _, sent := range s.Sends {
		at := v.levelOf(agent, sent)
		sends[at] = append(sends[at], sent)
	}
	m := stepMove{Step: s}
	for at := len(v.levels) - 1; at > v.agentLevel[agent]; at-- {
		v.meter.lookups++
		lv := v.levels[at]
		if labels[at] != nil {
			m.take = v.chainOf(edit{level: at, needs: noMessage, labels: v.contents.of(labels[at]), next: m.take})
		}
		e := edit{level: at, needs: noMessage, next: m.rest, wakes: v.edits[m.rest].wakes}
		e.clears = s.Clears && lv.link.from == lv.link.to && int(lv.link.to) == agent+1
		if sends[at] != nil {
			e.sends = v.contents.of(sends[at])
		}
		if slices.ContainsFunc(sends[at], func(sent uint32) bool { return isNeeded[sent] }) {
			e.wakes = max(e.wakes, v.agentLevel[lv.link.to-1])
		}
		if lv.kind == ofBudget {
			e.spends = s.Cost.Amount(lv.index)
		}
		isSpent := e.spends > 0
		if isSpent || e.clears || e.sends != 0 {
			m.rest = v.chainOf(e)
		}
		if isSpent { // the budgets are the last levels
			m.spend = m.rest
		}
	}
	return m
}

// expand makes the moves of an agent in a local state. Most need a message that no vector has, so it stamps those that some has.
func (v *Vectors) expand(w *saturation, state uint32) {
	if int(state) >= len(v.moves[w.agent]) || v.moves[w.agent][state] == nil {
		return
	}
	from := v.places[w.agent][state]
	v.stamp++
	for _, m := range v.contents.lists[v.deliverable(w.level+1, from.reached, w.agent)] {
		v.stamps[m] = v.stamp
	}
	isStamped := func(m uint32) bool { return v.stamps[m] == v.stamp }
	isUnmet := func(label []uint32) bool { return !slices.ContainsFunc(label, isStamped) }
	for _, m := range v.moves[w.agent][state] {
		v.meter.countVisit(len(m.Needs))
		if slices.ContainsFunc(m.Needs, isUnmet) {
			continue
		}
		enabled := v.fire(w.level+1, from.reached, m.take) // this chain wakes nobody, so the stamps stay
		if enabled == empty {
			continue
		}
		m.HasHappened = m.HasHappened || v.fire(w.level+1, enabled, m.spend) != empty
		depth := from.depth + 1
		if m.To == state {
			depth = 0
		}
		v.arrive(w, m.To, arrival{m.rest, enabled}, depth)
	}
}

// Rename replaces the local states, which are given by agent, and the messages. A message must keep its link, or be Forgotten.
func (v *Vectors) Rename(states [][]uint32, messages []uint32) {
	renamed := map[content]content{}
	nameOf := func(lv level, value uint32) uint32 {
		switch lv.kind {
		case ofAgent:
			return states[lv.index][value]
		case ofBudget:
			return value
		}
		v.meter.lookups++
		if _, isKnown := renamed[value]; !isKnown {
			renamed[value] = v.contents.renamed(value, messages)
		}
		return renamed[value]
	}
	var rename func(at int, n node) node
	rename = func(at int, n node) node {
		if n == end {
			return n
		}
		if v.markOf(n) == 0 {
			base := len(v.stack)
			for _, e := range v.edges(n) {
				v.push(nameOf(v.levels[at], e.value), rename(at+1, e.child))
			}
			v.mark(n, uint32(v.popAny(at, base)))
		}
		return node(v.markOf(n))
	}
	v.set = rename(0, v.set)
	v.unmark()
	v.collectIfDue()
}

// MarkPresent sets the elements for the local states, by agent, and for the messages that some state has.
func (v *Vectors) MarkPresent(states [][]bool, messages []bool) {
	defer v.unmark()
	isSeen := make([]bool, len(v.contents.lists))
	var visit func(at int, n node)
	visit = func(at int, n node) {
		if n == end || v.markOf(n) != 0 {
			return
		}
		v.mark(n, 1)
		for _, e := range v.edges(n) {
			switch lv := v.levels[at]; {
			case lv.kind == ofAgent:
				states[lv.index][e.value] = true
			case lv.kind == ofLink && !isSeen[e.value]:
				isSeen[e.value] = true
				for _, m := range v.contents.lists[e.value] {
					messages[m] = true
				}
			}
			visit(at+1, e.child)
		}
	}
	visit(0, v.set)
}

// Count returns the number of states that no other covers.
func (v *Vectors) Count() int64 { return v.size(v.set) }

// Combinations calls visit for each combination of classes that some agents have together, until it returns false. It returns whether all
// were visited. classOf contains a number for each agent and local state. visit gets those by agent, with global.Unset for the other agents.
func (v *Vectors) Combinations(agents []int, classOf [][]uint32, visit func(classes []uint32) bool) bool {
	s := selection{classOf: func(at int, state uint32) uint32 { return classOf[v.levels[at].index][state] }}
	for _, a := range agents {
		s.levels = append(s.levels, v.agentLevel[a])
	}
	slices.Sort(s.levels)
	classes := slices.Repeat([]uint32{global.Unset}, len(v.agentLevel))
	return v.combinations(v.set, s, func(values []uint32) bool {
		for i, at := range s.levels {
			classes[v.levels[at].index] = values[i]
		}
		v.Charge(search.Combination, 1)
		v.meter.countCall()
		return visit(classes)
	})
}
