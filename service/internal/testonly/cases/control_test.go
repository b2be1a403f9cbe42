package cases

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

func requireCheck(t *testing.T) {
	if !service.UnderCheck() {
		t.Skip("needs caulk check")
	}
}

// program is a test without fakes, whose one job responds with the result of a function.
func program(f func() any) plain {
	return plain{New: func(testing.TB) none { return none{} }, Jobs: jobs{job("main", func(ctx context.Context) error {
		service.Respond(ctx, fmt.Sprint(f()))
		return nil
	})}}
}

// outcomes returns all responses of a program, sorted, and the notes of its verdict.
func outcomes(t *testing.T, test plain) (all []string, notes string) {
	t.Helper()
	seen := map[string]bool{}
	test.Properties = atEnd("recorded", func(v model.View) bool {
		seen[service.ResultOf(v, "main").Response.(string)] = true
		return true
	})
	r, notes := service.Explore(t, test)
	if r.Verdict != explorer.Holds {
		t.Fatalf("%s: %+v\n%s", r.Verdict, r.Violation, notes)
	}
	return slices.Sorted(maps.Keys(seen)), notes
}

func together(fs ...func()) {
	var wg sync.WaitGroup
	for _, f := range fs {
		wg.Go(f)
	}
	wg.Wait()
}

func twice(f func()) { together(f, f) }

func orderOf[K comparable](m map[K]bool) (keys []K) {
	for k := range m {
		keys = append(keys, k)
	}
	return keys
}

func TestControlledSpinLetsTimePass(t *testing.T) {
	requireCheck(t)
	test := program(func() any {
		var done atomic.Bool
		time.AfterFunc(time.Second, func() { done.Store(true) })
		for !done.Load() {
		}
		return true
	})
	test.Faults = &service.Faults{}
	test.Preemptions = -1
	holds(t, test)
}

func TestControlledBoundsAreNamed(t *testing.T) {
	requireCheck(t)
	numbers := func(n int) map[int]bool {
		m := map[int]bool{}
		for i := range n {
			m[i] = true
		}
		return m
	}
	for _, c := range []struct {
		note     string
		outcomes int
		f        func() any
	}{
		{"never reads the clock", 24, func() any { return orderOf(numbers(4)) }},
		{"map with more than 4 keys", 12, func() any { return orderOf(numbers(6)) }},
		{"map with more than 4 keys", 4, func() any { return orderOf(numbers(100)) }},
		{"between the ends", 2, func() any { return rand.IntN(9) }},
		{"after its first 5 turns", 6, func() any {
			sum := 0
			for range 7 {
				sum += rand.IntN(2)
			}
			return sum
		}},
		{"still wait in a send (control_test.go:", 1, func() any {
			go func() { make(chan int) <- 1 }()
			return nil
		}},
		{"microseconds make no difference", 1, func() any { return time.Now().Year() }},
	} {
		got, notes := outcomes(t, program(c.f))
		if len(got) < c.outcomes || !strings.Contains(notes, c.note) {
			t.Errorf("%d outcomes, want %d and %q in\n%s", len(got), c.outcomes, c.note, notes)
		}
	}
}

// The reader sees 0, 1 and 2 only after three preemptions.
func TestControlledPreemptions(t *testing.T) {
	requireCheck(t)
	for limit, want := range map[int]int{-1: 2, 1: 5, 0: 9, 4: 10} {
		test := program(func() any {
			var n atomic.Int32
			var seen [3]int32
			together(func() {
				n.Add(1)
				n.Add(1)
			}, func() { seen = [3]int32{n.Load(), n.Load(), n.Load()} })
			return seen
		})
		test.Preemptions = limit
		if got, _ := outcomes(t, test); len(got) != want {
			t.Errorf("with the limit %d: %q", limit, got)
		}
	}
}

// New fills a cache in the background, and the only job can come before that.
func TestControlledGoroutineOfNew(t *testing.T) {
	requireCheck(t)
	expect(t, "no response is rejected", service.Test[*atomic.Bool]{
		New: func(testing.TB) *atomic.Bool {
			warm := new(atomic.Bool)
			go func() { warm.Store(true) }()
			return warm
		},
		Jobs: []service.Job[*atomic.Bool]{{Name: "get", Do: func(_ context.Context, warm *atomic.Bool) error {
			if !warm.Load() {
				return service.Reject("the cache is cold")
			}
			return nil
		}}},
	})
}

// A handler leaves work in the background, on the context of its request.
func TestControlledContextOfAnEndedJob(t *testing.T) {
	requireCheck(t)
	expect(t, "no panic", plain{Jobs: jobs{job("handle", func(ctx context.Context) error {
		go func() {
			if ctx.Err() != nil {
				panic("the work is lost")
			}
		}()
		return nil
	})}})
}

func TestControlledPackages(t *testing.T) {
	requireCheck(t)
	test := program(func() any {
		var g singleflight.Group
		calls := 0
		twice(func() {
			g.Do("", func() (any, error) {
				calls++
				return nil, nil
			})
		})
		return calls
	})
	test.Packages = []string{"golang.org/x/sync/singlefight"}
	got, notes := outcomes(t, test)
	if len(got) != 1 || !strings.Contains(notes, "such as golang.org/x/sync/singleflight") || !strings.Contains(notes, "singlefight, where nothing has happened") {
		t.Errorf("without the package: %q\n%s", got, notes)
	}
	test.Packages = []string{"golang.org/x/sync"}
	if got, notes := outcomes(t, test); len(got) != 2 || !strings.Contains(notes, "golang.org/x/sync") {
		t.Errorf("with the package: %q\n%s", got, notes)
	}
}

func TestControlledFailures(t *testing.T) {
	requireCheck(t)
	for want, f := range map[string]func(){
		"a goroutine of main panics: close of closed channel (control_test.go:": func() {
			c := make(chan int)
			go func() { close(c) }()
			go func() { close(c) }()
		},
		"main has a fatal error: sync: unlock of unlocked mutex": func() { new(sync.Mutex).Unlock() },
		"main calls os.Exit(3)":                                  func() { os.Exit(3) },
		"waits in sync.RWMutex.Lock": func() {
			var mu sync.RWMutex
			together(func() {
				mu.RLock()
				defer mu.RUnlock()
				mu.RLock()
				defer mu.RUnlock()
			}, func() {
				mu.Lock()
				defer mu.Unlock()
			})
		},
		"main waits in sync.Cond.Wait": func() {
			c := sync.NewCond(new(sync.Mutex))
			go func() { c.Signal() }()
			c.L.Lock()
			defer c.L.Unlock()
			c.Wait()
		},
		"main spins at atomic.Bool.Load": func() {
			var done atomic.Bool
			go func() { <-make(chan int) }()
			for !done.Load() {
			}
		},
	} {
		r, story := service.Explore(t, program(func() any {
			f()
			return nil
		}))
		if r.Violation == nil || !strings.Contains(r.Violation.Reason, want) {
			t.Errorf("%s: %+v, want %q\n%s", r.Verdict, r.Violation, want, story)
		}
	}
}
