package bubble

import (
	"runtime"
	"runtime/metrics"
	"time"
	_ "unsafe" // for go:linkname
)

// On one processor, goroutines run in a repeatable order, unless the runtime steps in. The garbage collector stops a goroutine
// that allocates. And after 10 ms without a pause the scheduler preempts, even if the machine has run other programs meanwhile.

const timeSlice = 10 * time.Millisecond

// The runtime keeps this variable for packages that use it in this way: go.dev/issue/67401.
//
//go:linkname writeBarrier runtime.writeBarrier
var writeBarrier struct {
	enabled bool // the garbage collector is marking
	_       [3]byte
	_       uint64
}

// Disturbed calls a function outside of all bubbles, and reports whether the runtime can have changed the order of
// goroutines in those that it runs. It first lets a running garbage collection finish.
func Disturbed(f func()) bool {
	// The marking of a large heap can outlast hundreds of calls, and would disturb them all.
	if writeBarrier.enabled {
		runtime.GC()
	}
	began := time.Now()
	before := collections()
	f()
	return writeBarrier.enabled || collections() != before || time.Since(began) >= timeSlice
}

// collections returns the number of the completed garbage collections.
func collections() uint64 {
	samples := [...]metrics.Sample{{Name: "/gc/cycles/total:gc-cycles"}}
	metrics.Read(samples[:])
	return samples[0].Value.Uint64()
}
