package figure

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

const (
	maxFields = 4   // in a cell, unless the property depends on more
	maxMoves  = 200 // of a longer path, only the end is drawn
)

// OfReplay returns the picture of a replayed path, with a box for each state. property is the one that the path
// violates, or "". If loopFrom is not nil, the moves from this index repeat for ever. The caller sets the Caption.
func OfReplay(sys *model.System, o trace.Outcome, property string, loopFrom *int) Figure {
	f := Figure{Name: PathName, Legend: "A box is one state, with a cell for each agent. Yellow: changed by the move."}
	if o.Start.IsZero() {
		return f
	}
	lines := walk.Of(sys, o.Stepper, o.Start, o.Made).Explaining(property).Lines(sys, nil)
	first := max(0, len(lines)-maxMoves)
	shown := shownFields(sys, o, lines, first)
	for n := first; n <= len(lines); n++ {
		if n > first {
			f.Arrows = append(f.Arrows, arrowOf(lines[n-1], n, n-first))
		}
		f.Boxes = append(f.Boxes, boxOf(sys, o, n, shown))
	}
	if f.has(Fault) {
		f.Legend += " Orange: a fault."
	}
	if first > 0 {
		f.Legend += fmt.Sprintf(" The first %d moves are left out.", first)
	}
	if property == "" {
		return f
	}
	f.Legend += " Red: the violation."
	isOfMoves := func(p model.Property) bool { return p.Name == property && p.Kind == model.KindStep }
	last := len(f.Arrows) - 1
	switch {
	case loopFrom != nil && *loopFrom >= first && *loopFrom < len(lines):
		f.closeLoop(*loopFrom-first, *loopFrom)
	case last >= 0 && slices.ContainsFunc(sys.AllProperties(), isOfMoves):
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
func arrowOf(l walk.Line, n, box int) Arrow {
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
func shownFields(sys *model.System, o trace.Outcome, lines []walk.Line, first int) map[model.ID][]string {
	essential := map[reflect.Type][]string{}
	for n := first; n < len(lines); n++ {
		if len(lines[n].Essential) > 0 {
			t := sys.Node(o.Made[n].Move.To).StateType()
			essential[t] = slices.Compact(slices.Sorted(slices.Values(slices.Concat(essential[t], lines[n].Essential))))
		}
	}
	shown := map[model.ID][]string{}
	for _, id := range sys.Population() {
		shown[id] = slices.Clone(essential[sys.Node(id).StateType()])
	}
	for n := len(lines); n > first; n-- {
		id := o.Made[n-1].Move.To
		if o.State(n).IsZero() || sys.Has(id) != nil {
			continue
		}
		before := canonical.Brief(o.Stepper.Present(o.State(n-1), id))
		for _, f := range canonical.Brief(o.Stepper.Present(o.State(n), id)) {
			if len(shown[id]) < maxFields && !slices.Contains(before, f) && !slices.Contains(shown[id], f.Name) {
				shown[id] = append(shown[id], f.Name)
			}
		}
	}
	return shown
}

// boxOf returns the box of the state after n moves.
func boxOf(sys *model.System, o trace.Outcome, n int, shown map[model.ID][]string) Box {
	b := Box{Name: fmt.Sprintf("s%d", n), Title: "start"}
	if n > 0 {
		b.Title = fmt.Sprintf("after %d", n)
	}
	at := o.State(n)
	if at.IsZero() {
		b.Cells = []Cell{{Name: sys.NameOf(o.Made[n-1].Move.To), Lines: []string{"panics"}, IsChanged: true}}
		return b
	}
	for _, id := range sys.Population() {
		node, local := sys.Node(id), o.Stepper.Local(at, id)
		c := Cell{Name: sys.NameOf(id), IsChanged: n > 0 && o.State(n-1).Local(id) != at.Local(id)}
		if text := cmp.Or(outage(local), labelOf(node, local.State)); text != "" {
			c.Lines = append(c.Lines, text)
		}
		fields := canonical.Brief(o.Stepper.Present(at, id))
		for _, name := range shown[id] {
			if i := slices.IndexFunc(fields, func(f canonical.Field) bool { return f.Name == name }); i >= 0 {
				c.Lines = append(c.Lines, fieldText(fields[i], node.CanLabel()))
			}
		}
		c.Lines = slices.Compact(c.Lines) // the label of a number is often the number
		b.Cells = append(b.Cells, c)
	}
	return b
}

// fieldText returns a line of a cell. Beside a label, which sums up the state, the type of a value says enough.
func fieldText(f canonical.Field, hasLabel bool) string {
	if name, _, _ := strings.Cut(f.Text, "{"); hasLabel && words.MatchString(name) {
		f.Text = name
	}
	return strings.TrimPrefix(f.Name+": "+f.Text, ": ")
}

// outage returns why an agent does not run, or "".
func outage(l model.Local) string {
	switch {
	case l.Crashed:
		return "crashed"
	case l.Down:
		return "down"
	}
	return ""
}

// labelOf returns an agent's own label, or "".
func labelOf(node model.Node, state any) (label string) {
	defer func() { _ = recover() }() // the search reports a panic of Label
	label, _ = node.Label(state)
	return strings.TrimSpace(label)
}
