package bubble

import (
	"sync/atomic"
	"time"
	"unsafe"
)

// A census needs a dump of all goroutines of the program, also of those that earlier bubbles have left behind. But it is needed only
// if some goroutine is not durably blocked, and the runtime counts these.

// runtimeBubble repeats the fields of the runtime's bubble from its timers on, and is only read. sampleDump compares the count
// with goroutines that it knows.
type runtimeBubble struct {
	timerHeap
	_       [2]uint32
	_       uintptr
	_       [2]atomic.Int64 // the last fields of the timers
	_       [2]int64        // its number and its time
	_       [3]uintptr      // goroutines
	_       [2]bool
	_       int
	running int
}

// ownTimers returns the timers of the caller's bubble.
func ownTimers() *timerHeap {
	known := time.AfterFunc(time.Hour, func() {})
	defer known.Stop()
	return inRuntime(known).heap
}

// countRestless returns how many other goroutines of the caller's bubble can run, or wait for a mutex or for something outside.
func countRestless() int { return (*runtimeBubble)(unsafe.Pointer(ownTimers())).running - 1 }

// IsIdle reports whether all other goroutines of the caller's bubble are durably blocked, so that its clock can advance.
func IsIdle() bool { return countRestless() == 0 }
