package explorer

import (
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/model"
)

// WhyUntested returns the reason for the verdict Untested, without a full stop. It also names
// untested properties if the verdict is another, and returns "" if there are none.
func (r *Report) WhyUntested() string {
	never := neverTested(r)
	switch {
	case len(never) > 0:
		return strings.Join(never, ", ") + ": never tested"
	case r.Verdict == Untested && len(r.Properties) == 0:
		return "there is no property to check"
	case r.Verdict == Untested:
		return "no message ever changed anything"
	}
	return ""
}

// isIdle reports whether no delivery ever had an effect on an agent or on the observer. For a system
// without deliveries, it considers the actions of agents instead.
func (r *reporter) isIdle() bool {
	delivered, acted, effective := false, false, false
	for a := range r.Sys.Agents {
		for i := range r.Sys.Agents[a].States {
			s := &r.Sys.Agents[a].States[i]
			hasEffect := func(tr local.Transition) bool { return r.hasEffect(uint32(i), &tr) }
			acted = acted || slices.ContainsFunc(s.Own, hasEffect)
			s.Received(func(_ uint32, moves []local.Transition) {
				effective = effective || slices.ContainsFunc(moves, hasEffect)
				delivered = delivered || slices.ContainsFunc(moves, func(tr local.Transition) bool { return tr.Kind == model.Deliver })
			})
		}
	}
	return !effective && (delivered || !acted) && !r.Sys.Observer.NoticesDelivery()
}

// hasEffect reports whether a delivery or an action changes the state or sends a message. A
// transition with a budget of 0 never happens.
func (r *reporter) hasEffect(state uint32, tr *local.Transition) bool {
	if tr.Fault || tr.Kind == model.Recover {
		return false
	}
	for i, b := range r.Sys.Budgets {
		if tr.Spends>>i&1 != 0 && r.Sys.Model.Budgets[b] == 0 {
			return false
		}
	}
	return tr.Next != state || len(tr.Sent) > 0
}
