package walk

import (
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// fields is what a move does to the fields of an agent's state.
type fields struct {
	changes []change // the fields that influence the agent's label, then names, then numbers, and then maps and structs
	missed  []string // the texts of fields that could have been expected to change, but do not
}

// change is a field that a move changes.
type change struct {
	name, text string
	rank       int
	weight     weight
}

// weight is the reason why a line never hides a change. A greater one comes first.
type weight int

const (
	ordinary weight = iota
	reset           // a fault has restored the value of the start, or zero
	emptied         // a fault has left nothing of a collection
	deciding        // the violated property depends on it
)

// describe sets the changes of a line. The second place is for the missed fields.
func (f fields) describe(l *story.Step, decides func(name string) bool) {
	changes := slices.Clone(f.changes)
	for i, c := range changes {
		if decides(c.name) {
			changes[i].weight = deciding
		}
	}
	slices.SortStableFunc(changes, func(a, b change) int { return int(b.weight - a.weight) })
	l.Changes, l.Essential = nil, nil
	for i, c := range changes {
		l.Changes = append(l.Changes, c.text)
		if c.weight > ordinary {
			l.Essential = append(l.Essential, printable.Line(c.name))
		}
		if i == 0 {
			l.Changes = append(l.Changes, f.missed...)
		}
	}
	if len(l.Essential) > 1 {
		l.Essential = slices.Insert(l.Essential, 1, f.missed...)
	}
}

// changedFields returns what a move does to the fields of its agent. start is the start of the walk.
func (c copies) changedFields(s *stepper.Stepper, start, at stepper.State, made stepper.Choice) (result fields) {
	id, next := made.Move.To, made.Next
	old, all := canonical.Brief(s.Present(at, id)), canonical.Brief(s.Present(next, id))
	for _, f := range old { // fields can disappear
		if _, ok := textOf(all, f.Name); !ok {
			all = append(all, canonical.Field{Name: f.Name, Text: "nothing"})
		}
	}
	for _, f := range all {
		was, existed := textOf(old, f.Name)
		if !existed {
			was = "nothing"
		}
		if was == f.Text {
			if c.misses(made.Move, f, all) {
				result.missed = append(result.missed, printable.Line(strings.TrimSpace(f.Name+story.Stays+"(still "+was+")")))
			}
			continue
		}
		changed := changeOf(f, was)
		if changesLabel(s.System().Node(id), s.Local(at, id).State, s.Local(next, id).State, f.Name) {
			changed.rank -= 4
		}
		if made.Move.Kind.Fault() {
			changed.weight = erasure(f, canonical.Brief(s.Present(start, id)))
		}
		result.changes = append(result.changes, changed)
	}
	slices.SortStableFunc(result.changes, func(a, b change) int { return a.rank - b.rank })
	return result
}

// changeOf describes a field that had another text before.
func changeOf(f canonical.Field, was string) change {
	text := f.Text
	if a, b := typeOf(was), typeOf(text); a != b && a != "" && b != "" { // this says enough
		was, text = a, b
	}
	c := change{name: f.Name, text: strings.TrimSpace(f.Name + " " + was + " → " + text), rank: 1}
	switch {
	case f.Text == "true" || f.Text == "false":
		c.text = f.Name + " → " + f.Text
	case strings.HasPrefix(f.Text, "{") || strings.HasPrefix(was, "{"):
		c.rank = 3
	case strings.IndexFunc(f.Text, isLetter) != 0:
		c.rank = 2
	}
	c.text = printable.Line(c.text)
	return c
}

// erasure returns the weight of a field that a fault has changed, given the agent's fields at the start.
func erasure(f canonical.Field, start []canonical.Field) weight {
	first, _ := textOf(start, f.Name)
	switch {
	case slices.Contains([]string{"nothing", "nil", "[]", "{}"}, f.Text):
		return emptied
	case f.Zero, slices.Contains([]string{first, "0", `""`, "false"}, f.Text):
		return reset
	}
	return ordinary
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
