package bfs

import (
	"iter"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/explorer/internal/store"
)

// With symmetry, the workers replace each state by its representative before it is stored; see package symmetry.
// This file finds the states of real paths among their images.

// beginWithSymmetry is Begin, and checks that the start states are symmetric if the search uses symmetry.
func (b *base) beginWithSymmetry() ([]global.State, error) {
	starts, err := b.Begin()
	if err == nil && b.Symmetry != nil {
		err = b.Symmetry.CheckStarts(starts)
	}
	return starts, err
}

// checkSymmetry checks the new local transitions. See symmetry.Group.Check.
func (b *base) checkSymmetry(learned func(agent int, state uint32)) error {
	if b.Symmetry == nil {
		return nil
	}
	return b.Symmetry.Check(learned)
}

// imagesBefore yields images of the consistent states in the ranges that have a move to a state. Each is valid
// until the next.
func imagesBefore(s *states, to global.State, ranges []stateset.Range) iter.Seq[global.State] {
	p := s.Symmetry.NewPermuter()
	fits := func(next global.State) bool { return s.reduction.equalExceptDead(next, to) }
	isNear := func() func(k store.Key) bool {
		var f global.State
		return func(k store.Key) bool {
			s.Unpack(k, &f)
			return s.Symmetry.IsNear(&f, &to)
		}
	}
	return func(yield func(global.State) bool) {
		for f := range selected(s, ranges, isNear) {
			if s.Checker.Beyond(&f) {
				continue
			}
			steps, _ := s.Sys.Steps(nil, f) // after an error, it was never expanded
			for _, step := range steps {
				next := s.Sys.AfterStep(step)
				if image, found := p.Match(&f, &next, &to, !s.reduction.Active, fits); found && !yield(image) {
					return
				}
			}
		}
	}
}

// areImagesTerminal reports whether all images of a state that was not expanded are within the boundary, and have no
// moves. Nothing has been checked for such a state. Without symmetry, it is true.
func (b *base) areImagesTerminal(f *global.State) bool {
	terminal := true
	if b.Symmetry != nil {
		b.Symmetry.NewPermuter().Images(f, nil, nil, nil, func(image, _ *global.State) bool {
			terminal = !b.Checker.IsOverdue() && !b.Checker.Beyond(image) && b.isTerminal(image)
			return terminal
		})
	}
	return terminal
}
