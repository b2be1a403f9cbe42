package runner

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/caulk-go/caulk/model"
)

// Faults are injected into the messages to other agents, with every transport. The zero value
// injects none.
type Faults struct {
	// Drop is the probability that a transmission of a message fails. As in TCP, the message is
	// sent again after a round trip. After four failures, it is lost.
	Drop float64

	Duplicate float64 // the probability that a message is sent twice

	// DelayMin and DelayMax are the minimum and maximum duration of a transmission. Unless Reorder
	// is set, messages to an agent stay in order, so a late message delays later ones.
	DelayMin, DelayMax time.Duration
	Reorder            bool

	Partitions []Partition
	Epoch      time.Time // the start of the times in Partitions
	Seed       uint64    // for all random choices, including the durations of timers
}

// Partition is a period in which messages between agents of different groups are lost.
// It does not affect agents that are in no group.
type Partition struct {
	Groups   [][]model.ID
	From, To time.Duration // since Epoch; To is excluded
}

// check returns an error if the faults are invalid, or the system does not permit them.
func (f *Faults) check(sys *model.System) error {
	switch {
	case !(f.Drop >= 0 && f.Drop <= 1):
		return fmt.Errorf("drop: %v is not a probability between 0 and 1", f.Drop)
	case !(f.Duplicate >= 0 && f.Duplicate <= 1):
		return fmt.Errorf("duplicate: %v is not a probability between 0 and 1", f.Duplicate)
	case f.DelayMin < 0 || f.DelayMax < f.DelayMin:
		return fmt.Errorf("invalid delay: %s to %s", f.DelayMin, f.DelayMax)
	case f.Duplicate > 0 && sys.Network.Ordered():
		return fmt.Errorf("messages are not duplicated on a %s network", sys.Network)
	case f.Reorder && sys.Network.Ordered():
		return fmt.Errorf("messages stay in order on a %s network", sys.Network)
	}
	for _, p := range f.Partitions {
		for _, id := range slices.Concat(p.Groups...) {
			if err := sys.Has(id); err != nil {
				return fmt.Errorf("a partition of agent %d: %w", id, err)
			}
		}
		if p.To <= p.From || p.From < 0 {
			return fmt.Errorf("invalid partition: from %s to %s", p.From, p.To)
		}
	}
	return nil
}

// isCut reports whether a partition separates two agents at a time.
func (f *Faults) isCut(a, b model.ID, now time.Time) bool {
	return slices.ContainsFunc(f.Partitions, func(p Partition) bool { return p.separates(a, b, now.Sub(f.Epoch)) })
}

// separates reports whether messages between two agents are lost at a time.
func (p *Partition) separates(a, b model.ID, at time.Duration) bool {
	if at < p.From || at >= p.To {
		return false
	}
	group := func(id model.ID) int {
		return slices.IndexFunc(p.Groups, func(g []model.ID) bool { return slices.Contains(g, id) })
	}
	ga, gb := group(a), group(b)
	return ga >= 0 && gb >= 0 && ga != gb
}

// isCutOf reports whether a search of a system tries a cut of exactly the same links.
func (p *Partition) isCutOf(sys *model.System) bool {
	agents := sys.Population()
	return slices.ContainsFunc(sys.AllCuts(), func(c model.Cut) bool {
		for _, from := range agents {
			differs := func(to model.ID) bool { return c.Severs(from, to) != p.separates(from, to, p.From) }
			if slices.ContainsFunc(agents, differs) {
				return false
			}
		}
		return true
	})
}

// Injected counts the faults that were injected.
type Injected struct {
	Dropped     int `json:"dropped"` // transmissions
	Duplicated  int `json:"duplicated"`
	Delayed     int `json:"delayed"`
	Partitioned int `json:"partitioned"` // messages lost to a partition
}

// injector decides when to send the copies of each message to one agent.
type injector struct {
	*Faults
	from, to model.ID
	random   *rand.Rand
	last     time.Time // the time of the last copy
	injected Injected
}

func newInjector(c *Config, to model.ID) injector {
	random := rand.New(rand.NewPCG(c.Faults.Seed, uint64(c.Self)<<32|uint64(to)))
	return injector{Faults: &c.Faults, from: c.Self, to: to, random: random}
}

// copies returns the times at which the copies of a message are sent; none if it is lost.
func (f *injector) copies(now time.Time) []time.Time {
	if f.isCut(f.from, f.to, now) {
		f.injected.Partitioned++
		return nil
	}
	for failures := 0; f.Drop > 0 && f.random.Float64() < f.Drop; now = now.Add(f.roundTrip()) {
		f.injected.Dropped++
		if failures++; failures == transmissions {
			return nil
		}
	}
	copies := []time.Time{f.due(now)}
	if f.Duplicate > 0 && f.random.Float64() < f.Duplicate {
		f.injected.Duplicated++
		copies = append(copies, f.due(now))
	}
	return copies
}

// due returns when a copy is sent.
func (f *injector) due(now time.Time) time.Time {
	at := now
	if f.DelayMax > 0 {
		f.injected.Delayed++
		at = at.Add(f.DelayMin + time.Duration(f.random.Int64N(int64(f.DelayMax-f.DelayMin)+1)))
	}
	if !f.Reorder && at.Before(f.last) {
		return f.last
	}
	f.last = at
	return at
}

// transmissions is the maximum number of transmissions of a message.
const transmissions = 4

// roundTrip is the time after which a failed transmission is noticed.
func (f *injector) roundTrip() time.Duration { return max(2*f.DelayMax, time.Millisecond) }
