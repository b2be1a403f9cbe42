package search

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/strategy"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

// stubborn is a strategy that has the same result with every precision.
type stubborn struct {
	strategy.Strategy
	kind     strategy.Kind
	err      error
	restarts []strategy.Precision
}

func (s *stubborn) Run(strategy.Turn) (strategy.Outcome, error) {
	return strategy.Outcome{Kind: s.kind}, s.err
}

func (s *stubborn) Restart(p strategy.Precision) { s.restarts = append(s.restarts, p) }

// takeTurn gives the strategy a turn in a test whose ticker fires each second.
func (s *stubborn) takeTurn(t *testing.T) error {
	test := counter.Test(t, 1, rules.Faults{}, counter.Increment)
	test.Host.TicksPerHour = 3600
	e := &entry{Strategy: s, share: func() history.Work { return 1 }, precision: strategy.Precision{LongestDelay: test.Assume.Settle, Guesses: true}}
	return (&search{Env: strategy.NewEnv(t.Context(), test, explorer.Options{})}).giveTurn(e)
}

func TestFalseAlarmsGiveUpEachShortcut(t *testing.T) {
	s := &stubborn{kind: strategy.FalseAlarm}
	err := s.takeTurn(t)
	want := []strategy.Precision{
		{Clock: bounds.CoarseClock, LongestDelay: time.Hour, Guesses: true},
		{Clock: bounds.CoarseClock, LongestDelay: 25 * time.Hour, Guesses: true},
		{Clock: bounds.FineClock, LongestDelay: 25 * time.Hour, Guesses: true},
		{Clock: bounds.FineClock, LongestDelay: 25 * time.Hour},
	}
	if !errors.Is(err, errNotDirect) || !slices.Equal(s.restarts, want) {
		t.Errorf("the error is %v, after restarts with %+v", err, s.restarts)
	}
}

func TestStaleTablesEndInARefusal(t *testing.T) {
	s := &stubborn{err: history.ErrStale}
	err := s.takeTurn(t)
	if !errors.Is(err, history.ErrStale) || len(s.restarts) != setup.MaxStale {
		t.Errorf("the error is %v, after %d restarts", err, len(s.restarts))
	}
}
