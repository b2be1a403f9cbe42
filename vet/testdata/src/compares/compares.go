package compares

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/caulk-go/caulk/model"
)

type color struct{ name string }

type code int

func (code) Error() string { return "code" }

type status struct{ code int }

func (*status) Error() string { return "status" }

func (s *status) Is(target error) bool {
	other, ok := target.(*status)
	return ok && *other == *s
}

type shape struct{ corners int }

var (
	errConflict       = errors.New("conflict")
	errListed         = errors.New("listed")
	errCode     error = code(1)
	errStatus         = &status{404}
	red               = &color{"red"}
	blue              = color{"blue"}
	circle            = &shape{}
	weights           = map[*color]int{red: 1}
)

var system = model.System{Values: []any{errListed, circle}}

type state struct {
	Color, Other *color
	Shape        *shape
	Errors       []error
}

type reply struct {
	Err   error
	Color *color
	Shape *shape
}

type agent struct{ favorite *color }

func (agent) Fresh(model.ID, []model.ID, int) (state, []model.Message[reply]) { return state{}, nil }

func (a agent) Receive(s state, m model.Message[reply]) (state, []model.Message[reply]) {
	_ = errors.Is(m.Body.Err, errConflict) // want `m.Body.Err is a part of a state or a message, and is compared with errConflict by its address`
	_ = io.EOF == m.Body.Err               // want `compared with io.EOF`
	_ = s.Color != &blue                   // want `s.Color .* compared with &blue`
	_ = s.Color == s.Other                 // want `compared with s.Other`
	_ = s.Color == a.favorite              // want `compared with a.favorite`
	_ = weights[s.Color]                   // want `compared with weights`
	_ = slices.Contains(s.Errors, io.EOF)  // want `s.Errors .* compared with io.EOF`
	switch body := m.Body; body.Color {
	case nil:
	case red: // want `body.Color .* compared with red`
	}
	_ = slices.ContainsFunc(s.Errors, func(err error) bool {
		return errors.Unwrap(err) == errConflict // want `compared with errConflict`
	})
	_ = isConflict(m.Body.Err)
	_ = s.isRed()

	_ = m.Body.Err != nil
	_ = *s.Color == *red
	_ = errors.Is(m.Body.Err, errListed)
	_ = s.Shape == m.Body.Shape
	_ = errors.Is(m.Body.Err, errCode)
	_ = errors.Is(m.Body.Err, errStatus)
	_ = errors.Is(m.Body.Err, context.DeadlineExceeded)
	_ = errors.Is(s.validate(), errConflict)
	_ = a.favorite == red
	return s, nil
}

func isConflict(err error) bool {
	return errors.Is(err, errConflict) // want `err is a part of a state`
}

func (s state) isRed() bool {
	return s.Color == red // want `compared with red`
}

func (s state) validate() error { return errConflict }

func unrelated(err error) bool { return errors.Is(err, io.EOF) }

var properties = []model.Property{
	model.EachAgent("each", func(_ model.ID, s state) error {
		if s.Color == red { // want `compared with red`
			return errConflict
		}
		return nil
	}),
	model.Sometimes("some", func(v model.View) bool {
		for _, s := range model.StatesOf[state](v) {
			if s.Color == red { // want `compared with red`
				return true
			}
		}
		return false
	}),
}

func boundary(v model.View) bool {
	return model.StateOf[state](v, 1).Color == red // want `compared with red`
}

func see(n int, e model.Event) int {
	switch body := e.Move.Body.(type) {
	case reply:
		if body.Err == errConflict { // want `compared with errConflict`
			n++
		}
	}
	return n
}

type entry struct{ Next *entry }

type list struct {
	Head, Tail *entry
	All        []*entry
}

var sentinel = &entry{}

func (l list) last() *entry {
	e := l.Head
	for e.Next != nil {
		e = e.Next
	}
	return e
}

func length(head *entry) (n int) {
	for e := head; e != nil; e = e.Next {
		if e != head {
			n++
		}
	}
	return n
}

// A variable that walks through a copy has the addresses of that copy.
var walks = model.EachAgent("walks", func(_ model.ID, l list) error {
	for e := l.Head; e != nil; e = e.Next {
		_ = e != l.Head
		_ = l.Head.Next == e
		_ = e == l.last()
		_ = e == l.Tail   // want `e is .* compared with l.Tail`
		_ = e == sentinel // want `compared with sentinel`
	}
	first := l.All[length(l.Head)]
	for _, e := range l.All {
		_ = e == first
	}
	_ = slices.Index(l.All, first)
	_ = slices.Index(l.All, l.Head) // want `compared with l.All`
	_ = l.All[0] == l.All[1]        // want `compared with l.All\[1\]`
	either := l.Head
	if either == nil {
		either = sentinel
	}
	_ = either == l.Head // want `compared with l.Head`
	return nil
})
