package rules

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/process"
)

// A loop that polls every second has 90,000 turns in 25 hours. So after a few turns it is parked: its
// call stays open while time passes, and takes effect when the clock next stops.

// Patience is how long a Wait lets loops run. They have so many times the turns of the assumptions. Once parked, they get another
// whenever the pause has grown by 4/Patience of its length, so they meet whatever is due for that long. 0 adds no turns.
type Patience int

// MaxPatience is the highest Patience.
const MaxPatience Patience = 256

// More returns the next higher Patience.
func (p Patience) More() Patience { return 4 * max(p, 1) }

// Patience returns that of a Wait.
func (m Move) Patience() Patience { return Patience(m.Choice) }

// WithPatience returns a Wait with a Patience, and any other move unchanged.
func (m Move) WithPatience(p Patience) Move {
	if m.Kind == Wait {
		m.Choice = int(p)
	}
	return m
}

// Loop counts the calls of one method with which a job has woken up during a pause.
type Loop struct {
	Job, Fake int
	Method    string
	Turns     int
	Idle      int // turns since data has changed
}

// HasLoops reports whether a process has woken up to make a call in this pause.
func (s *State) HasLoops() bool {
	return slices.ContainsFunc(s.Processes, func(p Process) bool { return len(p.Loops) > 0 })
}

// updateLoops changes all loops of a state.
func (s *State) updateLoops(change func(l *Loop)) {
	for i := range s.Processes {
		p := &s.Processes[i]
		p.Loops = slices.Clone(p.Loops)
		for k := range p.Loops {
			change(&p.Loops[k])
		}
	}
}

// loops contains the rules for loops in a Wait.
type loops struct {
	execution
	patience Patience
}

// isNew reports whether a step is not that of a parked call.
func (x loops) isNew(m Move) bool {
	return m.Kind != Effect && m.Kind != GiveUp || !x.s.Processes[m.Process].Mark(x.s.Call(m).Call).Parked
}

// shorten ends a span where parked loops get a turn.
func (x loops) shorten(span Span) Span {
	if !x.s.HasLoops() {
		return span
	}
	length := x.s.Pause.Length
	for n := range len(backoffs) + 1 {
		if next := x.Assume.backoff(n); next > length {
			span.Length = min(span.Length, next)
			break
		}
	}
	if x.patience == 0 || length < x.Assume.backoff(0) {
		return span
	}
	if next := (length + 4*length/time.Duration(x.patience)).Truncate(time.Millisecond); length < next && next < span.Length {
		return Span{Length: next, Exact: true}
	}
	return span
}

// usualTurns returns the turns that a loop has before it is parked, if there is no Patience: without a change of data, and in all.
func (x loops) usualTurns() (idle, busy int) {
	if x.unfinishedJob() >= 0 {
		return x.Assume.JobTurns, x.Assume.JobTurns
	}
	return x.Assume.IdleTurns, x.Assume.LoopTurns
}

// turnLimits is usualTurns with the Patience.
func (x loops) turnLimits() (idle, busy int) {
	idle, busy = x.usualTurns()
	factor := int(max(x.patience, 1))
	return idle * factor, busy * factor
}

// grantTurns gives each loop a whole turn at the new time.
func (x loops) grantTurns() {
	idle, busy := x.turnLimits()
	x.s.updateLoops(func(l *Loop) {
		l.Idle = min(l.Idle, max(idle-1, 0))
		l.Turns = min(l.Turns, busy-1)
	})
}

// countTurns counts the wake-ups since an earlier state as turns of loops, and parks their calls. It
// reports whether a loop cannot be parked, because it starts a goroutine for each call.
// The rest of the span then counts as passed.
func (x loops) countTurns(before []Process) (isCut bool) {
	idle, busy := x.turnLimits()
	usualIdle, _ := x.usualTurns()
	first := min(usualIdle, x.Assume.LoopTurns)
	anyNew := false // a call is one of the first of its kind
	for i := range x.s.Processes {
		p := &x.s.Processes[i]
		for _, c := range p.Calls {
			mark := p.Mark(c.Call)
			if slices.Contains(before[i].Calls, c) || mark.Parked || mark.Held || mark.Answer != nil {
				continue
			}
			l := p.countTurn(c.Call)
			anyNew = anyNew || l.Turns <= first
			x.s.Pause.Polling = !anyNew && (x.s.Pause.Polling || l.Idle > first)
			if l.Idle <= idle && l.Turns <= busy {
				continue
			}
			x.s.Met |= LoopParked
			if l.pilesUp(before[i], c.Call) {
				x.s.Met |= PauseCut
				isCut = true
			}
			p.setMark(Mark{Call: c.Call, Parked: true, Arrived: x.mustWait(p, c.Call)})
		}
	}
	return isCut
}

// pilesUp reports whether a loop seems to start a goroutine for each call, given its next one. A few parked calls with different
// arguments are rather those of several loops, such as scripts of one Redis client.
func (l Loop) pilesUp(p Process, next *process.Call) bool {
	const mostEqual, most = 2, 4
	equal, all := 0, 0
	for _, m := range p.Marks {
		if m.Parked && l.counts(m.Call) {
			all++
			if m.Call.Text == next.Text {
				equal++
			}
		}
	}
	return equal >= mostEqual || all >= most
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

// OnlyPolls reports whether only loops run that change nothing, and none is about to.
func (r *Rules) OnlyPolls(s *State) bool {
	if !s.Pause.Polling {
		return false
	}
	for i := range s.Processes {
		p := &s.Processes[i]
		for _, c := range p.Calls {
			if p.Mark(c.Call).Answer != nil {
				continue
			}
			if o, _ := (execution{r, s}).outcome(p, c.Call); o.Data != s.Data[c.Fake] {
				return false
			}
		}
	}
	return true
}
