package rules

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/process"
)

// A loop that polls every second has 90,000 turns in 25 hours. So after a few turns it is parked: its
// call stays open while time passes, and takes effect when the clock next stops.

// passRung lets time pass until a step is possible, other than that of a parked call. It reports
// whether the rung is complete.
func (x rest) passRung() (complete bool) {
	for {
		x.markArrived()
		before := slices.Clone(x.s.Processes)
		clock(x).mustPass(x.s.Rest.Until)
		if x.Clock == NoClock || x.s.Failure != nil {
			return true
		}
		if x.s.Now < x.s.Rest.Until {
			x.Met |= Slept
		}
		overrun := x.countTurns(before)
		if overrun || x.s.Now >= x.s.Rest.Until {
			return true
		}
		for _, m := range x.steps(nil) {
			if m.Kind != Effect && m.Kind != GiveUp || !x.s.Processes[m.Process].Mark(x.s.Call(m).Call).Parked {
				return false
			}
		}
	}
}

// markArrived marks the calls that wait at their fakes.
func (x rest) markArrived() {
	for i := range x.s.Processes {
		p := &x.s.Processes[i]
		for _, c := range p.Calls {
			if !p.Mark(c.Call).Parked && !c.Late {
				p.setMark(Mark{Call: c.Call, Arrived: true})
			}
		}
	}
}

// turnLimits returns the turns that a loop has before it is parked: without a change of data, and in all.
func (x rest) turnLimits() (idle, busy int) {
	if x.unfinished() >= 0 {
		return PatientTurns, PatientTurns
	}
	return IdleTurns, BusyTurns
}

// countTurns counts the wake-ups since an earlier state as turns of loops, and parks their calls. It
// reports whether a loop cannot be parked, because it starts a goroutine for each call.
// The rung then ends early.
func (x rest) countTurns(before []Process) (overrun bool) {
	idle, busy := x.turnLimits()
	anyNew := false // a call is one of the first of its kind, so it needs its faults
	for i := range x.s.Processes {
		p := &x.s.Processes[i]
		for _, c := range p.Calls {
			mark := p.Mark(c.Call)
			if slices.Contains(before[i].Calls, c) || mark.Parked {
				continue
			}
			l := p.countTurn(c.Call)
			anyNew = anyNew || l.Turns <= min(idle, BusyTurns)
			x.s.Rest.Idle = !anyNew && (x.s.Rest.Idle || l.Idle > min(idle, BusyTurns))
			if l.Idle <= idle && l.Turns <= busy {
				continue
			}
			x.Met |= LoopParked
			if l.parked(before[i]) >= 2 {
				x.Met |= RungCut
				overrun = true
			}
			p.setMark(Mark{Call: c.Call, Parked: true, Arrived: x.mustWait(p, c.Call)})
		}
	}
	return overrun
}

// parked returns the number of a loop's calls that are parked.
func (l Loop) parked(p Process) (n int) {
	for _, m := range p.Marks {
		if m.Parked && l.counts(m.Call) {
			n++
		}
	}
	return n
}

func (l Loop) counts(c *process.Call) bool {
	return l.Job == c.Job && l.Fake == c.Fake && l.Method == c.Method
}

// countTurn adds a turn to the loop of a call, and returns the loop.
func (p *Process) countTurn(c *process.Call) Loop {
	p.Loops = slices.Clone(p.Loops)
	i := slices.IndexFunc(p.Loops, func(l Loop) bool { return l.counts(c) })
	if i < 0 {
		i = len(p.Loops)
		p.Loops = append(p.Loops, Loop{Job: c.Job, Fake: c.Fake, Method: c.Method})
	}
	p.Loops[i].Turns++
	p.Loops[i].Idle++
	return p.Loops[i]
}
