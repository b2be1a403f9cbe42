package service

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log"
	mathrand "math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
)

// Code that is difficult to replay works, or causes an error that describes it.
//
//tidy:long a table, trap by trap
func TestTraps(t *testing.T) {
	longtest.Require(t)
	send := func(ctx context.Context, d *desk, key, text string) error {
		_, err := d.mail.Request(ctx, "Send", key, text)
		return err
	}
	unlisted, own := NewTable("others", map[string]int{}), map[string]int{}
	late := map[string]int{}
	var once sync.Once
	for _, c := range []trap{{
		name: "goroutines of a job make calls in every order",
		do: func(ctx context.Context, d *desk) error {
			var wg sync.WaitGroup
			wg.Go(func() { d.rows.Put(ctx, "a", 5) })
			wg.Go(func() {
				if a, _ := d.rows.Get(ctx, "a"); a == 5 {
					send(ctx, d, "", "late")
					send(ctx, d, "", "again")
				}
			})
			wg.Wait()
			return nil
		},
		mails: 1, wants: "2 mails",
	}, {
		name: "goroutines that make the same call are told apart",
		do: func(ctx context.Context, d *desk) error {
			var wg sync.WaitGroup
			for i := range 3 {
				wg.Go(func() {
					d.rows.Get(ctx, "a")
					d.rows.Put(ctx, fmt.Sprint(i), i)
				})
			}
			wg.Wait()
			return nil
		},
	}, {
		name: "more calls at the same time than may time out",
		do: func(ctx context.Context, d *desk) error {
			var wg sync.WaitGroup
			for i := range 13 {
				wg.Go(func() { d.rows.Put(ctx, fmt.Sprint(i), i) })
			}
			wg.Wait()
			return nil
		},
		faults: Faults{Timeouts: 1}, wants: "refused: a process has more than 12 open calls",
	}, {
		name: "a call with a deadline times out while another job waits for its caller's mutex",
		do: func(ctx context.Context, d *desk) error {
			d.begun.Add(1)
			d.mu.Lock()
			defer d.mu.Unlock()
			short, cancel := context.WithTimeout(ctx, time.Second)
			defer cancel()
			if _, err := d.rows.Get(short, "a"); err != nil && d.begun.Load() == 2 && d.cache["done"] == 0 {
				panic("timed out first")
			}
			d.cache["done"]++
			return nil
		},
		shared: true, faults: Faults{Timeouts: 1}, wants: "timed out first", wantsStory: "panics",
	}, {
		name:   "an error that only some executions return is mentioned",
		do:     func(ctx context.Context, d *desk) error { return d.rows.Insert(ctx, "c", 1) },
		shared: true, wantsStory: "Reject from Do:\njob ends: error: ",
	}, {
		name: "a call of a crashed process arrives after that of the next one",
		do: func(ctx context.Context, d *desk) error {
			return errors.Join(d.rows.Put(ctx, "a", 4), d.rows.Put(ctx, "a", 5))
		},
		faults: Faults{Crashes: 1}, saved: true, wants: "not saved", wantsStory: "rows.Put a 4: ok (sent before step 1, arrives only now)",
	}, {
		name: "time",
		do: func(ctx context.Context, d *desk) error {
			began := time.Now()
			<-time.After(time.Minute)
			if err := d.rows.Put(ctx, "time", int(time.Since(began))); err != nil {
				return err
			}
			return d.rows.Put(ctx, "now", int(time.Now().Unix()))
		},
	}, {
		name: "a retry with a pause after a timeout",
		do: func(ctx context.Context, d *desk) error {
			for {
				err := send(ctx, d, "", "hello")
				if !errors.Is(err, context.DeadlineExceeded) {
					return nil
				}
				<-time.After(time.Second)
			}
		},
		noRetry: true, faults: Faults{Timeouts: 1}, mails: 1, wants: "2 mails",
		wantsStory: "\n 2  clock  1m5s later\n 3  clock  1s later\n 4  job    mail.Send hello: request 2 ",
	}, {
		name: "a deadline that has passed",
		do: func(ctx context.Context, d *desk) error {
			ctx, cancel := context.WithTimeout(ctx, time.Minute)
			defer cancel()
			if _, err := d.rows.Get(ctx, "a"); errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
				panic("the deadline has not passed")
			}
			return nil
		},
		faults: Faults{Timeouts: 1},
	}, {
		name: "a random key is the same in each replay, and another one in each attempt",
		do: func(ctx context.Context, d *desk) error {
			return send(ctx, d, rand.Text(), "hello")
		},
		faults: Faults{Crashes: 1}, mails: 1, wants: "2 mails", wantsStory: "crashes, and starts again",
	}, {
		name:   "a key made of the time differs after a crash",
		do:     func(ctx context.Context, d *desk) error { return send(ctx, d, time.Now().String(), "hello") },
		faults: Faults{Crashes: 1}, mails: 1, wants: "2 mails",
	}, {
		name:   "a key made of the time differs when a job is delivered again",
		do:     func(ctx context.Context, d *desk) error { return send(ctx, d, time.Now().String(), "hello") },
		faults: Faults{Timeouts: 1}, mails: 1, wants: "2 mails",
	}, {
		name: "a mail at a time that depends on chance",
		do: func(ctx context.Context, d *desk) error {
			<-time.After(mathrand.N(time.Second))
			_, err := d.rows.Update(ctx, "a", func(a *int) error { *a = time.Now().Nanosecond(); return nil })
			return err
		},
		wants: "refused: job is not deterministic: with the same answers it first wakes up at ",
	}, {
		name: "what is logged shows in the story",
		build: func(t testing.TB, d *desk) {
			d.lazy = func() int { t.Log("by t"); return 0 }
		},
		do: func(ctx context.Context, d *desk) error {
			d.rows.Get(ctx, "a")
			log.Print("sends")
			d.lazy()
			return send(ctx, d, "", "hello")
		},
		faults: Faults{Crashes: 1}, mails: 1, wants: "2 mails", wantsStory: " sends\n    job  | by t\n 2  job  mail.Send hello: request 1 ",
	}, {
		name:    "a request that nobody repeats",
		do:      func(ctx context.Context, d *desk) error { return send(ctx, d, "", "hello") },
		noRetry: true, faults: Faults{Crashes: 1, Timeouts: 1}, mails: 1,
	}, {
		name: "a request that nobody repeats is lost in a crash",
		do: func(ctx context.Context, d *desk) error {
			if err := send(ctx, d, "", "hello"); err != nil {
				return err
			}
			return d.rows.Put(ctx, "a", 5)
		},
		noRetry: true, faults: Faults{Crashes: 1}, saved: true, wants: "not saved", wantsStory: "\n 2  job  crashes, and is not repeated ",
	}, {
		name: "recover and deferred calls",
		do: func(ctx context.Context, d *desk) (err error) {
			defer func() {
				if recover() != nil {
					err = errMine
				}
			}()
			defer d.rows.Delete(ctx, "a")
			return d.rows.Put(ctx, "a", 1)
		},
	}, {
		name: "errors keep their identity",
		do: func(ctx context.Context, d *desk) error {
			_, err := d.rows.Update(ctx, "a", func(*int) error { return fmt.Errorf("no: %w", errMine) })
			if !errors.Is(err, errMine) {
				panic(fmt.Sprint("it is ", err))
			}
			return nil
		},
	}, {
		name: "a panic",
		do: func(ctx context.Context, d *desk) error {
			d.rows.Get(ctx, "a")
			panic("broken")
		},
		wants: "job panics: broken (traps_test.go:",
	}, {
		name: "a job that waits for ever",
		do: func(ctx context.Context, d *desk) error {
			d.rows.Get(ctx, "a")
			<-d.ready
			return nil
		},
		wants: "a job is blocked",
	}, {
		name: "a goroutine that never ends",
		build: func(_ testing.TB, d *desk) {
			go func() {
				for range time.Tick(time.Second) {
					d.mu.Lock()
					d.mu.Unlock() //lint:ignore SA2001 that it locks is what is tested
				}
			}()
		},
		do: func(ctx context.Context, d *desk) error { return d.rows.Put(ctx, "a", 3) },
	}, {
		name: "a goroutine that calls, until the test is over",
		build: func(t testing.TB, d *desk) {
			go func() {
				d.rows.Get(t.Context(), "a")
				<-t.Context().Done()
			}()
		},
		do: func(ctx context.Context, d *desk) error { return d.rows.Put(ctx, "a", 3) },
	}, {
		name:   "New calls",
		build:  func(t testing.TB, d *desk) { d.cache["a"], _ = d.rows.Get(t.Context(), "a") },
		do:     func(ctx context.Context, d *desk) error { return d.rows.Put(ctx, "b", d.cache["a"]) },
		faults: Faults{Crashes: 1},
	}, {
		name: "the order of a map",
		do: func(ctx context.Context, d *desk) error {
			for k := range map[int]bool{1: true, 2: true, 3: true, 4: true, 5: true, 6: true, 7: true, 8: true} {
				d.rows.Put(ctx, fmt.Sprint(k), 0)
			}
			return nil
		},
		wants: "refused: job is not deterministic",
	}, {
		name:  "math/rand",
		do:    func(ctx context.Context, d *desk) error { return d.rows.Put(ctx, "a", mathrand.Int()) },
		wants: "refused: job is not deterministic",
	}, {
		name: "a package-level variable",
		do: func(ctx context.Context, d *desk) error {
			global++
			return d.rows.Put(ctx, "a", global)
		},
		wants: "refused: job is not deterministic",
	}, {
		name: "a package-level sync.Once that calls",
		do: func(ctx context.Context, d *desk) error {
			globalOnce.Do(func() { d.rows.Get(ctx, "a") })
			return d.rows.Put(ctx, "a", 1)
		},
		wants: "refused: job is not deterministic",
	}, {
		name: "a package-level sync.Once that does not",
		do: func(ctx context.Context, d *desk) error {
			globalOnce.Do(func() { global = 7 })
			return d.rows.Put(ctx, "a", global)
		},
	}, {
		name: "metrics that are registered once",
		build: func(testing.TB, *desk) {
			if global++; global > 1 {
				panic("duplicate metrics collector registration attempted")
			}
		},
		do:    func(ctx context.Context, d *desk) error { return d.rows.Put(ctx, "a", 1) },
		wants: "New panics: duplicate metrics collector registration attempted",
	}, {
		name: "a dependency that is nil",
		do: func(ctx context.Context, d *desk) error {
			return Table[string, int]{}.Put(ctx, "a", 1)
		},
		wants: "job calls Put on a fake that is nil",
	}, {
		name: "a call within a call",
		do: func(ctx context.Context, d *desk) error {
			_, err := d.rows.Update(ctx, "a", func(a *int) error { return d.rows.Put(ctx, "b", *a) })
			return err
		},
		wants: "rows.Put b 1 is called in the function of another call, rows.Update a",
	}, {
		name:   "a goroutine that changes memory, and for which nobody waits",
		shared: true, wantsStory: "goroutine switches between two calls, as at mutexes",
		do: func(ctx context.Context, d *desk) error {
			go func() { d.mu.Lock(); defer d.mu.Unlock(); d.cache["a"] = 1 }()
			return d.rows.Put(ctx, "a", 1)
		},
	}, {
		name: "a fake that the test does not list",
		do: func(ctx context.Context, d *desk) error {
			return NewTable("others", map[string]int{}).Put(ctx, "a", 1)
		},
		wants: "refused: job calls others, which is not among the Fakes of the test",
	}, {
		name:  "a fake that the test does not list, called without the job's context",
		build: func(_ testing.TB, d *desk) { d.other = unlisted },
		do:    func(_ context.Context, d *desk) error { return d.other.Put(context.Background(), "a", 1) },
		wants: "refused: job calls others, which is not among the Fakes of the test",
	}, {
		name:  "a fake with a memory of its own",
		build: func(_ testing.TB, d *desk) { d.cache = own },
		do:    func(ctx context.Context, d *desk) error { d.cache["a"] = 1; return d.rows.Put(ctx, "a", 1) },
		wants: `refused: the service keeps state from earlier replays: cache["a"]: nothing → 1`,
	}, {
		name: "a memory of its own, and a New that makes calls",
		build: func(t testing.TB, d *desk) {
			d.rows.Put(t.Context(), "started", 1)
			<-time.After(time.Second)
			d.rows.Get(t.Context(), "started")
			d.cache = late
		},
		do:    func(ctx context.Context, d *desk) error { d.cache["a"] = 1; return d.rows.Put(ctx, "a", 1) },
		wants: `refused: the service keeps state from earlier replays: cache["a"]: nothing → 1`,
	}, {
		name: "a random number is no such memory",
		build: func(t testing.TB, d *desk) {
			id := rand.Text()
			d.cache[id] = 1
			d.rows.Put(t.Context(), id, 1)
		},
		do: func(ctx context.Context, d *desk) error { return d.rows.Put(ctx, "a", 1) },
	}, {
		name:  "a call that only the first New makes",
		build: func(t testing.TB, d *desk) { once.Do(func() { d.rows.Put(t.Context(), "seed", 1) }) },
		do:    func(ctx context.Context, d *desk) error { return d.rows.Put(ctx, "a", 1) },
		wants: "its first New has called rows.Put",
	}, {
		name: "retries without end",
		do: func(ctx context.Context, d *desk) error {
			for {
				if _, err := d.rows.Get(ctx, "none"); err == nil {
					return nil
				}
			}
		},
		faults: Faults{Crashes: 2, Timeouts: 2}, wants: "refused: job makes more than", // found before a search, which would be large
	}, {
		name: "a mutex that is held across a call",
		do: func(ctx context.Context, d *desk) error {
			d.mu.Lock()
			defer d.mu.Unlock()
			a, err := d.rows.Get(ctx, "a")
			if err != nil || a == 7 {
				return err
			}
			if err := send(ctx, d, "", "hello"); err != nil {
				return err
			}
			return d.rows.Put(ctx, "a", 7)
		},
		shared: true, mails: 1,
	}, {
		name: "a mutex that is held across a call, and not released by a deferred function",
		do: func(ctx context.Context, d *desk) error {
			d.mu.Lock()
			a, err := d.rows.Get(ctx, "a")
			d.mu.Unlock()
			if err != nil {
				return err
			}
			return d.rows.Put(ctx, "a", a+1)
		},
		shared: true,
	}, {
		name: "a cache that all jobs share",
		do: func(ctx context.Context, d *desk) error {
			if _, ok := d.cache["a"]; !ok {
				d.cache["a"], _ = d.rows.Get(ctx, "a")
			}
			if d.cache["a"] == 7 {
				return nil
			}
			if err := d.rows.Put(ctx, "a", 7); err != nil {
				return err
			}
			return send(ctx, d, "", "hello")
		},
		shared: true, mails: 1, wants: "2 mails",
	}} {
		t.Run(c.name, func(t *testing.T) {
			c.run(t)
		})
	}
}
