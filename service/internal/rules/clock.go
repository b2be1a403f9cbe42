package rules

import (
	"time"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
)

// clock advances the one clock of all processes.
type clock struct{ execution }

// tick lets a microsecond pass, so that two attempts never read the same time.
func (x clock) tick() {
	if x.Clock == FineClock {
		x.mustPass(x.s.Now + time.Microsecond)
	}
}

// mustPass is pass where the test cannot continue otherwise.
func (x clock) mustPass(limit time.Duration) {
	passed := x.pass(limit)
	if !passed {
		x.s.fail(&history.SleepsWithMutex)
	}
}

// stall is pass as a part of a fault. It is not possible while a goroutine waits for a mutex.
func (x clock) stall(limit time.Duration) (possible bool) {
	if x.s.Failure != nil {
		return false
	}
	for _, p := range x.s.Processes {
		if p.Mutex != process.NoMutex {
			x.Met |= MutexStoppedClock
			return false
		}
	}
	return x.pass(limit)
}

// pass lets time pass until a limit, or until the first process wakes up. It returns false, and
// changes nothing, if the clock of a process gets stuck before.
func (x clock) pass(limit time.Duration) bool {
	if x.Clock == NoClock || x.s.Failure != nil {
		return true
	}
	next := make([]*history.Node, len(x.s.Processes))
	stop := limit
	for i, p := range x.s.Processes {
		if p.Node == nil { // it is about to boot
			continue
		}
		next[i] = x.step(p.Node, process.Input{Kind: process.Pass, Time: limit})
		if next[i].Now > x.s.Now { // it is 0 if the clock got stuck
			stop = min(stop, next[i].Now)
		}
	}
	for i, p := range x.s.Processes {
		if p.Node != nil && next[i].Now != stop {
			next[i] = x.step(p.Node, process.Input{Kind: process.Pass, Time: stop})
		}
		if p.Node != nil && next[i].Mutex == process.Stuck {
			x.Met |= MutexStoppedClock
			return false
		}
	}
	x.s.Now = stop
	for i, n := range next {
		if n != nil {
			x.setNode(i, n)
		}
	}
	return true
}
