package conform

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/reported"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/stepper"
)

// This file finds the faults of the model itself. To follow a broken model is no merit.

// searchModel searches the first states, for what walks do not check: the start, infinite runs,
// and the purity of handlers. It returns nil if there is no violation.
func (c *checker) searchModel(ctx context.Context) (*finding, error) {
	const states = 10_000
	if !c.stopAt.IsZero() {
		var cancel func()
		ctx, cancel = context.WithDeadline(ctx, c.stopAt)
		defer cancel()
	}
	r, err := explorer.Explore(ctx, *c.sys, explorer.Options{MaxStates: int64(min(states, c.scaled(states))), CheapLabels: true})
	if err != nil || r.Violation == nil {
		return nil, err
	}
	return violation(reported.Story(c.sys, r.Violation), r.Violation.Property, r.Violation.Reason), nil
}

func violation(s *story.Story, property, reason string) *finding {
	headline := fmt.Sprintf("the model itself violates %q: %s", property, printable.FirstLine(reason))
	return &finding{headline: headline, details: strings.Join(s.Text(0), "\n") + "\n", story: s}
}

// violationOn returns the violation to which a suspect walk leads. Otherwise, it returns the error
// of the table, which can be nil.
func (c *checker) violationOn(suspect run) (*finding, error) {
	r := c.replayer
	p, err := r.repeat(suspect)
	if err != nil {
		return nil, err
	}
	if r.failureOf(p) == nil {
		choices, err := r.Moves(p.end())
		i := slices.IndexFunc(choices, func(c stepper.Choice) bool { return c.Panic != nil })
		if i < 0 {
			return nil, cmp.Or(err, c.err)
		}
		p.add(choices[i])
	}
	p, err = c.shorten(p, func(p path) (int, bool) { return len(p.moves), r.failureOf(p) != nil })
	if err != nil {
		return nil, err
	}
	f := r.failureOf(p)
	return violation(c.storyOf(p, f.Property, f.Reason), f.Property, f.Reason), nil
}

// failureOf returns what the last move or state of a path violates, or nil.
func (r replayer) failureOf(p path) *stepper.Failure {
	n := len(p.moves)
	if n == 0 {
		return nil
	}
	if panicked := p.choices[n-1].Panic; panicked != nil {
		return &stepper.Failure{Property: audit.NoPanic, Reason: panicked.Line()}
	}
	atEnd, _ := r.EndFailures(p.end()) // violationOn meets the same error in Moves
	for _, f := range slices.Concat(r.Failures(p.end()), r.StepFailures(p.states[n-1], p.end()), atEnd) {
		if f.Property != "" {
			return &f
		}
	}
	return nil
}
