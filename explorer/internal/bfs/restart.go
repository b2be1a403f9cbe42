package bfs

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/reduce"
)

// found is a state or move that violates or reaches a property, with its path.
type found struct {
	At    *property.Hit
	Depth int
	Path  global.Path
}

// mustRepeat reports whether a complete search must start again, because a removed message was not
// dead, or because a property has read the network.
func (b *base) mustRepeat() (bool, error) {
	if !b.reduction.isOn() || b.isUnconfirmed() {
		return false, nil
	}
	err := b.reduction.update()
	return err == nil && (b.reduction.Wrong || b.seesNetwork()), err
}

// isUnconfirmed reports whether a limit has ended a reduced search, so that it cannot start again if
// it has to. Then it is not complete, even if all its states are expanded.
func (b *base) isUnconfirmed() bool {
	return b.reduction.isOn() && b.Cut.IsMidway()
}

// startOver restarts the search, with all known local transitions. Results remain valid, and are
// kept, unless they depend on a network without dead messages.
func (b *base) startOver(old *space) (*space, error) {
	r := b.reduction
	if r.Wrong {
		b.WrongGuesses++
	}
	if b.seesNetwork() {
		*r = reduction{Dead: reduce.New(b.Sys.Table, reduce.Nothing, true), sys: r.sys, schedule: r.schedule, why: r.why}
		b.Reduced, b.Sys.Learned = false, nil
	} else {
		for i := range b.Checker.Properties {
			if p := &b.Checker.Properties[i]; p.Nearest != nil {
				b.keepPath(i)
				r.keep(i, len(b.Checker.Properties), found{p.Nearest, p.Depth, b.Paths[i]})
			}
		}
		if r.Scope != reduce.Nothing {
			if err := r.Do(reduce.Event{Operation: reduce.Activate}); err != nil {
				return old, err
			}
		}
		b.Reduced = true
	}
	if b.Sys.Connections != nil {
		b.Sys.Connections.OnDemand = r.canPostpone
	}
	before := slices.Clone(b.Checker.Properties)
	made := b.Transitions
	b.Restart()
	b.lookout = lookout{}
	if r.schedule != nil {
		b.Transitions, b.Discarded = made, made
	}
	for i, p := range before { // a property that has read the complete network must not read a reduced one
		if r.isOn() && p.ReadsNetwork {
			p.Tested = 0 // the states are counted again
			b.Checker.Properties[i], b.Paths[i] = p, r.kept[i].Path
		}
	}
	b.Cut, b.Panic = nil, nil
	s, err := b.newSpace(r.removes())
	if err != nil {
		return old, err
	}
	starts, _ := b.Begin()
	for i := range starts {
		f := starts[i].Clone()
		r.strip(&f)
		s.put(&f, false)
	}
	return s, nil
}

func (r *reduction) keep(i, properties int, f found) {
	if r.kept == nil {
		r.kept = make([]found, properties)
	}
	if r.kept[i].At == nil || f.Depth < r.kept[i].Depth {
		r.kept[i] = f
	}
}

// restore adds results of earlier searches that this search has not found, because a limit ended
// it. It discards results that depend on a network without dead messages.
func (b *base) restore() {
	movesDependOnIt := b.Checker.BoundaryReadsNetwork || b.Checker.AssumptionReadsNetwork
	for i := range b.Checker.Properties {
		if p := &b.Checker.Properties[i]; b.isUnconfirmed() && (p.ReadsNetwork || movesDependOnIt) && b.Paths[i].Start.Agents == nil {
			p.Nearest = nil
		}
	}
	for i, f := range b.reduction.kept {
		if p := &b.Checker.Properties[i]; f.At != nil && p.Nearest == nil {
			p.Nearest, p.Depth, b.Paths[i] = f.At, f.Depth, f.Path
		}
	}
}
