package property

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// evaluation calls the functions of a property. It is used again and again, because its allocations take
// longer than most properties.
type evaluation struct {
	sys           global.System
	caller        *call.Caller
	before, after *global.View
	watch         *call.Watch
	views         [2]model.View // before and after, under the watch

	property *model.Property
	isStep   bool
	answer   Answer

	// See provingView.
	cleared   any
	offered   Part
	projector projector

	probe   *evaluation // that repeats this one; see checkCopies
	isProbe bool

	// For the Evidence.
	findings []finding
	loops    []reflect.Type
	isInWhen bool // the condition of the property is running, and not its check
	inVain   int  // the reads that do not count: those of the condition, and those that have found nothing to check
	hasRead  bool

	readAgents uint64 // see Looks

	// Its methods as functions.
	where   func() call.Site
	watched func(w *call.Watch) (Answer, error)
	check   func()
}

// finding is a call of FoundNothing.
type finding struct {
	cause    cause
	isOfWhen bool
}

func newEvaluation(sys global.System) *evaluation {
	e := &evaluation{sys: sys, caller: sys.Caller, before: sys.View(nil), after: sys.View(nil)}
	e.where = func() call.Site { return siteOf(e.property) }
	e.watched = e.under
	e.check = func() { e.answer = e.ask() }
	return e
}

func siteOf(p *model.Property) call.Site {
	return call.Site{What: fmt.Sprintf("the property %q", p.Name)}
}

// of evaluates a property in f or, unless g is nil, for the move from f to g. The error is a timeout or a misuse.
func (e *evaluation) of(p *model.Property, f, g *global.State) (Answer, error) {
	a, err := e.unprobed(p, f, g)
	hasReadCopies := err == nil && (e.before.HasReadCopies() || e.after.HasReadCopies())
	if hasReadCopies && e.caller.Prober.IsDue(p.Name, isDecisive(p, a)) {
		err = e.checkCopies(a, f, g)
	}
	return a, err
}

// given sets the Part or the projector that is known to hold in the next evaluation, or nil.
func (e *evaluation) given(cleared any) {
	e.cleared = cleared
	e.offered = nil
	e.projector = nil
}

func (e *evaluation) unprobed(p *model.Property, f, g *global.State) (Answer, error) {
	e.caller.Usage.Evaluations++
	e.reset(p, f, g)
	return call.Within(e.caller, e.watched)
}

func (e *evaluation) reset(p *model.Property, f, g *global.State) {
	e.property = p
	e.isStep = g != nil
	e.answer = Unknown // a panic must not leave the evidence of the last answer
	e.before.Reset(f)
	e.after.Reset(g)
	e.findings = e.findings[:0]
	e.loops = e.loops[:0]
	e.hasRead = false
	e.readAgents = 0
}

// isDecisive reports whether one such answer decides the verdict of a property.
func isDecisive(p *model.Property, a Answer) bool {
	if p.Kind == model.KindSometimes {
		return a == Holds || a == Panics
	}
	failsSafety := a == Fails && !p.Kind.Liveness()
	return a == Panics || failsSafety
}

// checkCopies returns an error if the property has its answer only because it reads copies. This does not count as work.
func (e *evaluation) checkCopies(a Answer, f, g *global.State) error {
	if e.probe == nil {
		e.probe = newEvaluation(e.sys)
		e.probe.isProbe = true
	}
	usage := e.caller.Usage
	defer func() { e.caller.Usage = usage }()
	return e.caller.Prober.Check(e.where, nil, func() (bool, error) {
		e.probe.reset(e.property, f, g)
		e.probe.cleared = e.cleared
		again, err := call.Within(e.caller, e.probe.watched)
		return again == a, err
	})
}

// under discards the value of a panic, which the report computes again.
func (e *evaluation) under(w *call.Watch) (Answer, error) {
	if w != e.watch {
		e.watch = w
		before, after := w.View(e.before), w.View(e.after)
		if e.isProbe {
			before, after = e.caller.Prober.View(before), e.caller.Prober.View(after)
		}
		e.views = [2]model.View{provingView{before, e}, provingView{after, e}}
	}
	panicked := w.Call(e.where, e.check)
	if panicked != nil {
		return Panics, panicked.Misuse()
	}
	return e.answer, nil
}

func (e *evaluation) ask() Answer {
	p, v := e.property, e.views[0]
	e.isInWhen = true
	if p.Applies != nil && !p.Applies(v) {
		if p.Kind == model.KindLeadsTo && p.Check(v) == nil {
			return MetElsewhere
		}
		return NotApplicable
	}
	e.isInWhen = false
	e.inVain = e.reads()
	var err error
	if e.isStep {
		err = p.CheckStep(v, e.views[1])
	} else {
		err = p.Check(v)
	}
	e.hasRead = e.reads() > e.inVain
	if err != nil {
		return Fails
	}
	return Holds
}

func (e *evaluation) reads() int { return e.before.Count + e.after.Count }

// ReadsSoFar is for package model. It leaves out the reads that were in vain, so that none is subtracted twice.
func (v provingView) ReadsSoFar() int { return v.e.reads() - v.e.inVain }

// Copy is for model.Refines. In a probe, copies share their pointers on purpose.
func (v provingView) Copy() model.View {
	if v.e.isProbe {
		return nil
	}
	return v.e.caller.Prober.View(v.View)
}

// State records the agent.
func (v provingView) State(id model.ID) any {
	if !v.e.isInWhen {
		v.e.readAgents |= bitOf(id)
	}
	return v.View.State(id)
}

// LoopsOver is for package model.
func (v provingView) LoopsOver(t reflect.Type) {
	if !slices.Contains(v.e.loops, t) {
		v.e.loops = append(v.e.loops, t)
	}
}

// FoundNothing is for package model.
func (v provingView) FoundNothing(why any, since int) {
	e := v.e
	e.inVain += v.ReadsSoFar() - since
	f := finding{why.(cause), e.isInWhen}
	if !slices.Contains(e.findings, f) {
		e.findings = append(e.findings, f)
	}
}
