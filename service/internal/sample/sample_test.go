package sample

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/script"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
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
	s := newGenerator(j.Monitor(r, nil), bounds.UsualDelays(), tails{test: r.Test, canEnd: true})
	for i := range uint64(200) {
		if e, _ := s.next(rand.New(rand.NewPCG(seed, i))); e.Violated() != "" {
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
			e := script.Shrink(found, bounds.UsualDelays(), func() bool { return false })
			if e.Violated() != "small" || e.Last().Spent() != 1 {
				t.Errorf("%q is violated after %v", e.Violated(), e.Moves)
			}
		})
	}
}

// The constructors make twenty times as many calls as the jobs. Still, both they and the jobs get their faults.
func TestLongConstructors(t *testing.T) {
	construct := func(s *counter.Service) {
		for range 20 {
			s.Add(context.Background(), 0)
		}
	}
	r := counter.RulesWithNew(t, construct, rules.Faults{Crashes: 1}, counter.Increment, counter.Increment)
	j := judge.New(judge.Test{Host: r.Table.Host, Meter: r.Table.Meter, Jobs: r.Jobs})
	s := newGenerator(j.Monitor(r, nil), bounds.UsualDelays(), tails{test: r.Test, canEnd: true})
	crashes := map[bool]int{} // by whether the constructor has returned
	for i := range uint64(100) {
		e, _ := s.next(rand.New(rand.NewPCG(1, i)))
		if k := slices.IndexFunc(e.Moves, func(m rules.Move) bool { return m.Kind == rules.Crash }); k >= 0 {
			crashes[e.States[k].Processes[e.Moves[k].Process].Built]++
		}
	}
	if crashes[false] == 0 || crashes[true] < crashes[false] {
		t.Errorf("%d crashes are in constructors, and %d after them", crashes[false], crashes[true])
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

func TestEachFaultHasAWeight(t *testing.T) {
	for kind := range rules.Kinds {
		if kind.IsFault() != (faultWeights[kind] > 0) {
			t.Errorf("kind %d has the weight %v", kind, faultWeights[kind])
		}
	}
}
