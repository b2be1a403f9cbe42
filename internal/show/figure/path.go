package figure

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/model"
)

const (
	maxFields = 4   // in a cell, unless the property depends on more
	maxMoves  = 200 // of a longer path, only the end is drawn
)

// OfPath returns the picture of a story, with a box for each state. The caller sets the Caption.
func OfPath(s *story.Story) Figure {
	f := Figure{Name: PathName, Legend: "A box is one state, with a cell for each agent. Yellow: changed by the move."}
	if s.Start == nil && len(s.Steps) == 0 {
		return f
	}
	first := max(0, len(s.Steps)-maxMoves)
	shown := shownFields(s, first)
	for n, states := range s.States() {
		if n > first {
			f.Arrows = append(f.Arrows, arrowOf(s.Step(n), n, n-first))
		}
		if n >= first {
			f.Boxes = append(f.Boxes, boxOf(s, n, states, shown))
		}
	}
	if f.has(Fault) {
		f.Legend += " Orange: a fault."
	}
	if first > 0 {
		f.Legend += fmt.Sprintf(" The first %d moves are left out.", first)
	}
	if s.End.Property == "" {
		return f
	}
	f.Legend += " Red: the violation."
	last := len(f.Arrows) - 1
	switch {
	case s.LoopFrom != nil && *s.LoopFrom >= first:
		f.closeLoop(*s.LoopFrom-first, *s.LoopFrom)
	case last >= 0 && s.End.Kind == model.KindStep.String():
		f.Arrows[last].Style = Wrong
	default:
		f.Boxes[last+1].IsWrong = true
	}
	return f
}

// closeLoop marks the moves from a box, which is the state after some moves. The last state keeps its own box,
// because counters can have grown in the loop.
func (f *Figure) closeLoop(box, moves int) {
	for i := box; i < len(f.Arrows); i++ {
		f.Arrows[i].Style = Marked
	}
	f.Boxes[box].Title += ", loop begins"
	last := &f.Boxes[len(f.Boxes)-1]
	last.Title += ", loop ends"
	last.IsWrong = true
	f.Legend += fmt.Sprintf(" Blue: the loop. The moves from %d on repeat for ever.", moves+1)
}

// arrowOf returns the arrow of move n, which leads to a box.
func arrowOf(l story.Step, n, box int) Arrow {
	text := fmt.Sprintf("%d. %s: %s", n, l.Who, l.What)
	if l.Sent > 0 && l.Sent < n-1 {
		text += fmt.Sprintf(" (sent in move %d)", l.Sent)
	}
	a := Arrow{From: box - 1, To: box, Lines: append([]string{text}, l.Changes...)}
	if l.Fault {
		a.Style = Fault
	}
	return a
}

// shownFields returns the fields in the cells of each agent: those that explain the violation, and then those
// that have changed last.
func shownFields(s *story.Story, first int) map[model.ID][]string {
	essential := map[string][]string{}
	for _, step := range s.Steps[first:] {
		if len(step.Essential) > 0 && step.Agent > 0 {
			t := s.Agents[step.Agent-1].Type
			essential[t] = slices.Compact(slices.Sorted(slices.Values(slices.Concat(essential[t], step.Essential))))
		}
	}
	shown := map[model.ID][]string{}
	for i, a := range s.Agents {
		shown[model.ID(i+1)] = slices.Clone(essential[a.Type])
	}
	for _, step := range slices.Backward(s.Steps[first:]) {
		u, _ := step.Update(step.Agent)
		for _, f := range u.Fields {
			if len(shown[u.Agent]) < maxFields && !slices.Contains(shown[u.Agent], f.Name) {
				shown[u.Agent] = append(shown[u.Agent], f.Name)
			}
		}
	}
	return shown
}

// boxOf returns the box of the states after n moves.
func boxOf(s *story.Story, n int, states []story.Local, shown map[model.ID][]string) Box {
	b, step := Box{Name: fmt.Sprintf("s%d", n), Title: "start"}, s.Step(n)
	if n > 0 {
		b.Title = fmt.Sprintf("after %d", n)
	}
	switch {
	case s.Start == nil: // the story knows only the labels
		b.Cells = []Cell{{Name: "all agents", Lines: []string{step.State}}}
		return b
	case step.Panics && step.Agent > 0:
		b.Cells = []Cell{{Name: s.Agents[step.Agent-1].Name, Lines: []string{"panics"}, IsChanged: true}}
		return b
	}
	for i, a := range s.Agents {
		id := model.ID(i + 1)
		_, isUpdated := step.Update(id)
		c, local := Cell{Name: a.Name, IsChanged: n > 0 && isUpdated}, states[id]
		if text := cmp.Or(local.Outage, local.Label); text != "" {
			c.Lines = append(c.Lines, text)
		}
		for _, name := range shown[id] {
			if i := slices.IndexFunc(local.Fields, func(f story.Field) bool { return f.Name == name }); i >= 0 {
				c.Lines = append(c.Lines, fieldText(local.Fields[i], a.HasLabel))
			}
		}
		c.Lines = slices.Compact(c.Lines) // the label of a number is often the number
		b.Cells = append(b.Cells, c)
	}
	return b
}

// fieldText returns a line of a cell. Beside a label, which sums up the state, the type of a value says enough.
func fieldText(f story.Field, hasLabel bool) string {
	if name, _, _ := strings.Cut(f.Text, "{"); hasLabel && words.MatchString(name) {
		f.Text = name
	}
	return strings.TrimPrefix(f.Name+": "+f.Text, ": ")
}
