package search

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/value"
)

// The shape of a path is its inputs without the time, without the readings of the clock in answers, and without
// the data that functions of calls have seen. Of the turns of a loop, it has only the first few inputs that differ from
// those of the turn before, and those that are new. Its outline has no answers either, and only the first turn.

// shaped is an edge, with numbers that are equal for inputs that are alike.
type shaped struct {
	*history.Node
	shape, outline int
	turn           role
}

// role is what an input is in the turns of a loop.
type role struct {
	subject int // such as a call
	outcome int // such as its answer
}

// shaper numbers inputs.
type shaper struct {
	timeless bool // there is no clock, so arguments are the same at all times
	known    map[*history.Node]shaped
	answers  map[*fake.Answer]string
	numbers  numbering[shapeKey]
}

type shapeKey struct {
	input  process.Input
	place  int // of a call, its index among the open calls; of a choice, its site
	fake   int
	text   string
	answer string
}

func newShaper(timeless bool) *shaper {
	return &shaper{timeless, map[*history.Node]shaped{}, map[*fake.Answer]string{}, numbering[shapeKey]{}}
}

// numbering numbers values from 1, in the order in which they are first seen.
type numbering[K comparable] map[K]int

func (n numbering[K]) of(key K) int {
	if n[key] == 0 {
		n[key] = len(n) + 1
	}
	return n[key]
}

// whole returns an edge with all its details, for a plan that is no sample.
func (s *shaper) whole(e *history.Node) shaped {
	in := e.Input
	in.Time = e.Now
	return shaped{Node: e, shape: s.numbers.of(shapeKey{input: in})}
}

// sampled returns an edge for a sample.
func (s *shaper) sampled(e *history.Node) shaped {
	result, known := s.known[e]
	if !known {
		result = s.describe(e)
		s.known[e] = result
	}
	return result
}

func (s *shaper) describe(e *history.Node) shaped {
	in := e.Input
	in.Time = 0
	if in.Kind == process.Effect {
		in.Data = nil
		in.Answer = e.Effect.Answer
	}
	if in.Call != nil && !s.timeless {
		return s.describeCall(e, in)
	}
	n := s.numbers.of(shapeKey{input: in})
	result := shaped{Node: e, shape: n, outline: n, turn: role{n, n}}
	if in.Kind == process.Choose {
		result.turn.subject = s.numbers.of(shapeKey{input: process.Input{Kind: in.Kind}, place: e.Parent.Choice.ID})
	}
	return result
}

// describeCall leaves out the arguments, which can show the time in any form. They are no input: a process that
// has had the same answers at the same times makes the same calls.
func (s *shaper) describeCall(e *history.Node, in process.Input) shaped {
	c := in.Call
	outline := shapeKey{input: process.Input{Kind: in.Kind, Job: c.Job}, fake: c.Fake, text: c.Method}
	outcome := outline
	outcome.input.Choice = in.Choice
	outcome.answer = s.undate(in.Answer)
	shape := outcome
	shape.place = slices.IndexFunc(e.Parent.Calls, func(o process.Open) bool { return o.Call == c })
	subject := shapeKey{input: process.Input{Kind: process.Answer, Job: c.Job}, fake: c.Fake, text: value.Undate(c.Text)}
	if in.Kind == process.Effect {
		subject.input.Kind = in.Kind
	}
	return shaped{Node: e, shape: s.numbers.of(shape), outline: s.numbers.of(outline), turn: role{s.numbers.of(subject), s.numbers.of(outcome)}}
}

// undate returns what an answer is without the readings of the clock. The answer can be nil.
func (s *shaper) undate(a *fake.Answer) string {
	if a != nil && s.answers[a] == "" {
		s.answers[a] = value.UndatedKey(a.Value) + value.Undate(fmt.Sprintf("%T %[1]v", a.Err))
	}
	return s.answers[a]
}

func roleInShape(in *shaped) role   { return in.turn }
func roleInOutline(in *shaped) role { return role{in.outline, in.outline} }

// repeatsTurn reports whether an input has the outcome of the last one with its subject or, after a few of them, of any.
// Only those count that have come after a wake-up: in the background, or in the same attempt.
func (in *shaped) repeatsTurn(before []shaped, roleOf func(*shaped) role) bool {
	const few = 4
	ofJob := in.Input.Call != nil && in.Input.Call.Job != process.Background
	own := roleOf(in)
	woke := false
	outcomes := make([]int, 0, 2*few)
	for i := range before {
		earlier := &before[i]
		woke = woke || earlier.Input.Kind == process.Pass
		other := roleOf(earlier)
		switch {
		case earlier.Input.Kind == process.Begin && ofJob:
			outcomes = outcomes[:0]
		case earlier.Input.Kind != process.Begin && woke && other.subject == own.subject:
			outcomes = append(outcomes, other.outcome)
		}
	}
	if len(outcomes) < few {
		outcomes = outcomes[max(len(outcomes)-1, 0):]
	}
	return slices.Contains(outcomes, own.outcome)
}
