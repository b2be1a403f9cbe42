package model

import "slices"

// Stop restricts a property of infinite runs to the runs in which some moves happen only finitely often.
type Stop struct {
	// Name says so in the verdict: "nobody writes from some time on". It is empty if the restriction is no assumption
	// about the system, but a part of what the property means.
	Name string

	// Moves reports whether a move is one of them. It must be a pure function, and must not read the messages in flight.
	Moves func(m Move, before, after View) bool
}

// AssumingStop returns a property of infinite runs that must hold only on the fair runs in which some moves stop at some point. In TLA+, this is
// ◇□[¬A]_v ⇒ P. For example, replicas converge if the clients stop writing:
//
//	converges.AssumingStop("nobody writes from some time on", func(m model.Move) bool { return m.Action == "write" })
//
// moves must be a pure function. It is called for faults, too, and sees no Choice. The body of a Disconnect is a Break if no message is lost.
// The verdict names the assumption. If no fair run satisfies it, as when the action is Fair and always possible, the property is untested.
// A search with such a property cannot use shifts. A hunt suspects a stall of it only if the moves stop by themselves in its fair runs.
func (p Property) AssumingStop(name string, moves func(m Move) bool) Property {
	earlier := p.Stop
	p.Stop = &Stop{Name: name}
	if moves != nil && name != "" { // otherwise System.Check refuses it
		p.Stop.Moves = func(m Move, before, after View) bool { return moves(m) || earlier.Includes(m, before, after) }
	}
	if earlier != nil && earlier.Name != "" {
		p.Stop.Name = earlier.Name + ", and " + name
	}
	return p
}

// Includes is only for caulk's engine.
// It reports whether a move must stop. A nil Stop includes none.
func (s *Stop) Includes(m Move, before, after View) bool {
	if s == nil || m.Kind == Reconnect {
		return false
	}
	return s.Moves(m.seen(), before, after)
}

// AllProperties is only for caulk's engine.
// It returns the properties of the system, each followed by those that it implies: a refinement implies one for each fair
// step of its specification. The result can replace System.Properties, and is that list itself if nothing is implied.
func (s *System) AllProperties() []Property {
	if !slices.ContainsFunc(s.Properties, func(p Property) bool { return p.implied != nil }) {
		return s.Properties
	}
	var all []Property
	for _, p := range s.Properties {
		implied := p.implied
		p.implied = nil
		all = append(all, p)
		if implied != nil {
			for _, q := range implied(p) {
				q.ImpliedBy = p.Name
				all = append(all, q)
			}
		}
	}
	return all
}
