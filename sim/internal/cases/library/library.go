// Package library has package-level state of every kind, for the tests of Options.Isolate.
package library

import (
	"database/sql"
	"database/sql/driver"
	"expvar"
	"flag"
	"net/http"
	"runtime/pprof"
	"sync"
	"sync/atomic"
	"time"
)

type box struct {
	n    int
	next *box
}

var (
	plain   int
	unnamed     = &box{next: &box{}}
	slice       = []int{0, 0}
	text        = []byte("\x00a")
	boxed   any = &box{}
	table       = map[int]int{}
	large   [1 << 13]int
	list    *box
)

// Count increments variables of all kinds, and returns them.
func Count() []int {
	plain++
	unnamed.next.n++
	slice[1]++
	text[0]++
	boxed.(*box).n++
	table[0]++
	large[5000]++
	list = &box{1, list}
	length := 0
	for b := list; b != nil; b = b.next {
		length += b.n
	}
	return []int{plain, unnamed.next.n, slice[1], int(text[0]), boxed.(*box).n, table[0], large[5000], length}
}

// Goroutines wait at the addresses of these.
var (
	Mutex sync.Mutex
	Group sync.WaitGroup
	Cond  = sync.Cond{L: new(sync.Mutex)}
)

// Flag is the value of -library.
var Flag = flag.Int("library", 0, "")

// Ticks is incremented ten times a second.
var Ticks atomic.Int64

// IsSet is inlined into its callers, with the function of sync/atomic.
func IsSet(flag *int32) bool { return atomic.LoadInt32(flag) != 0 }

// Each of the registries panics at a duplicate.
func init() {
	expvar.NewInt("library")
	pprof.NewProfile("library")
	sql.Register("library", struct{ driver.Driver }{})
	http.Handle("/library", http.NotFoundHandler())
	go func() {
		for range time.Tick(100 * time.Millisecond) {
			Ticks.Add(1)
		}
	}()
}
