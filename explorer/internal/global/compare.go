package global

import (
	"cmp"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// Compare compares system states by their values, not by the numbers of the search: first the
// agents' states in order of ID, then the network, the budgets, the environment and the observer.
func (s System) Compare(f, g State) int {
	for a := range f.Agents {
		if c := s.CompareStates(a, f.Agents[a], g.Agents[a]); c != 0 {
			return c
		}
	}
	x, y := slices.Clone(f.Net), slices.Clone(g.Net)
	sortByValue(s, x)
	sortByValue(s, y)
	if c := compareLists(s, x, y); c != 0 {
		return c
	}
	n := s.ObserverAt()
	if c := slices.Compare(f.Extra[:n], g.Extra[:n]); c != 0 {
		return c
	}
	if o := s.Observer; o != nil {
		if c := cmp.Compare(o.States[f.Extra[n]], o.States[g.Extra[n]]); c != 0 {
			return c
		}
	}
	return s.compareQueues(f, g)
}

// sortByValue sorts messages with CompareMessages.
func sortByValue(s System, net stateset.Network) {
	slices.SortFunc(net, func(x, y stateset.Copies) int { return s.CompareMessages(x.Message(), y.Message()) })
}

// compareLists compares two lists of messages lexicographically, as if each copy were an element. It changes them.
func compareLists(s System, x, y stateset.Network) int {
	for len(x) > 0 && len(y) > 0 {
		if c := s.CompareMessages(x[0].Message(), y[0].Message()); c != 0 {
			return c
		}
		common := min(x[0].Count(), y[0].Count())
		x, y = skip(x, common), skip(y, common)
	}
	return cmp.Compare(len(x), len(y))
}

// skip removes some copies of the first message of a list, in place.
func skip(list stateset.Network, copies int) stateset.Network {
	if list[0].Count() == copies {
		return list[1:]
	}
	list[0] = stateset.CopiesOf(list[0].Message(), list[0].Count()-copies)
	return list
}

// compareQueues compares the queues of two states, in order of sender and receiver.
func (s System) compareQueues(f, g State) int {
	order := make([]int, len(s.Queues))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(x, y int) int {
		p, q := &s.Queues[x], &s.Queues[y]
		return cmp.Or(cmp.Compare(p.From, q.From), cmp.Compare(p.To, q.To))
	})
	for _, q := range order {
		if c := compareLists(s, appendQueued(s, nil, f, q), appendQueued(s, nil, g, q)); c != 0 {
			return c
		}
	}
	return 0
}

// CompareMoves compares moves by kind and agent, and then by action, or by the message's sender and
// encoding, and last by choice.
func (s System) CompareMoves(x, y Move) int {
	order := cmp.Or(cmp.Compare(x.Kind, y.Kind), cmp.Compare(x.Agent, y.Agent), cmp.Compare(x.Action, y.Action))
	if order == 0 && x.Message >= 0 {
		order = s.CompareMessages(uint32(x.Message), uint32(y.Message))
	}
	return cmp.Or(order, cmp.Compare(x.Choice, y.Choice))
}
