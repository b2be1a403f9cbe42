package merge

import (
	"context"
	"errors"
	"testing"

	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

// explore makes all executions of some jobs without faults, with classes as the machine.
func explore(t *testing.T, jobs ...counter.Job) (*Classes, *Changes) {
	r := bounds.Bounds{Delays: bounds.UsualDelays()}.On(counter.Rules(t, rules.Faults{}, jobs...), bounds.NoClock)
	c, seen := New(r, true, true), NewChanges()
	r.Machine = c
	var visit func(s *rules.State)
	visit = func(s *rules.State) {
		for _, m := range r.Moves(nil, s) {
			next := r.Apply(s, m)
			seen.Add(s.Data, next.Data)
			visit(next)
		}
	}
	visit(r.Start())
	return c, seen
}

// readTwice makes the same second call whatever the first has returned. If it remembers, its third call shows that.
func readTwice(remembers bool) counter.Job {
	return func(ctx context.Context, s *counter.Service) error {
		n, _ := s.Add(ctx, 0)
		s.Add(ctx, 10)
		if remembers && n > 0 {
			s.Add(ctx, 100)
		}
		return nil
	}
}

func TestVerifyFindsWhatAMergeHasLost(t *testing.T) {
	for _, remembers := range []bool{false, true} {
		t.Run("", func(t *testing.T) {
			c, seen := explore(t, readTwice(remembers), counter.Increment)
			leaves, right, err := c.Verify(seen, func() error { return nil })
			if err != nil || right == remembers || right && len(leaves) == 0 {
				t.Errorf("a job that remembers: %t; the guesses are right: %t, with %d paths, %v", remembers, right, len(leaves), err)
			}
		})
	}
}

// A plan can have millions of edges, so a search whose time is over must not wait for it.
func TestPlanEndsWhenTheSearchIsStopped(t *testing.T) {
	c, seen := explore(t, func(ctx context.Context, s *counter.Service) error {
		for range 100 {
			s.Add(ctx, 1)
		}
		return nil
	})
	for _, stop := range []error{nil, errors.New("stopped")} {
		plan := c.plan(newFeasibility(c.rules.Table, seen), func() error { return stop })
		if (plan == nil) != (stop != nil) {
			t.Errorf("a plan has %d edges if poll returns %v", len(plan), stop)
		}
	}
}
