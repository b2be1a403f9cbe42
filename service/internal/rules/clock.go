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
	if next := x.s.Now + time.Microsecond; !x.hasReached(next) {
		x.mustPass(next)
	}
}

func (x clock) hasReached(t time.Duration) bool { return x.s.Now >= x.Machine.Clock(t) }

// mustPass is pass where the test cannot continue otherwise.
func (x clock) mustPass(limit time.Duration) {
	passed := x.pass(limit)
	if !passed {
		x.s.fail(&history.SleepsWithMutex)
	}
}

// pass lets time pass until a limit, the first wake-up of a process, or the expiry of a stray. It returns false, and
// changes nothing, if the clock of a process gets stuck before.
func (x clock) pass(limit time.Duration) bool {
	if x.hasReached(limit) || x.s.Failure != nil {
		x.age()
		return true
	}
	limit = x.firstWakeUp(strays(x).untilExpiry(limit))
	next := append(make([]*history.Node, 0, 4), make([]*history.Node, len(x.s.Processes))...)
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
			x.s.Met |= MutexStoppedClock
			return false
		}
	}
	x.s.Now = stop
	strays(x).dropExpired()
	x.age()
	for i, n := range next {
		if n != nil {
			x.setNode(i, n)
		}
	}
	return true
}

// firstWakeUp lowers a limit to the first wake-up if the table can tell that. No process then has to go back in time.
func (x clock) firstWakeUp(limit time.Duration) time.Duration {
	all := make([]*history.Node, 0, 4)
	for _, p := range x.s.Processes {
		if p.Node != nil {
			all = append(all, p.Node)
		}
	}
	return x.Table.FirstWakeUp(limit, all)
}

// age changes the data of the fakes that depend on the time.
func (x clock) age() {
	for k, f := range x.Table.Host.Fakes {
		if f.Age != nil {
			x.s.setData(k, x.Table.Age(f, x.s.Data[k], x.s.Now))
		}
	}
}
