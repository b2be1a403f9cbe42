package history

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/process"
)

// effects remembers the changes of data that do not depend on a history.
type effects struct {
	table    *Table
	exact    map[exactKey]Outcome
	remotes  map[remoteKey]Outcome
	sources  map[*fake.Answer][]Change
	probed   map[*process.Operation]int
	possible map[tickKey][]Tick
}

type exactKey struct {
	operation *process.Operation
	data      *fake.Data
}

type tickKey struct {
	data    *fake.Data
	now     time.Duration
	crashed string // the name of a process; empty for the ticks
}

func newEffects(t *Table) effects {
	return effects{t, map[exactKey]Outcome{}, map[remoteKey]Outcome{}, map[*fake.Answer][]Change{}, map[*process.Operation]int{}, map[tickKey][]Tick{}}
}

// Outcome is the effect of a function on a fake's data, or its failure.
type Outcome struct {
	fake.Effect
	Failure *process.Failure
	Timed   bool // the request is remote, and has read the clock
}

// Waits reports whether this is the outcome of a call that has to wait, on some data.
func (o Outcome) Waits(before *fake.Data) bool {
	return o.Answer == nil && o.Failure == nil && o.Data == before
}

// Skew changes every unit of a time, from seconds to microseconds.
const Skew = time.Second + time.Millisecond + time.Microsecond

// Exact returns the outcome, at a time, of an Exact call that is open after a history.
func (e *effects) Exact(n *Node, c *process.Call, data *fake.Data, now time.Duration) Outcome {
	if c.IsRemote() {
		return e.remote(c.Request, c.Key, data, now)
	}
	key := exactKey{c.Operation, data}
	o, known := e.exact[key]
	if !known {
		o = e.evaluate(n, c, data)
		e.exact[key] = o
		e.sources[o.Answer] = append(e.sources[o.Answer], Change{data, o.Data})
	}
	return o
}

// MustWait reports whether the outcome of Exact is that the call has to wait.
func (e *effects) MustWait(n *Node, c *process.Call, data *fake.Data, now time.Duration) bool {
	return e.Exact(n, c, data, now).Waits(data)
}

// Change is the data of a fake before and after a call.
type Change struct{ Before, After *fake.Data }

// Sources returns all outcomes of Exact so far that have an answer.
func (e *effects) Sources(a *fake.Answer) []Change { return e.sources[a] }

func (e *effects) evaluate(n *Node, c *process.Call, data *fake.Data) (o Outcome) {
	t := e.table
	if c.Request != nil {
		o.Failure = process.Guard(c.Text, func() { o.Effect, _ = t.Catalog.Store.Apply(c.Request, c.Key, data) })
		return o
	}
	t.at(n, process.Input{Kind: process.Effect}, func(p *process.Process) { o.Effect, o.Failure = p.Evaluate(c, data, n.Now) })
	if o.Failure != nil {
		t.live.at = nil
	}

	// Reading the clock is the easiest way to break the promise of CallExact, so try that a few times.
	const probes = 4
	e.probed[c.Operation]++
	if e.probed[c.Operation] <= probes && o.Failure == nil {
		var later fake.Effect
		stuck := t.at(n, process.Input{Kind: process.Effect}, func(p *process.Process) { later, _ = p.Evaluate(c, data, n.Now+time.Hour+Skew) })
		t.live.at = nil
		if !stuck && t.err == nil && !later.Resembles(o.Effect) {
			t.Host.Distrust(c.Operation)
			t.fail(ErrStale)
		}
	}
	if t.err != nil {
		return Outcome{Failure: t.void.Failure}
	}
	return o
}

// Tick is a possible step of a fake without a call.
type Tick struct {
	Name string
	Outcome
}

// Ticks returns the steps that a fake can take by itself at a time. It also tries them after each of
// Table.Delays, for TicksReadClock.
func (e *effects) Ticks(f *fake.Fake, data *fake.Data, now time.Duration) []Tick {
	if len(f.Ticks) == 0 {
		return nil
	}
	return e.ticks(f, tickKey{data: data, now: now}, func() (all []fake.Tick) {
		for _, list := range f.Ticks {
			all = append(all, list(data.Value)...)
		}
		return all
	})
}

// Crash returns what the crash of a process does to a fake that has a function for it.
func (e *effects) Crash(f *fake.Fake, data *fake.Data, now time.Duration, process string) Outcome {
	crash := fake.Tick{Do: func(data any) bool {
		f.Crash(data, process)
		return true
	}}
	return e.ticks(f, tickKey{data, now, process}, func() []fake.Tick { return []fake.Tick{crash} })[0].Outcome
}

func (e *effects) ticks(f *fake.Fake, key tickKey, list func() []fake.Tick) []Tick {
	possible, known := e.possible[key]
	if known {
		return possible
	}
	try := func() (ticks []Tick) {
		for _, tick := range list() {
			var o Outcome
			o.Failure = process.Guard(f.Name, func() { o.Data = e.table.Catalog.Store.Change(f, key.data, tick.Do) })
			if o.Data != nil || o.Failure != nil {
				ticks = append(ticks, Tick{tick.Name, o})
			}
		}
		return ticks
	}
	e.table.Host.At(key.now, func() {
		possible = try()
		for _, d := range e.table.Delays {
			time.Sleep(d + Skew)
			e.table.TicksReadClock = e.table.TicksReadClock || !slices.Equal(possible, try())
		}
	})
	e.table.fail(e.table.Host.Err())
	if e.table.err != nil {
		return []Tick{{Outcome: Outcome{Failure: e.table.void.Failure}}}
	}
	e.possible[key] = possible
	return possible
}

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
