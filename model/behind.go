package model

import (
	"errors"
	"slices"
)

// This file decides how many connections an end can be behind its peer; see System.MaxBehind.

// usualMaxBehind applies if connections can break for ever. Without a limit, such a system has
// infinitely many states. With 1, TestThreeBreaks of package explorer misses its bug.
const usualMaxBehind = 2

// Behind is only for caulk's engine.
// It returns how many connections an end can be behind its peer, and whether that is fewer than the
// faults of the system allow.
func (s *System) Behind() (limit int, isAssumed bool) {
	most, isBounded := s.mostBreaks()
	switch {
	case s.MaxBehind != nil && (!isBounded || *s.MaxBehind < most):
		return *s.MaxBehind, true
	case !isBounded:
		return usualMaxBehind, true
	}
	return most, false
}

// mostBreaks returns an upper bound on how often the connection of two agents breaks in a run.
func (s *System) mostBreaks() (most int, isBounded bool) {
	if s.Network != TCP || len(s.Agents) < 2 {
		return 0, true
	}
	isWatched := slices.ContainsFunc(s.Population(), func(id ID) bool { return getsNotices(s, id) })
	if isWatched && s.Snapshot != nil && slices.ContainsFunc(s.Snapshot.Locals, func(l Local) bool { return l.Down }) {
		most = 2 // both ends recover
	}
	for _, f := range faults {
		each := s.breaksBy(f.Budget, isWatched)
		if each == 0 || !f.Allowed(s) {
			continue
		}
		count, isLimited := s.mostOf(f.Budget)
		if !isLimited {
			return 0, false
		}
		most += each * min(count, 1<<24) // no run is that long, and the sum fits into 32 bits
	}
	return most, true
}

// breaksBy returns how often one fault breaks a connection. Some break only a connection that is
// watched by an agent with the method Disconnected.
func (s *System) breaksBy(fault Budget, isWatched bool) int {
	switch {
	case !isWatched && (fault == Drops || fault == Partitions):
		return 0
	case fault == Partitions:
		return 2
	case isWatched && s.SlowRestarts && slices.Contains([]Budget{Restarts, PowerFailures, Upgrades, Rollbacks}, fault):
		return 2
	}
	return 1
}

// mostOf returns how many faults of a kind can concern one connection while one of its ends runs.
func (s *System) mostOf(fault Budget) (count int, isLimited bool) {
	count, isLimited = s.Budgets[fault]
	rollbacks, limitsRollbacks := s.Budgets[Rollbacks]
	switch {
	case fault == Crashes:
		return 1, true
	case fault == Upgrades && !isLimited: // each end is upgraded once, and again after each rollback
		return 2 + min(rollbacks, 1<<24), limitsRollbacks
	}
	return count, isLimited
}

func (s *System) checkBehind() error {
	if s.MaxBehind != nil && *s.MaxBehind < 0 {
		return errors.New("MaxBehind must be at least 0: for the default, leave it nil")
	}
	return nil
}

// hasLateEnds reports whether an end can still use a connection that has broken.
func hasLateEnds(s *System, _ ID) bool {
	limit, _ := s.Behind()
	return limit > 0
}

func reconnect(_ Site, l Local, m Message[any]) []Outcome {
	return []Outcome{{Move: Move{Kind: Reconnect, From: m.From, To: m.To, Body: m.Body}, Next: l}}
}
