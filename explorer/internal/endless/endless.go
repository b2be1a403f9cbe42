// Package endless continues a search as an effort, once that search has proved that it can never be complete. It is a client of
// package effort. The search goes on, and takes the place of the strategy that searches breadth first.
package endless

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
)

// Options say when the search ends, although the effort has not decided all properties.
type Options struct {
	Stops   bool // it does not go on: the effort gets an amount of work, and that is all
	AnyPath bool // a violation ends it, although the search would find a shorter path
}

// Continuation is the effort beside a search.
type Continuation struct {
	search  *search.Search
	options Options
	begin   func() (*effort.Session, effort.Question)

	effort *effort.Effort // nil until it has begun
	slot   int            // of the search

	sweep *effort.Strategy // nil once it has joined the effort

	answer *effort.Answer // nil until the effort is over, and after an error
	isOver bool

	isDecisive bool // the search can add nothing to the answer
}

// Watch lets a search continue as an effort if it turns out to be endless. It calls begin only then. End must be called after the search.
func Watch(s *search.Search, o Options, begin func() (*effort.Session, effort.Question)) *Continuation {
	c := &Continuation{search: s, options: o, begin: begin}
	s.EndsEndless = c.endsSearch
	return c
}

// endsSearch implements search.Options.EndsEndless. It gives the effort its share of the work.
func (c *Continuation) endsSearch() bool {
	if c.effort == nil && c.search.Work() < schedule.HeadStart.Of(effort.Unit) { // most violations are found earlier
		return false
	}
	if c.effort == nil {
		c.start()
	}
	if !c.isOver {
		c.effort.Tell(c.slot, verdict.SoFar(c.search))
		c.spend()
	}
	return c.options.Stops || c.isDecisive
}

func (c *Continuation) start() {
	x, q := c.begin()
	q.Terms = q.BesideEndless()
	isSweep := func(s effort.Strategy) bool { return s.Kind == schedule.Sweep }
	c.sweep = new(q.Strategies[slices.IndexFunc(q.Strategies, isSweep)])
	// The messages pile up for these strategies as they do for the search, even if they are skipped.
	inVain := []schedule.Kind{schedule.BreadthFirst, schedule.InOrder, schedule.Skipping}
	inVain = append(inVain, schedule.DirectWalks) // they keep each copy of a message by itself
	q.Strategies = slices.DeleteFunc(q.Strategies, func(s effort.Strategy) bool { return slices.Contains(inVain, s.Kind) || isSweep(s) })
	c.effort = x.Begin(q)
	c.slot = c.effort.Slot()
}

// spend lets the effort catch up with the search.
func (c *Continuation) spend() {
	e := c.effort
	hasMore := c.run(e.Schedule.CatchUp(c.search.Work(), c.options.Stops, c.sweep != nil))
	if c.sweep != nil && c.hasOpenSafety() && e.Schedule.IsSweepDue(!hasMore) {
		hasMore = c.spendOnSweep()
	}
	if !hasMore || c.options.Stops {
		c.end()
	}
}

// run continues the effort with a phase. It reports whether more work can decide more.
func (c *Continuation) run(p schedule.Phase) (hasMore bool) {
	hasMore = c.effort.Run(p, c.isDecided)
	return hasMore && !c.isDecided()
}

// isDecided reports whether more work would be in vain. No search can prove liveness in an endless
// system, so the hunts get only the lead for it.
func (c *Continuation) isDecided() bool {
	e := c.effort
	isOnlyLiveness := e.Spent() >= schedule.EndlessLead.Of(e.Unit) && !c.hasOpenSafety()
	return isOnlyLiveness || e.Decision().IsSettled()
}

// spendOnSweep lets the sweep join the effort. Its result is that of run.
func (c *Continuation) spendOnSweep() (hasMore bool) {
	e := c.effort
	before := e.Findings().Proof
	e.Join(*c.sweep)
	c.sweep = nil
	own, afterProof := e.Schedule.LateSweep()
	e.Run(own, nil)
	if e.Findings().Proof == before {
		return !c.isDecided()
	}
	return c.run(afterProof)
}

// hasOpenSafety reports whether a property is undecided that is not about infinite runs.
func (c *Continuation) hasOpenSafety() bool {
	return slices.ContainsFunc(c.effort.Decision().Properties, func(r verdict.Result) bool {
		return r.Verdict == verdict.Incomplete && !r.Kind.Liveness()
	})
}

// end ends the effort. An error of user code leaves no answer: the search would meet it only later, or never.
func (c *Continuation) end() {
	c.effort.Show(c.search)
	isDecided := c.effort.Decision().IsFinal || !c.hasOpenSafety()
	c.answer, _ = c.effort.End()
	c.isOver = true
	if c.answer == nil {
		return
	}
	c.answer.Findings.IsEffort = true
	c.isDecisive = isDecided
	if found := c.answer.Shown; c.answer.Findings.IsViolated() {
		// The search will find a shortest path, and the report must not depend on how long that takes. But it finds a loop only at its end.
		isOfRuns := found.Checker.Any(func(p *property.Property) bool { return p.Lasso != nil })
		c.isDecisive = c.options.AnyPath || isOfRuns
		c.search.NoteViolation(found.Violated())
	}
}

// End returns the answer of the search and the effort together. It returns nil if the effort adds nothing to the report of the search.
func (c *Continuation) End() *effort.Answer {
	if c.effort == nil {
		return nil
	}
	if !c.isOver {
		c.end()
	}
	s := c.search
	if c.answer == nil || s.Cut == nil || s.Violated() != "" {
		return nil
	}
	f := &c.answer.Findings
	if f.IsViolated() {
		return c.answer
	}
	if f.Proof == nil && !f.Fails() {
		return nil
	}
	*f = f.With(verdict.Of(s, true))
	if f.EndedBy != "" {
		f.EndedBy = s.Cut.Name
	}
	return c.answer
}
