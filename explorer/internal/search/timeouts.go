package search

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/model"
)

// TimeoutLimit returns the budget of timeouts if the result of a search that is over rests on it, and otherwise nil; see explorer.Report.
func (s *Search) TimeoutLimit(isComplete bool) *int {
	limit, isLimited := s.Sys.Model.Budgets[model.Timeouts]
	if !isLimited {
		return nil
	}
	var restsOnIt bool
	if worst := s.Worst(); worst >= 0 {
		restsOnIt = s.RestsOnTimeouts(&s.Checker.Properties[worst])
	} else {
		restsOnIt = isComplete && s.Found.Any(func(f *global.State) bool { return s.DisablesTimer(f, AnyTimer) })
	}
	if !restsOnIt {
		return nil
	}
	return &limit
}

// RestsOnTimeouts reports whether the violation of a property is an end or an infinite run in which a timer would have to
// expire, but for the budget of timeouts.
func (s *Search) RestsOnTimeouts(p *property.Property) bool {
	if _, isLimited := s.Sys.Model.Budgets[model.Timeouts]; !isLimited {
		return false
	}
	if p.Lasso == nil { // any other finite path is a violation with any larger budget, too
		return p.ByEnd() && s.DisablesTimer(&p.Nearest.At, AnyTimer)
	}
	repeatsFrom := len(p.Lasso.Moves)
	if p.Lasso.From != nil {
		repeatsFrom = *p.Lasso.From
	}
	fairTimer := func(agent int, action string) bool { return canBeFair(s.Sys.Model, agent, action) }
	at := p.Lasso.Start
	for i, m := range p.Lasso.Moves {
		if i >= repeatsFrom && s.DisablesTimer(&at, fairTimer) {
			return true
		}
		at = s.Sys.After(at, m)
	}
	return s.DisablesTimer(&at, fairTimer)
}

// AnyTimer is for DisablesTimer.
func AnyTimer(int, string) bool { return true }

// canBeFair reports whether an infinite run can be required to take an action.
func canBeFair(sys *model.System, agent int, action string) bool {
	isIt := func(a model.NodeAction) bool { return a.Fair && a.Name == action }
	return len(sys.Fairness) > 0 || slices.ContainsFunc(sys.Agents[agent].Actions(), isIt)
}

// DisablesTimer reports whether only the budget keeps a timer that matters from expiring in an expanded state.
func (s *Search) DisablesTimer(f *global.State, matters func(agent int, action string) bool) bool {
	budget := slices.Index(s.Sys.Budgets, model.Timeouts)
	if f.Component(budget) > 0 || s.Sys.Halted(*f) {
		return false
	}
	for a, state := range f.Agents {
		if s.HasTimer(a, state, matters) {
			return true
		}
	}
	return false
}

// HasTimer reports whether a timer that matters can expire in an expanded local state, if the budget of timeouts permits it.
func (s *Search) HasTimer(agent int, state uint32, matters func(agent int, action string) bool) bool {
	budget := slices.Index(s.Sys.Budgets, model.Timeouts)
	local := &s.Sys.Agents[agent].States[state]
	if local.Omitted>>budget&1 != 0 { // its timers are unknown
		return true
	}
	for _, tr := range local.Own {
		if tr.Spends>>budget&1 != 0 && !tr.Fault && matters(agent, tr.Action) {
			return true
		}
	}
	return false
}
