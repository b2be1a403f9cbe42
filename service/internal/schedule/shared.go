package schedule

import (
	"runtime"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// Several processes can exist at a time, of which all but one are suspended. Package-level variables can lead a goroutine to what
// belongs to another. It must not wait for that one's mutex, because it would wake up while the other runs. Nor can it use
// its channels. So it waits at a gate until its own process is released, and the caller must first end the others.

// sharing is the part of a scheduler that looks for such goroutines.
type sharing struct {
	mutexes   map[any]int   // how often its goroutines hold or wait for each, in any package; can be too high
	gate      chan struct{} // nil unless a goroutine waits there
	hasOthers bool          // another process has existed beside it
	hasBlamed bool          // see blameOthers

	isHeld, wasHeld bool // see Hold
}

// join adds a new scheduler to those of its control.
func (s *Scheduler) join() {
	s.mutexes = map[any]int{}
	for _, other := range s.control.schedulers {
		other.hasOthers = true
		s.hasOthers = true
	}
	s.control.schedulers = append(s.control.schedulers, s)
}

// blameOthers ends the calling goroutine before a fatal error, if another process can be its cause. If not, a replay has
// the error again.
func (s *Scheduler) blameOthers(goroutine uint64) {
	isBlamed := false
	s.do(func() {
		isBlamed = s.hasOthers && goroutine != s.main
		if isBlamed {
			s.hasBlamed = true
			s.waitAtGate()
		}
	})
	if isBlamed {
		bubble.Quiet(false) // its deferred functions can panic
		runtime.Goexit()
	}
}

// isForeign reports whether an event announces the fatal error of a goroutine that uses something from outside of its bubble.
func isForeign(e *bubble.Event) bool {
	text, _ := e.Value.(string)
	return e.Op == "foreign" || e.Op == "fatal" && strings.Contains(text, "synctest") // the runtime has no other sign for these
}

// refuseForeign ends the calling goroutine before such an error, which is no bug of the service. If the goroutine only blocked, it
// would keep the mutexes of whatever it has called, and replays and the cleanups of the test would wait for them.
func (s *Scheduler) refuseForeign(op string) {
	isReleased := false
	s.do(func() { isReleased = s.released })
	if isReleased && op == "fatal" { // nothing judges the process any more
		return
	}
	s.RefuseForeign()
	bubble.Quiet(false) // its deferred functions can panic
	runtime.Goexit()
}

// watchMutex is called just before an operation on a mutex.
func (s *Scheduler) watchMutex(site *Site, mutex any) {
	if site.kind == unlock {
		s.mutexes[mutex]--
		if s.mutexes[mutex] <= 0 {
			delete(s.mutexes, mutex)
		}
		return
	}
	if !s.isEnding && slices.Contains(s.control.orphans, mutex) && !isFree(mutex) {
		s.control.needsOrphan = true
	}
	holds := func(other *Scheduler) bool { return other != s && other.mutexes[mutex] > 0 }
	if slices.ContainsFunc(s.control.schedulers, holds) && !isFree(mutex) { // a TryLock can have failed, or an Unlock been no event
		s.waitAtGate()
	}
	s.mutexes[mutex]++
}

// isFree reports whether nobody holds a Mutex or an RWMutex.
func isFree(mutex any) bool {
	m := mutex.(interface {
		TryLock() bool
		Unlock()
	})
	isTaken := m.TryLock()
	if isTaken {
		m.Unlock()
	}
	return isTaken
}

func (s *Scheduler) waitAtGate() {
	if s.gate == nil {
		s.gate = make(chan struct{})
	}
	gate := s.gate
	s.control.mu.Unlock()
	s.Wake()
	<-gate
	s.control.mu.Lock()
}

func (s *Scheduler) openGate() {
	if s.gate != nil {
		close(s.gate)
		s.gate = nil
	}
}

// Hold calls a function during which each goroutine stops at the gate before its next operation. The scheduler must not be nil.
func (s *Scheduler) Hold(f func()) {
	s.do(func() { s.isHeld, s.wasHeld = true, true })
	defer s.do(func() { s.isHeld = false })
	f()
}

// NeedsOthersToEnd reports whether a goroutine waits at the gate, or the process was held. It goes on after Release. s can be nil.
func (s *Scheduler) NeedsOthersToEnd() (needs bool) {
	if s != nil {
		s.do(func() { needs = s.gate != nil || s.wasHeld })
	}
	return needs
}

// Close tells the control that the process has ended, or is lost. s can be nil.
func (s *Scheduler) Close() {
	if s != nil {
		s.do(func() {
			s.control.schedulers = slices.DeleteFunc(s.control.schedulers, func(other *Scheduler) bool { return other == s })
			for mutex := range s.mutexes { //tidy:unordered they go into a set
				if s.hasBlamed && !isFree(mutex) {
					s.control.orphans = append(s.control.orphans, mutex)
				}
			}
		})
	}
}

// NeedsOrphan reports whether a process has waited for a mutex whose holder was ended because of another process. s can be nil.
func (s *Scheduler) NeedsOrphan() (needs bool) {
	if s != nil {
		s.do(func() { needs = s.control.needsOrphan })
	}
	return needs
}

// Touch uses a channel as the service would. If it is that of another process, the hook sees that. In code
// that is bubble.Quiet, it would end the program.
func Touch(c <-chan struct{}) {
	defer bubble.Quiet(bubble.Quiet(false))
	select {
	case <-c:
	default:
	}
}
