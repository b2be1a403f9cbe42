package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// Text formats the steps in columns. On a terminal, which has this width, it shortens long changes;
// elsewhere, terminal is 0. A row before the first step of a loop says that the following steps repeat for ever.
func (s *Story) Text(terminal int) []string {
	width := cmp.Or(terminal, 100)
	var who, what int
	for _, l := range s.Steps {
		who, what = max(who, columns(l.Who)), max(what, columns(l.What))
	}
	number := len(fmt.Sprint(len(s.Steps))) + 1
	what = min(what, max(width/3, 20))
	room := width - number - who - what - 6
	var rows []string
	for i, l := range s.Steps {
		if s.LoopFrom != nil && *s.LoopFrom == i {
			rows = append(rows, fmt.Sprintf("%*s  %s", number, "", Loop))
		}
		row := fmt.Sprintf("%*d  %-*s  %-*s  ", number, i+1, who, l.Who, what, l.What)
		rows = append(rows, strings.TrimRight(row+l.Note(i, room-max(0, columns(l.What)-what), terminal > 0), " "))
	}
	return rows
}

// Loop is the text above the first move that repeats.
const Loop = "repeats for ever:"

// Stays is in the text of a field that does not change.
const Stays = " not updated "

// lateAfter is the number of moves after which an arriving message is late.
const lateAfter = 3

// Note returns the last column for move i of a path, counted from 0: the essential changes, or else one or two, … if there
// are more, and the move that sent the message if it is late. It is only longer than width if cuts
// is not set, and then for the first change, an essential one, or a field that was not updated.
func (l Step) Note(i, width int, cuts bool) string {
	sent := ""
	if l.Sent > 0 && i-l.Sent >= lateAfter {
		sent = fmt.Sprintf("  (sent in move %d)", l.Sent)
	}
	if len(l.Changes) == 0 {
		return strings.TrimSpace(sent)
	}
	width -= columns(sent)
	rest := func(shown int) string {
		if len(l.Changes) > shown {
			return ", …"
		}
		return ""
	}
	if n := len(l.Essential); n > 1 {
		return l.essentials(width, cuts, rest(n)) + sent
	}
	text := l.Changes[0]
	if cuts {
		text = cut(text, width-columns(rest(1)))
	}
	if len(l.Changes) > 1 {
		missed := strings.Contains(l.Changes[1], Stays) // this is often the bug
		if two := text + ", " + l.Changes[1] + rest(2); columns(two) <= width || missed && !cuts {
			return two + sent
		}
		if missed {
			room := width - columns(l.Changes[1]+", ")
			return cut(l.Changes[1]+", "+cut(l.Changes[0], room), width) + sent
		}
	}
	if strings.HasSuffix(text, "…") {
		return text + sent
	}
	return text + rest(1) + sent
}

// essentials returns the essential changes, and an ending. If cuts is set, those for which there is no room are only named.
func (l Step) essentials(width int, cuts bool, ending string) string {
	n := len(l.Essential)
	for whole := n; whole > 0; whole-- {
		text := strings.Join(slices.Concat(l.Changes[:whole], l.Essential[whole:]), ", ") + ending
		if !cuts || columns(text) <= width {
			return text
		}
	}
	names := ", " + strings.Join(l.Essential[1:], ", ") + ending
	first := cut(l.Changes[0], max(width-columns(names), width/2))
	return first + cut(names, width-columns(first))
}

// cut returns the beginning of a change, without the old value, if it is too long.
func cut(change string, width int) string {
	if columns(change) <= width {
		return change
	}
	if before, after, ok := strings.Cut(change, " → "); ok {
		name, _, _ := strings.Cut(before, " ")
		change = name + " → " + after
	}
	if runes := []rune(change); len(runes) > width {
		return strings.TrimRight(string(runes[:max(width-1, 0)]), " →") + "…"
	}
	return change
}

func columns(text string) int { return utf8.RuneCountInString(text) }
