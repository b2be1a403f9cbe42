// Package arrange puts the moves of a path in the order that is easiest to follow.
//
// Independent moves of different agents can be made in any order. The search finds one order, but a
// report shows the most readable one. The criteria are, in this order:
//
//  1. Messages are delivered soon after they were sent: summed over all moves, the number of
//     messages in flight that the path delivers is minimal.
//  2. Faults happen late.
//  3. There are few switches. A move is not a switch if it delivers a message sent by the previous
//     move, or sent together with its message, or if it is another own move of the same agent.
//  4. The order is close to the original one.
//
// The moves of each agent keep their order, and so do the moves that change the observer. So the
// path leads to the same state, with the same number of moves.
package arrange

import (
	"maps"
	"math/bits"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/model"
)

// arrangement contains the moves of a path, and their dependencies.
type arrangement struct {
	agents []int
	faults uint64
	sender []int    // the move that sends the message of each move; beforeAll, or none
	needs  []uint64 // the set of moves that must come before
	memo   map[progress]int
}

// Senders that are not moves.
const (
	none      = -1
	beforeAll = -2 // the message is in flight at the start
)

// progress contains the moves made so far, and the last of them.
type progress struct {
	made uint64
	last int
}

// Longer or more complex paths keep their order.
const (
	mostArranged = 63      // moves
	mostProgress = 1 << 17 // number of partial orders
)

// Order returns the most readable order of a path's moves, as indexes, or nil if the path is too
// long. A barrier is an index that no move crosses.
func Order(s global.System, p global.Path, barriers ...int) []int {
	n := len(p.Moves)
	if n > mostArranged {
		return nil
	}
	a := &arrangement{memo: map[progress]int{}}
	sent := map[int][]int{} // the moves that have sent the copies in flight, by message
	for _, m := range s.InFlight(p.Start) {
		sent[int(m)] = append(sent[int(m)], beforeAll)
	}
	last := make([]uint64, len(s.Agents)) // by agent, its last move
	at, noticed, broken := p.Start, uint64(0), uint64(0)
	for i, m := range p.Moves {
		sender, needs := none, uint64(0)
		if copies := sent[m.Message]; m.Message >= 0 && len(copies) > 0 {
			sender = copies[0]
			if m.Fate.Takes() {
				sent[m.Message] = copies[1:]
			}
		}
		if sender >= 0 {
			needs |= 1 << sender
		}
		needs |= last[m.Agent]
		last[m.Agent] = 1 << i
		after := s.After(at, m)
		if s.Observer != nil && at.Component(s.ObserverAt()) != after.Component(s.ObserverAt()) {
			needs |= noticed
			noticed = 1 << i
		}
		needs |= broken
		if s.Model.Network == model.TCP && m.Fate >= engine.Breaks || global.EnvironmentOf(s).IsBarrier(m) { // what it does depends on all moves
			needs, broken = 1<<i-1, 1<<i
		}
		maps.DeleteFunc(sent, func(message int, _ []int) bool {
			e := &s.Messages[message]
			return !s.Connections.HasQueue(e.Queue) && s.Loses(m.Agent, m.Message, &m.Transition, e.From, e.To)
		})
		for _, b := range barriers {
			if i >= b {
				needs |= 1<<b - 1
			}
		}
		for _, message := range m.Sent {
			sent[int(message)] = append(sent[int(message)], i)
		}
		if m.Fault {
			a.faults |= 1 << i
		}
		if m.Fate == engine.Doubles {
			sent[m.Message] = append(sent[m.Message], i)
		}
		forgetLost(s, sent, after)
		a.agents, a.sender, a.needs = append(a.agents, m.Agent), append(a.sender, sender), append(a.needs, needs)
		at = after
	}
	return a.order()
}

// forgetLost removes the senders of the messages that the environment has lost.
func forgetLost(s global.System, sent map[int][]int, at global.State) {
	if s.Env == nil || !s.Env.Loses {
		return
	}
	inFlight := s.InFlight(at)
	maps.DeleteFunc(sent, func(message int, _ []int) bool { return !slices.Contains(inFlight, uint32(message)) })
}

// order returns the order with the lowest cost. If there are several, it prefers the original
// order.
func (a *arrangement) order() []int {
	order := []int{}
	at := progress{last: none}
	for range a.agents {
		best, cost := none, 0
		for i := range a.agents {
			if next, step := a.next(at, i); step >= 0 {
				if c := step + a.rest(next); best < 0 || c < cost {
					best, cost = i, c
				}
			}
		}
		if len(a.memo) > mostProgress {
			return nil
		}
		order = append(order, best)
		at, _ = a.next(at, best)
	}
	return order
}

// rest returns the minimum cost of the remaining moves.
func (a *arrangement) rest(at progress) int {
	cost, known := a.memo[at]
	if known || bits.OnesCount64(at.made) == len(a.agents) || len(a.memo) > mostProgress {
		return cost
	}
	cost = -1
	for i := range a.agents {
		if next, step := a.next(at, i); step >= 0 {
			if c := step + a.rest(next); cost < 0 || c < cost {
				cost = c
			}
		}
	}
	a.memo[at] = cost
	return cost
}

// next makes a move, and returns its cost, or -1 if it is not yet possible.
func (a *arrangement) next(at progress, i int) (progress, int) {
	if at.made>>i&1 != 0 || a.needs[i]&^at.made != 0 {
		return at, -1
	}
	const (
		early   = mostArranged + 1   // for each move after a fault; more than the cost of all switches
		message = 64 * early * early // more than the cost of all faults
	)
	cost := 0
	if a.faults>>i&1 != 0 {
		cost = early * (len(a.agents) - bits.OnesCount64(at.made))
	}
	if sender := a.sender[i]; at.last >= 0 && sender != at.last && (sender == none && a.agents[i] != a.agents[at.last] || sender != none && sender != a.sender[at.last]) {
		cost++
	}
	made := at.made | 1<<i
	for k, sender := range a.sender {
		if made>>k&1 == 0 && (sender == beforeAll || sender >= 0 && made>>sender&1 != 0) {
			cost += message
		}
	}
	return progress{made, i}, cost
}
