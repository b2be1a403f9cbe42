package cases

import (
	"context"
	"fmt"
	"maps"
	oldrand "math/rand"
	"math/rand/v2"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// Under caulk check, each program has exactly the results that Go allows.
func TestControlledOutcomes(t *testing.T) {
	requireCheck(t)
	for _, c := range []struct {
		name, want string
		f          func() any
	}{
		{"atomic", "1, 2", func() any {
			var n atomic.Int32
			twice(func() { n.Store(n.Load() + 1) })
			return n.Load()
		}},
		{"compare and swap", "2", func() any {
			var n atomic.Int32
			twice(func() {
				for old := n.Load(); !n.CompareAndSwap(old, old+1); old = n.Load() {
				}
			})
			return n.Load()
		}},
		{"sync.Map", "1, 2", func() any {
			var m sync.Map
			var made atomic.Int32
			twice(func() {
				if _, ok := m.Load(0); !ok {
					m.Store(0, made.Add(1))
				}
			})
			return made.Load()
		}},
		{"TryLock", "false, true", func() any {
			var mu sync.Mutex
			var got bool
			together(func() {
				mu.Lock()
				defer mu.Unlock()
			}, func() {
				got = mu.TryLock()
				if got {
					mu.Unlock()
				}
			})
			return got
		}},
		{"Once", "a, b", func() any {
			var once sync.Once
			var winner string
			together(func() { once.Do(func() { winner = "a" }) }, func() { once.Do(func() { winner = "b" }) })
			return winner
		}},
		{"order of three", "abc, acb, bac, bca, cab, cba", func() any {
			c := make(chan string)
			for _, name := range []string{"a", "b", "c"} {
				go func() { c <- name }()
			}
			return <-c + <-c + <-c
		}},
		{"receiver is not yet waiting", "false, true", func() any {
			c := make(chan int)
			defer close(c)
			go func() { <-c }()
			select {
			case c <- 1:
				return true
			default:
				return false
			}
		}},
		{"no worker is waiting yet", "false, true", func() any {
			c := make(chan int)
			defer close(c)
			for range 3 {
				go func() { <-c }()
			}
			select {
			case c <- 1:
				return true
			default:
				return false
			}
		}},
		{"TryLock after a waiter", "false, true", func() any {
			var mu sync.Mutex
			mu.Lock()
			go func() {
				mu.Lock()
				defer mu.Unlock()
			}()
			mu.Unlock()
			got := mu.TryLock()
			if got {
				mu.Unlock()
			}
			return got
		}},
		{"sort with ties", "[1 2], [2 1]", func() any {
			return slices.SortedFunc(maps.Keys(map[int]bool{1: true, 2: true}), func(_, _ int) int { return 0 })
		}},
		{"both cases become ready", "closed, value", func() any {
			values, done := make(chan int, 1), make(chan int)
			go func() {
				values <- 1
				close(done)
			}()
			select {
			case <-values:
				return "value"
			case <-done:
				return "closed"
			}
		}},
		{"sends and receives", "r1, r3, s2", func() any {
			full, empty := make(chan int, 1), make(chan int, 1)
			full <- 1
			select {
			case <-full:
				return "r1"
			case full <- 1:
				return "s1"
			case <-empty:
				return "r2"
			case empty <- 1:
				return "s2"
			case <-time.After(0):
				return "r3"
			}
		}},
		{"cancel", "<nil>, context canceled", func() any {
			ctx, cancel := context.WithCancel(context.Background())
			go func() { cancel() }()
			return ctx.Err()
		}},
		{"go with a method", "false, true", func() any {
			var done atomic.Bool
			go done.Store(true)
			return done.Load()
		}},
		{"cause", "<nil>, context canceled", func() any {
			ctx, cancel := context.WithCancel(context.Background())
			go cancel()
			return context.Cause(ctx)
		}},
		{"reflect.Select", "0, 1", func() any {
			closed := make(chan int)
			close(closed)
			c := reflect.SelectCase{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(closed)}
			chosen, _, _ := reflect.Select([]reflect.SelectCase{c, c})
			return chosen
		}},
		{"stall at a lock", "false, true", func() any {
			var mu sync.Mutex
			began := time.Now()
			mu.Lock()
			defer mu.Unlock()
			return time.Since(began) > time.Minute
		}},
		{"short timer", "true", func() any {
			var done atomic.Bool
			go done.Store(true)
			for !done.Load() {
				time.Sleep(time.Millisecond)
			}
			return true
		}},
		{"timer", "false, true", func() any {
			return time.AfterFunc(time.Second, func() {}).Stop()
		}},
		{"spin", "true", func() any {
			var done atomic.Bool
			go func() { done.Store(true) }()
			for !done.Load() {
				runtime.Gosched()
			}
			return true
		}},
		{"map", "[1 2 3], [1 3 2], [2 1 3], [2 3 1], [3 1 2], [3 2 1]", func() any { return orderOf(map[int]bool{1: true, 2: true, 3: true}) }},
		{"map with room", "[1 2], [2 1]", func() any {
			m := make(map[int]bool, 1000)
			m[1], m[2] = true, true
			return slices.Collect(maps.Keys(m))
		}},
		{"map that changes", "[1:1], [2:2 1:0]", func() any {
			m := map[int]int{1: 1, 2: 2}
			var seen []string
			for k, v := range m {
				seen = append(seen, fmt.Sprint(k, ":", v))
				m[1] = 0
				delete(m, 2)
			}
			return seen
		}},
		{"large keys", "[0 1], [1 0]", func() any {
			var first []int
			for k, v := range map[[40]int][40]int{{0}: {5}, {1}: {5}} {
				first = append(first, k[0]+v[0]-5)
			}
			return first
		}},
		{"small range", "0, 1, 2", func() any { return rand.IntN(3) }},
		{"large range", "0, 999", func() any { return oldrand.Intn(1000) }},
		{"permutation", "[0 1], [1 0]", func() any { return oldrand.Perm(2) }},
		{"float", "false, true", func() any { return rand.Float64() < 0.001 }},
		{"identifiers", "false", func() any { return rand.Int64N(1<<60) == rand.Int64N(1<<60) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, _ := outcomes(t, program(c.f))
			if diff := cmp.Diff(c.want, strings.Join(got, ", ")); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
