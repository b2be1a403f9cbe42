package walk

import (
	"slices"
	"strconv"

	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// A common mistake is to act on a message without adopting its round or term. This file finds such fields, for the note
// "not updated". A wrong note sends the reader the wrong way, so it needs evidence from the path.

// copies describes which numbers agents copy from messages to their states on a path. Logs, sets and other values are left
// out: a message often carries them only to be compared.
type copies struct {
	counts map[route]int    // negative if a message has also changed the field to another value
	isUsed map[carried]bool // the field is not 0 in some message. If all kinds share a struct, each fills only some fields
}

// route names a field of a message, and a field of a state.
type route struct{ from, to string }

// carried is a field of the messages of a kind.
type carried struct{ kind, field string }

// copiesOf finds out on a path which fields agents copy.
func copiesOf(s *stepper.Stepper, at stepper.State, made []stepper.Choice) copies {
	c := copies{map[route]int{}, map[carried]bool{}}
	for _, choice := range made {
		if choice.Next.IsZero() {
			break
		}
		numbers := receivedNumbers(choice.Move)
		for _, g := range numbers {
			if g.Text != "0" {
				c.isUsed[carried{model.MessageKind(choice.Move.Body), g.Name}] = true
			}
		}
		old := canonical.Brief(s.Present(at, choice.Move.To))
		for _, f := range canonical.Brief(s.Present(choice.Next, choice.Move.To)) {
			if was, _ := textOf(old, f.Name); was == f.Text {
				continue
			}
			for _, g := range numbers {
				if g.Text == f.Text {
					c.counts[route{g.Name, f.Name}]++
				} else {
					c.counts[route{g.Name, f.Name}] -= len(made)
				}
			}
		}
		at = choice.Next
	}
	return c
}

// misses reports whether the agent does not copy a number of a message to the field f of its state, although agents do this
// elsewhere on the path. Once is enough if both have the same name. Small numbers are often equal by chance, so other
// names need two copies, and count only if the state has no field with the name of the number.
func (c copies) misses(m model.Move, f canonical.Field, state []canonical.Field) bool {
	return slices.ContainsFunc(receivedNumbers(m), func(g canonical.Field) bool {
		count := c.counts[route{g.Name, f.Name}]
		_, hasNamesake := textOf(state, g.Name)
		isCopied := g.Name == f.Name && count > 0 || !hasNamesake && count > 1
		return isCopied && g.Text != f.Text && c.isUsed[carried{model.MessageKind(m.Body), g.Name}]
	})
}

// receivedNumbers returns the fields with integers in the message that a move delivers.
func receivedNumbers(m model.Move) (numbers []canonical.Field) {
	if m.Kind != model.Deliver {
		return nil
	}
	for _, f := range canonical.Brief(m.Body) {
		if _, err := strconv.Atoi(f.Text); err == nil {
			numbers = append(numbers, f)
		}
	}
	return numbers
}
