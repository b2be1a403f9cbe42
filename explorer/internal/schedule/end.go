package schedule

import (
	"iter"

	"github.com/caulk-go/caulk/explorer/internal/cost"
)

// Phase is a part of an effort, in which some strategies run up to a limit.
type Phase struct {
	includes func(*Account) bool // nil: all

	limit     cost.Work
	countsOwn bool // the limit is for the work of its strategies, and not for that of the effort

	lends       bool             // see borrowerFrom
	isPointless func(Facts) bool // it can be nil

	IsSample bool // the phase is needless once the verdict is final
}

func (p Phase) has(a *Account) bool { return p.includes == nil || p.includes(a) }

// Until returns a phase for all strategies, which ends when the effort has done some work.
func Until(limit cost.Work) Phase { return Phase{limit: limit} }

// Open returns a phase for all strategies that has no limit.
func Open() Phase { return Until(cost.Unlimited) }

// alone returns a phase for one strategy, which ends when that strategy has done some work.
func alone(a *Account, limit cost.Work) Phase {
	return Phase{includes: func(other *Account) bool { return other == a }, limit: limit, countsOwn: true}
}

// HasReached reports whether a phase is at its limit. unpaid is the work that another effort pays for.
func (s *Schedule) HasReached(p Phase, unpaid cost.Work) bool {
	if p.countsOwn {
		return s.spentBy(p) >= p.limit
	}
	return s.Spent()-unpaid >= p.limit
}

// Phases yields the phases of an ordinary effort. Each depends on the work in the earlier ones, and
// on the facts at their end.
//
// A strategy that has not paid off must not cost a result that the others would have had without
// it. So they get some work back at the end.
func (s *Schedule) Phases(facts func() Facts) iter.Seq[Phase] {
	return func(yield func(Phase) bool) {
		first := Until(s.Limit)
		first.lends = s.lends()
		if !yield(first) {
			return
		}
		if s.Aim == AtNoViolation && !yield(s.enoughHunts(s.Work)) {
			return
		}
		if s.Aim != AtNoViolation && !yield(s.refundOfDiagrams()) {
			return
		}
		if s.owesProvers(facts()) {
			yield(s.repayment())
		}
	}
}

// refundOfDiagrams gives the others the work of an unfinished diagram of queues or of all runs.
//
// Row: without it, the effort of part/alllogs ends before its proof.
func (s *Schedule) refundOfDiagrams() Phase {
	p := Until(s.Limit)
	refunded := map[*Account]bool{}
	for _, a := range s.accounts {
		if a.Kind.isSlowDiagram() && !a.IsOver && !a.seemsEndless {
			p.limit += a.Work - a.received
			refunded[a] = true
		}
	}
	p.includes = func(a *Account) bool { return !refunded[a] }
	return p
}

// owesProvers reports whether the loan of the samplers can have cost a result: the proof of the
// system is in reach, or a test would fail.
func (s *Schedule) owesProvers(f Facts) bool {
	return !s.isOutOfReach(f) || f.Fails || f.HasDoubts
}

// repayment gives the provers and the smaller settings the work that the samplers have borrowed.
// So a loan costs no proof, unless a forecast that is meant to be low was too high.
func (s *Schedule) repayment() Phase {
	p := Until(s.Spent() + s.lent())
	p.includes = func(a *Account) bool { return !a.Kind.samples() }
	return p
}

// enoughHunts lets the hunts go on until they have had two thirds of some work. A test that wants no
// violation passes by missing one, so the attempts at a proof must not take that from them.
// explorer.AimAtNoViolation promises that.
func (s *Schedule) enoughHunts(of cost.Work) Phase {
	const rest cost.Part = 3
	hunts, work := s.find(Hunting), of-rest.Of(of)
	if hunts == nil {
		return Until(0)
	}
	s.owedToHunts = work
	p := alone(hunts, work)
	p.IsSample = true
	return p
}

// IsCutShort reports whether strategies have ended before their work was done: all, or the hunts in
// a phase of their own.
func (s *Schedule) IsCutShort() bool {
	hunts := s.find(Hunting)
	return s.nextOwner(Open()) == nil || (hunts != nil && hunts.IsOver && hunts.Work < s.owedToHunts)
}

// EndlessLead is the part of an effort of 1 by which an effort is ahead of the endless search beside
// it. Most proofs on a set need less.
const EndlessLead cost.Part = 3

// CatchUp returns the phase in which an effort catches up with the endless search beside it, so that
// both get about the same work. If that search stops, the effort gets a unit. It also pauses there
// for the sweep; see IsSweepDue.
func (s *Schedule) CatchUp(ofSearch cost.Work, searchStops, awaitsSweep bool) Phase {
	limit := EndlessLead.Of(s.Unit) + ofSearch
	if searchStops || (awaitsSweep && limit > s.Unit) {
		limit = s.Unit
	}
	return Until(limit)
}

// LateSweep returns the phases after a sweep has joined an effort beside an endless search. The sweep
// gets a unit of its own. A proof counts only once the properties have applied in the system itself,
// so after a proof, all strategies get what the sweep has left.
func (s *Schedule) LateSweep() (own, afterProof Phase) {
	own, afterProof = Until(0), Until(s.Spent()+s.Unit)
	if sweep := s.find(Sweep); sweep != nil {
		own = alone(sweep, s.Unit)
	}
	return own, afterProof
}
