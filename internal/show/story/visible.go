package story

import (
	"slices"

	"github.com/caulk-go/caulk/model"
)

// IsHidden reports whether no agent and no observer can see a kind of move, by its name. A reader
// sees only the effects of such a move: a message arrives, or is lost with its connection.
func IsHidden(kind string) bool { return kind == model.Reconnect.String() }

// Visible returns the story without its hidden steps, and with the others numbered again. The result
// can share memory with the story. Nothing refers to a hidden step, which changes no state.
func (s *Story) Visible() *Story {
	if !slices.ContainsFunc(s.Steps, func(step Step) bool { return IsHidden(step.Kind) }) {
		return s
	}
	visible := *s
	visible.Steps, visible.Messages = []Step{}, slices.Clone(s.Messages)
	numbers := []int{0} // by the old number of a step
	for _, step := range s.Steps {
		if !IsHidden(step.Kind) {
			visible.Steps = append(visible.Steps, step)
		}
		numbers = append(numbers, len(visible.Steps))
	}
	renumber := func(references ...*int) {
		for _, n := range references {
			*n = numbers[*n]
		}
	}
	for i := range visible.Steps {
		step := &visible.Steps[i]
		renumber(&step.Sent, &step.Repeats, &step.Overtaken, &step.Broken)
	}
	for i := range visible.Messages {
		m := &visible.Messages[i]
		renumber(&m.Sent, &m.Copied, &m.Arrives, &m.Lost, &m.Gone, &m.Broken, &m.Held)
	}
	if s.LoopFrom != nil {
		visible.LoopFrom = new(numbers[min(*s.LoopFrom, len(s.Steps))])
	}
	return &visible
}
