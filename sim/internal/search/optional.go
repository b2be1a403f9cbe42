package search

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/sim/internal/plan"
)

// This file has what the optional faults and Isolate add to the strategies. Without them, it draws no random number.

// detail chooses what only an optional fault has.
func (p *planner) detail(s plan.Step) plan.Step {
	switch s.Kind {
	case plan.DiskError:
		s.IsReadOnly = p.IntN(5) == 0
		if !s.IsReadOnly {
			s.For = pick(p, 0, 0, s.For) // one error is the hardest to handle: the next call succeeds
		}
	case plan.Corrupt:
		s.Choice = p.Uint64() >> 32
	case plan.Jump:
		s.For, s.Ahead = 0, pick[time.Duration](p, -1, 1)*p.skew()
	}
	if s.Kind == plan.DiskError && s.After == 0 && !s.IsReadOnly {
		s.Access = pick(p, plan.Accesses()...)
	}
	if s.Kind.IsOfDisk() && s.After == 0 { // reads and most opens are no points
		s.Skip = pick(p, 0, int(p.spread(1, 32)))
	}
	return s
}

func (p *planner) skew() time.Duration {
	most := int64(p.search.Skew)
	return time.Duration(p.spread(most/pick[int64](p, 4, 1000), most))
}

func (p *planner) optionalNoise(n plan.Noise) plan.Noise {
	n.Zeros = p.search.Zeros
	n.LostNames = p.search.LostNames
	if p.search.IsIsolated {
		n.Libraries = pick(p, false, true)
	}
	if p.search.Skew > 0 {
		n.Skew = pick(p, 0, p.skew())
	}
	if p.search.SmallBuffers {
		n.Buffers = pick(p, 0, 4<<10, 4<<10, 16<<10) // Linux shrinks them to 4 KiB when it is short of memory
	}
	return n
}

// aftermath returns, for most faults of a disk, a later restart of the node. Only that shows what the disk has lost.
func (p *planner) aftermath(s plan.Step) []plan.Step {
	kinds := slices.DeleteFunc(slices.Clone(p.faults), func(k plan.Kind) bool { return k != plan.Crash && k != plan.Power })
	if !s.Kind.IsOfDisk() || len(kinds) == 0 || p.IntN(4) == 0 {
		return nil
	}
	restart := plan.Step{At: s.At + p.span(100, 2), Kind: pick(p, kinds...), Node: s.Node, For: p.span(1000, 10)}
	if s.Node == plan.Busiest {
		restart.Node = plan.Previous
	}
	return []plan.Step{restart}
}

// simplifyOptional tries milder forms of a step.
func (s *shrinker) simplifyOptional(i int) {
	switch kind := s.best.Steps[i].Kind; {
	case kind == plan.DiskError:
		s.try(func(p *plan.Plan) {
			p.Steps[i].For = 0
			p.Steps[i].IsReadOnly = false
		})
	case kind.Damages():
		s.try(func(p *plan.Plan) { p.Steps[i].Kind, p.Steps[i].Choice = plan.Crash, 0 })
	}
	s.try(func(p *plan.Plan) { p.Steps[i].Skip = 0 })
}
