package complete

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/strategy"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

// start returns a search of one job with a crash, which has two stages.
func start(t *testing.T, limit, effort int) *Search {
	test := counter.Test(t, limit, rules.Faults{Crashes: 1}, counter.Increment)
	test.Effort = effort
	s := New(strategy.NewEnv(t.Context(), test, explorer.Options{}))
	t.Cleanup(s.Close)
	s.Restart(strategy.Precision{LongestDelay: test.Assume.Settle})
	return s
}

// runUntil gives a search turns without work, until it ends or a function accepts a pause.
func runUntil(t *testing.T, s *Search, accepts func() bool) {
	for {
		o, err := s.Run(strategy.NewTurn(s.Meter, s.Meter.Work, 0))
		if err != nil {
			t.Fatal(err)
		}
		if o.Kind != strategy.Again && (o.Kind != strategy.Paused || accepts()) {
			return
		}
	}
}

func never() bool { return false }

func TestOnlyAllStagesFinishASearch(t *testing.T) {
	for name, c := range map[string]struct {
		limit, effort            int
		isClosedEarly            bool
		isFinished, hasViolation bool
	}{
		"holds":                    {limit: 3, isFinished: true},
		"violated":                 {limit: 2, hasViolation: true},
		"out of work":              {limit: 3, effort: 1},
		"closed in the last stage": {limit: 3, isClosedEarly: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := start(t, c.limit, c.effort)
			runUntil(t, s, func() bool { return c.isClosedEarly && s.HasCompletedAStage() })
			s.Close()
			r := s.Result()
			hasLastStage := slices.ContainsFunc(r.Stages, func(b rules.Budget) bool { return b.Together == 1 })
			if r.IsFinished != c.isFinished || hasLastStage != c.isFinished || r.HasViolation != c.hasViolation || (s.Cut() != nil) != (c.effort > 0) {
				t.Errorf("the result is %+v, with the limit %v", r, s.Cut())
			}
		})
	}
}

func TestAHigherPrecisionVoidsTheStages(t *testing.T) {
	s := start(t, 2, 0)
	runUntil(t, s, never)
	p := s.precision
	s.Restart(p)
	before := s.Result().Stages
	p.Clock = bounds.CoarseClock
	s.Restart(p)
	if after := s.Result().Stages; len(before) != 1 || len(after) != 0 {
		t.Errorf("the complete stages are %v with the same precision, and %v with a clock", before, after)
	}
}

// A process has ended when the program has as many goroutines as at its start. That of a round must not hide one of the service.
func TestTheLastProcessLeavesNoGoroutine(t *testing.T) {
	var sleepers atomic.Int64
	test := counter.Test(t, 1, rules.Faults{}, func(ctx context.Context, s *counter.Service) error {
		sleepers.Add(1)
		go func() {
			defer sleepers.Add(-1)
			<-time.After(30 * time.Minute)
		}()
		return counter.Increment(ctx, s)
	})
	s := New(strategy.NewEnv(t.Context(), test, explorer.Options{}))
	s.Restart(strategy.Precision{LongestDelay: test.Assume.Settle})
	runUntil(t, s, never)
	s.Close()
	test.Host.Processes.End()
	if n := sleepers.Load(); n != 0 {
		t.Errorf("%d goroutines are left", n)
	}
}
