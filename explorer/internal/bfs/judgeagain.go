package bfs

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/explorer/internal/store"
)

// The log of a checkpoint shows that the handlers are the same, but the user can have changed a property, the boundary or an assumption.
// This file evaluates those of today on what is stored. If the stored results are the same, the search
// would have come to the same point. Otherwise it must start again. These evaluations also give the evidence for the caveats.

// ErrOtherResults is in the error for a checkpoint whose results are not those of today's code.
var ErrOtherResults = errors.New("since it was written")

// rejudge finds the results of today in a space that was just loaded.
type rejudge struct {
	*space
	isTested, isHit []bool // by property
	isOtherState    bool   // a state has become inconsistent, or consistent
	hasOtherMoves   bool   // an expanded state has a move whose result is not stored
	beyond          int64  // the expanded states outside the boundary

	lister store.Lister
	moves  store.Moves
}

// judgeAgain returns an error if the results of today's code differ from the stored ones.
func (s *space) judgeAgain() error {
	properties := s.Checker.Properties
	j := &rejudge{space: s, isTested: make([]bool, len(properties)), isHit: make([]bool, len(properties)), lister: s.NewLister()}
	if err := j.each(s.Levels.All(), j.judgeState); err != nil {
		return err
	}
	if err := j.judgeExpanded(); err != nil {
		return err
	}
	for i := range properties {
		if !j.hasSameResult(i) {
			return fmt.Errorf("the property %q has changed %w", properties[i].Name, ErrOtherResults)
		}
	}
	switch {
	case j.inAny(j.isOtherState):
		return fmt.Errorf("a property has changed %w", ErrOtherResults)
	case j.inAny(j.hasOtherMoves) || j.Sum(j.beyond) > s.Beyond: // a reduction can merge such states
		return fmt.Errorf("the boundary or an assumption has changed %w", ErrOtherResults)
	}
	return s.Checker.Err
}

func (j *rejudge) inAny(isTrue bool) bool {
	return slices.Contains(search.Gather(j.Peers, isTrue), true)
}

// each calls f for the states of this process in some ranges, and inserts what f has put.
func (j *rejudge) each(ranges []stateset.Range, f func(k store.Key)) error {
	for portion := range j.portions(ranges, sentAtOnce) {
		err := j.Sys.Caller.Watched(func() error {
			j.Set.Each(portion, f)
			return nil
		})
		if err = cmp.Or(err, j.Checker.Err, j.Ctx.Err()); j.inAny(err != nil) {
			return cmp.Or(err, errors.New("another process cannot judge its states"))
		}
		j.insert()
	}
	return nil
}

func (j *rejudge) note(i int, a property.Answer) {
	j.isTested[i] = j.isTested[i] || a.Applies()
	j.isHit[i] = j.isHit[i] || j.Checker.Properties[i].IsHit(a)
}

func (j *rejudge) judgeState(k store.Key) {
	isInconsistent := false
	for i := range j.Checker.Properties {
		p := &j.Checker.Properties[i]
		if !p.ByState() {
			continue
		}
		a := p.Given()
		if a == property.Unknown || !j.isTested[i] { // a settled property needs its evidence, too
			a = j.Evaluate(i, k)
		}
		j.note(i, a)
		isInconsistent = isInconsistent || p.Forbids(a)
	}
	j.isOtherState = j.isOtherState || isInconsistent != j.Set.Excluded(k)
}

// judgeExpanded lists the moves of the expanded states, if any user code depends on them.
func (j *rejudge) judgeExpanded() error {
	restrictsMoves := j.Checker.HasBoundary() || j.Checker.HasAssumptions()
	isOfMoves := func(p *property.Property) bool { return !p.ByState() }
	if j.depth() < 0 || !restrictsMoves && !j.Checker.Any(isOfMoves) {
		return nil
	}
	stored, deferred := j.Set.Len(), j.deferredKeys()
	for d := range j.depth() + 1 {
		ranges, putsNext := j.Levels.Level(d), restrictsMoves
		if d == j.depth() {
			ranges, _ = j.Levels.Split()
			putsNext = putsNext && !j.Relation.MovesSleep() // a move sleeps if a state that is still to come leads to the same state
		}
		err := j.each(ranges, func(k store.Key) {
			if d < j.depth() || !deferred[string(k.Bytes())] {
				j.judgeMoves(k, putsNext)
			}
		})
		j.hasOtherMoves = j.hasOtherMoves || j.Set.Len() > stored
		if err != nil || j.inAny(j.hasOtherMoves) {
			return err
		}
	}
	return nil
}

func (j *rejudge) judgeMoves(k store.Key, putsNext bool) {
	if j.Set.Excluded(k) || j.IsHalted(k) {
		return
	}
	if j.Within(k) != property.Holds {
		j.beyond++
		return
	}
	if !j.lister.List(k, &j.moves) {
		j.hasOtherMoves = true
		return
	}
	isEnd := true
	for n, m := range j.moves.List {
		next := j.moves.Next.At(n)
		isEnd = isEnd && (m.Fault || !m.Leaves)
		if putsNext && m.Leaves {
			j.put(new(j.State(next)), false)
		}
		for i := range j.Checker.Properties {
			if m.Observable && j.Checker.Properties[i].ByMove() {
				j.note(i, j.Step(i, k, next))
			}
		}
	}
	for i := range j.Checker.Properties {
		if isEnd && j.Checker.Properties[i].ByEnd() {
			j.note(i, j.Evaluate(i, k))
		}
	}
}

// hasSameResult reports whether a property is violated or reached today where the checkpoint says so, and nowhere if it
// says nothing, and whether it is still tested.
func (j *rejudge) hasSameResult(i int) bool {
	p := &j.Checker.Properties[i]
	if p.HasHit() {
		return j.Checker.RepeatsHit(i)
	}
	starts, _ := j.Begin() // it has succeeded before
	isHit := j.inAny(j.isHit[i]) || j.Checker.CheckStarts(i, starts) != nil
	return !isHit && (j.inAny(j.isTested[i]) || p.Tested == 0)
}
