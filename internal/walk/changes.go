package walk

import (
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/values/diff"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// fields contains the fields that a move changes: those that influence the agent's label, then names, then numbers, and then
// whole collections and structs.
type fields []change

// change is a field that a move changes.
type change struct {
	name, text string
	rank       int
	weight     weight
	isInLabel  bool
}

// weight is the reason why a change matters more than others. A greater one comes first.
type weight int

const (
	ordinary weight = iota
	reset           // a fault has restored the value of the start, or zero
	emptied         // a fault has left nothing of a collection
	migrated        // a change of the version has changed it
	deciding        // the violated property depends on it
)

// describe sets the changes of a step.
func (f fields) describe(l *story.Step, decides func(name string) bool) {
	changes := slices.Clone(f)
	for i, c := range changes {
		if decides(c.name) {
			changes[i].weight = deciding
		}
	}
	slices.SortStableFunc(changes, func(a, b change) int { return int(b.weight - a.weight) })
	l.Changes, l.Changed, l.Essential = nil, nil, 0
	for _, c := range changes {
		l.Changes = append(l.Changes, c.text)
		l.Changed = append(l.Changed, c.name)
		if c.weight > ordinary {
			l.Essential++
		}
	}
}

// nothing is the text of a field that a state does not have.
const nothing = "nothing"

// changedFields returns what a move does to the fields of its agent. start is the start of the walk.
func changedFields(s *stepper.Stepper, start, at stepper.State, made stepper.Choice) (result fields) {
	id, next := made.Move.To, made.Next
	before, after := s.Present(at, id), s.Present(next, id)
	namer := Namer(s.System())
	old, all := namer.Brief(before), namer.Brief(after)
	exact := diff.Named(before, after, namer)
	for _, f := range old { // fields can disappear
		if _, ok := textOf(all, f.Name); !ok {
			all = append(all, canonical.Field{Name: f.Name, Text: nothing})
		}
	}
	for _, f := range all {
		was, existed := textOf(old, f.Name)
		if !existed {
			was = nothing
		}
		changed := changeOf(f, was)
		if was == f.Text {
			changed.text = hiddenChange(exact, f.Name)
		} else if entries := changedEntries(before, after, f.Name, namer); saysMore(entries, f.Name+" "+was+arrow+f.Text) {
			changed.text, changed.rank = entries, min(changed.rank, rankOfNumbers)
		}
		if changed.text == "" {
			continue
		}
		changed.isInLabel = changesLabel(s.System().Node(id), s.Local(at, id).State, s.Local(next, id).State, f.Name)
		if changed.isInLabel {
			changed.rank -= ranks
		}
		if made.Move.Kind.Fault() {
			changed.weight = erasure(f, namer.Brief(s.Present(start, id)))
		}
		if kind := made.Move.Kind; kind == model.RollForward || kind == model.RollBack {
			changed.weight = migrated
		}
		result = append(result, changed)
	}
	slices.SortStableFunc(result, func(a, b change) int { return a.rank - b.rank })
	return result
}

// The ranks of changes.
const (
	rankOfNames = iota
	rankOfNumbers
	rankOfWholes
	ranks
)

// changeOf describes a field that had another text before.
func changeOf(f canonical.Field, was string) change {
	text := f.Text
	if a, b := typeOf(was), typeOf(text); a != b && a != "" && b != "" { // the old fields are gone
		was, text = a, strings.TrimSuffix(text, "{}")
	}
	c := change{name: f.Name, text: strings.TrimSpace(f.Name + " " + transition(was, text)), rank: rankOfNames}
	switch {
	case f.Text == "true" || f.Text == "false":
		c.text = f.Name + " → " + f.Text
	case strings.HasPrefix(f.Text, "{") || strings.HasPrefix(was, "{"):
		c.rank = rankOfWholes
	case strings.IndexFunc(f.Text, isLetter) != 0:
		c.rank = rankOfNumbers
	}
	return c
}

const arrow = " → "

// transition returns an old and a new value. Of long ones, it leaves out most of what both have at
// their beginning and at their end.
func transition(old, now string) string {
	const context = 12 // characters on each side of the difference
	a, b := []rune(old), []rune(now)
	if max(len(a), len(b)) <= longestContent {
		return old + arrow + now
	}
	head, tail, shorter := 0, 0, min(len(a), len(b))
	for head < shorter && a[head] == b[head] {
		head++
	}
	for head+tail < shorter && a[len(a)-1-tail] == b[len(b)-1-tail] {
		tail++
	}
	changedPart := func(text []rune) string {
		if tail > 2*context {
			text = append(text[:len(text)-tail+context], '…')
		}
		if head > 2*context {
			return "…" + string(text[head-context:])
		}
		return string(text)
	}
	return changedPart(a) + arrow + changedPart(b)
}

// hiddenChange describes how a field has changed although its method String returns the same, or
// returns "". exact has all differences of the two states.
func hiddenChange(exact []diff.Change, name string) string {
	var texts []string
	for _, c := range exact {
		isWithin := name == "" || c.Field == name || strings.HasPrefix(c.Field, name+".") || strings.HasPrefix(c.Field, name+"[")
		if isWithin {
			texts = append(texts, strings.TrimSpace(c.Field+" "+transition(c.Old, c.New)))
		}
	}
	return strings.Join(texts, ", ")
}

// changedEntries describes the parts in which a field of two states differs, such as "Of[4].Until 2 → 3". It returns "" if the field
// has no parts, or if one of its values is empty, because the other value then lists just the entries that differ.
func changedEntries(before, after any, name string, namer canonical.Namer) string {
	var texts []string
	for _, c := range differingParts(before, after, name, namer) {
		switch {
		case c.IsAddition(), c.New == "true", c.New == "false":
			texts = append(texts, c.Field+" → "+c.New)
		default:
			texts = append(texts, c.Field+" "+transition(c.Old, c.New))
		}
	}
	return strings.Join(texts, ", ")
}

// differingParts returns those of a field of two states, or nil if the field differs as a whole.
func differingParts(a, b any, name string, namer canonical.Namer) []diff.Change {
	x, y := canonical.BriefField(a, name), canonical.BriefField(b, name)
	if !x.IsValid() || !y.IsValid() || x.Type() != y.Type() {
		return nil
	}
	parts := diff.Within(name, x, y, namer)
	if slices.ContainsFunc(parts, func(c diff.Change) bool { return c.Field == name }) {
		return nil
	}
	return parts
}

// saysMore reports whether a result of changedEntries is better than the whole values. In two lists of structs, the eye
// does not find the field that differs.
func saysMore(entries, whole string) bool {
	return entries != "" && (len(entries) < len(whole) || strings.Contains(entries, "]."))
}

// erasure returns the weight of a field that a fault has changed, given the agent's fields at the start.
func erasure(f canonical.Field, start []canonical.Field) weight {
	first, _ := textOf(start, f.Name)
	switch {
	case slices.Contains([]string{nothing, "nil", "[]", "{}"}, f.Text):
		return emptied
	case f.Zero, f.Text == first:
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
	return label(version.With(before, after, field)) != label(before) || label(version.With(after, before, field)) != label(after)
}

// typeOf returns the type at the start of a value such as Lead{Round: 1}, or "".
func typeOf(value string) string {
	if name, _, _ := strings.Cut(value, "{"); strings.IndexFunc(name, isLetter) == 0 {
		return name
	}
	return ""
}

func isLetter(r rune) bool {
	isUpper := r >= 'A' && r <= 'Z'
	isLower := r >= 'a' && r <= 'z'
	return isUpper || isLower
}
