package process

import (
	"fmt"
	"sync"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// Between two inputs, a goroutine of a process can hold a mutex: it waits in a call, or has stopped at a switch point. The
// mutex can be one that the whole program shares. A logger, for one, holds its own while it calls the service's writer.
// If a property or other code outside of the process then needs that mutex, the search waits for the process, and the process
// for the search.
//
// The watchdog notices such a wait. It ends the processes, which is always harmless. If that ends the wait, one was its
// cause, and the test is refused. Otherwise the wait gets the time of a step, and then the program ends: Go cannot stop a goroutine.

// watchdog looks for waits while no bubble runs. Its timer never fires in between, which would change the order of goroutines.
type watchdog struct {
	host *Host

	mu       sync.Mutex // is held while a bubble runs, and during a check
	timer    *time.Timer
	waiter   bubble.Waiter // at the last check, if no bubble has run since
	since    time.Time     // when the waiter was first seen
	isClosed bool
}

func (w *watchdog) start(h *Host) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.host = h
	w.timer = time.AfterFunc(bubble.LookInterval(), w.check)
}

// pause lets the caller run a bubble, until resume.
func (w *watchdog) pause() {
	w.mu.Lock()
	w.timer.Stop()
	w.waiter = bubble.Waiter{}
}

func (w *watchdog) resume() {
	if !w.isClosed {
		w.timer.Reset(bubble.LookInterval())
	}
	w.mu.Unlock()
}

func (w *watchdog) close() {
	w.pause()
	w.isClosed = true
	w.resume()
}

func (w *watchdog) check() {
	h := w.host
	w.mu.Lock()
	defer w.resume()
	if w.isClosed {
		return
	}
	waiter, found := bubble.WaiterOutside()
	if !found || waiter != w.waiter {
		w.waiter = waiter
		w.since = time.Now()
		return
	}
	if h.current.Load() != nil || len(h.Processes.suspended) > 0 {
		h.Processes.end()
		if after, _ := bubble.WaiterOutside(); after != waiter {
			h.Refuse(fmt.Errorf("code outside of the service waits in %s for a mutex that the service holds: %s", waiter.Where, w.cure()))
			return
		}
	}
	if h.Runtime.IsOverdue(w.since) {
		h.Runtime.Exit(fmt.Errorf("code outside of the service waits in %s for a mutex that nothing releases: %s; if the wait is only long, raise Options.HandlerTime", waiter.Where, w.cure()))
	}
}

// cure says how to keep a process from holding a mutex that others need.
func (w *watchdog) cure() string {
	const cure = "properties, fakes and contexts must not share a lock with the service, such as that of a logger"
	if w.host.Control == nil || len(w.host.Packages) == 0 {
		return cure
	}
	return cure + ", and Test.Packages must not name a package whose locks they use"
}

// checkLost ends the program if a process that has blocked for good holds the host's mutex. caulk holds that while it
// calls the methods of the service's contexts, for example.
func (w *watchdog) checkLost() {
	h := w.host
	const tries = 100 // a goroutine that still runs can hold it for a moment
	for range tries {
		isFree := h.mu.TryLock()
		if isFree {
			h.mu.Unlock()
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	h.Runtime.Exit(fmt.Errorf("a context or another value of the service blocks while caulk reads it: %s", w.cure()))
}
