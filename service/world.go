package service

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/caulk-go/caulk/internal/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/replay"
)

type envelope = model.Message[replay.Message]

// world is the common state of the agents of one search.
type world struct {
	Test[any] // with Times 1 for each job
	t         *testing.T
	processes map[model.ID]process
	types     *canonical.Types
	replayer  *replay.Replayer
	output    *replay.Output
	workers   []worker

	errors   sync.Map // the errors of calls, by Answer.Err
	failures sync.Map // the set of all values of type failure
}

// title returns the name of a job.
func (w *world) title(a replay.Attempt) string {
	if a.Job == 0 {
		return "New"
	}
	return w.Jobs[a.Job-1].Name
}

// untyped removes the type parameter of a test, and repeats jobs with Times.
func untyped[S any](test Test[S]) Test[any] {
	u := Test[any]{func(t testing.TB) any { return test.New(t) }, test.Fakes, nil, test.OneProcess, test.Faults, test.Properties, test.Options}
	for _, j := range test.Jobs {
		for k := range max(j.Times, 1) {
			name := j.Name
			if j.Times > 1 {
				name = fmt.Sprintf("%s #%d", name, k+1)
			}
			u.Jobs = append(u.Jobs, Job[any]{name, 1, j.NoRetry, func(ctx context.Context, s any) error {
				service, _ := s.(S)
				return j.Do(ctx, service)
			}})
		}
	}
	return u
}

// newWorld creates the system of a test.
func newWorld(t *testing.T, test Test[any], output *replay.Output) (*world, model.System) {
	w := &world{Test: test, t: t, types: canonical.NewTypes(), output: output, processes: map[model.ID]process{}}
	w.replayer = replay.New(t, replay.Service{
		New:    w.New,
		Do:     func(ctx context.Context, job int, service any) error { return w.Jobs[job-1].Do(ctx, service) },
		Title:  w.title,
		Shared: w.OneProcess,
		Ignore: []string{"service.world", "sqldb.engine", "fake.open", "fake.encode", "fake.crash", "tick.do"},
	}, output)
	if w.Faults == nil {
		w.Faults = &Faults{1, 1}
	}
	if slices.ContainsFunc(w.Fakes, func(f AnyFake) bool { return f.any().isQueue() }) {
		w.Properties = slices.Concat([]model.Property{handled}, w.Properties)
	}
	sys := model.System{Properties: w.properties(), Budgets: map[model.Budget]int{model.Restarts: w.Faults.Crashes}}
	if w.Faults.Timeouts > 0 {
		sys.Budgets[model.Timeouts] = w.Faults.Timeouts
	}
	for i, f := range w.Fakes {
		f.any().world, f.any().id = w, model.ID(i+1)
		sys.Agents = append(sys.Agents, model.Named(f.any().name, model.Of(f.any())))
	}
	run := func(name string, jobs ...int) {
		id := model.ID(len(sys.Agents) + 1)
		w.processes[id] = process{w, jobs}
		sys.Agents, sys.Restart = append(sys.Agents, model.Named(name, model.Of(w.processes[id]))), append(sys.Restart, id)
	}
	var all []int
	for i, j := range w.Jobs {
		if all = append(all, i+1); !w.OneProcess {
			run(j.Name, i+1)
		}
	}
	if w.OneProcess {
		run("service", all...)
	}
	return w, sys
}
