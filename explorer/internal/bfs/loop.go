package bfs

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/reduce"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
)

// Suppose that some moves lead from a state x to a state y with the same agents, budgets, cuts, countdowns and observer, and that
// every message in flight in x has at least as many copies in y. On a bag, the same moves are then possible in y, because
// a further message disables no move (Karp and Miller, "Parallel Program Schemata", 1969). So they are a loop that can be
// made any number of rounds. There are two exceptions:
//
//   - The boundary, an assumption, or an invariant in a search that keeps going can end the repetition, if it reads the messages in
//     flight. If it does not, it sees the same values in every round.
//   - A timer that expires last waits for messages. The same messages are in flight at the same point of all rounds from the
//     second on, only with more copies. So it is enough if no timer meets a message in the second round that it has not met in the first.
//
// A move such as a restart loses all copies of some messages. These have as many copies after the second round as after the first.
// Every other message gains the same number in each round. So if a message gains in the second round, the system is infinite.
//
// The search is endless, too, unless it removes that message as dead. It does not if the receiver can reach a state that reacts to
// the message: for each state of the system, a reduced search finds one with all its messages that are not dead; see package reduce.
//
// In a queue, the new messages stand in front of those that the next round needs. There, two such returns in a row with more
// copies of the same message are only a reason for suspicion.

// loopFinder looks for loops in a part of a path.
type loopFinder struct {
	*base
	visited []global.State
	moves   []global.Move    // moves[i] follows visited[i]
	copies  []map[uint32]int // by visited state, and message in flight

	reacts map[reception]bool // the results of canReact
}

// reception is a message, and a state of its receiver.
type reception struct{ message, state uint32 }

func newLoopFinder(b *base, visited []global.State, moves []global.Move) *loopFinder {
	l := &loopFinder{base: b, visited: visited, moves: moves, reacts: map[reception]bool{}}
	for _, f := range visited {
		copies := map[uint32]int{}
		for _, c := range b.Sys.Network(f) {
			copies[c.Message()] += c.Count()
		}
		l.copies = append(l.copies, copies)
	}
	return l
}

// shortest returns the first of the shortest loops in which messages pile up, or nil.
func (l *loopFinder) shortest() *search.Pile {
	for length := 1; length <= len(l.moves); length++ {
		for from := 0; from+length <= len(l.moves); from++ {
			if pile := l.pileBetween(from, from+length); pile != nil {
				return pile
			}
		}
	}
	return nil
}

// pileBetween returns the pile of the moves between two visited states, or nil.
func (l *loopFinder) pileBetween(from, to int) *search.Pile {
	at := &l.visited[from]
	messages := slices.DeleteFunc(l.gained(from, to), func(m uint32) bool { return l.canRemove(at, m) })
	if len(messages) == 0 {
		return nil
	}
	pile := &search.Pile{Loop: l.moves[from:to], IsProved: l.Sys.Model.Network == model.Bag}
	var again []uint32
	if pile.IsProved {
		again = l.gainedAgain(*at, pile)
	} else {
		for earlier := range from {
			again = append(again, l.gained(earlier, from)...)
		}
	}
	pile.Messages = slices.DeleteFunc(messages, func(m uint32) bool { return !slices.Contains(again, m) })
	if len(pile.Messages) == 0 {
		return nil
	}
	l.Sys.SortMessages(pile.Messages)
	pile.IsAtCrashed = slices.ContainsFunc(pile.Messages, func(m uint32) bool { return l.isToCrashed(at, m) })
	return pile
}

// gained returns the messages that have more copies in a later state. It returns nil if one has fewer, or if anything else differs.
func (l *loopFinder) gained(from, to int) []uint32 {
	x, y := &l.visited[from], &l.visited[to]
	if !slices.Equal(x.Agents, y.Agents) {
		return nil
	}
	for i := range l.Sys.QueuesAt() {
		if x.Component(i) != y.Component(i) {
			return nil
		}
	}
	before, after := l.copies[from], l.copies[to]
	for m, n := range before { //tidy:unordered a disjunction
		if after[m] < n {
			return nil
		}
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(after)), func(m uint32) bool { return after[m] == before[m] })
}

// gainedAgain returns the messages that gain copies in the second round of a loop on a bag. It returns nil if that round, or
// a later one, may be impossible.
func (l *loopFinder) gainedAgain(start global.State, pile *search.Pile) (messages []uint32) {
	c := l.Checker
	canBeExcluded := c.AssumptionReadsNetwork && pile.HasFault()
	canBeInconsistent := l.KeepGoing && c.Any(func(p *property.Property) bool { return p.ReadsNetwork })
	if canBeExcluded || canBeInconsistent {
		return nil
	}
	first := start.Clone()
	second := l.Sys.End(global.Path{Start: start.Clone(), Moves: pile.Loop})
	for _, m := range pile.Loop {
		if l.waitsForMessages(m) && l.hasNewMessage(&second, &first) {
			return nil
		}
		l.Sys.Make(&first, m)
		l.Sys.Make(&second, m)
	}
	for _, copies := range second.Net {
		if copies.Count() > first.Net.Count(copies.Message()) {
			messages = append(messages, copies.Message())
		}
	}
	return messages
}

// waitsForMessages reports whether a move is possible only while no message can be delivered.
func (l *loopFinder) waitsForMessages(m global.Move) bool {
	return l.Sys.Model.TimersLast && (m.Kind == model.Tick || m.Needs&l.Sys.Env.Timer != 0)
}

// hasNewMessage reports whether a state has a message that another lacks, and whose receiver has not crashed for good.
func (l *loopFinder) hasNewMessage(f, other *global.State) bool {
	for _, copies := range f.Net {
		if m := copies.Message(); other.Net.Count(m) == 0 && !l.isToCrashed(f, m) {
			return true
		}
	}
	return false
}

func (l *loopFinder) isToCrashed(f *global.State, m uint32) bool {
	to := l.Sys.Receivers[m]
	return l.Sys.Agents[to].States[f.Agents[to]].Crashed
}

// canRemove reports whether the search may ever remove a message from a state, as far as the known local transitions tell.
func (l *loopFinder) canRemove(f *global.State, m uint32) bool {
	r := l.reduction
	isRead := l.Checker.Any(func(p *property.Property) bool { return p.ReadsNetwork && p.Kind != model.KindSometimes })
	switch {
	case r.due == 0 || isRead:
		return false
	case r.Scope == reduce.ToCrashed:
		return r.isGone(f, l.Sys.Messages[m].To)
	}
	at := reception{m, f.Agents[l.Sys.Receivers[m]]}
	if _, isKnown := l.reacts[at]; !isKnown {
		l.reacts[at] = canReact(l.Sys, at)
	}
	return !l.reacts[at]
}

// canReact reports whether known local transitions lead the receiver of a message to a state in which its delivery has an effect.
func canReact(sys global.System, at reception) bool {
	states := sys.Agents[sys.Receivers[at.message]].States
	isSeen := map[uint32]bool{at.state: true}
	todo := []uint32{at.state}
	follow := func(_ uint32, moves []local.Transition) {
		for _, tr := range moves {
			if !isSeen[tr.Next] {
				isSeen[tr.Next] = true
				todo = append(todo, tr.Next)
			}
		}
	}
	for len(todo) > 0 {
		state := todo[0]
		todo = todo[1:]
		moves, _ := sys.Known(state, at.message)
		if slices.ContainsFunc(moves, func(tr local.Transition) bool { return tr.Kind == model.Deliver && !tr.IsIdle(state) }) {
			return true
		}
		follow(0, states[state].Own)
		states[state].Received(follow)
	}
	return false
}
