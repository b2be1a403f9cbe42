package global

import "iter"

// Made is a set of the local transitions that a search has made. The table of local transitions has more: it also contains those
// that a budget, a countdown or an assumption has prevented. A nil Made records nothing.
type Made []map[madeMove]struct{} // by agent

type madeMove struct {
	from uint32
	move Move
}

// NewMade returns an empty set for a number of agents.
func NewMade(agents int) Made {
	made := make(Made, agents)
	for a := range made {
		made[a] = map[madeMove]struct{}{}
	}
	return made
}

// Add records a move of a state, unless its agent neither changes nor sends anything.
func (made Made) Add(f *State, m Move) {
	if made == nil {
		return
	}
	if from := f.Agents[m.Agent]; m.Next != from || len(m.Sent) > 0 {
		made[m.Agent][madeMove{from, m}] = struct{}{}
	}
}

// Of returns the moves of an agent, each with the local state before it, in no defined order.
func (made Made) Of(agent int) iter.Seq2[uint32, Move] {
	return func(yield func(uint32, Move) bool) {
		for m := range made[agent] { //tidy:unordered as documented
			if !yield(m.from, m.move) {
				return
			}
		}
	}
}
