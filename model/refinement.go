package model

import (
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/agent/refine"
)

// Spec is a specification: a state machine whose states are plain values of type A. They are compared like the states of
// agents, so nil and empty are the same.
type Spec[A any] struct {
	Starts []A

	// Next calls step for each step that is possible in a state, with a name for reports and the state after it. It must be
	// a pure function, and must not modify what its argument refers to.
	Next func(a A, step func(name string, next A))

	// Fair contains the names of the steps that are weakly fair (WF in TLA+): one with the name must be taken if, from some point on, one is
	// always possible. For StronglyFair (SF), it is enough that one is possible again and again. A step that changes nothing does not count.
	Fair, StronglyFair []string
}

// Refines returns the property that a system implements a specification (Martín Abadi and Leslie Lamport, "The Existence of
// Refinement Mappings", 1991). The mapping returns the state of the specification that a state of the system stands for. Each
// start must map to one of the Starts. Each move, including a fault, must map to one step of the specification, or leave its state as it is.
//
// This is a property of safety, of KindStep: a run need not take any step of the specification. But if no move at all
// changes the result of the mapping, the report has a caveat.
//
// Each fair step of the specification implies another property, of infinite runs: every fair run of the system is fair to that step. Its
// name is like "scheduling: lend is fair". It is untested if the step is never possible. See System.AllProperties.
//
// The mapping can read the agents and the observer. If it reads the messages in flight or the cuts, a search ends with an
// error. The test of a service has no agents, and cannot use this property.
func Refines[A any](name string, spec Spec[A], mapping func(v View) A) Property {
	if spec.Next == nil || mapping == nil {
		return EveryStep(name, nil) // System.Check refuses it
	}
	var starts []any
	for _, a := range spec.Starts {
		starts = append(starts, a)
	}
	machine := refine.New(reflect.TypeFor[A](), starts, func(a any, step func(string, any)) {
		spec.Next(as[A](a), func(name string, next A) { step(name, next) })
	})
	mapped := func(v View) refine.State {
		view := &withoutNetwork{View: v}
		defer view.refuseMistake() // the mapping may recover
		return machine.Encode(mapping(view))
	}
	p := refinement(name, machine, mapped)
	weak, strong := slices.Clone(spec.Fair), slices.Clone(spec.StronglyFair)
	if len(weak)+len(strong) > 0 {
		p.implied = func(p Property) (implied []Property) {
			for i, step := range slices.Concat(weak, strong) {
				implied = append(implied, fairnessOf(p, machine, mapped, step, i >= len(weak)))
			}
			return implied
		}
	}
	return p
}

// fairnessOf returns the property that every fair run is fair to a step of the specification of a refinement. A run that takes the step
// again and again is. Any other run must get to a state in which the step is not possible, again and again; or, with strong fairness, stay in such states.
func fairnessOf(refinement Property, spec *refine.Machine, mapped func(v View) refine.State, step string, isStrong bool) Property {
	isPossible := func(v View) bool {
		return (refinement.Applies == nil || refinement.Applies(v)) && spec.IsPossible(step, mapped(v))
	}
	isImpossible := func(v View) bool { return !isPossible(v) }
	p := LeadsTo(refinement.Name+": "+step+" is fair", isPossible, isImpossible)
	p.Doc = "The specification's step " + step + " is taken if it stays possible."
	if isStrong {
		p = EventuallyAlways(refinement.Name+": "+step+" is strongly fair", isImpossible).When(isPossible)
		p.Doc = "The specification's step " + step + " is taken if it is possible again and again."
	}
	p.Stop = &Stop{Moves: func(_ Move, before, after View) bool { return spec.IsTaken(step, mapped(before), mapped(after)) }}
	return p
}

// A property of KindStep skips the moves that change neither an agent nor the observer. That loses nothing here. The mapping
// is evaluated at the start and after every other move, and reads only agents and the observer there. After a skipped move it
// would read the same values, and so have the same result.
func refinement(name string, spec *refine.Machine, mapped func(v View) refine.State) Property {
	needsConfirmation := func(v View, s refine.State) bool {
		c, isCopier := v.(copier)
		return isCopier && spec.HasErrors(s) && c.Copy() != nil
	}
	withCopy := func(v View, s refine.State) refine.Mapped { return refine.Mapped{s, mapped(v.(copier).Copy())} }
	p := EveryStep(name, func(before, after View) error {
		if len(before.Population()) == 0 {
			panic(engine.Misuse("model.Refines needs a system of agents: in the test of a service, use model.EveryStep"))
		}
		auditor := audit.Of(before)
		since := auditor.ReadsSoFar()
		from, to := mapped(before), mapped(after)
		err := spec.CheckStep(from, to)
		if err == nil && needsConfirmation(after, to) {
			spec.ConfirmStep(withCopy(before, from), withCopy(after, to))
		}
		if from.Equal(to) {
			auditor.FoundNothing(unchangedMapping{}, since)
		}
		return err
	})
	p.checkStart = func(v View) error {
		start := mapped(v)
		err := spec.CheckStart(start)
		if err == nil && needsConfirmation(v, start) {
			spec.ConfirmStart(withCopy(v, start))
		}
		return err
	}
	return p
}

// copier is the View of a search.
type copier interface {
	// Copy returns a view whose values share only constants with those of this one, or nil if that is not possible now.
	Copy() View
}

// AtStart is only for caulk's engine.
// It returns what a property from Refines requires of the start states of a system, as an Always property for only
// these states. ok is false for all other properties, and if the system continues a real run, whose start is past.
func (p Property) AtStart(s *System) (start Property, ok bool) {
	continuesRealRun := s.Snapshot != nil && s.Snapshot.From != ""
	if p.checkStart == nil || continuesRealRun {
		return Property{}, false
	}
	return Always(p.Name, p.checkStart).When(p.Applies), true
}

// withoutNetwork is the view of a mapping.
type withoutNetwork struct {
	View
	mistake engine.Misuse
}

func (v *withoutNetwork) refuseMistake() {
	if v.mistake != "" {
		panic(v.mistake)
	}
}

func (v *withoutNetwork) InFlight() []Message[any] {
	v.mistake = "its mapping reads the messages in flight, which model.Refines does not follow: record what was sent in an observer, and map that"
	panic(v.mistake)
}

// ReadsSoFar, LoopsOver and FoundNothing implement audit.Auditor.
func (v *withoutNetwork) ReadsSoFar() int { return audit.Of(v.View).ReadsSoFar() }

func (v *withoutNetwork) LoopsOver(t reflect.Type) { audit.Of(v.View).LoopsOver(t) }

func (v *withoutNetwork) FoundNothing(cause any, since int) {
	audit.Of(v.View).FoundNothing(cause, since)
}

// ActiveCuts is for CutsOf.
func (v *withoutNetwork) ActiveCuts() []Cut {
	v.mistake = "its mapping reads the cuts, which model.Refines does not follow: map only the agents and the observer"
	panic(v.mistake)
}
