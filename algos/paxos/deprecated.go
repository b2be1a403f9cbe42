package paxos

import "cmp"

// withFormerNames is model.Algorithm.WithFormerNames for a variant.
func (v Variant) withFormerNames() Variant {
	v.Bug, v.BugFlags = cmp.Or(v.Bug, v.Hole), cmp.Or(v.BugFlags, v.HoleFlags)
	v.Hole, v.HoleFlags = v.Bug, v.BugFlags
	return v
}
