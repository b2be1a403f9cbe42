// Package history checks that what the clients of a simulated cluster see is linearizable. It is apart from package sim because it
// needs porcupine.
package history

import (
	"cmp"

	"github.com/caulk-go/caulk/internal/canonical"
	"github.com/caulk-go/caulk/linear"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/sim"
)

// Property is the name under which a history that is not linearizable is reported.
const Property = "linearizable"

// History records the calls of one execution on one object. C is the type of calls, and R of their results; both must be plain values.
type History[C, R any] struct {
	world *sim.World
	calls linear.History[C, R]
}

// New returns an empty history, which is compared with a specification at the end of the execution. Call it in the setup.
// The default of spec.MaxSteps is a million.
func New[S, C, R any](w *sim.World, spec linear.Spec[S, C, R]) *History[C, R] {
	h := &History[C, R]{world: w}
	spec.MaxSteps = cmp.Or(spec.MaxSteps, 1_000_000)
	w.Finally(Property, func() error { return spec.Check(h.calls) })
	return h
}

// Invoke records that a client begins a call, and returns the function that records its result. Do not call that if the outcome is
// unknown, as after a timeout: the call can then take effect at any later time, or never. Each such call makes the check slower.
func (h *History[C, R]) Invoke(call C) (returns func(result R)) {
	client := model.ID(len(h.calls.Calls) + 1)
	h.calls = h.calls.Invoke(client, call)
	h.world.Note("client %d calls %v", client, call)
	return func(result R) {
		h.calls = h.calls.Return(client, result)
		h.world.Note("client %d gets %s", client, canonical.Format(result))
	}
}
