package story

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// Text formats the steps in columns, for a terminal of this width; elsewhere, terminal is 0. A step
// whose changes do not fit goes on in further rows. A row before the first step of a loop says that
// the following steps repeat for ever. The Ending follows the steps.
func (s *Story) Text(terminal int) []string {
	return s.StressedText(terminal, func(row string) string { return row })
}

// StressedText is Text with the rows of each unusual step passed through a function, which can give
// them a colour.
func (s *Story) StressedText(terminal int, stress func(row string) string) []string {
	t := newTable(s, terminal)
	var rows, hidden []string
	for i, l := range s.Steps {
		if s.LoopFrom != nil && *s.LoopFrom == i {
			rows = append(rows, fmt.Sprintf("%*s  %s", t.number, "", Loop))
		}
		if l.Kind == model.Reconnect.String() { // a reader sees its effect: a message arrives, or is lost
			hidden = append(hidden, fmt.Sprint(i+1))
			continue
		}
		for _, row := range t.rowsOf(i) {
			if l.IsUnusual() {
				row = stress(row)
			}
			rows = append(rows, row)
		}
		for _, line := range l.FixLines(t.width - t.number - len(gap)) {
			rows = append(rows, fmt.Sprintf("%*s  %s", t.number, ">>", line))
		}
	}
	if hidden != nil {
		rows = append(rows, fmt.Sprintf("%*s  %s", t.number, "", leftOut(hidden)))
	}
	return append(rows, s.Ending(terminal)...)
}

// leftOut explains the gaps in the numbers of the steps.
func leftOut(numbers []string) string {
	const mostNamed = 4
	switch {
	case len(numbers) == 1:
		return fmt.Sprintf("(move %s is left out, because no agent can see it)", numbers[0])
	case len(numbers) <= mostNamed:
		return fmt.Sprintf("(moves %s are left out, because no agent can see them)", printable.Enumerate(numbers, "and"))
	}
	return fmt.Sprintf("(%d moves are left out, because no agent can see them)", len(numbers))
}

const (
	gap        = "  " // between two columns
	usualWidth = 100  // without a terminal
	leastRoom  = 30   // for the changes
)

// table has the widths of the columns of a story.
type table struct {
	*Story
	width, number, who, what int
	isTerminal               bool
}

func newTable(s *Story, terminal int) table {
	t := table{Story: s, width: cmp.Or(terminal, usualWidth), number: len(fmt.Sprint(len(s.Steps))) + 1, isTerminal: terminal > 0}
	for _, l := range s.Steps {
		t.who = max(t.who, columns(l.Who))
	}
	widest := t.width - t.indent() - leastRoom
	for _, l := range s.Steps {
		if what := columns(l.What); what <= widest {
			t.what = max(t.what, what)
		}
	}
	return t
}

// indent returns where the changes begin.
func (t table) indent() int { return t.number + t.who + t.what + 3*len(gap) }

// rowsOf returns the rows of step i, counted from 0. A message that is wider than its column has the
// first row for itself.
func (t table) rowsOf(i int) []string {
	l, lines := t.Steps[i], t.effectLines(i)
	first := fmt.Sprintf("%*d", t.number, i+1) + gap + pad(l.Who, t.who) + gap + pad(l.What, t.what)
	if len(lines) > 0 && columns(l.What) <= t.what {
		first += gap + lines[0]
		lines = lines[1:]
	}
	rows := []string{strings.TrimRight(first, " ")}
	for _, line := range lines {
		rows = append(rows, strings.Repeat(" ", t.indent())+line)
	}
	return rows
}

// effectLines returns the parts of the Note of a step in lines. In a log, which scripts search line by
// line, no change is broken, and the first line has the first change, the hint and the remark.
func (t table) effectLines(i int) []string {
	l, remark := t.Steps[i], t.Remark(i)
	room := max(t.width-t.indent(), leastRoom)
	if t.isTerminal {
		return printable.Pack(append(printable.Commas(l.Effects()), remark), room, math.MaxInt)
	}
	first, rest := "", printable.Fill(l.Changes, ", ", room)
	if len(rest) > 0 {
		first, rest = rest[0], rest[1:]
	}
	if l.Hint != "" {
		first = strings.TrimPrefix(first+", "+l.Hint, ", ")
	}
	first = strings.TrimSpace(first + gap + remark)
	if first == "" {
		return rest
	}
	return printable.Commas(append([]string{first}, rest...))
}

// FixText returns the sentence that marks the step with a Fix, or "".
func (l Step) FixText() string {
	if l.Fix == "" {
		return ""
	}
	return "the fix changes this move: " + l.Fix
}

// FixLines returns FixText in lines of a width.
func (l Step) FixLines(width int) []string {
	const leastWidth, mostCharacters = 20, 600
	width = max(width, leastWidth)
	return printable.Pack(strings.Fields(l.FixText()), width, max(mostCharacters/width, 1))
}

// Loop is the text above the first move that repeats.
const Loop = "repeats for ever:"

// lateAfter is the number of moves after which an arriving message is late.
const lateAfter = 3

// Remark says when the message of step i, counted from 0, was sent, if it is late, a duplicate, overtaken or on a broken connection,
// and which of these. For a break, it says who has not noticed it. Otherwise it returns "".
func (s *Story) Remark(i int) string {
	const longestKind = 30
	l := s.Steps[i]
	sent := sentText(l.Sent)
	switch {
	case len(l.Unaware) == 1:
		return fmt.Sprintf("(%s has not noticed yet)", l.Unaware[0])
	case len(l.Unaware) > 1:
		return fmt.Sprintf("(%s have not noticed yet)", printable.Enumerate(l.Unaware, "and"))
	case l.Broken > 0:
		return fmt.Sprintf("(%s; its connection broke in move %d)", sent, l.Broken)
	case l.Repeats > 0:
		return fmt.Sprintf("(%s; duplicate of move %d)", sent, l.Repeats)
	case l.Overtaken > 0:
		overtaker := clip(cmp.Or(s.Step(l.Overtaken).Receives, "message"), longestKind)
		return fmt.Sprintf("(%s; overtaken by the %s of move %d)", sent, overtaker, l.Overtaken)
	case l.Sent > 0 && i-l.Sent >= lateAfter:
		return "(" + sent + ")"
	}
	return ""
}

func sentText(step int) string {
	if step == 0 {
		return "sent at the start"
	}
	return fmt.Sprint("sent in move ", step)
}

// Effects returns the changes of a step, and its hint.
func (l Step) Effects() []string {
	if l.Hint == "" {
		return l.Changes
	}
	return append(slices.Clip(l.Changes), l.Hint)
}

// Note returns the Effects and the Remark of step i, counted from 0, in one line.
func (s *Story) Note(i int) string {
	return strings.TrimSpace(strings.Join(s.Steps[i].Effects(), ", ") + gap + s.Remark(i))
}

func columns(text string) int {
	return utf8.RuneCountInString(text) - strings.Count(text, printable.Mark)
}

func pad(text string, width int) string {
	return text + strings.Repeat(" ", max(0, width-columns(text)))
}
