// Package history checks that what the clients of a simulated cluster see is linearizable. It is apart from package sim because it
// needs porcupine.
package history

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/linear"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/internal/story"
	"github.com/caulk-go/caulk/sim/internal/world"
)

// Property is the name under which a history that is not linearizable is reported.
const Property = "linearizable"

// History records the calls of one execution on one object. C is the type of calls, and R of their results; both must be plain values.
type History[C, R any] struct {
	world *sim.World
	inner *world.World
	calls linear.History[C, R]
	drawn []steps.ClientCall // of each call, the events of its notes
}

// New returns an empty history, which is compared with a specification at the end of the execution. Call it in the setup.
// The default of spec.MaxSteps is a million.
func New[S, C, R any](w *sim.World, spec linear.Spec[S, C, R]) *History[C, R] {
	h := &History[C, R]{world: w, inner: world.Behind(w)}
	spec.MaxSteps = cmp.Or(spec.MaxSteps, 1_000_000)
	w.Finally(Property, func() error {
		err := spec.Check(h.calls)
		if err != nil {
			h.inner.TellHistory(func() *story.History { return h.draw(err) })
		}
		return err
	})
	return h
}

// Invoke records that a client begins a call, and returns the function that records its result. Do not call that if the outcome is
// unknown, as after a timeout: the call can then take effect at any later time, or never. Each such call makes the check slower.
func (h *History[C, R]) Invoke(call C) (returns func(result R)) {
	client := model.ID(len(h.calls.Calls) + 1)
	h.calls = h.calls.Invoke(client, call)
	h.drawn = append(h.drawn, steps.ClientCall{End: -1})
	h.world.Note("client %d calls %v", client, call)
	h.drawn[client-1].Begin = h.inner.LastEvent()
	return func(result R) {
		h.calls = h.calls.Return(client, result)
		h.world.Note("client %d gets %s", client, canonical.Format(result))
		if h.drawn[client-1].End < 0 { // only the first result counts
			h.drawn[client-1].End = h.inner.LastEvent()
		}
	}
}

// ordered is the error of linear.Spec.Check, unless the history is undecided.
type ordered interface {
	error
	LongestOrder() (order []int, states []string, expected map[int]string)
}

// draw returns the calls for the page, with porcupine's longest order.
func (h *History[C, R]) draw(err error) *story.History {
	for i, c := range h.calls.Calls {
		h.drawn[i].What = fmt.Sprint(c.What)
		if c.Returned {
			h.drawn[i].Result = canonical.Format(c.Result)
		}
	}
	violation, ok := errors.AsType[ordered](err)
	if !ok {
		return &story.History{Calls: h.drawn}
	}
	order, states, expected := violation.LongestOrder()
	for place, i := range order {
		h.drawn[i].State = states[place]
	}
	for i := range h.drawn {
		h.drawn[i].Expected = expected[i]
	}
	return &story.History{Calls: h.drawn, Order: order}
}
