package effort

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/model"
)

// searchSmaller is the strategy that searches smaller settings. It climbs from the smallest upward, again and again with four times the
// work. A setting whose search has ended is not searched again.
func (e *Effort) searchSmaller(t *Turn) error {
	if e.Space == nil {
		return nil
	}
	// A new budget of timeouts can add states, because each state must remember what is left. So it is the fallback. A lower budget removes
	// states. But when the timeouts are used up, most systems stop, so a property of infinite runs then often holds only without faults.
	first, fallback := e.Space.WithAllTimeouts(), e.Space
	if _, isLimited := e.System.Budgets[model.Timeouts]; isLimited {
		first, fallback = fallback, first
	}
	c := &climber{Effort: e, turn: t, known: map[string]smaller.Result{}, hasMore: true}
	for work := t.Unit / 6; c.hasMore; work *= 4 {
		c.hasMore = false
		if err := c.climb(first, e.Properties, work); err != nil {
			return err
		}
		open := slices.DeleteFunc(slices.Clone(e.Properties), e.holdsWithAllFaults)
		if len(first.Axes()) == len(fallback.Axes()) || !slices.ContainsFunc(open, isProvable) {
			continue
		}
		if err := c.climb(fallback, open, work); err != nil {
			return err
		}
	}
	return nil
}

func isProvable(p model.Property) bool { return p.Kind != model.KindSometimes }

// holdsWithAllFaults reports whether a property is proved in a setting that lacks no kind of fault.
func (e *Effort) holdsWithAllFaults(p model.Property) bool {
	isProof := func(s verdict.Smaller) bool { return slices.Contains(s.Holds, p.Name) && s.LacksFaults == nil }
	return isProvable(p) && (e.decision.Of(p.Name) == verdict.Holds || slices.ContainsFunc(e.found.Smaller, isProof))
}

// climber remembers the settings of its climbs.
type climber struct {
	*Effort
	turn    *Turn
	known   map[string]smaller.Result // by setting, if more work would not change it
	hasMore bool                      // a climb has lacked work
}

func (c *climber) climb(space *smaller.Space, properties []model.Property, work search.Work) error {
	aim := atSmallerBug
	if c.Aim == AtProof {
		aim = AtSmallerProof
	}
	left := int64(work)
	err := space.Climb(left, func(setting smaller.Setting, _ *model.System, limit int64) (result smaller.Result, err error) {
		result, isKnown := c.known[setting.String()]
		if !isKnown {
			result, err = c.SearchSetting(c.turn, setting, properties, aim, func(spent search.Work) bool { return int64(spent) < limit })
		}
		if result.HasEnded || result.Cost < limit {
			c.known[setting.String()] = result
		} else {
			c.hasMore = true
		}
		if !result.HasEnded {
			c.unfinished = append(c.unfinished, unfinished{setting, result.Lacks})
		}
		left -= result.Cost
		return result, err
	})
	c.hasMore = c.hasMore || left <= 0
	return err
}

// SearchSetting searches a smaller setting for as many of some properties as it can prove, for as long as wants returns true for the
// work so far. It adds the result to the findings.
func (e *Effort) SearchSetting(t *Turn, setting smaller.Setting, properties []model.Property, aim Aim, wants func(spent search.Work) bool) (smaller.Result, error) {
	sys, err := e.Space.System(setting)
	if err != nil {
		return smaller.Invalid, nil
	}
	result := verdict.Smaller{Lowered: setting, System: &sys}
	properties = SameIn(&sys, properties)
	before, hasEnded := t.work, false
	for !hasEnded {
		earlier := t.work - before
		a, err := t.Ask(&sys, properties, aim, func(spent search.Work) bool { return wants(earlier + spent) })
		if err != nil { // it is invalid, like a setting that the algorithm refuses
			invalid := smaller.Invalid
			invalid.HasEnded = !IsHang(err)
			return invalid, e.Excuse(t, err)
		}
		name, path, isViolated := a.Findings.Violation(properties)
		if !isViolated {
			hasEnded = e.describe(&result, properties, a)
			break
		}
		if err := e.enlarge(t, a.Shown, setting, path); err != nil {
			return smaller.Invalid, err
		}
		if !IsStarved(a.Shown, setting, name) {
			result.Violated = append(result.Violated, name)
		}
		properties = Without(properties, name)
		hasEnded = name == search.NoPanic || len(properties) == 0 || e.found.IsViolated()
	}
	if hasEnded || result.Holds != nil || result.Violated != nil {
		e.add(verdict.Findings{Smaller: []verdict.Smaller{result}})
	}
	return smaller.Result{Cost: int64(t.work - before), HasEnded: hasEnded, Lacks: len(result.LacksFaults) + len(result.Unreached)}, nil
}

// IsStarved reports whether a search of a setting has violated a property only because a lowered budget of timeouts is used up.
func IsStarved(s *search.Search, setting smaller.Setting, name string) bool {
	return setting.LowersTimeouts() && s.Checker.Any(func(p *property.Property) bool { return p.Name == name && s.RestsOnTimeouts(p) })
}

// describe adds the last answer about a setting, which has no violation. It reports whether more work would add nothing.
func (e *Effort) describe(result *verdict.Smaller, properties []model.Property, a *Answer) (isFinal bool) {
	d := verdict.Decide(result.System, properties, a.Findings)
	provable := slices.DeleteFunc(slices.Clone(properties), func(p model.Property) bool { return !isProvable(p) })
	result.Decision = verdict.Decide(result.System, provable, a.Findings) // a smaller setting need not reach what the system must
	result.Activities = a.Findings.Activities
	if a.Shown != nil {
		result.States = a.Shown.States
		result.Assumptions, _ = d.Premises(a.Shown, true)
	}
	if proof := a.Findings.Proof; d.UsesProof {
		result.States, result.Activities = proof.Counts.States, proof.Activities
		result.Assumptions = append(result.Assumptions, proof.Assumptions...)
	}
	for _, r := range d.Properties {
		isSometimes := r.Kind == model.KindSometimes
		if r.Verdict == verdict.Holds && !isSometimes && !d.Evidence.Properties[r.Name].IsVacuous() {
			result.Holds = append(result.Holds, r.Name)
		}
		if r.Verdict != verdict.Holds && e.found.Properties[r.Name].IsReached {
			result.Unreached = append(result.Unreached, r.Name)
		}
	}
	for _, f := range model.Faults() {
		isPrevented := slices.ContainsFunc(d.Evidence.Prevented(), func(g model.Fault) bool { return g.Budget == f.Budget })
		if f.Allowed(e.System) && (isPrevented || !f.Allowed(result.System)) {
			result.LacksFaults = append(result.LacksFaults, f)
		}
	}
	result.IdleTimers = slices.DeleteFunc(timerNames(e.System, e.found.Evidence), func(name string) bool {
		return slices.Contains(timerNames(result.System, d.Evidence), name)
	})
	return d.IsFinal
}

// timerNames returns the sorted names of the timers that have expired.
func timerNames(sys *model.System, e search.Evidence) (names []string) {
	for _, timer := range search.Timers(sys) {
		if e.Expired[timer] {
			names = append(names, timer.Action)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// enlarge finds out whether a violation in a smaller setting is one of the system.
//
// Lower budgets and fewer agents prove nothing by themselves: a run can end only because it has no timeout left, and two agents
// have no quorum after a crash. So the path must be possible with these values restored. For an infinite run, it is enough if fair
// moves lead from the path to another violation.
func (e *Effort) enlarge(t *Turn, found *search.Search, setting smaller.Setting, path hunt.Script) error {
	if err := e.Confirm(t, path); err != nil || e.found.IsViolated() {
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
		found, err = t.Follow(&sys, e.Properties, path)
		if err != nil || found.Violated() == "" {
			return e.Excuse(t, err)
		}
	}
	e.learn(e.Slot(), found, t.step)
	e.answer.Lowered = sizes
	return nil
}
