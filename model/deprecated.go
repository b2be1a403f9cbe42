package model

import "cmp"

// WithFormerNames returns a copy of the algorithm in which each deprecated field and its successor have
// the same value. If both are set, the successor wins.
func (a *Algorithm) WithFormerNames() Algorithm {
	b := *a
	b.Bug, b.BugFlags = cmp.Or(a.Bug, a.Hole), cmp.Or(a.BugFlags, a.HoleFlags)
	b.Hole, b.HoleFlags = b.Bug, b.BugFlags
	return b
}

func (n *node) Restart(self ID, population []ID, incarnation int, state any) Result {
	return n.Resume(self, population, incarnation, n.Persist(state))
}

// Code returns a system with copies of the fields that contain code, for the field Concurrent.
//
// Deprecated: Use AllowConcurrentCalls.
func (s *System) Code() *System { return s.code() }
