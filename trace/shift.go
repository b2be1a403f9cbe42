package trace

import (
	"slices"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// This file contains the loops in which values of type model.Counter grow.

// growth returns how the counters grow in the moves from a state on. ok is false if they do not.
func (o *Outcome) growth(from int) (g call.Growth, ok bool) {
	return call.GrowthOf(o.countersIn(from), o.countersIn(len(o.Made)))
}

// countersIn returns the counters after a number of moves, except those of crashed agents and of messages to them.
func (o *Outcome) countersIn(n int) (counters []int) {
	stepper.MapCounters(o.Stepper, o.Stepper.WithoutUndeliverable(o.State(n)), func(counter int) int {
		counters = append(counters, counter)
		return counter
	})
	return counters
}

// farRound is a round of a loop in which the counters are beyond any bound that a model sets.
const farRound = 1_000_000

// repeatsShifted reports whether later rounds of a loop go through the same states with larger counters, and the property
// sees no difference. It cannot try all rounds. Nor can it tell whether they are fair, if the system has its own classes.
func (o *Outcome) repeatsShifted(p model.Property, from int, growth call.Growth) (bool, error) {
	if len(o.Stepper.System().Fairness) > 0 {
		return false, nil
	}
	for _, round := range []int{1, 2, 3, 4, farRound} {
		for n := from; n < len(o.Made); n++ {
			if repeats, err := o.repeatsMove(p, n, growth.Times(round)); !repeats {
				return false, err
			}
		}
	}
	return true, nil
}

// repeatsMove reports whether the move after n others is also possible with larger counters.
func (o *Outcome) repeatsMove(p model.Property, n int, growth call.Growth) (bool, error) {
	s := o.Stepper
	at := stepper.MapCounters(s, o.State(n), growth.Apply)
	next := stepper.MapCounters(s, o.State(n+1), growth.Apply)
	applies, holds, err := s.Satisfies(o.State(n), p.Name)
	if err != nil {
		return false, err
	}
	appliesLater, holdsLater, err := s.Satisfies(at, p.Name)
	if err != nil || applies != appliesLater || holds != holdsLater {
		return false, err
	}
	isWithin, err := s.Within(at)
	if !isWithin {
		return false, err
	}
	choices, err := s.Moves(o.State(n))
	if err != nil {
		return false, err
	}
	later, err := s.Moves(at)
	return len(later) == len(choices) && slices.ContainsFunc(later, func(c stepper.Choice) bool { return c.Next.Equal(next) }), err
}

// isOutgrown reports whether a class is that of a message with a counter that grows in a loop. Such a message is not in
// flight for ever: a later round begins without it.
func (o *Outcome) isOutgrown(class engine.FairnessClass, from int) bool {
	message, isMessage := class.Name.(call.Envelope)
	growth, grows := o.growth(from)
	if !isMessage || !grows {
		return false
	}
	later := stepper.MapCounters(o.Stepper, o.State(from), growth.Times(farRound).Apply)
	return !slices.Contains(later.Envelopes(), message)
}
