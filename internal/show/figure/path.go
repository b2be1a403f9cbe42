package figure

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/model"
)

// maxMoves limits the moves that are drawn. Of a longer path, only the end is.
const maxMoves = 200

// OfPath returns the picture of a story: a table with a row for each state, and columns for each agent. The caller sets the Caption.
func OfPath(s *story.Story) Figure {
	f := Figure{Name: PathName, Legend: "A row is one state. Yellow: changed by the move."}
	if s.Start == nil && len(s.Steps) == 0 {
		return f
	}
	first := max(0, len(s.Steps)-maxMoves)
	t := tableOf(s, first)
	missed := missedBySender(s)
	for n := first; n <= len(s.Steps); n++ {
		if n > first {
			a := t.arrow(n)
			a.Lines = append(a.Lines, missed[n]...)
			if fix := s.Step(n).FixText(); fix != "" { // last, so that no effect reads as a part of it
				a.Style = Fixed
				a.Lines = append(a.Lines, fix)
			}
			f.Arrows = append(f.Arrows, a)
		}
		f.Boxes = append(f.Boxes, t.box(n))
	}
	if len(missed[0]) > 0 {
		f.Note = "The start " + strings.Join(printable.Pack(printable.Commas(missed[0]), rowWidth, 2), " ")
	}
	if f.has(Fault) {
		f.Legend += " Orange: a fault, or a message that is a duplicate or was overtaken."
	}
	if f.has(Fixed) {
		f.Legend += " Green: the move that the fix changes."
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
	last := len(f.Boxes) - 1
	f.Boxes[last].IsWrong = true
	f.Arrows = append(f.Arrows, Arrow{From: last, To: box, Style: Marked, IsBack: true})
	f.Legend += fmt.Sprintf(" Blue: the loop. The moves from %d on repeat for ever.", moves+1)
}

// missedBySender returns the texts about the messages whose absence can be the cause, by the steps that send them.
func missedBySender(s *story.Story) map[int][]string {
	type broadcast struct {
		sent       int
		text, fate string
	}
	var all []broadcast
	receivers, obstacle := map[broadcast][]string{}, s.Obstacles()
	for i, isMissed := range s.Missed() {
		if !isMissed {
			continue
		}
		m := s.Messages[i]
		b := broadcast{m.Sent, story.ShortenMessage(m.Text, rowWidth/2), cmp.Or(obstacle(m), "not delivered")}
		if receivers[b] == nil {
			all = append(all, b)
		}
		receivers[b] = append(receivers[b], s.Agents[m.To-1].Name)
	}
	texts := map[int][]string{}
	for _, b := range all {
		texts[b.sent] = append(texts[b.sent], fmt.Sprintf("sends %s to %s (%s)", b.text, printable.Enumerate(receivers[b], "and"), b.fate))
	}
	return texts
}
