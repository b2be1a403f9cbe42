package bfs

import (
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/store"
)

// This file contains the steps of a search with shifts; see package shift.

// foldLevel excludes the states of the growing level that are shifts of others. Start states stay, because paths begin there.
func foldLevel(s *states) {
	if s.Shift == nil {
		return
	}
	s.visit(s.Levels.Growing(), func(f *global.State, _ bool) { s.Shift.Add(f) })
	if s.depth() < 0 {
		return
	}
	var f global.State
	s.Set.Each(s.Levels.Growing(), func(k store.Key) {
		s.Unpack(k, &f)
		if s.Shift.Fold(&f) {
			s.Set.Exclude(k)
		}
	})
}

// restsOnShifts reports whether a result needs that folded states behave like the others. A finite path to a violation does not.
func restsOnShifts(s *states) bool {
	hasLasso := s.Checker.Any(func(p *property.Property) bool { return p.Lasso != nil })
	return s.HasFolded() && (hasLasso || s.Left == 0 || s.Cut.IsAtDepth())
}

// checkShifts checks the expanded states. It adds to the table what the layout has no room for, so it comes last.
func checkShifts(s *states) (err error) {
	if !restsOnShifts(s) {
		return nil
	}
	checker := s.Shift.Checker(s.Checker, s.reduction.reduced, s.Spend)
	check := func(f *global.State, _ int, isExcluded bool) {
		if err == nil && !isExcluded {
			err = checker.Check(f)
		}
	}
	var timeout error
	ending := s.Pass(0, func() {
		timeout = s.Sys.Caller.Watched(func() error {
			s.Expanded(check)
			if err == nil {
				err = checker.Finish()
			}
			return nil
		})
	})
	if timeout != nil {
		return timeout
	}
	for i := range s.Checker.Properties {
		p := &s.Checker.Properties[i]
		if p.Lasso != nil && p.Lasso.From != nil {
			entry := s.Sys.End(global.Path{Start: p.Lasso.Start, Moves: p.Lasso.Moves[:*p.Lasso.From]})
			p.Lasso.Growth = s.Shift.Growth(s.reduction.reduced(entry), s.reduction.reduced(s.Sys.End(p.Lasso.Path)))
		}
		if ending != search.Completed && p.Kind.Liveness() {
			p.Lasso, p.Undecided = nil, true
		}
	}
	if ending != search.Completed {
		s.CutBy(ending)
		s.Left = max(s.Left, 1)
	}
	return err
}
