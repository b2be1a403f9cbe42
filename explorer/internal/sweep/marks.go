package sweep

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/symbolic"
	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/model"
)

// A mark is something that the result must tell if a step happens: a failure, or evidence. The closed table cannot tell that, because
// it has steps that never happen. No reduction loses a mark or moves it to another step, until a step with it has happened.
// It has one of three parts.
type mark struct {
	ending   Ending
	property string

	activity search.Activity

	change change
}

// change is that of an agent from one local state to another.
type change struct {
	agent    int
	from, to uint32
}

// marks numbers marks.
type marks struct {
	all       []mark
	isReached []bool
	numbers   map[mark]uint32
}

func newMarks() *marks { return &marks{numbers: map[mark]uint32{}} }

func (m *marks) numberOf(x mark) uint32 {
	n, isKnown := m.numbers[x]
	if !isKnown {
		n = uint32(len(m.all))
		m.all = append(m.all, x)
		m.isReached = append(m.isReached, false)
		m.numbers[x] = n
	}
	return n
}

func (w *sweep) addMark(s *step, x mark) {
	s.marks = w.of(append([]uint32{w.marks.numberOf(x)}, w.items[s.marks]...)...)
}

// marksOfAction returns the marks of a transition that is a timer, or any action if the options want the activities.
func (w *sweep) marksOfAction(agent int, tr local.Transition) list {
	if tr.Kind != model.Act {
		return 0
	}
	isItsTimer := func(a model.NodeAction) bool { return a.Name == tr.Action && a.Kind == model.Timer }
	hasTimer := func(n model.Node) bool { return slices.ContainsFunc(n.Actions(), isItsTimer) } // peers share their timers by name
	if !w.options.WantsActivities && !slices.ContainsFunc(w.Sys.Model.Agents, hasTimer) {
		return 0
	}
	return w.of(w.marks.numberOf(mark{activity: search.Activity{Agent: model.ID(agent + 1), Action: tr.Action}}))
}

// markSendings marks the steps with the kinds of their messages, if the options want the activities.
func (w *sweep) markSendings() {
	if !w.options.WantsActivities {
		return
	}
	marksOf := w.mapper(func(number uint32) uint32 {
		m := &w.Sys.Messages[number]
		return w.marks.numberOf(mark{activity: search.Activity{Agent: m.From, To: m.To, Kind: model.MessageKind(w.Sys.Caller.Body(m.Body))}})
	})
	w.update(func(s *step) {
		if s.sends != 0 {
			ofSends := marksOf(s.sends)
			s.marks = w.of(slices.Concat(w.items[s.marks], w.items[ofSends])...)
		}
	})
}

// markFirstChanges marks the steps that can be the first to change an agent. One of them is the evidence that an EachChange has had
// something to check.
func (w *sweep) markFirstChanges() {
	if !w.hasChangeProperty() {
		return
	}
	for a, steps := range w.steps {
		id := model.ID(a + 1)
		var unchanged []uint32 // a restart can lead to another state with the same value
		for _, f := range w.starts {
			if !slices.Contains(unchanged, f.Agents[a]) {
				unchanged = append(unchanged, f.Agents[a])
			}
		}
		for n := 0; n < len(unchanged); n++ {
			w.spend(len(steps))
			for i := range steps {
				s := &steps[i]
				switch {
				case s.from != unchanged[n] || w.isFailure(a, s.to):
				case !w.Sys.Caller.IsSameState(id, w.Sys.Value(a, s.from), w.Sys.Value(a, s.to)):
					w.addMark(s, mark{change: change{a, s.from, s.to}})
				case !slices.Contains(unchanged, s.to):
					unchanged = append(unchanged, s.to)
				}
			}
		}
	}
}

// isFailure reports whether a state is the one after a failure.
func (t *table) isFailure(agent int, state uint32) bool { return int(state) == len(t.class[agent])-1 }

// reach records that a step with some marks has happened. A failure ends the sweep.
func (w *sweep) reach(marks list) {
	for _, n := range w.items[marks] {
		m := w.marks.all[n]
		switch {
		case w.marks.isReached[n]:
		case m.ending != Unfinished:
			w.end(m.ending, m.property)
		case m.activity.Action != "":
			action := &local.Effect{Kind: model.Act, Action: m.activity.Action}
			w.NoteMove(global.Move{Agent: int(m.activity.Agent - 1), Message: -1, Transition: local.Transition{Effect: action}})
		case m.change.from != m.change.to:
			w.evaluateChange(m.change)
		}
		w.marks.isReached[n] = true
	}
}

// evaluateChange leaves the evidence of a change. An EachChange reads of the other agents only that they stay as they are.
func (w *sweep) evaluateChange(c change) {
	before, after := w.starts[0].Clone(), w.starts[0].Clone()
	before.Agents[c.agent], after.Agents[c.agent] = c.from, c.to
	for i := range w.Checker.Properties {
		if w.Checker.Properties[i].ByMove() {
			w.Checker.EvaluateGiven(i, false, &before, &after)
			symbolic.StopAt(w.Checker.Err)
		}
	}
}

func (w *sweep) dropReachedMarks() {
	unreached := w.remover(func(n uint32) bool { return w.marks.isReached[n] })
	w.update(func(s *step) { s.marks = unreached(s.marks) })
}

// activities returns Result.Activities.
func (w *sweep) activities() map[search.Activity]bool {
	if !w.options.WantsActivities {
		return nil
	}
	seen := map[search.Activity]bool{}
	for _, f := range w.starts {
		maps.Copy(seen, w.ActivitiesOf(global.Path{Start: f}))
	}
	for n, m := range w.marks.all {
		if w.marks.isReached[n] && m.activity != (search.Activity{}) {
			m.activity.Action = version.SeenAction(m.activity.Action) // as in search.Search.Activities
			seen[m.activity] = true
		}
	}
	return seen
}
