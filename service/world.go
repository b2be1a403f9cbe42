package service

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/internal/canonical"
	"github.com/caulk-go/caulk/model"
)

// world is the common state of the agents of one search.
type world struct {
	Test[any] // with Times 1 for each job
	t         *testing.T
	processes map[model.ID]process
	types     *canonical.Types
	memory    *memory
	current   atomic.Pointer[replay]
	output    *output
	workers   []worker

	replaying sync.Mutex // held by the running replay

	effects   sync.Map // by digest of the history
	functions sync.Map // the functions of calls, by message.Does
	errors    sync.Map // by failure

	mu      sync.Mutex
	refused string // why the service cannot be checked
	leaks   int    // number of replays that left goroutines behind

	holdsLocks     atomic.Bool // the service holds mutexes during calls
	skipsDeadlines atomic.Bool // a call has timed out while the clock could not advance to its deadline
	equalCalls     atomic.Bool // goroutines of an attempt make equal calls at the same time
}

// digest returns a short name of values. It is the same if and only if the values are equal.
func (w *world) digest(values ...any) string {
	sum := sha256.Sum256([]byte(encode(w.types, "an argument", values)))
	return fmt.Sprintf("%x", sum[:12])
}

// message returns the message for a call, and stores its function for serve.
func (w *world) message(h history, c *call) envelope {
	do, name := c.do, ""
	if c.exact {
		name = w.digest(append([]any{int(c.fake), c.Name}, c.args...)...)
	} else {
		name = w.digest(h, c.id)
		id, text := c.id, c.String() // without c, which refers to the service's memory
		do = func(data any) answer { return w.replayCall(h, id, text, data) }
	}
	w.functions.LoadOrStore(name, do)
	return envelope{To: c.fake, Body: message{callID: c.id, callText: c.callText, Process: h.Process, Does: name}}
}

// refuse records why the service cannot be checked. Only the first reason counts.
func (w *world) refuse(format string, args ...any) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.refused == "" {
		w.refused = fmt.Sprintf(format, args...)
	}
	return w.refused
}

// refuseNondeterminism records that the service is not deterministic.
func (w *world) refuseNondeterminism(who, first, then string) string {
	return w.refuse("%s is not deterministic: with the same answers it first %s\nand then %s.\n"+
		"The cause is usually a package-level variable (keep it in the service), the order of a map (sort the keys), "+
		"a select with two ready cases (let the timers expire at different times), "+
		"or math/rand (use crypto/rand; for jitter, give the service a rand.New(rand.NewPCG(1, 2)) of its own, in New)", who, first, then)
}

// title returns the name of a job.
func (w *world) title(a attempt) string {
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
func newWorld(t *testing.T, test Test[any]) (*world, model.System) {
	w := &world{Test: test, t: t, types: canonical.NewTypes(), memory: newMemory(test.OneProcess), processes: map[model.ID]process{}}
	w.errors.Store(deadlineExceeded, context.DeadlineExceeded)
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

// resetEffects discards all results of replays, but not what is known about the locks.
func (w *world) resetEffects() {
	w.effects.Clear()
	w.functions.Clear()
	w.refused = ""
}
