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

	"github.com/caulk-go/caulk/internal/canonical"
	"github.com/caulk-go/caulk/internal/diff"
)

// Machine is a specification. It is safe for concurrent use. Its methods panic with a Misuse if a state is not a plain
// value, or if the function of its steps modifies a state.
type Machine struct {
	codec    *canonical.Codec
	notPlain error // instead of the codec
	starts   []any
	next     func(state any, step func(name string, next any))

	// Many moves of a system begin in the same state of its specification, so the steps of each are computed once.
	lock  sync.Mutex
	steps map[string][]step // by encoded state
	bytes int               // their approximate size
}

// mostBytes limits the remembered steps, because a search does not count them in its estimates of memory.
const mostBytes = 16 << 20

type step struct {
	name string
	to   string // encoded
}

// Misuse is the value of a panic that is no violation, but a mistake in the model; see package call.
type Misuse string

// Misuse returns the cause and the cure.
func (m Misuse) Misuse() string { return string(m) }

// New returns the specification with states of a type. next calls its argument for each step of a state.
func New(states reflect.Type, starts []any, next func(state any, step func(name string, next any))) *Machine {
	codec, err := canonical.NewTypes().Codec(states)
	return &Machine{codec: codec, notPlain: err, starts: starts, next: next, steps: map[string][]step{}}
}

// CheckStart returns an error unless a state is a start. The first line of the error can stand alone.
func (m *Machine) CheckStart(state any) error {
	encoded := m.encode(state)
	if slices.ContainsFunc(m.starts, func(start any) bool { return m.encode(start) == encoded }) {
		return nil
	}
	starts := list(m.starts, func(start any) string {
		return fmt.Sprintf("%s (the difference: %s)", canonical.BriefText(start), changes(start, state))
	})
	return fmt.Errorf("the start maps to %s, which is no start of the specification\nThe starts of the specification:%s", canonical.BriefText(state), starts)
}

// CheckStep returns an error unless two states are equal, or a step leads from the first to the second. The first line of the
// error can stand alone.
func (m *Machine) CheckStep(before, after any) error {
	from, to := m.encode(before), m.encode(after)
	if from == to {
		return nil
	}
	steps := m.stepsOf(from)
	if slices.ContainsFunc(steps, func(s step) bool { return s.to == to }) {
		return nil
	}
	possible := list(steps, func(s step) string { return fmt.Sprintf("%s (%s)", s.name, changes(before, m.codec.MustDecode(s.to))) })
	return errors.New(strings.Join([]string{
		"the last move is no step of the specification: " + changes(before, after),
		"The state of the specification",
		"  before the last move: " + canonical.BriefText(before),
		"  after the last move:  " + canonical.BriefText(after),
		"The steps that the specification allowed instead:" + possible,
	}, "\n"))
}

func (m *Machine) encode(state any) string {
	var encoding []byte
	err := m.notPlain
	if err == nil {
		encoding, err = m.codec.Append(nil, state)
	}
	if err != nil {
		panic(Misuse("a state of its specification is not a plain value: " + err.Error()))
	}
	return string(encoding)
}

// stepsOf returns the steps of an encoded state. It does not hold the lock during user code, which may never return.
func (m *Machine) stepsOf(from string) []step {
	m.lock.Lock()
	steps, isKnown := m.steps[from]
	m.lock.Unlock()
	if isKnown {
		return steps
	}
	const overhead = 48 // bytes of a step or a state, without its texts
	bytes := overhead + len(from)
	state := m.codec.MustDecode(from) // the result of a mapping can share memory with an agent
	m.next(state, func(name string, next any) {
		to := m.encode(next)
		steps = append(steps, step{name, to})
		bytes += overhead + len(name) + len(to)
	})
	if m.encode(state) != from { // later steps would include the changes of earlier ones
		panic(Misuse("Next of its specification modifies the state passed to it: work on copies (slices.Clone, maps.Clone)"))
	}
	m.lock.Lock()
	defer m.lock.Unlock()
	if m.bytes > mostBytes {
		clear(m.steps)
		m.bytes = 0
	}
	m.steps[from] = steps
	m.bytes += bytes
	return steps
}

// changes describes the difference between two states.
func changes(before, after any) string {
	var texts []string
	for _, c := range diff.Brief(before, after) {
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
