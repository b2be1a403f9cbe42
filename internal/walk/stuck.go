package walk

import (
	"slices"

	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// staysInLastState reports whether a story violates a property of some kind because its last state can last for ever.
func staysInLastState(kind model.PropertyKind, s *story.Story) bool {
	isRunWithoutLoop := kind.Liveness() && s.LoopFrom == nil
	return kind == model.KindAtEnd || isRunWithoutLoop
}

// stuck returns why the actions of the agents do not end the last state. It returns nil if a fair move must end it, as in
// a loop that is told without its beginning, or if user code fails.
func (w *walker) stuck() *story.Stuck {
	moves, err := w.stepper.Moves(w.end)
	if err != nil {
		return nil
	}
	moves = slices.DeleteFunc(moves, func(c stepper.Choice) bool { return c.Move.Kind.Fault() || c.Next.Equal(w.end) })
	if slices.ContainsFunc(moves, func(c stepper.Choice) bool { return c.Fair }) {
		return nil
	}
	stuck := &story.Stuck{}
	for _, id := range w.sys.Population() {
		var impossible, unfair []string
		for _, action := range w.sys.Node(id).Actions() {
			isIt := func(c stepper.Choice) bool {
				return c.Move.Kind == model.Act && c.Move.To == id && c.Move.Action == action.Name
			}
			name := model.Move{Kind: model.Act, Action: action.Name}.Does()
			if slices.ContainsFunc(moves, isIt) {
				unfair = append(unfair, name)
			} else {
				impossible = append(impossible, name+w.lacksTimeouts(action))
			}
		}
		if len(impossible) > 0 {
			stuck.Impossible = append(stuck.Impossible, story.Actions{Who: nameOf(w.sys, id), Names: impossible})
		}
		if len(unfair) > 0 {
			stuck.Unfair = append(stuck.Unfair, story.Actions{Who: nameOf(w.sys, id), Names: unfair})
		}
	}
	return stuck
}

// lacksTimeouts returns a clause for a timer if the budget of timeouts is spent, or "".
func (w *walker) lacksTimeouts(action model.NodeAction) string {
	left, isLimited := w.stepper.Left(w.end, model.Timeouts)
	if action.Kind == model.Timer && isLimited && left == 0 {
		return " (no timeout is left)"
	}
	return ""
}
