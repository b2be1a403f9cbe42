// Package endless continues a search as an effort, once that search has proved that it can never be complete. It is a client of
// package effort. The search goes on, and takes the place of the strategy that searches breadth first.
package endless

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/property"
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
	unit   search.Work
	slot   int // of the search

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
	if c.effort == nil && c.search.Work() < effort.HeadStart.Of(effort.Unit) { // most violations are found earlier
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
	q.HeadStart = 0
	isSweep := func(s effort.Strategy) bool { return s.Kind == effort.Sweep }
	c.sweep = new(q.Strategies[slices.IndexFunc(q.Strategies, isSweep)])
	// The messages pile up for these strategies as they do for the search, even if they are skipped.
	inVain := []effort.Kind{effort.BreadthFirst, effort.WithoutFaults, effort.InOrder, effort.Skipping}
	inVain = append(inVain, effort.DirectWalks) // they keep each copy of a message by itself
	q.Strategies = slices.DeleteFunc(q.Strategies, func(s effort.Strategy) bool { return slices.Contains(inVain, s.Kind) || isSweep(s) })
	c.effort, c.unit = x.Begin(q), x.Unit
	c.slot = c.effort.Slot()
}

// spend lets the effort catch up with the search, so that both get about the same work.
func (c *Continuation) spend() {
	e := c.effort
	until := c.lead() + c.search.Work()
	if c.options.Stops {
		until = c.unit
	}
	if c.sweep != nil {
		until = min(until, c.unit)
	}
	hasMore := c.spendUntil(until)

	// The user has asked for no effort, and the sweep calls handlers with impossible pairs, so that
	// their assertions fire. So it is the last resort.
	haveOthersFailed := c.hasOpenSafety() && (e.Spent() >= c.unit || !hasMore)
	if c.sweep != nil && haveOthersFailed {
		hasMore = c.spendOnSweep()
	}
	if !hasMore || c.options.Stops {
		c.end()
	}
}

// lead returns the work by which the effort is ahead of the search.
func (c *Continuation) lead() search.Work { return effort.EndlessLead.Of(c.unit) }

// spendUntil continues the effort up to a total of work. It reports whether more can decide more.
func (c *Continuation) spendUntil(total search.Work) (hasMore bool) {
	e := c.effort
	isOver := func() bool {
		// No search can prove liveness in an endless system, so the hunts get only some work for it.
		isOnlyLiveness := e.Spent() >= c.lead() && !c.hasOpenSafety()
		return isOnlyLiveness || e.Decision().IsSettled()
	}
	hasMore = e.RunUntil(func() bool { return isOver() || e.Spent() >= total })
	return hasMore && !isOver()
}

// spendOnSweep gives the sweep an effort of its own. Its result is that of spendUntil.
func (c *Continuation) spendOnSweep() (hasMore bool) {
	e := c.effort
	before, until := e.Findings().Proof, e.Spent()+c.unit
	e.JoinLate(*c.sweep, c.unit)
	c.sweep = nil

	// A proof counts only once the properties have applied in the system itself. So after a proof,
	// the hunts get the work that the sweep has left.
	if e.Findings().Proof == before {
		until = e.Spent()
	}
	return c.spendUntil(until)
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
