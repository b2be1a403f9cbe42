package service

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/testonly/reference"
	"github.com/caulk-go/caulk/service/internal/testonly/reference/random"
)

// adapter is a random program as a Test.
type adapter struct {
	Test[reference.Service]
	program random.Program
	cells   [2]*Fake[reference.Cell]
	queue   Queue[int]
	names   []string // of the jobs, for ResultOf

	// showsSites adds the site to the method of each call, so that the call can be found in the reference.
	showsSites bool
}

func adapt(p random.Program) *adapter {
	test := p.Test()
	a := &adapter{program: p, cells: [2]*Fake[reference.Cell]{NewFake("a", reference.Cell{}), NewFake("b", reference.Cell{})}}
	a.New = func(t testing.TB) reference.Service {
		service := test.New(t.Context(), a)
		if service == nil {
			t.Fatal("it fails")
		}
		return service
	}
	a.OneProcess = test.OneProcess
	a.Assume.OutageCalls = 3 // or no search with them would be small
	a.Faults = new(Faults(test.Faults))
	a.Fakes = []AnyFake{a.cells[0], a.cells[1]}
	if p.Queue {
		a.queue = NewQueue("queue", make([]int, test.Messages)...)
		a.Fakes = append(a.Fakes, a.queue)
	}
	if test.Tick != nil {
		a.cells[0].Tick("ticks", func(c *reference.Cell) bool {
			old := c.Value
			c.Value = test.Tick(old)
			return c.Value != old
		})
	}
	if test.OnCrash != nil {
		a.cells[0].OnCrash(func(c *reference.Cell, _ string) { c.Value = test.OnCrash(c.Value) })
	}
	if test.OnTime != nil {
		a.cells[0].OnTime(func(c *reference.Cell, now Clock) { test.OnTime(c, now) })
	}
	a.cells[0].Errors(test.Errors...)
	for _, f := range test.Failures {
		a.cells[0].Failures(Failure{Err: f.Err, Before: f.Before, After: f.After, Lasts: f.Lasts})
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

// adaptWithSites returns a test whose executions can be replayed in the reference.
func adaptWithSites(p random.Program) *adapter {
	a := adapt(p)
	a.showsSites = true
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

// Connect implements reference.Fakes.
func (a *adapter) Connect(ctx context.Context, cell int, end func(*reference.Cell, string)) reference.Session {
	return NewSession(ctx, a.cells[cell], func(c *reference.Cell, session string, _ Clock) error {
		end(c, session)
		return nil
	})
}

// Call implements reference.Fakes.
func (a *adapter) Call(ctx context.Context, r reference.Request) (int, error) {
	switch r.Method {
	case reference.Publish:
		return 0, a.queue.Publish(ctx, 0)
	case reference.Receive:
		d, err := a.queue.Receive(ctx)
		return d.Number, err
	case reference.Delete:
		return 0, a.queue.Delete(ctx, r.Arg)
	}
	if a.showsSites {
		r.Method = r.Label()
	}
	if do := r.Command; do != nil {
		c := Command[reference.Cell, int]{Name: "Send " + r.Method, Args: []any{r.Arg}, ReadOnly: r.Traits.Has(fake.ReadOnly)}
		c.Session, _ = r.Session.(*Session)
		c.Do = func(cell *reference.Cell, now Clock) (int, error) { return do(cell, now) }
		return c.Send(ctx, a.cells[r.Cell])
	}
	return perform(ctx, a.cells[r.Cell], r.Method, r.Traits, func(s *state[reference.Cell]) (int, error) {
		if r.Waits != nil && r.Waits(s.Data.Value) {
			return 0, ErrWait
		}
		return r.Do(&s.Data.Value)
	}, r.Arg)
}

// read returns the state that a property sees.
func (a *adapter) read(v model.View) reference.State {
	s := reference.State{Cells: [2]reference.Cell{a.cells[0].In(v).Anonymous(), a.cells[1].In(v).Anonymous()}}
	if a.program.Queue {
		s.Queue = queueOf(a.queue.In(v))
	}
	for i := 0; a.program.Results && i < len(a.names); i++ {
		if r := ResultOf(v, a.names[i]); r.Ended {
			s.Results[i] = endedWith(r.Response, r.Err)
		}
	}
	return s
}

// status returns what the reference would show in a state of the rules.
func (a *adapter) status(s *rules.State) reference.Status {
	status := reference.Status{Now: s.Now, Pause: s.Pause.Length, IsEnd: s.Pause.Over}
	if s.Failure != nil {
		status.Violated = s.Failure.Property
	}
	for i := range status.Cells {
		status.Cells[i] = s.Data[i].Value.(*state[reference.Cell]).Data.Anonymous()
	}
	if a.program.Queue {
		status.Queue = queueOf(s.Data[queueIndex].Value.(*state[Messages[int]]).Data)
	}
	for i, j := range s.Jobs {
		if a.program.Results && j.Result != nil {
			status.Results[i] = endedWith(j.Result.Value, j.Result.Err)
		}
	}
	return status
}

// queueIndex is the index of the queue among the fakes.
const queueIndex = 2

func queueOf(q Messages[int]) reference.Queue {
	numbers := func(list []Delivery[int]) (runes string) {
		for _, d := range list {
			runes += string(rune(d.Number))
		}
		return runes
	}
	return reference.Queue{Visible: numbers(q.Visible), Hidden: numbers(q.Hidden), Last: q.Last}
}

func endedWith(response any, err error) reference.Result {
	r := reference.Result{Ended: true}
	r.Response, _ = response.(int)
	if err != nil {
		r.Err = err.Error()
	}
	return r
}
