package service

import (
	"context"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
)

// The clock of a replay cannot advance while a goroutine waits for a mutex.
//
// These replays leave goroutines behind, which slow down all later replays with mutexes. So this file
// comes after traps_test.go.
func TestMutexStopsClock(t *testing.T) {
	longtest.RequireOrRace(t)
	lockedCall := func(ctx context.Context, d *desk) error {
		d.mu.Lock()
		defer d.mu.Unlock()
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		return d.rows.Put(ctx, "a", 5)
	}
	for _, c := range []trap{{
		name: "a deadline is skipped",
		do:   lockedCall, shared: true, faults: Faults{Timeouts: 1}, long: true,
		wantsStory: "context that expires while a goroutine waits for a mutex",
	}, {
		name: "no deadline is skipped if nobody waits",
		do:   lockedCall, faults: Faults{Timeouts: 1}, unwanted: "waits for a mutex",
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
