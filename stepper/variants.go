package stepper

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/clone"
	"github.com/caulk-go/caulk/model"
)

// Messages with equal envelopes are one message for a search. As plain Go, their originals can differ, and a bag or a set can
// deliver any of these variants next.

// mergeEqual returns a sorted network with only the first of equal messages, which keeps the originals of the others. It modifies its argument.
func mergeEqual(network []posted) []posted {
	distinct := network[:0]
	for _, m := range network {
		if len(distinct) == 0 || !equalPosted(distinct[len(distinct)-1], m) {
			distinct = append(distinct, m)
			continue
		}
		first := &distinct[len(distinct)-1]
		if m.original != nil && !clone.AreAlike(first.original, m.original) && !containsAlike(first.merged, m.original) {
			first.merged = append(slices.Clip(first.merged), m.original)
		}
	}
	return distinct
}

func containsAlike(originals []any, original any) bool {
	return slices.ContainsFunc(originals, func(other any) bool { return clone.AreAlike(other, original) })
}

// otherVariants returns the state once for each further variant of a message on a bag or a set. That variant has changed places with
// the first, which is the one that a move takes.
func (st State) otherVariants(e call.Envelope) (states []State) {
	at := st.indexOf(e)
	first := st.network[at]
	withFirst := func(original any) []posted {
		other := st
		other.network = slices.Clone(st.network)
		other.network[at].original = original
		states = append(states, other)
		return other.network
	}
	for i, original := range first.merged {
		network := withFirst(original)
		network[at].merged = slices.Clone(first.merged)
		network[at].merged[i] = first.original
	}
	seen := []any{first.original}
	for i := at + 1; i < len(st.network) && equalPosted(first, st.network[i]); i++ {
		if original := st.network[i].original; !containsAlike(seen, original) {
			seen = append(seen, original)
			network := withFirst(original)
			network[i].original = first.original
		}
	}
	return states
}

// messageMoves is agentMoves for all variants of a message.
func (s mover) messageMoves(k model.MoveKind, id model.ID, m *call.Envelope) ([]Choice, error) {
	all, err := s.agentMoves(k, id, m)
	if err != nil || s.plain == nil || s.sys.Network.Ordered() {
		return all, err
	}
	for i, st := range s.st.otherVariants(*m) {
		choices, err := mover{s.Stepper, st, s.busy}.agentMoves(k, id, m)
		if err != nil {
			return nil, err
		}
		for _, c := range choices {
			c.Body += fmt.Sprintf(" (variant %d)", i+2)
			all = append(all, c)
		}
	}
	return all, nil
}
