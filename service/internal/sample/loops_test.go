package sample

import (
	"context"
	"errors"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

// startsLoop leaves a loop behind that counts each second.
func startsLoop(_ context.Context, s *counter.Service) error {
	go func() {
		for err := error(nil); err == nil; {
			<-time.After(time.Second)
			_, err = s.Add(context.Background(), 1)
		}
	}()
	return nil
}

func TestTails(t *testing.T) {
	const executions = 42
	for name, c := range map[string]struct {
		check       func(model.View) error
		least, most int // of the executions that reach the end
	}{
		"passes": {func(model.View) error { return nil }, 2, executions / 2},
		"fails":  {func(model.View) error { return errors.New("no") }, executions, executions},
	} {
		t.Run(name, func(t *testing.T) {
			r := counter.Rules(t, rules.Faults{}, startsLoop)
			j := judge.New(judge.Test{Host: r.Table.Host, Meter: r.Table.Meter, Jobs: r.Jobs, Properties: []model.Property{model.AtEnd(name, c.check)}})
			s := newGenerator(j.Monitor(r, nil), bounds.UsualDelays(), tails{test: r.Test, canEnd: true})
			ends := 0
			for i := range uint64(executions) {
				if e, _ := s.next(rand.New(rand.NewPCG(0, i))); e.Last().Pause.Over {
					ends++
				}
			}
			if ends < c.least || ends > c.most {
				t.Errorf("%d executions reach the end, want %d to %d", ends, c.least, c.most)
			}
		})
	}
}

// Each turn of the loop costs as much as with real clients, and the property of the end holds from some count on.
func TestCostlyTails(t *testing.T) {
	const never = 1000
	for name, c := range map[string]struct {
		from       int
		canEnd     bool
		ending     Ending
		isViolated bool
		mostTurns  int
	}{
		"holds at once":                {0, true, Cut, false, 5},
		"holds in a forecast":          {9, true, Cut, false, 8},
		"never holds":                  {never, true, Reached, true, never},
		"never holds, beside a ticker": {never, false, GivenUp, false, 8},
	} {
		t.Run(name, func(t *testing.T) {
			r := counter.Rules(t, rules.Faults{}, startsLoop)
			costly := model.Always("costly", func(model.View) error {
				r.Table.Meter.Work += 40_000
				return nil
			})
			enough := model.AtEnd("enough", func(v model.View) error {
				if *v.(*judge.View).Data(r.Table.Host.Fakes[0]).(*int) < c.from {
					return errors.New("too few")
				}
				return nil
			})
			j := judge.New(judge.Test{Host: r.Table.Host, Meter: r.Table.Meter, Jobs: r.Jobs, Properties: []model.Property{costly, enough}})
			s := newGenerator(j.Monitor(r, nil), bounds.UsualDelays(), tails{test: r.Test, canEnd: c.canEnd})
			e, ending := s.next(rand.New(rand.NewPCG(0, 0)))
			turns := *e.Last().Data[0].Value.(*int)
			if ending != c.ending || (e.Violated() != "") != c.isViolated || turns > c.mostTurns {
				t.Errorf("the ending is %d after %d turns, with the violation %q", ending, turns, e.Violated())
			}
			if isTested := e.Tested[len(e.Tested)-1]; isTested != (ending != GivenUp) {
				t.Errorf("the property of the end counts as tested: %t", isTested)
			}
		})
	}
}

func TestOneOfManyLoopsOfALibraryIsNotBlamed(t *testing.T) {
	c := newCorpus().loops
	c.add(site{method: "Fetch"}, 4)
	c.add(site{method: "Elect"}, 3)
	if got := c.describe(); got != "calls Fetch" {
		t.Errorf("with most of the work: %q", got)
	}
	c.add(site{method: "Clean"}, 3)
	if got := c.describe(); got != "" {
		t.Errorf("with less than half of the work: %q", got)
	}
}
