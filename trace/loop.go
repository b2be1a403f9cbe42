package trace

import (
	"slices"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// leadsBack reports whether the moves from a state on can be repeated: they lead back to it, or to a state that only has
// some larger counters, or more messages to crashed agents. Those must not matter to the moves, nor to the property.
func (o *Outcome) leadsBack(p model.Property, from int) (bool, error) {
	first, last := o.State(from), o.State(len(o.Made))
	if growth, grows := o.growth(from); grows {
		repeats, err := o.repeatsShifted(p, from, growth)
		if !repeats {
			return false, err
		}
		first = stepper.MapCounters(o.Stepper, first, growth.Apply)
	}
	if first.Equal(last) {
		return true, nil
	}
	if !o.Stepper.WithoutUndeliverable(first).Equal(o.Stepper.WithoutUndeliverable(last)) {
		return false, nil
	}
	needsOne := func(c stepper.Choice) bool {
		return c.Move.Kind.OfMessage() && o.Stepper.Local(first, c.Move.To).Crashed
	}
	if slices.ContainsFunc(o.Made[from:], needsOne) {
		return false, nil
	}
	for _, c := range o.Made[from:] {
		if reads, err := o.readsNetwork(p, c); reads || err != nil {
			return false, err
		}
	}
	return true, nil
}

// readsNetwork reports whether a property, the boundary or an assumption reads the messages in flight after a move.
func (o *Outcome) readsNetwork(p model.Property, c stepper.Choice) (bool, error) {
	sys := o.Stepper.System()
	return call.Guard(call.Site{What: "a property, the boundary or an assumption"}, call.DefaultLimit, func() (reads bool, _ error) {
		v := networkSpy{o.Stepper.View(c.Next), &reads}
		if p.Applies == nil || p.Applies(v) || p.Kind == model.KindLeadsTo {
			_ = p.Check(v)
		}
		if sys.Boundary != nil {
			sys.Boundary(v)
		}
		if c.Move.Kind.Fault() {
			sys.Assumed(v)
		}
		return reads, nil
	})
}

// networkSpy is a view that records whether the messages in flight are read.
type networkSpy struct {
	model.View
	read *bool
}

func (v networkSpy) InFlight() []model.Message[any] {
	*v.read = true
	return v.View.InFlight()
}

func (v networkSpy) ActiveCuts() []model.Cut { return model.CutsOf(v.View) }
