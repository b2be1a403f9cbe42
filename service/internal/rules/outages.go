package rules

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/process"
)

// An outage is one fault that outlasts the retries of a client. While it lasts, further calls can fail in the same way
// at no cost. It ends when one of them takes effect instead, so it needs no move of its own.

// Outage is a failure of a fake that goes on.
type Outage struct {
	Fake, Choice int
	Calls        int // that have failed in it
}

func (o Outage) reaches(c *process.Call) bool {
	return c.Fake == o.Fake && slices.Contains(c.Failures, o.Choice)
}

// Outages are those that last now.
type Outages []Outage

// of returns the index of the outage that has paid for a move, or -1.
func (all Outages) of(s *State, m Move) int {
	if m.Kind != Error {
		return -1
	}
	return slices.IndexFunc(all, func(o Outage) bool { return o.Fake == s.Call(m).Fake && o.Choice == m.Choice })
}

// IsInOutage reports whether a move is an Error that an outage has paid for.
func (s *State) IsInOutage(m Move) bool { return s.Outages.of(s, m) >= 0 }

// IsRare reports whether a move is an Error other than a reset or one of Fake.Errors.
func (r *Rules) IsRare(s *State, m Move) bool {
	return m.Kind == Error && r.Table.Host.Fakes[s.Call(m).Fake].IsRare(m.Choice)
}

// failures contains the rules for the errors of calls.
type failures struct{ execution }

func (x failures) of(m Move) fake.Failure {
	return x.Table.Host.Fakes[x.s.Call(m).Fake].Failure(m.Choice)
}

// list appends the Errors of an open call: all if there is a budget, and otherwise those of outages.
func (x failures) list(moves []Move, i, call int, hasBudget bool) []Move {
	p := &x.s.Processes[i]
	mark := p.Mark(p.Calls[call].Call)
	for _, choice := range mark.Call.Failures {
		m := Move{Kind: Error, Process: i, Call: call, Choice: choice}
		f := x.of(m)
		isOnTime := f.Before == f.After || f.After && mark.Answer != nil || f.Before && mark.Answer == nil && !mark.Begun
		if isOnTime && (hasBudget || x.s.IsInOutage(m)) {
			moves = append(moves, m)
		}
	}
	return moves
}

// apply makes a call fail.
func (x failures) apply(m Move) {
	f := x.of(m)
	c := x.s.Call(m).Call
	if f.Lasts {
		x.prolong(m)
	}
	clock(x).tick()
	in := process.Input{Kind: process.Reset, Call: c, Choice: m.Choice}
	if !f.Before && !f.After {
		x.fail(m.Process, in)
		return
	}
	p := &x.s.Processes[m.Process]
	if !f.Before && c.Traits.Has(fake.Exact) { // otherwise the process has it
		in.Answer = p.Mark(c).Answer
	}
	p.setMark(Mark{Call: c})
	x.input(m.Process, in)
}

// prolong starts an outage, or counts one more call in it.
func (x failures) prolong(m Move) {
	s := x.s
	k := s.Outages.of(s, m)
	s.Outages = slices.Clone(s.Outages)
	if k < 0 {
		k = len(s.Outages)
		s.Outages = append(s.Outages, Outage{Fake: s.Call(m).Fake, Choice: m.Choice})
	}
	s.Outages[k].Calls++
	if s.Outages[k].Calls >= x.Assume.OutageCalls {
		s.Outages = slices.Delete(s.Outages, k, k+1)
	}
}

// recover ends the outages that a call has got through.
func (x failures) recover(c *process.Call) {
	if len(x.s.Outages) > 0 {
		x.s.Outages = slices.DeleteFunc(slices.Clone(x.s.Outages), func(o Outage) bool { return o.reaches(c) })
	}
}
