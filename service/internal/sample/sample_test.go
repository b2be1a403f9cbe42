package sample_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/counter"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/sample"
)

// firstViolation samples two jobs that add 1 twice, until the counter reaches 5. That needs a fault, and four are allowed.
func firstViolation(t *testing.T, seed uint64) *judge.Execution {
	twice := func(ctx context.Context, s *counter.Service) error {
		return errors.Join(counter.Increment(ctx, s), counter.Increment(ctx, s))
	}
	r := counter.Rules(t, rules.Faults{Crashes: 2, Timeouts: 2}, twice, twice)
	host := r.Table.Host
	small := model.Always("small", func(v model.View) error {
		if *v.(*judge.View).Data(host.Fakes[0]).(*int) >= 5 {
			return errors.New("it is large")
		}
		return nil
	})
	j := judge.New(judge.Test{Host: host, Meter: r.Table.Meter, Jobs: r.Jobs, Properties: []model.Property{small}})
	s := sample.New(j.Monitor(r, nil), bounds.UsualDelays())
	for i := range uint64(200) {
		if e := s.Next(rand.New(rand.NewPCG(seed, i))); e.Violated() != "" {
			return e
		}
	}
	t.Fatal("there is no violation")
	return nil
}

func TestShrinkLeavesOneFault(t *testing.T) {
	for seed := range uint64(10) {
		t.Run("", func(t *testing.T) {
			found := firstViolation(t, seed)
			e := sample.Shrink(found, bounds.UsualDelays(), func() bool { return false })
			if e.Violated() != "small" || e.Last().Spent() != 1 {
				t.Errorf("%q is violated after %v", e.Violated(), e.Moves)
			}
		})
	}
}

func TestASeedRepeats(t *testing.T) {
	var runs [3][]rules.Move
	for i, seed := range []uint64{1, 1, 2} {
		t.Run("", func(t *testing.T) { runs[i] = firstViolation(t, seed).Moves })
	}
	if !slices.Equal(runs[0], runs[1]) || slices.Equal(runs[0], runs[2]) {
		t.Errorf("the seeds 1, 1 and 2 give %v", runs)
	}
}
