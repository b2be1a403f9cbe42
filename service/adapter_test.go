package service

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/reference"
	"github.com/caulk-go/caulk/service/internal/reference/random"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/search"
)

// adapter is a random program as a Test.
type adapter struct {
	Test[reference.Service]
	program random.Program
	cells   [2]*Fake[int]
	queue   Queue[int]
	names   []string // of the jobs, for ResultOf
}

func adapt(p random.Program) *adapter {
	test := p.Test()
	a := &adapter{program: p, cells: [2]*Fake[int]{NewFake("a", 0), NewFake("b", 0)}}
	a.New = func(t testing.TB) reference.Service { return test.New(t.Context(), a.call) }
	a.OneProcess = test.OneProcess
	a.Faults = new(Faults(test.Faults))
	a.Fakes = []AnyFake{a.cells[0], a.cells[1]}
	if p.Queue {
		a.queue = NewQueue("queue", make([]int, test.Messages)...)
		a.Fakes = append(a.Fakes, a.queue)
	}
	if test.Tick != nil {
		a.cells[0].Tick("ticks", func(cell *int) bool {
			old := *cell
			*cell = test.Tick(old)
			return *cell != old
		})
	}
	if test.OnCrash != nil {
		a.cells[0].OnCrash(func(cell *int, _ string) { *cell = test.OnCrash(*cell) })
	}
	for i, spec := range test.Jobs {
		a.addJob(i, spec)
	}
	specs, _ := a.expandJobs()
	for _, spec := range specs {
		a.names = append(a.names, spec.Name)
	}
	a.Properties = []model.Property{model.Always("never", a.forbid(p.Never)), model.AtEnd("not at the end", a.forbid(p.NotAtEnd))}
	return a
}

func (a *adapter) addJob(i int, spec reference.Job) {
	job := Job[reference.Service]{Name: fmt.Sprint("job ", i), Times: spec.Times, NoRetry: spec.NoRetry}
	job.Do = func(ctx context.Context, s reference.Service) error {
		response, err := s(ctx, i)
		if a.program.Results {
			Respond(ctx, response)
		}
		if errors.Is(err, reference.ErrRejected) {
			return Reject("%w", err)
		}
		return err
	}
	if spec.After {
		job.After = []string{a.Jobs[i-1].Name}
	}
	a.Jobs = append(a.Jobs, job)
}

func (a *adapter) forbid(measure int) func(model.View) error {
	return func(v model.View) error {
		if random.Measure(a.read(v)) == measure {
			return fmt.Errorf("the measure is %d", measure)
		}
		return nil
	}
}

// call implements reference.Fakes.
func (a *adapter) call(ctx context.Context, r reference.Request) (int, error) {
	switch r.Method {
	case reference.Publish:
		return 0, a.queue.Publish(ctx, 0)
	case reference.Receive:
		d, err := a.queue.Receive(ctx)
		return d.Number, err
	case reference.Delete:
		return 0, a.queue.Delete(ctx, r.Arg)
	}
	return perform(ctx, a.cells[r.Cell], r.Method, r.Traits, func(s *state[int]) (int, error) {
		if r.Waits != nil && r.Waits(s.Data) {
			return 0, ErrWait
		}
		return r.Do(&s.Data)
	}, r.Arg)
}

func (a *adapter) read(v model.View) reference.State {
	s := reference.State{Cells: [2]int{a.cells[0].In(v), a.cells[1].In(v)}}
	if a.program.Queue {
		numbers := func(list []Delivery[int]) (runes string) {
			for _, d := range list {
				runes += string(rune(d.Number))
			}
			return runes
		}
		q := a.queue.In(v)
		s.Queue = reference.Queue{Visible: numbers(q.Visible), Hidden: numbers(q.Hidden), Last: q.Last}
	}
	for i := 0; a.program.Results && i < len(a.names); i++ {
		r := ResultOf(v, a.names[i])
		s.Results[i].Ended = r.Ended
		s.Results[i].Response, _ = r.Response.(int)
		if r.Err != nil {
			s.Results[i].Err = r.Err.Error()
		}
	}
	return s
}

// searchOutcome is the report of a search, with the states of its last round.
type searchOutcome struct {
	*explorer.Report
	reached reference.Outcome
}

var errUnfinished = errors.New("not all executions were explored")

// search searches the test without some shortcuts.
func (a *adapter) search(t *testing.T, off search.Shortcuts, maxStates int64) (searchOutcome, error) {
	o := searchOutcome{reached: reference.NewOutcome()}
	test, release, err := a.open(t)
	if err != nil {
		return o, err
	}
	defer release()
	test.Off = off
	test.Inspect = func(v model.View, isEnd bool) {
		s := a.read(v)
		o.reached.States[s] = true
		if isEnd {
			o.reached.Ends[s] = true
		}
	}
	result, err := search.Run(t.Context(), test, explorer.Options{MaxStates: maxStates})
	if err != nil {
		return o, err
	}
	o.Report = result.Report
	if o.Violation == nil && len(o.Bounds) > 0 || result.Met&rules.LoopParked != 0 {
		return o, errUnfinished
	}
	return o, nil
}
