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
		if c.Move.Kind == model.Reconnect && c.Move.To == steps[0].To && comesFirst(s, at, c.Move, choices, steps) {
			return c, nil
		}
	}
	return stepper.Find(choices, steps[0].Label, steps[0].Body)
}

// comesFirst reports whether a reconnect must precede some steps. One notice stands for two breaks
// if too few are left, unless the connection between them delivers a message.
func comesFirst(s *stepper.Stepper, at stepper.State, reconnect model.Move, choices []stepper.Choice, steps []trace.Step) bool {
	if reconnect.Body == any(connection.Leave) {
		return !isAwaited(reconnect, choices, steps)
	}
	notice, err := stepper.Find(choices, steps[0].Label, "")
	if err != nil || notice.Move.Kind != model.Notice || notice.Move.From != reconnect.From || notice.Panic != nil {
		return false
	}
	notices := 0
	for _, step := range steps {
		if step.From != reconnect.From || step.To != reconnect.To {
			continue
		}
		if step.Move != model.Notice.String() {
			break
		}
		notices++
	}
	later, _ := s.Moves(notice.Next) // an error comes again with the next step
	return notices < len(at.Connections(reconnect.To, reconnect.From))-1 && !isAwaited(reconnect, later, steps)
}

// isAwaited reports whether the next delivery on the link of a reconnect is among some moves.
func isAwaited(reconnect model.Move, choices []stepper.Choice, steps []trace.Step) bool {
	next := slices.IndexFunc(steps, func(s trace.Step) bool {
		return s.Move == model.Deliver.String() && s.From == reconnect.From && s.To == reconnect.To
	})
	return next >= 0 && slices.ContainsFunc(choices, func(c stepper.Choice) bool {
		return c.Move.Kind == model.Deliver && c.Move.From == reconnect.From && c.Move.To == reconnect.To && c.Body == steps[next].Body
	})
}
