package effort

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// rung is the effort for one smaller setting. It proves as many properties as it can: after a
// violation, a new effort searches for the others.
type rung struct {
	*smaller.Rung
	result     verdict.Smaller
	properties []model.Property // that are not violated
	inner      *Effort          // nil between two efforts
}

func (r *rung) addViolated(name string) {
	if !slices.Contains(r.result.Violated, name) {
		r.result.Violated = append(r.result.Violated, name)
	}
}

// search goes on with a setting, until it ends or has clearly had more than its forecast.
func (c *climber) search(on *smaller.Rung, forecast search.Work) error {
	t, r := c.turn, c.rungOf(on)
	before := t.Work
	defer func() { r.Spent += int64(t.Work - before) }()
	if r.inner == nil {
		r.inner = c.begin(r)
	}
	inner := r.inner
	inner.expected = c.winner
	until := inner.Spent() + max(forecast-search.Work(r.Work), overrun.Of(inner.Spent()), firstTry.Of(t.Unit))
	hasMore := inner.Run(schedule.Open(), func() bool { return inner.Spent() >= until || c.IsDone() || c.hasNewStart() })
	c.liftUnrepeated(r)
	furthest := inner.furthest(c.winner, c.last)
	c.setCost(r.Rung, furthest)
	// Twins report the caveats of their property, so these must not be an accident of a small sample.
	isDecided := inner.decision.IsFinal && !inner.decision.PropertyNeedsClocks
	switch {
	case inner.found.IsViolated(): // also in the last slice of the effort
	case t.IsStopped():
		return ErrStopped
	case hasMore && !isDecided:
		return nil
	}
	return c.conclude(r)
}

// begin returns a new effort for a rung.
func (c *climber) begin(r *rung) *Effort {
	terms := schedule.ForStrategy(schedule.AtSmaller, c.turn.Unit)
	terms.ListLeads = call.HasNotices(r.result.System) && (c.last == nil || c.last.kind == schedule.BreadthFirst)
	terms.SeeksBugs = c.seeksBugs()
	return c.turn.begin(r.result.System, r.properties, terms)
}

// rungOf returns the open rung for one of the ladder, which it begins if necessary.
func (c *climber) rungOf(on *smaller.Rung) *rung {
	if i := slices.IndexFunc(c.open, func(r *rung) bool { return r.Rung == on }); i >= 0 {
		return c.open[i]
	}
	sys, _ := c.effort.Space.System(on.Setting) // the ladder has made it before
	properties := slices.DeleteFunc(SameIn(&sys, c.Properties), func(p model.Property) bool { return !c.effort.DeservesWork(p) })
	r := &rung{Rung: on, result: verdict.Smaller{Lowered: on.Setting, System: &sys}, properties: properties}
	c.open = append(c.open, r)
	return r
}

// setCost gives a rung the cost of a search. Less than a head start is mostly that of beginning,
// and its ratios would be noise.
func (c *climber) setCost(r *smaller.Rung, of win) {
	r.Work, r.Memory = int64(max(of.work, schedule.SmallerHeadStart.Of(c.turn.Unit))), of.memory
}

// furthest returns the cost so far of the first of some methods that still runs, or else of the
// prover that has had the most work. A method can be nil.
func (e *Effort) furthest(expected ...*method) (most win) {
	for _, m := range expected {
		if t := e.favourite(m); t != nil {
			return t.win()
		}
	}
	for _, t := range e.turns {
		if t.Kind.Proves() && t.Work > most.work {
			most = t.win()
		}
	}
	return most
}

// conclude learns from the effort of a rung, which has nothing more to add.
func (c *climber) conclude(r *rung) error {
	e, inner := c.effort, r.inner
	r.inner = nil
	a, err := inner.abandon()
	name, path, isViolated := a.Findings.Violation(r.properties)
	switch {
	case IsHang(err):
		r.Status = smaller.Lost
	case err != nil:
		r.Status = smaller.Refused
	case !isViolated:
		c.measure(r, inner.won, e.describe(&r.result, r.properties, a))
	default:
		if err := e.Enlarge(c.turn, a.Shown, r.Setting, path); err != nil {
			return err
		}
		// With the limit 0, a break takes messages away that the system keeps until their receiver has noticed it.
		seesEarlyLoss := r.Setting.LowersBehind() && a.Findings.Properties[name].ReadsNetwork
		if !IsStarved(a.Shown, r.Setting, name) && !seesEarlyLoss {
			r.addViolated(name)
		}
		r.properties, r.Work = Without(r.properties, name), 0
		if name != search.NoPanic && len(r.properties) > 0 && !e.found.IsViolated() {
			return nil // a new effort searches for the others
		}
		r.Status = smaller.Violated
	}
	c.open = slices.DeleteFunc(c.open, func(other *rung) bool { return other == r })
	c.close(r)
	return e.Excuse(c.turn, err)
}

// measure records the cost of a rung without a violation.
func (c *climber) measure(r *rung, won win, hasEnded bool) {
	if !hasEnded { // all its searches have given up, such as for lack of memory
		r.Status = smaller.Lost
		return
	}
	r.Status = smaller.Measured
	c.setCost(r.Rung, won)
	r.Lacks = len(r.result.LacksFaults) + len(r.result.Unreached)
	r.result.Winner, r.result.Work, r.result.Memory = won.kind.String(), won.work, won.memory
	c.last = &won.method
	least := schedule.SmallerHeadStart.Of(c.turn.Unit) // a search that needs less may only have begun first
	if won.kind == schedule.BreadthFirst {
		least = leastListed.Of(c.turn.Unit)
	}
	if won.work > max(c.most, least) {
		c.winner, c.most = &won.method, won.work
		c.turn.KnowsWinner = true
	}
}

// close adds the result of a rung to the findings. If its effort is unfinished, that can have
// proved some of the properties.
func (c *climber) close(r *rung) {
	if r.inner != nil {
		a, err := r.inner.abandon()
		c.liftUnrepeated(r) // a prover can have been looking for its path
		if err == nil && !a.Findings.IsViolated() {
			c.effort.describe(&r.result, r.properties, a)
		}
	}
	if r.HasEnded() || r.result.Holds != nil || r.result.Violated != nil {
		c.effort.add(verdict.Findings{Smaller: []verdict.Smaller{r.result}})
	}
}

// IsStarved reports whether a search of a setting has violated a property only because a lowered
// budget of timeouts is used up.
func IsStarved(s *search.Search, setting smaller.Setting, name string) bool {
	return setting.LowersTimeouts() && s.Checker.Any(func(p *property.Property) bool { return p.Name == name && s.RestsOnTimeouts(p) })
}

// describe adds the last answer about a setting, which has no violation. It reports whether more
// work would add nothing.
func (e *Effort) describe(result *verdict.Smaller, properties []model.Property, a *Answer) (isFinal bool) {
	d := verdict.Decide(result.System, properties, a.Findings)
	provable := slices.DeleteFunc(slices.Clone(properties), func(p model.Property) bool { return !isProvable(p) })
	result.Decision = verdict.Decide(result.System, provable, a.Findings) // a smaller setting need not reach what the system must
	result.Activities, result.Fields = a.Findings.Activities, a.Findings.Fields
	if a.Shown != nil {
		result.States = a.Shown.States
		result.Assumptions, _ = d.Premises(a.Shown, true)
	}
	if proof := a.Findings.Proof; d.UsesProof {
		result.States, result.Activities, result.Fields = proof.Counts.States, proof.Activities, proof.Fields
		result.Assumptions = append(result.Assumptions, proof.Assumptions...)
		result.Covered, result.Unlimited = proof.Covers, proof.Unlimited
	}
	for _, r := range d.Properties {
		isSometimes := r.Kind == model.KindSometimes
		if r.Verdict == verdict.Holds && !isSometimes && !d.Evidence.Properties[r.Name].IsVacuous() {
			result.Holds = append(result.Holds, r.Name)
		}
		if r.Verdict == verdict.NotReached && e.found.Properties[r.Name].IsReached {
			result.Unreached = append(result.Unreached, r.Name)
		}
	}
	for _, f := range model.Faults() {
		isPrevented := slices.ContainsFunc(d.Evidence.Prevented(), func(g model.Fault) bool { return g.Budget == f.Budget })
		if f.Allowed(e.System) && (isPrevented || !f.Allowed(result.System)) {
			result.LacksFaults = append(result.LacksFaults, f)
		}
	}
	seen := d.Evidence
	if d.IsWithoutClocks { // such an expiry may never happen in the setting
		seen = a.Findings.Evidence
	}
	result.IdleTimers = slices.DeleteFunc(timerNames(e.System, e.found.Evidence), func(name string) bool {
		return slices.Contains(timerNames(result.System, seen), name)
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

// Enlarge finds out whether a violation in a smaller setting is one of the system.
//
// Lower budgets and fewer agents prove nothing by themselves: a run can end only because it has no
// timeout left, and two agents have no quorum after a crash. So the path must be possible with
// these values restored. For an infinite run, it is enough if fair moves lead from the path to
// another violation.
func (e *Effort) Enlarge(t *Turn, found *search.Search, setting smaller.Setting, path hunt.Script) error {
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
