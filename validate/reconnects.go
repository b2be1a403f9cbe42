package validate

import (
	"slices"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// withReconnects returns the steps of traces as a path in which each end of a connection notices a
// break by itself, however far it is behind. No trace shows when an agent without the method
// Disconnected takes its next connection. It does so before its first step that needs no more of
// the old one. The result is nil if a step is not possible.
func withReconnects(sys model.System, steps []trace.Step) (path []trace.Step) {
	sys.MaxBehind = new(len(steps))
	s, err := stepper.New(&sys, 0)
	if err != nil {
		return nil
	}
	at, err := s.Start()
	for err == nil && len(steps) > 0 {
		var next stepper.Choice
		next, err = nextMove(s, at, steps)
		if next.Move.Kind != model.Reconnect {
			steps = steps[1:]
		}
		if err == nil {
			path, at = append(path, trace.StepOf(s, next)), next.Next
		}
		if next.Panic != nil {
			break
		}
	}
	if err != nil {
		return nil
	}
	return path
}

// nextMove returns the move of the first of some steps, or a reconnect of its agent before it.
func nextMove(s *stepper.Stepper, at stepper.State, steps []trace.Step) (stepper.Choice, error) {
	choices, err := s.Moves(at)
	if err != nil {
		return stepper.Choice{}, err
	}
	for _, c := range choices {
		if c.Move.Body == any(connection.Leave) && c.Move.To == steps[0].To && !isAwaited(c.Move, choices, steps) {
			return c, nil
		}
	}
	return stepper.Find(choices, steps[0].Label, steps[0].Body)
}

// isAwaited reports whether the next delivery on the link of a reconnect is among the possible moves.
func isAwaited(reconnect model.Move, choices []stepper.Choice, steps []trace.Step) bool {
	next := slices.IndexFunc(steps, func(s trace.Step) bool {
		return s.Move == model.Deliver.String() && s.From == reconnect.From && s.To == reconnect.To
	})
	return next >= 0 && slices.ContainsFunc(choices, func(c stepper.Choice) bool {
		return c.Move.Kind == model.Deliver && c.Move.From == reconnect.From && c.Move.To == reconnect.To && c.Body == steps[next].Body
	})
}
