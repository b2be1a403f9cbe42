package history

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/caulk-go/caulk/internal/bubble"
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
	clock := func(resolution time.Duration) time.Time {
		o.Timed = true
		resolution = max(resolution, time.Nanosecond)
		e.table.Resolution = min(resolution, cmp.Or(e.table.Resolution, resolution))
		return bubble.Time(now).Truncate(resolution)
	}
	e.table.Meter.chargeCommand(r)
	local := *r
	local.Do = func(data any) (any, error) { return r.Remote(data, clock) }
	var err error
	o.Failure = process.Guard(r.Fake.Name+"."+r.Method, func() { o.Effect, err = e.table.Catalog.Store.Apply(&local, key, data) })
	if o.Answer != nil && err != nil && !errors.Is(err, fake.ErrConflict) {
		o.Effect = fake.Effect{}
		o.Failure = &process.Failure{Property: process.Refused, Reason: fmt.Sprintf("%s: %v", r.Fake.Name, err)}
	}
	return o
}
