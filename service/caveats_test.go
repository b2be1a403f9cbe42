package service

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"
)

// rewordedError wraps an error, and hides its text.
type rewordedError struct{ cause error }

func (e rewordedError) Error() string { return "try later" }
func (e rewordedError) Unwrap() error { return e.cause }

// The output lists the errors that count as correct results. The text of an error does not decide this.
func TestListedErrors(t *testing.T) {
	failWith := func(wrap func(error) error) func(context.Context, *desk) error {
		return func(ctx context.Context, d *desk) error {
			if _, err := d.rows.Get(ctx, "a"); err != nil {
				return wrap(err)
			}
			return nil
		}
	}
	for _, c := range []trap{{
		name:    "a wrapped timeout",
		do:      failWith(func(err error) error { return rewordedError{err} }),
		noRetry: true, noStory: true,
	}, {
		name:    "an error after which the job starts again",
		do:      failWith(func(err error) error { return fmt.Errorf("not wrapped: %v", err) }),
		noStory: true,
	}, {
		name:    "an error with the text of an expected one",
		do:      failWith(func(error) error { return errors.New(ErrEmpty.Error()) }),
		noRetry: true, wantsStory: "panic in Do:\njob ends: error: the queue is empty",
	}} {
		c.faults = Faults{Timeouts: 1}
		t.Run(c.name, c.run)
	}
}

// The clock of a replay cannot advance while a goroutine waits for a mutex.
func TestMutexStopsClock(t *testing.T) {
	lockedCall := func(ctx context.Context, d *desk) error {
		d.mu.Lock()
		defer d.mu.Unlock()
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		return d.rows.Put(ctx, "a", 5)
	}
	for _, c := range []trap{{
		name: "a deadline is skipped",
		do:   lockedCall, shared: true, faults: Faults{Timeouts: 1},
		wantsStory: "not checked: a context that expires while a goroutine waits for a mutex",
	}, {
		name: "no deadline is skipped if nobody waits",
		do:   lockedCall, faults: Faults{Timeouts: 1}, noStory: true,
	}, {
		name: "a replay is stuck",
		do: func(ctx context.Context, d *desk) error {
			d.mu.Lock()
			defer d.mu.Unlock()
			time.AfterFunc(time.Second, func() { lockedCall(ctx, d) })
			<-time.After(time.Minute)
			return nil
		},
		wants: "refused: a job sleeps while it holds a mutex",
	}, {
		name: "waiting for a timer is not a deadlock",
		do: func(ctx context.Context, d *desk) error {
			d.mu.Lock()
			defer d.mu.Unlock()
			err := d.rows.Put(ctx, "a", 5)
			<-time.After(time.Second)
			return err
		},
		shared: true, wants: "refused: a job sleeps while it holds a mutex",
	}, {
		name: "a deadlock",
		do: func(ctx context.Context, d *desk) error {
			d.mu.Lock()
			defer d.mu.Unlock()
			return lockedCall(ctx, d)
		},
		wants: "deadlock: every job waits for a mutex",
	}} {
		t.Run(c.name, c.run)
	}
}
