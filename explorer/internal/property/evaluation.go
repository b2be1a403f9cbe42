package property

import (
	"fmt"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// evaluation calls the functions of a property. It is used again and again, because its allocations take
// longer than most properties.
type evaluation struct {
	caller        *call.Caller
	before, after *global.View
	watch         *call.Watch
	views         [2]model.View // before and after, under the watch

	property *model.Property
	isStep   bool
	answer   Answer

	cleared, offered Part // see provingView

	// Its methods as functions.
	where   func() call.Site
	watched func(w *call.Watch) (Answer, error)
	check   func()
}

func newEvaluation(sys global.System) *evaluation {
	e := &evaluation{caller: sys.Caller, before: sys.View(nil), after: sys.View(nil)}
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
	e.caller.Usage.Evaluations++
	e.property = p
	e.isStep = g != nil
	e.before.Reset(f)
	e.after.Reset(g)
	return call.Within(e.caller, e.watched)
}

// under discards the value of a panic, which the report computes again.
func (e *evaluation) under(w *call.Watch) (Answer, error) {
	if w != e.watch {
		e.watch = w
		e.views = [2]model.View{provingView{w.View(e.before), e}, w.View(e.after)}
	}
	panicked := w.Call(e.where, e.check)
	if panicked != nil {
		return Panics, panicked.Misuse()
	}
	return e.answer, nil
}

func (e *evaluation) ask() Answer {
	p, v := e.property, e.views[0]
	if p.Applies != nil && !p.Applies(v) {
		if p.Kind == model.KindLeadsTo && p.Check(v) == nil {
			return MetElsewhere
		}
		return NotApplicable
	}
	var err error
	if e.isStep {
		err = p.CheckStep(v, e.views[1])
	} else {
		err = p.Check(v)
	}
	if err != nil {
		return Fails
	}
	return Holds
}
