// Package replay follows written paths for the tests of the corpus.
package replay

import (
	"errors"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// Notation returns the move that a written step means in a state, or stepper.ErrNotPossible.
type Notation func(s *stepper.Stepper, state stepper.State, step string) (stepper.Choice, error)

// Follow takes the steps of a path until a property is violated. It returns the violations in that
// state, and the steps that it has not taken. It skips a step that is not possible, because a correct
// design sends other messages than the faulty one for which the path was written.
//
// A connection breaks at both ends at once, so a path needs no reconnects. Any other error, and a panic of a handler, ends the test.
func Follow(t testing.TB, sys model.System, steps []string, find Notation) (failures []stepper.Failure, untaken []string) {
	t.Helper()
	sys.MaxBehind = new(0)
	s, err := stepper.New(&sys, 0)
	if err != nil {
		t.Fatal(err)
	}
	state, err := s.Start()
	if err != nil {
		t.Fatal(err)
	}
	for i, step := range steps {
		step = strings.TrimSpace(step)
		choice, err := find(s, state, step)
		if errors.Is(err, stepper.ErrNotPossible) {
			untaken = append(untaken, step)
			continue
		}
		if err != nil {
			t.Fatalf("%s: %v", step, err)
		}
		if choice.Panic != nil {
			t.Fatalf("%s: %v", step, choice.Panic)
		}
		state = choice.Next
		failures = s.Failures(state)
		if len(failures) > 0 {
			return failures, append(untaken, steps[i+1:]...)
		}
	}
	return nil, untaken
}

// ByLabel is the notation in which a step is the label of a move.
func ByLabel(s *stepper.Stepper, state stepper.State, step string) (stepper.Choice, error) {
	choices, err := s.Moves(state)
	if err != nil {
		return stepper.Choice{}, err
	}
	return stepper.Find(choices, step, "")
}
