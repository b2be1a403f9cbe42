package cases

import (
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
)

// Some functions of the standard library perform an operation for their caller. caulk finds that caller in the stack, where
// a release of Go can add or rename frames. The operation would then silently be no switch point, or no choice.
func TestControlledOperationsThroughTheLibrary(t *testing.T) {
	requireCheck(t)
	two := func() map[int]int { return map[int]int{1: 1, 2: 2} }
	for _, c := range []struct {
		name, want string
		f          func() any
	}{
		{"reflect.Value.Send", "1, 2", func() any {
			c := make(chan int, 2)
			send := func(n int) { reflect.ValueOf(c).Send(reflect.ValueOf(n)) }
			together(func() { send(1) }, func() { send(2) })
			return <-c
		}},
		{"reflect.Value.TryRecv", "false, true", func() any {
			c := make(chan int, 1)
			go func() { c <- 1 }()
			_, ok := reflect.ValueOf(c).TryRecv()
			return ok
		}},
		{"reflect.Value.Len", "0, 1", func() any {
			c := make(chan int, 1)
			go func() { c <- 1 }()
			return reflect.ValueOf(c).Len()
		}},
		{"sync.OnceValue", "a, b", func() any {
			winner := sync.OnceValue(func() *string { return new(string) })
			claim := func(name string) {
				if w := winner(); *w == "" { // no other goroutine runs between two switch points
					*w = name
				}
			}
			together(func() { claim("a") }, func() { claim("b") })
			return *winner()
		}},
		{"sync.RWMutex.RLocker", "0, 1", func() any {
			var mu sync.RWMutex
			n := 0
			go func() {
				mu.Lock()
				defer mu.Unlock()
				n++
			}()
			mu.RLocker().Lock()
			defer mu.RLocker().Unlock()
			return n
		}},
		{"maps.Values", "[1 2], [2 1]", func() any { return slices.AppendSeq([]int{}, maps.Values(two())) }},
		{"maps.All", "1, 2", func() any {
			for key := range maps.All(two()) {
				return key
			}
			return 0
		}},
		{"rand.N", "0, 1, 2", func() any { return rand.N(3) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, _ := outcomes(t, program(c.f))
			if strings.Join(got, ", ") != c.want {
				t.Errorf("the outcomes are %q, want %s", got, c.want)
			}
		})
	}
}
