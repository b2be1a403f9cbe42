package explorer

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/internal/agent/choice"
	"github.com/caulk-go/caulk/model"
)

// addRepeatedChoices says so if a result can rest on a message that chooses again at each delivery from a set. That
// only adds runs, except where something waits until no delivery can change the state: an end, or a timer that expires last.
func (r *reporter) addRepeatedChoices(report *Report) {
	sys := r.Sys.Model
	hasEnds := r.Checker.Any(func(p *property.Property) bool { return p.Kind == model.KindAtEnd })
	if sys.Network != model.Set || !sys.TimersLast && !hasEnds {
		return
	}
	isSafetyViolated := r.Panic != nil || r.worst() >= 0 && !r.Checker.Properties[r.worst()].Kind.Liveness()
	if isSafetyViolated || r.Left > 0 && r.worst() < 0 || r.opts.Search == Random {
		return // the verdict does not depend on the runs that are missing
	}
	repeats := func(id model.ID) bool {
		return choice.PoolOf(sys.Node(id)) != nil && mayBeTrue(r.Search, r.choosesAgain, id)
	}
	if !slices.ContainsFunc(sys.Population(), repeats) {
		return
	}
	report.Assumptions = append(report.Assumptions, "a message is delivered again until no choice of its receiver can change anything")
	if sys.TimersLast {
		report.Notes = append(report.Notes, "timers can wait for ever, because a set repeats a message whose receiver chooses each time: to choose once, use a bag")
	}
}

// choosesAgain reports whether the table of an agent has a delivery with a choice, after which the same message
// has an alternative that is not idle.
func (r *reporter) choosesAgain(id model.ID) (again bool) {
	agent := int(id - 1)
	states := r.Sys.Agents[agent].States
	isChoice := func(tr local.Transition) bool { return tr.Kind == model.Deliver && tr.Chooses() }
	for i := range states {
		if again || !r.Spend(workOfTable(&states[i])) {
			break
		}
		states[i].Received(func(message uint32, moves []local.Transition) {
			for _, first := range moves {
				if isChoice(first) {
					later, _ := r.Sys.Known(first.Next, message)
					again = again || slices.ContainsFunc(later, func(tr local.Transition) bool { return isChoice(tr) && !tr.IsIdle(first.Next) })
				}
			}
		})
	}
	return again
}
