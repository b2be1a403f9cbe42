package trace

import (
	"slices"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// This file contains the loops in which values of type model.Counter grow.

// growth returns by how much the least counter grows in the moves from a state on. It is 0 if that counter is not positive.
func (o *Outcome) growth(from int) int {
	_, first := stepper.Shifted(o.Stepper, o.Stepper.WithoutUndeliverable(o.State(from)), 0)
	_, last := stepper.Shifted(o.Stepper, o.Stepper.WithoutUndeliverable(o.State(len(o.Made))), 0)
	if first < 1 || last == call.NoCounter {
		return 0
	}
	return last - first
}

// farRound is a round of a loop in which the counters are beyond any bound that a model sets.
const farRound = 1_000_000

// repeatsShifted reports whether later rounds of a loop go through the same states with larger counters, and the property
// sees no difference. It cannot try all rounds. Nor can it tell whether they are fair, if the system has its own classes.
func (o *Outcome) repeatsShifted(p model.Property, from, growth int) (bool, error) {
	if len(o.Stepper.System().Fairness) > 0 {
		return false, nil
	}
	for _, round := range []int{1, 2, 3, 4, farRound} {
		for n := from; n < len(o.Made); n++ {
			if repeats, err := o.repeatsMove(p, n, round*growth); !repeats {
				return false, err
			}
		}
	}
	return true, nil
}

// repeatsMove reports whether the move after n others is also possible with larger counters.
func (o *Outcome) repeatsMove(p model.Property, n, by int) (bool, error) {
	s := o.Stepper
	at, _ := stepper.Shifted(s, o.State(n), by)
	next, _ := stepper.Shifted(s, o.State(n+1), by)
	applies, holds, err := s.Satisfies(o.State(n), p.Name)
	if err != nil {
		return false, err
	}
	appliesLater, holdsLater, err := s.Satisfies(at, p.Name)
	if err != nil || applies != appliesLater || holds != holdsLater {
		return false, err
	}
	choices, err := s.Moves(o.State(n))
	if err != nil {
		return false, err
	}
	later, err := s.Moves(at)
	return len(later) == len(choices) && slices.ContainsFunc(later, func(c stepper.Choice) bool { return c.Next.Equal(next) }), err
}

// isOutgrown reports whether a class is that of a message with a counter, in a loop that makes the counters grow. Such
// a message is not in flight for ever: in a later round, it would be below the least counter.
func (o *Outcome) isOutgrown(class model.FairnessClass, from int) bool {
	message, isMessage := class.Name.(call.Envelope)
	if !isMessage || o.growth(from) <= 0 {
		return false
	}
	later, _ := stepper.Shifted(o.Stepper, o.State(from), farRound)
	return !slices.Contains(later.Envelopes(), message)
}
