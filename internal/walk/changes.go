package walk

import (
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/canonical"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// stays is in the text of a field that does not change.
const stays = " not updated "

// changedFields lists the fields of an agent's state that a move changes. Fields that influence the agent's
// label come first, then names, then numbers, and then maps and structs. The second place is for a
// field that could have been expected to change, but does not.
func (c copies) changedFields(s *stepper.Stepper, at stepper.State, made stepper.Choice) []string {
	id, next := made.Move.To, made.Next
	old, all := canonical.Brief(s.Present(at, id)), canonical.Brief(s.Present(next, id))
	for _, f := range old { // fields can disappear
		if _, ok := textOf(all, f.Name); !ok {
			all = append(all, canonical.Field{Name: f.Name, Text: "nothing"})
		}
	}
	type change struct {
		text string
		rank int
	}
	var changes []change
	var unchanged []string
	for _, f := range all {
		was, existed := textOf(old, f.Name)
		if !existed {
			was = "nothing"
		}
		if was == f.Text {
			if c.misses(made.Move, f, all) {
				unchanged = append(unchanged, printable.Line(strings.TrimSpace(f.Name+stays+"(still "+was+")")))
			}
			continue
		}
		text := f.Text
		if a, b := typeOf(was), typeOf(text); a != b && a != "" && b != "" { // this says enough
			was, text = a, b
		}
		c := change{text: strings.TrimSpace(f.Name + " " + was + " → " + text), rank: 1}
		switch {
		case f.Text == "true" || f.Text == "false":
			c.text = f.Name + " → " + f.Text
		case strings.HasPrefix(f.Text, "{") || strings.HasPrefix(was, "{"):
			c.rank = 3
		case strings.IndexFunc(f.Text, isLetter) != 0:
			c.rank = 2
		}
		if changesLabel(s.System().Node(id), s.Local(at, id).State, s.Local(next, id).State, f.Name) {
			c.rank -= 4
		}
		changes = append(changes, c)
	}
	if len(changes) == 0 {
		return nil
	}
	slices.SortStableFunc(changes, func(a, b change) int { return a.rank - b.rank })
	texts := make([]string, len(changes))
	for i, c := range changes {
		texts[i] = printable.Line(c.text)
	}
	return slices.Insert(texts, 1, unchanged...)
}

func textOf(fields []canonical.Field, name string) (text string, ok bool) {
	i := slices.IndexFunc(fields, func(f canonical.Field) bool { return f.Name == name })
	if i < 0 {
		return "", false
	}
	return fields[i].Text, true
}

// changesLabel reports whether a changed field influences the agent's label, by changing only this
// field, and by changing all others.
func changesLabel(n model.Node, before, after any, field string) (changes bool) {
	defer func() { _ = recover() }() // Label can panic, because such a state may not exist
	label := func(state any) string {
		l, _ := n.Label(state)
		return l
	}
	return label(canonical.With(before, after, field)) != label(before) || label(canonical.With(after, before, field)) != label(after)
}

// typeOf returns the type at the start of a value such as Lead{Round: 1}, or "".
func typeOf(value string) string {
	if name, _, _ := strings.Cut(value, "{"); strings.IndexFunc(name, isLetter) == 0 {
		return name
	}
	return ""
}

func isLetter(r rune) bool { return r >= 'A' && r <= 'Z' || r >= 'a' && r <= 'z' }
