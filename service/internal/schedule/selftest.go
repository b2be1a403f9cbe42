package schedule

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// SelfTest returns an error unless each kind of operation is reported from its true origin, and obeys its choice.
func SelfTest(rt *bubble.Runtime) error {
	var got []string
	_, err := rt.New().Close(func() {
		main, _ := bubble.Self()
		c := NewControl(nil)
		bubble.Control(func(e bubble.Event) (uint64, bool) {
			c.mu.Lock() // several goroutines report, and the race detector sees no other order between them
			defer c.mu.Unlock()
			site := c.site(&e)
			if e.Goroutine == main || site.Package != "github.com/caulk-go/caulk/service/internal/schedule" {
				return 0, false
			}
			got = append(got, e.Op)
			return Choice{kind: site.kind, n: e.N}.result(1), true
		})
		var results string
		go func() { results = exercise() }()
		time.Sleep(time.Minute)
		synctest.Wait()
		got = append(got, results)
	})
	want := []string{"Lock", "when", "Lock", "Unlock", "Add", "chansend", "closechan", "selectgo", "select", "range", "IntN", "Now", "second [2 1] 1"}
	if err != nil || !slices.Equal(got, want) {
		return fmt.Errorf("caulk check cannot control this build with %s: its self-test gives %q; remove flags for the compiler, or install a newer caulk", runtime.Version(), got)
	}
	return nil
}

// exercise performs operations of each kind, and returns the results of its choices.
func exercise() string {
	var mu sync.Mutex
	mu.Lock()
	time.AfterFunc(time.Second, func() { mu.Unlock() })
	mu.Lock()

	var n atomic.Int32
	n.Add(1)
	first, second := make(chan int, 1), make(chan int)
	first <- 1
	close(second)
	taken := "first"
	select {
	case <-first:
	case <-second:
		taken = "second"
	}
	m := map[int]bool{}
	m[1] = true
	m[2] = true
	var keys []int
	for key := range m { //tidy:unordered the order is chosen
		keys = append(keys, key)
	}
	drawn := rand.IntN(3)
	_ = time.Now()
	return fmt.Sprint(taken, " ", keys, " ", drawn)
}
