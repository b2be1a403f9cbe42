package fake

import (
	"fmt"
	"io"
)

// Failure is a way in which a call can fail. Package service documents the fields.
type Failure struct {
	Err           error
	Before, After bool
	Lasts         bool
	Applies       func(name string, args []any) bool
}

// ErrDown is the error of an outage.
var ErrDown = fmt.Errorf("the server is down: %w", ErrReset)

// ofConnections are the failures of every call that comes through a connection.
var ofConnections = [...]Failure{{Err: io.EOF}, {Err: ErrDown, Before: true, After: true, Lasts: true}}

// Failure returns a failure by its number. Stored paths have these numbers, so the order is fixed: the reset,
// the Errors, the failures of connections, and the Failures.
func (f *Fake) Failure(choice int) Failure {
	rare := choice - 1 - len(f.Errors)
	switch {
	case choice == 0:
		return Failure{Err: ErrReset}
	case rare < 0:
		return Failure{Err: f.Errors[choice-1]}
	case rare < len(ofConnections):
		return ofConnections[rare]
	}
	return f.Failures[rare-len(ofConnections)]
}

// IsRare reports whether the complete search leaves a failure to the random executions by default.
func (f *Fake) IsRare(choice int) bool { return choice > len(f.Errors) }

// Failures returns the numbers of the failures that a request can have.
func (r *Request) Failures() []int {
	f := r.Fake
	firstOwn := 1 + len(f.Errors) + len(ofConnections)
	choices := []int{0}
	for choice := 1; choice < firstOwn+len(f.Failures); choice++ {
		failure := f.Failure(choice)
		applies := failure.Applies == nil || failure.Applies(r.Method, r.Args)
		switch {
		case r.Traits.Has(Dials):
			applies = failure.Err == ErrDown
		case f.IsRare(choice) && choice < firstOwn:
			applies = r.Traits.Has(Connected)
		}
		if applies {
			choices = append(choices, choice)
		}
	}
	return choices
}
