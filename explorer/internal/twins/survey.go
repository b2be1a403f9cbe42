package twins

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
)

// This file finds out what each twin does. Only searches of the twin itself count. In an
// over-approximation, a fix can do what it never does in the user's system.

// losses is what only the broken twin does.
type losses struct {
	sometimes  []string // in the order of the properties
	activities map[search.Activity]bool

	// ofPath contains the activities on the failing path. A real fix often keeps one agent from
	// what it did there, such as leading a term that has a leader. So these are lost only if no
	// agent does the like.
	ofPath map[search.Activity]bool

	fields map[search.Field]bool   // that the fixed twin has, but does not change
	ends   map[search.Field]string // see unreachedEnds

	// All activities of the fixed twin are known, or all values of one of these fields, and not only a sample.
	isCertain, areFieldsCertain bool
}

// doings contains what a proof has shown a twin to do. Each part can be nil.
type doings struct {
	activities map[search.Activity]bool
	fields     map[search.Field]search.Values // see search.Search.Fields
}

// namesSenders reports whether some activities have the sender of each message. A proof leaves out
// partitions and crashes, and without these, the senders of anonymous messages make no difference.
func namesSenders(activities map[search.Activity]bool) bool {
	for a := range activities { //tidy:unordered any one suffices
		if a.Agent == 0 {
			return false
		}
	}
	return true
}

func areAlike(a, b search.Activity) bool { return a.Action == b.Action && a.Kind == b.Kind }

// keep removes what the fixed twin does.
func (l *losses) keep(kept map[search.Activity]bool) {
	for k := range kept { //tidy:unordered it removes from sets
		delete(l.activities, k)
		maps.DeleteFunc(l.ofPath, func(a search.Activity, _ bool) bool { return areAlike(a, k) })
	}
}

// keepFields removes the fields that the fixed twin changes or lacks.
func (l *losses) keepFields(fields map[search.Field]search.Values) {
	maps.DeleteFunc(l.fields, func(f search.Field, _ bool) bool {
		values, has := fields[f]
		return values.IsChanged() || !has
	})
}

// goals returns a function for each lost activity, which recognizes what would remove that loss.
func (l *losses) goals() (goals []func(search.Activity) bool) {
	for lost := range l.activities { //tidy:unordered each goal gets its path, and the losses are sets
		goals = append(goals, func(a search.Activity) bool { return a == lost })
	}
	for lost := range l.ofPath { //tidy:unordered likewise
		goals = append(goals, func(a search.Activity) bool { return areAlike(a, lost) })
	}
	return goals
}

func (l *losses) areNone() bool {
	return len(l.activities)+len(l.ofPath)+len(l.fields)+len(l.sometimes) == 0
}

// findLosses surveys both twins. Each search has a part of the work, so it can miss a loss, and in
// a large setting also report one in error. The error is errUnfinished, or that of a hang.
func (c *check) findLosses(t *effort.Turn, broken, fixed *model.System, proved failure, ofProof doings) (losses, error) {
	lost := losses{activities: map[search.Activity]bool{}, ofPath: maps.Clone(proved.activities), ends: c.unreachedEnds(broken, ofProof.fields)}
	before := newSurvey(t, broken, c.broken.Properties, func(s *search.Search) (isEnough bool) {
		if s.Found != nil { // a hunt also meets rare activities, which a sample of the fixed twin can miss by chance
			lost.activities, lost.fields = s.Activities(), changedIn(s)
		}
		for _, p := range s.Checker.Properties {
			if p.Reached() && !slices.Contains(lost.sometimes, p.Name) {
				lost.sometimes = append(lost.sometimes, p.Name)
			}
		}
		return len(lost.sometimes) == len(s.Checker.Properties)
	})
	before.searchBreadthFirst(effort.Survey.Of(t.Unit))
	before.hunt(effort.Survey.Of(t.Unit))
	lost.keep(ofProof.activities)
	lost.isCertain = ofProof.activities != nil && namesSenders(ofProof.activities)
	maps.DeleteFunc(lost.fields, func(f search.Field, _ bool) bool { return ofProof.fields[f].IsChanged() })
	if before.err != nil || lost.areNone() {
		return lost, before.err
	}

	after := newSurvey(t, fixed, c.fixed.Properties, func(s *search.Search) (isEnough bool) {
		lost.keep(s.Activities())
		lost.isCertain = lost.isCertain || hasSeenAll(s)
		if len(lost.fields) > 0 {
			lost.keepFields(s.Fields(forChangesOf(func(f search.Field) bool { return lost.fields[f] })))
			lost.areFieldsCertain = lost.areFieldsCertain || hasSeenAll(s)
		}
		lost.sometimes = slices.DeleteFunc(lost.sometimes, func(name string) bool {
			return s.Checker.Any(func(p *property.Property) bool { return p.Name == name && p.Reached() })
		})
		return lost.areNone()
	})
	after.searchBreadthFirst(effort.FirstSurvey.Of(t.Unit))
	lost.fields = changedInGoodRuns(t.Ctx, *broken, effort.SameIn(broken, c.broken.Properties), lost.fields)
	after.isOver = after.isOver || lost.areNone()
	after.hunt(effort.Survey.Of(c.fixed.Work))
	if !lost.isCertain {
		after.followHints(lost.goals, effort.Hints.Of(c.fixed.Work))
	}
	after.searchBreadthFirst(effort.LastSurvey.Of(c.fixed.Work))
	maps.Copy(lost.activities, lost.ofPath)
	for f := range lost.fields { //tidy:unordered any one suffices
		_, isProvedConstant := ofProof.fields[f]
		lost.areFieldsCertain = lost.areFieldsCertain || isProvedConstant
	}
	return lost, after.err
}

// survey searches a twin for nothing but its sometimes properties, so that no violation hides what
// happens later. Once it is over, its methods do nothing.
type survey struct {
	turn      *effort.Turn
	sys       *model.System
	sometimes []model.Property
	learn     func(*search.Search) (isEnough bool) // receives each search of the twin

	isOver bool
	err    error // errUnfinished, that of a hang, or nil
}

func newSurvey(t *effort.Turn, sys *model.System, properties []model.Property, learn func(*search.Search) bool) *survey {
	isOther := func(p model.Property) bool { return p.Kind != model.KindSometimes }
	return &survey{turn: t, sys: sys, sometimes: slices.DeleteFunc(effort.SameIn(sys, properties), isOther), learn: learn}
}

func (v *survey) searchBreadthFirst(work search.Work) { v.search(work, nil) }

func (v *survey) hunt(work search.Work) {
	v.search(work, func(s *search.Search) error {
		_, err := hunt.Hunt(s, hunt.Options{Shift: v.turn.Shift})
		return err
	})
}

func (v *survey) search(work search.Work, explore func(*search.Search) error) {
	if !v.isOver {
		v.take(v.turn.Search(effort.Task{System: v.sys, Properties: v.sometimes, Seed: v.turn.Seed, Work: max(1, work), Explore: explore}))
	}
}

func (v *survey) follow(path hunt.Script) {
	if !v.isOver {
		v.take(v.turn.Follow(v.sys, v.sometimes, path.ClearingWay()))
	}
}

// followHints looks for paths to the open goals in over-approximations, and follows them in the
// twin. That finds an activity which is too deep for a search breadth first, and too rare for a
// hunt.
func (v *survey) followHints(goals func() []func(search.Activity) bool, work search.Work) {
	systems := effort.OverApproximations(v.sys)
	for _, sys := range systems {
		if v.isOver || goals() == nil {
			return
		}
		// The agents need not be written for an over-approximation, so most errors only cost hints.
		paths, err := v.turn.PathsTo(sys, goals(), max(1, work/search.Work(len(systems))))
		for _, path := range paths {
			v.follow(path)
		}
		if effort.IsHang(err) {
			return
		}
	}
}

// take learns from the result of a search of the twin.
func (v *survey) take(s *search.Search, err error) {
	if err == effort.ErrStopped {
		v.isOver, v.err = true, errUnfinished
		return
	}
	if err != nil { // beyond its violation, a broken twin can break the rules for handlers
		v.isOver, v.err = true, hang(err)
		return
	}
	hasLearnedAll := v.learn(s)
	v.isOver = hasLearnedAll || hasSeenAll(s)

	lacksMemory := s.Cut != nil && s.Cut.Name == search.OutOfMemory
	if lacksMemory || s.IsLate() {
		v.isOver, v.err = true, errUnfinished
	}
}

func hasSeenAll(s *search.Search) bool { return s.IsComplete() && s.Found != nil }
