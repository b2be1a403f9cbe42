package effort

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/model"
)

// Smaller is the result for a smaller setting.
type Smaller struct {
	Lowered  smaller.Setting
	System   *model.System
	States   int64
	Holds    []string // the properties that hold, except for sometimes properties
	Violated []string // those whose violations change no verdict; "" for a panic

	// What happens in the system, but not here.
	LacksFaults []model.Fault
	Unreached   []string // sometimes properties
}

func (e *effort) searchSmaller(work search.Work) error {
	// The attempts at a proof can leave little. With less than this, mark7-stale-promise of bench/effort is missed.
	least := min(e.Work/5, e.Work-e.Spent)
	work = max(work, least)
	if err := e.climb(e.Space, e.Properties, work); err != nil {
		return err
	}
	// When the timeouts are used up, most systems stop. So in that climb, a property of infinite runs often holds only without faults.
	isProved := func(p model.Property) bool {
		return slices.ContainsFunc(e.Smaller, func(s Smaller) bool { return slices.Contains(s.Holds, p.Name) && s.LacksFaults == nil })
	}
	open := slices.DeleteFunc(slices.Clone(e.Properties), func(p model.Property) bool { return !p.Kind.Liveness() || isProved(p) })
	if len(open) == 0 || !e.hasLoweredTimeouts {
		return nil
	}
	return e.climb(e.Space.WithAllTimeouts(), open, work/2)
}

func (e *effort) climb(space *smaller.Space, properties []model.Property, work search.Work) error {
	return space.Climb(int64(work), func(setting smaller.Setting, sys *model.System, limit int64) (smaller.Result, error) {
		before := e.Spent
		e.hasLoweredTimeouts = e.hasLoweredTimeouts || setting.LowersTimeouts()
		result := Smaller{Lowered: setting, System: sys}
		s, err := e.searchEach(Task{System: sys, Properties: sameIn(sys, properties), Work: search.Work(limit)},
			func(s *search.Search, name string, script hunt.Script) error {
				err := e.enlarge(s, setting, script)
				isStarved := func(p *property.Property) bool {
					return p.Name == name && setting.LowersTimeouts() && s.RestsOnTimeouts(p)
				}
				if err == nil && !s.Checker.Any(isStarved) {
					result.Violated = append(result.Violated, name)
				}
				return err
			})
		if s == nil { // it is invalid, like a setting that the algorithm refuses
			e.Spent = before
			invalid := smaller.Invalid
			invalid.HasEnded = !isHang(err)
			return invalid, nil
		}
		e.describe(&result, s)
		if result.Holds != nil || result.Violated != nil {
			e.Smaller = append(e.Smaller, result)
		}
		return smaller.Result{Cost: int64(e.Spent - before), HasEnded: hasEnded(s), Lacks: len(result.LacksFaults) + len(result.Unreached)}, err
	})
}

// describe adds the results of the last search of a setting.
func (e *effort) describe(result *Smaller, s *search.Search) {
	result.States = s.States
	for i := range s.Checker.Properties {
		p := &s.Checker.Properties[i]
		if holds(s, p) && !p.Looks.IsVacuous() {
			result.Holds = append(result.Holds, p.Name)
		}
		if e.Witnesses[p.Name] != nil && !p.Reached() {
			result.Unreached = append(result.Unreached, p.Name)
		}
	}
	prevented := s.Checker.Evidence().Prevented()
	for _, f := range model.Faults() {
		isPrevented := slices.ContainsFunc(prevented, func(g model.Fault) bool { return g.Budget == f.Budget })
		if f.Allowed(e.System) && (isPrevented || !f.Allowed(result.System)) {
			result.LacksFaults = append(result.LacksFaults, f)
		}
	}
}

// enlarge decides what a violation in a smaller setting means. It returns errDone if the system is violated.
//
// Lower budgets and fewer agents prove nothing by themselves: a run can end only because it has no timeout left, and two agents
// have no quorum after a crash. So the path must be possible with these values restored. For an infinite run, it is enough if fair
// moves lead from the path to another violation.
func (e *effort) enlarge(found *search.Search, setting smaller.Setting, script hunt.Script) error {
	if err := e.confirm(script); err != nil {
		return err
	}
	sizes := e.Space.SizesOf(setting)
	if len(sizes) == 0 {
		return nil
	}
	if len(sizes) < len(setting) {
		sys, err := e.Space.System(sizes)
		if err != nil {
			return nil
		}
		found, err = e.follow(&sys, script)
		if found == nil {
			return nil // see searchEach
		}
		if !isViolated(found) {
			return err
		}
	}
	e.Decisive, e.FoundBy, e.Lowered = found, e.step, sizes
	return errDone
}
