package history

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/caulk-go/caulk/internal/bubble"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/process"
)

// The function of a remote request gets the time only through its argument, so it is known exactly whether an outcome
// depends on it.

type remoteKey struct {
	request *fake.Request
	data    *fake.Data
	now     time.Duration // or anyTime
}

const anyTime = -1

// Age returns the data of a fake at a later time.
func (e *effects) Age(f *fake.Fake, data *fake.Data, now time.Duration) Outcome {
	return e.remote(f.Age, "", data, now)
}

// remote returns the outcome of a remote request, which the key identifies.
func (e *effects) remote(r *fake.Request, key string, data *fake.Data, now time.Duration) Outcome {
	at := remoteKey{r, data, anyTime}
	o, known := e.remotes[at]
	if o.Timed {
		at.now = now
		o, known = e.remotes[at]
	}
	if known {
		return o
	}
	o = e.evaluateRemote(r, key, data, now)
	e.remotes[at] = o
	if o.Timed {
		e.remotes[remoteKey{r, data, now}] = o
	}
	e.sources[o.Answer] = append(e.sources[o.Answer], Change{data, o.Data})
	return o
}

func (e *effects) evaluateRemote(r *fake.Request, key string, data *fake.Data, now time.Duration) (o Outcome) {
	t := e.table
	var run remoteRun
	local := *r
	local.Do = func(data any) (any, error) {
		run = runRemote(t.Host, r, data, now)
		return run.answer, run.err
	}
	t.Meter.openAccount(r.Fake)
	var err error
	failure := process.Guard(r.Fake.Name+"."+r.Method, func() { o.Effect, err = t.Catalog.Store.Apply(&local, key, data) })
	o.Failure = cmp.Or(run.failure, failure)
	t.Meter.chargeCommand(r, o.Waits(data))
	if run.resolution > 0 {
		o.Timed = true
		t.Resolution = min(run.resolution, cmp.Or(t.Resolution, run.resolution))
	}
	if o.Failure == nil && o.Answer != nil && err != nil && !errors.Is(err, fake.ErrConflict) {
		o.Failure = &process.Failure{Property: process.Refused, Reason: fmt.Sprintf("%s: %v", r.Fake.Name, err)}
	}
	if o.Failure != nil {
		o.Effect = fake.Effect{}
	}
	t.fail(t.Host.Err())
	return o
}

// remoteRun is what the function of a remote request has done.
type remoteRun struct {
	answer     any
	err        error
	failure    *process.Failure // or nil
	resolution time.Duration    // the finest with which it has read the clock, or 0
}

// engineSteps is how many steps of a service an engine can take for one request. It may have to start a server.
const engineSteps = 12

// runRemote calls the function of a remote request, and refuses the test if that does not return. It can then still be
// running, with the locks of its engine, so no other is called.
func runRemote(h *process.Host, r *fake.Request, data any, now time.Duration) remoteRun {
	who := r.Fake.Name + "." + r.Method
	if err := h.Err(); err != nil {
		return remoteRun{err: err}
	}
	limit := engineSteps * h.Limit
	run, err := call.Guard(call.Site{}, limit, func() (run remoteRun, _ error) {
		clock := func(resolution time.Duration) time.Time {
			resolution = max(resolution, time.Nanosecond)
			run.resolution = min(resolution, cmp.Or(run.resolution, resolution))
			return bubble.Time(now).Truncate(resolution)
		}
		run.failure = process.Guard(who, func() { run.answer, run.err = r.Remote(data, clock) })
		return run, nil
	})
	if err != nil {
		err = fmt.Errorf("the function of %.80s does not return within %v: let it return ErrWait instead of waiting, or raise Options.HandlerTime", printable.Line(who), limit)
		h.Refuse(err)
		return remoteRun{err: err}
	}
	return run
}
