package twins

import (
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

// lockServer grants a lease of two seconds. After a start, it waits for any earlier one.
type lockServer struct {
	mu      sync.Mutex
	granted time.Time
	isFixed bool
}

func (s *lockServer) now() time.Time {
	if s.isFixed {
		return time.Now()
	}
	return time.Unix(0, time.Now().UnixNano()) // without the monotonic clock
}

func (s *lockServer) answer(string, string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.now().Sub(s.granted) < 2*time.Second {
		return "no"
	}
	s.granted = s.now()
	return "yes"
}

// A lease is measured on the wall clock, so it ends early if that is set forward. Holders use only half of it, so drift is harmless.
func TestClockJumps(t *testing.T) {
	const property = "one holder"
	twins(t, sim.Options{With: sim.ClockJumps}, property, func(w *sim.World, isFixed bool) {
		w.Node(func(*sim.Node) {
			s := &lockServer{isFixed: isFixed}
			s.granted = s.now()
			serve(s.answer)
		})
		w.Node(func(*sim.Node) {})
		grants := 0
		w.Action("lock", 10, func(*sim.Node, int) {
			asked := time.Now()
			if answer, _ := call("node1", "lock"); answer != "yes" || time.Since(asked) > time.Second {
				return
			}
			grants++
			for own := grants; ; time.Sleep(100 * time.Millisecond) {
				isShared := grants != own
				if time.Since(asked) > time.Second {
					return
				}
				if isShared {
					w.Fail(property, "another has got the lock within a second")
				}
			}
		})
	})
}
