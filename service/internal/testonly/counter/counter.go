// Package counter is the smallest service, for the tests of the packages in service/internal: jobs that call one
// fake, whose data is a number.
package counter

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/setup"
)

// Service is the memory of a process.
type Service struct {
	Memory int
	host   *process.Host
}

// Add adds to the counter, and returns its new value.
func (s *Service) Add(ctx context.Context, n int) (int, error) {
	sum, err := s.host.Call(ctx, &fake.Request{Fake: s.host.Fakes[0], Method: "Add", Args: []any{n}, Traits: fake.Exact, Do: func(data any) (any, error) {
		*data.(*int) += n
		return *data.(*int), nil
	}})
	value, _ := sum.(int)
	return value, err
}

// Job is the code of a job.
type Job func(ctx context.Context, s *Service) error

// Increment is the job that adds 1.
func Increment(ctx context.Context, s *Service) error {
	_, err := s.Add(ctx, 1)
	return err
}

// Rules returns the plain rules for jobs called a, b and so on, each in its own process. They are valid until
// the test ends.
func Rules(t *testing.T, faults rules.Faults, jobs ...Job) *rules.Rules {
	t.Helper()
	return RulesWithNew(t, func(*Service) {}, faults, jobs...)
}

// RulesWithNew is Rules for a service whose constructor calls a function.
func RulesWithNew(t *testing.T, construct func(*Service), faults rules.Faults, jobs ...Job) *rules.Rules {
	t.Helper()
	var host *process.Host
	code := process.Service{
		New: func(testing.TB) any {
			s := &Service{host: host}
			construct(s)
			return s
		},
		Fakes: []*fake.Fake{{Name: "counter", Start: new(0), Present: func(data any) any { return data }}},
	}
	test := rules.Test{Faults: faults, Assume: rules.Usual(25 * time.Hour)}
	for i, job := range jobs {
		name := fmt.Sprintf("%c", 'a'+i)
		code.Jobs = append(code.Jobs, []process.Job{{Name: name, Do: func(ctx context.Context, s any) error { return job(ctx, s.(*Service)) }}})
		test.Jobs = append(test.Jobs, rules.JobSpec{Name: name, Group: i, Process: i})
	}
	host, err := process.NewHost(t, code, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(host.Close)
	return rules.New(test, history.New(host, true))
}

// Walk makes the first possible move of each kind in turn. It returns the moves and the last state.
func Walk(t *testing.T, r *rules.Rules, kinds ...rules.Kind) (moves []rules.Move, s *rules.State) {
	t.Helper()
	s = r.Start()
	for i, kind := range kinds {
		for _, m := range r.Moves(nil, s) {
			if m.Kind == kind && len(moves) == i {
				moves = append(moves, m)
			}
		}
		if len(moves) == i {
			t.Fatalf("move %d is not among %v (%v)", i+1, r.Moves(nil, s), s.Failure)
		}
		s = r.Apply(s, moves[i])
	}
	return moves, s
}

// Value returns the counter in a state.
func Value(s *rules.State) int { return *s.Data[0].Value.(*int) }

// Test returns the jobs of Rules as a test with the usual bounds. Its property "small" says that the counter stays below a limit.
func Test(t *testing.T, limit int, faults rules.Faults, jobs ...Job) *setup.Test {
	t.Helper()
	r := Rules(t, faults, jobs...)
	host := r.Table.Host
	small := model.Always("small", func(v model.View) error {
		if *v.(*judge.View).Data(host.Fakes[0]).(*int) >= limit {
			return errors.New("it is large")
		}
		return nil
	})
	return &setup.Test{
		Test: r.Test, Host: host, Meter: r.Table.Meter, Properties: []model.Property{small},
		Bounds: bounds.Bounds{Delays: bounds.UsualDelays(), WakeUps: 4}, Unit: setup.EffortUnit,
	}
}
