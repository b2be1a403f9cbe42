// Package refine decides whether a state is a start of a specification, and whether two states are one of its steps. It
// is model.Refines without type parameters and views.
package refine

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/values/diff"
)

// Machine is a specification. It is safe for concurrent use. Its methods panic with an engine.Misuse if a state is not a plain
// value, or if the function of its steps modifies a state.
type Machine struct {
	codec    *canonical.Codec
	notPlain error // of the type, or of a start
	starts   []State
	next     func(state any, step func(name string, next any))

	// Many moves of a system begin in the same state of its specification, so the steps of each are computed once.
	lock  sync.Mutex
	steps map[string][]step // by encoding
	bytes int               // their approximate size
}

// mostBytes limits the remembered steps, because a search does not count them in its estimates of memory.
const mostBytes = 16 << 20

// State is an encoded state. User code that later modifies the value cannot change it.
type State struct {
	encoding string
	value    any // for its pointers, which can be constants; nil in a remembered step
}

// Equal reports whether two states have the same content.
func (s State) Equal(other State) bool { return s.encoding == other.encoding }

type step struct {
	name string
	to   State
}

// New returns the specification with states of a type. next calls its argument for each step of a state.
func New(states reflect.Type, starts []any, next func(state any, step func(name string, next any))) *Machine {
	m := &Machine{next: next, steps: map[string][]step{}}
	m.codec, m.notPlain = canonical.NewTypes().Codec(states)
	for i := 0; i < len(starts) && m.notPlain == nil; i++ {
		var encoding []byte
		encoding, m.notPlain = m.codec.Append(nil, starts[i])
		start := State{encoding: string(encoding)}
		if m.notPlain == nil {
			start.value, _, _ = m.codec.CopyAround(starts[i]) // it has an encoding
		}
		m.starts = append(m.starts, start)
	}
	return m
}

// CheckStart returns an error unless a state is a start. The first line of the error can stand alone.
func (m *Machine) CheckStart(state State) error {
	if slices.ContainsFunc(m.starts, state.Equal) {
		return nil
	}
	starts := list(m.starts, func(start State) string {
		return fmt.Sprintf("%s (the difference: %s)", m.text(start), m.changes(start, state))
	})
	return fmt.Errorf("the specification does not allow the start: %s\nThe starts of the specification:%s", m.text(state), starts)
}

// CheckStep returns an error unless two states are equal, or a step leads from the first to the second. The first line of the
// error can stand alone.
func (m *Machine) CheckStep(before, after State) error {
	if before.Equal(after) {
		return nil
	}
	steps := m.stepsOf(before)
	if slices.ContainsFunc(steps, func(s step) bool { return s.to.Equal(after) }) {
		return nil
	}
	possible := list(steps, func(s step) string { return fmt.Sprintf("%s (%s)", s.name, m.changes(before, s.to)) })
	return errors.New(strings.Join([]string{
		"the specification does not allow the last move: " + m.changes(before, after),
		"The state of the specification",
		"  before the last move: " + m.text(before),
		"  after the last move:  " + m.text(after),
		"The steps that it allows before the last move:" + possible,
	}, "\n"))
}

// Encode returns the State for a value.
func (m *Machine) Encode(state any) State {
	var encoding []byte
	err := m.notPlain
	if err == nil {
		encoding, err = m.codec.Append(nil, state)
	}
	if err != nil {
		panic(engine.Misuse("a state of its specification is not a plain value: " + err.Error()))
	}
	return State{string(encoding), state}
}

func (m *Machine) decode(s State) any { return m.codec.MustDecode(s.encoding) }

// argument returns a copy of a state for user code. It keeps the pointers, so that they still equal the constants
// that they were. hasErrors reports whether one is an error.
func (m *Machine) argument(s State) (_ any, hasErrors bool) {
	if !m.codec.Flat() && m.codec.IsEncoding(s.encoding, s.value) {
		copied, hasErrors, _ := m.codec.CopyAround(s.value) // it has an encoding
		return copied, hasErrors
	}
	return m.decode(s), false
}

// stepsOf returns the steps of a state. It does not hold the lock during user code, which may never return.
func (m *Machine) stepsOf(from State) []step {
	m.lock.Lock()
	steps, isKnown := m.steps[from.encoding]
	m.lock.Unlock()
	if isKnown {
		return steps
	}
	const overhead = 48 // bytes of a step or a state, without its texts
	bytes := overhead + len(from.encoding)
	state, hasErrors := m.argument(from)
	m.next(state, func(name string, next any) {
		to := m.Encode(next).encoding
		steps = append(steps, step{name, State{encoding: to}})
		bytes += overhead + len(name) + len(to)
	})
	if !m.Encode(state).Equal(from) { // later steps would include the changes of earlier ones
		panic(engine.Misuse("Next of its specification modifies the state passed to it: work on copies (slices.Clone, maps.Clone)"))
	}
	if hasErrors { // another error with the same text can have other steps
		return steps
	}
	m.lock.Lock()
	defer m.lock.Unlock()
	if m.bytes > mostBytes {
		clear(m.steps)
		m.bytes = 0
	}
	m.steps[from.encoding] = steps
	m.bytes += bytes
	return steps
}

// text describes a state with all its fields, because a zero can be the constant that matters.
func (m *Machine) text(s State) string {
	var texts []string
	for _, f := range canonical.Brief(m.decode(s)) {
		texts = append(texts, strings.TrimSpace(f.Name+" "+f.Text))
	}
	return strings.Join(texts, ", ")
}

// changes describes the difference between two states.
func (m *Machine) changes(before, after State) string {
	var texts []string
	for _, c := range diff.Brief(m.decode(before), m.decode(after)) {
		texts = append(texts, strings.TrimSpace(c.Field+" "+c.Old+" → "+c.New))
	}
	if texts == nil {
		return "no visible change"
	}
	return strings.Join(texts, ", ")
}

// list returns what follows a colon: a line for each of the first elements.
func list[T any](all []T, text func(T) string) string {
	const most = 20
	if len(all) == 0 {
		return " none"
	}
	var b strings.Builder
	for _, element := range all[:min(most, len(all))] {
		b.WriteString("\n  " + text(element))
	}
	if len(all) > most {
		fmt.Fprintf(&b, "\n  and %d more", len(all)-most)
	}
	return b.String()
}
