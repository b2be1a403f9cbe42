package stepper

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// Failure is a violation in a state, or a halted agent.
type Failure struct {
	Property string // the violated property; empty if the failure concerns one agent
	Agent    model.ID
	Reason   string // the error of the property, or a description of the agent's failure
}

func (f Failure) String() string {
	if f.Property == "" {
		return f.Reason
	}
	return f.Property + ": " + f.Reason
}

// Failures returns everything that is wrong with a state: first the agents that are halted, or
// whose Label or Halted panics, in order of ID; then, in the system's order, the violated always
// properties, and properties of any kind that panic or time out.
func (s *Stepper) Failures(st State) []Failure {
	var failures []Failure
	for _, id := range s.sys.Population() {
		t, err := s.call.Traits(id, st.Local(id))
		switch {
		case err != nil:
			failures = append(failures, Failure{Agent: id, Reason: inOneLine(err)})
		case t.Halted:
			failures = append(failures, Failure{Agent: id, Reason: s.sys.NameOf(id) + " is halted"})
		}
	}
	return append(failures, s.violations(st, st, func(k model.PropertyKind) bool { return k != model.KindStep && k != model.KindAtEnd })...)
}

// violations evaluates the properties of some kinds. A state cannot violate a property that must
// only hold sometimes.
func (s *Stepper) violations(before, after State, of func(k model.PropertyKind) bool) (failures []Failure) {
	for _, p := range s.sys.Properties {
		isSelected := of(p.Kind)
		if isSelected && before.IsZero() {
			p, isSelected = p.AtStart(s.sys)
		}
		if !isSelected {
			continue
		}
		_, failure, err := s.evaluate(p, before, after)
		switch {
		case err != nil:
			failures = append(failures, Failure{Property: p.Name, Reason: inOneLine(err)})
		case failure != nil && p.Kind != model.KindSometimes && !p.Kind.Liveness():
			failures = append(failures, Failure{Property: p.Name, Reason: failure.Error()})
		}
	}
	return failures
}

// Evaluate evaluates a property in a state, or of a move between two states. failure is nil if the
// property does not apply there. It returns an error if the property panics or times out.
func Evaluate(p model.Property, before, after model.View, limit time.Duration) (applies bool, failure, err error) {
	r, err := call.Guard(call.Site{What: "the property"}, limit, func() (evaluation, error) { return evaluate(p, before, after), nil })
	return r.applies, r.failure, err
}

// evaluation is the result of a property.
type evaluation struct {
	applies bool
	failure error
}

func evaluate(p model.Property, before, after model.View) (r evaluation) {
	step := p.Kind == model.KindStep
	if !step {
		before = after
	}
	r.applies = p.Applies == nil || p.Applies(before)
	switch {
	case step && r.applies:
		r.failure = p.CheckStep(before, after)
	case r.applies, p.Kind == model.KindLeadsTo:
		r.failure = p.Check(after)
	}
	return r
}

// evaluate is Evaluate for states.
func (s *Stepper) evaluate(p model.Property, before, after State) (applies bool, failure, err error) {
	return s.read(fmt.Sprintf("the property %q", p.Name), before, after, func(before, after model.View) (bool, error, error) {
		r, err := call.GuardWithin(s.call, call.Site{What: "the property"}, s.limit, func() (evaluation, error) {
			return evaluate(p, s.call.Comparing(before), after), nil
		})
		return r.applies, r.failure, err
	})
}

// read gives the views of two states to a property or a condition. It also returns an error if that can tell copies from their originals.
func (s *Stepper) read(what string, before, after State, f func(before, after model.View) (bool, error, error)) (applies bool, failure, err error) {
	if s.plain != nil {
		applies, failure, err = f(s.View(before), s.View(after))
		panicked, isPanic := errors.AsType[*call.PanicError](err)
		if !isPanic || !call.IsWriteToNilMap(panicked.Value) {
			return applies, failure, err
		}
	}
	return s.call.Prober.Evaluate(what, s.viewOfCopies(before), s.viewOfCopies(after), f)
}

// StepFailures returns the properties of moves that are violated, panic or time out for a move from
// one state to another, in the system's order. A move that changes neither an agent nor the
// observer violates none. If before is the zero State, after is a start, which can violate a property from model.Refines.
func (s *Stepper) StepFailures(before, after State) []Failure {
	if slices.Equal(before.locals, after.locals) && before.memory == after.memory {
		return nil
	}
	ofMoves := func(k model.PropertyKind) bool { return k == model.KindStep }
	failures := s.violations(before, after, ofMoves)
	if failures == nil || !s.changesUnseen(before, after) {
		return failures
	}
	standingStill := s.violations(before, before, ofMoves)
	return slices.DeleteFunc(failures, func(f Failure) bool {
		return slices.ContainsFunc(standingStill, func(g Failure) bool { return g.Property == f.Property })
	})
}

// changesUnseen reports whether a move of a rolling upgrade changes the agents only in ways that no
// property sees. It then violates only the properties that standing still does not violate.
func (s *Stepper) changesUnseen(before, after State) bool {
	if before.IsZero() || s.sys.Agents[0].Versions() == nil || before.memory != after.memory {
		return false
	}
	differs := func(id model.ID) bool { return !s.call.LookAlike(id, before.Local(id), after.Local(id)) }
	return !slices.ContainsFunc(s.sys.Population(), differs)
}

// EndFailures returns the at-end properties that are violated, panic or time out, in the system's
// order. It returns nil if the state is not an end: an agent is halted, the state is outside the
// boundary, or a move other than a fault leads to another state. Errors come from user code, as in
// Moves and Within.
func (s *Stepper) EndFailures(st State) ([]Failure, error) {
	atEnd := func(k model.PropertyKind) bool { return k == model.KindAtEnd }
	if s.halted(st) || !slices.ContainsFunc(s.sys.Properties, func(p model.Property) bool { return atEnd(p.Kind) }) {
		return nil, nil
	}
	if within, err := s.Within(st); err != nil || !within {
		return nil, err
	}
	moves, err := s.Moves(st)
	if err != nil || slices.ContainsFunc(moves, func(c Choice) bool { return !c.Move.Kind.Fault() && !c.Next.Equal(st) }) {
		return nil, err
	}
	return s.violations(st, st, atEnd), nil
}

// Satisfies reports whether a property applies in a state, and whether it holds there, which it does
// if it does not apply. For KindLeadsTo, holds does not depend on applies. It returns an error if the
// property does not exist, concerns moves, panics or times out.
func (s *Stepper) Satisfies(st State, property string) (applies, holds bool, err error) {
	i := slices.IndexFunc(s.sys.Properties, func(p model.Property) bool { return p.Name == property })
	switch {
	case i < 0:
		return false, false, fmt.Errorf("there is no property %q", property)
	case s.sys.Properties[i].Kind == model.KindStep:
		return false, false, fmt.Errorf("the property %q is about moves, not states", property)
	}
	applies, failure, err := s.evaluate(s.sys.Properties[i], State{}, st)
	return applies, failure == nil && err == nil, err
}

// Within reports whether a state is within the system's boundary. It returns an error if the
// boundary panics or times out.
func (s *Stepper) Within(st State) (bool, error) {
	if s.sys.Boundary == nil {
		return true, nil
	}
	return s.test("the boundary", s.sys.Boundary, st)
}

func (s *Stepper) test(what string, condition func(model.View) bool, st State) (bool, error) {
	holds, _, err := s.read(what, State{}, st, func(_, v model.View) (bool, error, error) {
		holds, err := call.GuardWithin(s.call, call.Site{What: what}, s.limit, func() (bool, error) { return condition(v), nil })
		return holds, nil, err
	})
	return holds, err
}

func inOneLine(err error) string {
	if p := new(call.PanicError); errors.As(err, &p) {
		return p.Line()
	}
	line, _, _ := strings.Cut(err.Error(), "\n")
	return line
}
