package advice

import (
	"hash/maphash"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
)

// partNames contains the parts of a system state, in the order of splitParts.
var partNames = [...]string{"agents", "messages in flight", "budgets", "cuts", "countdowns", "notices", "observer"}

// partHashes contains a hash for each part of a state. A collision only lowers a count.
type partHashes [len(partNames)]uint64

// splitParts returns the hashes of the parts of a state.
func splitParts(sys global.System, f *global.State, seed maphash.Seed) (hashes partHashes) {
	components := func(from, to int) (values []uint32) {
		for i := from; i < to; i++ {
			values = append(values, f.Component(i))
		}
		return values
	}
	messages := components(sys.QueuesAt(), sys.QueuesAt()+len(sys.Queues))
	for _, copies := range f.Net {
		messages = append(messages, copies.Message(), uint32(f.Net.Count(copies.Message())))
	}
	cutsAt := len(sys.Budgets)
	countdownsAt, noticesAt := cutsAt, cutsAt
	if sys.Env != nil {
		countdownsAt += sys.Env.Overlap()
		noticesAt += sys.Env.NoticesAt()
	}
	for i, values := range [][]uint32{
		f.Agents, messages, components(0, cutsAt), components(cutsAt, countdownsAt),
		components(countdownsAt, noticesAt), components(noticesAt, sys.ObserverAt()), components(sys.ObserverAt(), sys.QueuesAt()),
	} {
		var h maphash.Hash
		h.SetSeed(seed)
		for _, v := range values {
			maphash.WriteComparable(&h, v)
		}
		hashes[i] = h.Sum64()
	}
	return hashes
}

// Part is a part of the system states in the first levels of a search.
type Part struct {
	Name   string
	Values int     // that it has
	Factor float64 // by which there would be fewer states if those that differ only in this part were one
}

// Parts returns the parts that have several values.
func (c *Census) Parts() (parts []Part) {
	for i, name := range partNames {
		values, others := map[uint64]bool{}, map[partHashes]bool{}
		for _, hashes := range c.parts {
			values[hashes[i]] = true
			hashes[i] = 0
			others[hashes] = true
		}
		parts = append(parts, Part{name, len(values), float64(len(c.parts)) / float64(len(others))})
	}
	return slices.DeleteFunc(parts, func(p Part) bool { return p.Values < 2 })
}
