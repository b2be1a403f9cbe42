package bubble

import (
	"cmp"
	"fmt"
	"strings"
	"sync/atomic"
	"time"
	"unsafe"
)

// ServerAdvice ends the messages that a real server in the test of a service can cause.
const ServerAdvice = "to check a real server, such as a broker, together with its clients, use package sim"

// Blocked counts the blocked goroutines of a bubble.
type Blocked struct {
	Locked  int // wait for a mutex
	Waiting int // sleep, or wait for a channel, which can be that of a timer
}

// census describes the goroutines of a bubble, without the caller.
type census struct {
	Blocked
	active   int    // can continue
	activeAt string // where one of them is
	refused  error  // one uses the network, or the dump cannot be read
	foreign  error  // one waits for something outside the bubble
}

// err returns why the bubble cannot be controlled, or nil.
func (c *census) err() error {
	if c.active > 0 { // a goroutine outside can be about to answer
		return c.refused
	}
	return cmp.Or(c.refused, c.foreign)
}

// takeCensus describes the bubble with a number; for 0, that of the caller, or else the newest.
func takeCensus(number int) census { return censusOf(stackDump(true), number) }

// censusOf is takeCensus for a dump, whose first goroutine is the caller.
func censusOf(dump string, number int) (c census) {
	all, err := parseDump(dump)
	if err != nil {
		return census{refused: err}
	}
	newest := 0
	for _, g := range all {
		newest = max(newest, g.bubble)
	}
	for _, g := range all[1:] {
		switch g.bubble {
		case 0:
			// A goroutine leaves its bubble while it starts or helps the garbage collector.
			if g.isActive() && !strings.Contains(g.stack, "bubble.(*Bubble).watch") {
				c.active++
			}
		case cmp.Or(number, all[0].bubble, newest):
			c.add(g)
		}
	}
	return c
}

func (c *census) add(g goroutine) {
	isDurable := strings.HasSuffix(g.state, "(durable)")
	switch {
	case g.isActive(), g.is("syscall"):
		c.active++
		c.activeAt = cmp.Or(c.activeAt, g.line())
	case g.isLocked():
		c.Locked++
	case isDurable && g.is("sleep", "select", "chan receive"):
		if !strings.HasPrefix(g.stack, "testing") {
			c.Waiting++
		}
	case isDurable && g.is("chan send", "sync.Cond", "sync.WaitGroup", "coroutine", "synctest."):
	case g.is("IO wait"):
		c.refused = fmt.Errorf("the service uses the network or other real IO%s, which caulk can neither repeat nor make fail: "+
			"replace the server by a fake; for HTTP, give the client an http.RoundTripper that calls one; %s", g.line(), ServerAdvice)
	case g.is("select", "chan ", "sync.WaitGroup"):
		c.foreign = fmt.Errorf("%w%s: make it in New, and use the t.Context of New's argument, not that of the test; %s", ErrForeign, g.line(), ServerAdvice)
	default:
		c.refused = unknownRuntime(g.state)
	}
}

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

// countNotDurablyBlocked returns how many other goroutines of the caller's bubble can run, or wait for a mutex or for something outside.
func countNotDurablyBlocked() int { return (*runtimeBubble)(unsafe.Pointer(ownTimers())).running - 1 }

// IsIdle reports whether all other goroutines of the caller's bubble are durably blocked, so that its clock can advance.
func IsIdle() bool { return countNotDurablyBlocked() == 0 }
