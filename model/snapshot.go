package model

import "fmt"

// Snapshot is a system state from which a search starts, such as a state of real nodes.
type Snapshot struct {
	Locals   []Local        // of the agents, in order of ID; none has crashed
	InFlight []Message[any] // on fifo and tcp, each queue in its order
	Memory   any            // the state of the observer, if there is one
	From     string         // the value of the flag --from; empty if the algorithm itself sets the snapshot
}

// checkSnapshot returns an error of one line if the snapshot does not fit the system.
func (s *System) checkSnapshot() error {
	if s.Snapshot == nil {
		return nil
	}
	if len(s.OtherStarts) > 0 {
		return fmt.Errorf("a system with a Snapshot cannot have OtherStarts, but it has %d", len(s.OtherStarts))
	}
	if got, want := len(s.Snapshot.Locals), len(s.Agents); got != want {
		return fmt.Errorf("the snapshot has %d agents, and the system %d", got, want)
	}
	for _, m := range s.Snapshot.InFlight {
		for _, id := range []ID{m.From, m.To} {
			if err := s.Has(id); err != nil {
				return fmt.Errorf("in the snapshot, a message from %d to %d is in flight: %w", m.From, m.To, err)
			}
		}
	}
	return nil
}
