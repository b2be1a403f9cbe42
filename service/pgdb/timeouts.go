package pgdb

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/pgdb/internal/oracle"
)

// Only processes have timers. So a statement that waits for a lock under lock_timeout or statement_timeout answers with these
// limits. Its connection waits in a call that changes nothing, at most so long, and then lets the request go on.

// await returns the last answer to a request, given the first.
func (c *conn) await(ctx context.Context, r request, a answer) (answer, error) {
	r.goesOn = true
	r.writes = nil
	r.limited = nil
	statementEnds := map[int]time.Time{} // by the number of earlier results
	for a.limits.Any() {
		c.engine.noticesLocks.Store(true)
		end := cmp.Or(statementEnds[len(a.results)], time.Now().Add(a.limits.Statement))
		statementEnds[len(a.results)] = end
		r.expired = oracle.StatementTimeout
		if lockEnd := time.Now().Add(a.limits.Lock); a.limits.Statement == 0 || a.limits.Lock > 0 && lockEnd.Before(end) {
			end = lockEnd
			r.expired = oracle.LockTimeout
		}
		err := c.waitUntil(ctx, end)
		if time.Now().Before(end) {
			r.expired = 0
		} else if errors.Is(err, context.DeadlineExceeded) {
			err = nil
		}
		if err != nil {
			return answer{}, err
		}
		a, err = c.link.send(ctx, r)
		if err != nil {
			return a, err
		}
	}
	return a, nil
}

func (c *conn) waitUntil(ctx context.Context, end time.Time) error {
	ctx, cancel := context.WithDeadline(ctx, end)
	defer cancel()
	return c.link.wait(ctx, "waits for the lock", c.engine.canGoOn)
}

// canGoOn reports whether the waiting statement of a session has a next step.
func (e *engine) canGoOn(d *Data, name string) bool {
	x := &execution{engine: e, data: d, name: name, progress: d.running[name]}
	return slices.Contains(d.sessions, name) && x.wakeUp() != oracle.Run
}

// wakeUp returns how a statement that waits for a lock can go on, or Run if it cannot.
func (x *execution) wakeUp() oracle.Kind {
	const deadlockTimeout = time.Second // after which the server looks for a cycle
	isShort := func(limit time.Duration) bool { return limit > 0 && limit <= deadlockTimeout }
	switch {
	case x.session().CanResume():
		return oracle.Resume
	case x.interruption != 0:
		return x.interruption
	case x.stateOf(x.data).IsDeadlocked(x.data.indexOf(x.name)) && !isShort(x.limits.Lock) && !isShort(x.limits.Statement):
		return oracle.Abort
	}
	return oracle.Run
}

// interrupt lets the statement of a session fail in its next step, if it waits for a lock. Otherwise it comes too early or too late.
func (e *engine) interrupt(d *Data, name string) {
	if i := slices.Index(d.sessions, name); i >= 0 && e.stateOf(d).Sessions[i].Waits {
		p := d.running[name]
		p.interruption = oracle.Cancel
		d.running[name] = p
	}
}

// NoticesLocks reports whether a statement has been sent that can find a lock taken, and go on. It is the Locker of
// service.Engine.
func (e *engine) NoticesLocks() bool { return e.noticesLocks.Load() }
