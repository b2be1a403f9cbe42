// Package races has services that only caulk check finds broken. Kept paths belong to these tests: do not change them.
package races

import (
	"context"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/service"
)

type none struct{}

// check rejects the executions in which a function returns false.
func check(t *testing.T, isRight func() bool) {
	service.Check(t, service.Test[none]{
		New: func(testing.TB) none { return none{} }, Faults: &service.Faults{},
		Jobs: []service.Job[none]{{Name: "run", Do: func(context.Context, none) error {
			if !isRight() {
				return service.Reject("it is wrong")
			}
			return nil
		}}},
	})
}

func TestPreemption(t *testing.T) {
	check(t, func() bool {
		var n atomic.Int32
		var both sync.WaitGroup
		for range 2 {
			both.Go(func() { n.Store(n.Load() + 1) })
		}
		both.Wait()
		return n.Load() == 2
	})
}

func TestOrderOfGoroutines(t *testing.T) {
	check(t, func() bool {
		results := make(chan int, 3)
		for i := range 3 {
			go func() { results <- i }()
		}
		return <-results != 1
	})
}

func TestSelect(t *testing.T) {
	check(t, func() bool {
		work, stop := make(chan none), make(chan none)
		close(work)
		close(stop)
		select {
		case <-stop:
			return true
		case <-work:
			return false
		}
	})
}

func TestOrderOfMap(t *testing.T) {
	check(t, func() bool {
		text := ""
		for key := range map[string]none{"a": {}, "b": {}, "c": {}} {
			text += key
		}
		return text[0] != 'c'
	})
}

func TestRandomNumber(t *testing.T) {
	check(t, func() bool { return rand.IntN(4) != 2 })
}
