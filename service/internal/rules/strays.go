package rules

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
)

// Stray is a request in flight: a call that has lost its caller before its effect.
type Stray struct {
	Node    *history.Node // a history after which it is open
	Call    *process.Call
	Number  int           // of earlier strays in the execution
	Expires time.Duration // the last millisecond in which it can land; 0: none
}

// Stray returns the stray of a Land.
func (s *State) Stray(m Move) Stray {
	return s.Strays[slices.IndexFunc(s.Strays, func(stray Stray) bool { return stray.Number == m.Call })]
}

// abandon makes a stray of a call that loses its caller, if it is still on its way, or at a remote server.
func (x execution) abandon(i int, c *process.Call) {
	p := &x.s.Processes[i]
	mark := p.Mark(c)
	switch {
	case mark.Answer != nil || c.Traits.Has(fake.ReadOnly|fake.Private) || p.HasLost(c) || x.s.Failure != nil:
	case !mark.Arrived || c.IsRemote():
		x.addStray(p.Node, c)
	default:
		x.s.Met |= WaiterDropped
	}
	p.setMark(Mark{Call: c})
}

func (x execution) addStray(n *history.Node, c *process.Call) {
	stray := Stray{Node: n, Call: c, Number: x.s.Abandoned}
	hasRealClient := c.IsRemote() || x.Table.Host.Fakes[c.Fake].IsOverNetwork
	if hasRealClient && !stray.EndsSession() {
		lifetime := x.Assume.RequestLifetime
		stray.Expires = (x.s.Now + lifetime).Truncate((lifetime / 15).Truncate(time.Millisecond)).Truncate(time.Millisecond)
	}
	x.s.Strays = append(slices.Clip(x.s.Strays), stray)
	x.s.Abandoned++
}

// untilExpiry returns a time, or the next expiry of a stray if that is earlier.
func (x execution) untilExpiry(limit time.Duration) time.Duration {
	for _, stray := range x.s.Strays {
		if stray.Expires > x.s.Now {
			limit = min(limit, stray.Expires)
		}
	}
	return limit
}

// IsLastChance reports whether a stray is about to expire.
func (s *State) IsLastChance() bool {
	return slices.ContainsFunc(s.Strays, func(stray Stray) bool { return stray.Expires > 0 && stray.Expires <= s.Now })
}

func (x execution) dropExpiredStrays() {
	s := x.s
	hasExpired := func(stray Stray) bool { return stray.Expires > 0 && stray.Expires+time.Millisecond <= s.Now }
	if slices.ContainsFunc(s.Strays, hasExpired) {
		s.Strays = slices.DeleteFunc(slices.Clone(s.Strays), hasExpired)
		s.Met |= StrayExpired
	}
}

// LateOutcome returns what a stray does to some data at a time. Its function sees its caller's
// variables as they were before the call was abandoned.
func (r *Rules) LateOutcome(s Stray, data *fake.Data, now time.Duration) history.Outcome {
	if s.Call.Traits.Has(fake.Exact) {
		return r.Table.Exact(s.Node, s.Call, data, now)
	}
	next := r.Machine.Step(s.Node, process.Input{Kind: process.LateEffect, Call: s.Call, Data: data, Time: now}, s.Node.Around...)
	if next.Mutex == process.Stuck && now > s.Node.Now {
		return r.LateOutcome(s, data, s.Node.Now)
	}
	return history.Outcome{Effect: next.Effect, Failure: next.Failure}
}

// changesData reports whether a stray changes its fake now, or fails.
func (x execution) changesData(s Stray) bool {
	data := x.s.Data[s.Call.Fake]
	o := x.LateOutcome(s, data, x.s.Now)
	return o.Data != data || o.Failure != nil
}

// landings appends the effects of strays. One that changes nothing is the same as none, and the end of a session is a step.
func (x execution) landings(moves []Move) []Move {
	for _, stray := range x.s.Strays {
		if !stray.EndsSession() && x.changesData(stray) {
			moves = append(moves, Move{Kind: Land, Process: -1, Call: stray.Number})
		}
	}
	return moves
}

func (x execution) land(stray Stray) {
	o := x.LateOutcome(stray, x.s.Data[stray.Call.Fake], x.s.Now)
	x.s.setData(stray.Call.Fake, o)
	x.s.Strays = slices.DeleteFunc(slices.Clone(x.s.Strays), func(other Stray) bool {
		if other == stray {
			return o.Answer != nil // otherwise it continues
		}
		isDropped := stray.EndsSession() && stray.sharesSession(other)
		if isDropped {
			x.s.Met |= StrayDropped
		}
		return isDropped
	})
	x.s.endPause()
}
