package effort

import (
	"cmp"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/model"
)

// The easiest way to remove a violation is to do less: to switch the feature off, or to exclude the fault. This file looks for that.

// Losses is what a broken twin does in a setting, and the fixed twin was not seen to do there.
type Losses struct {
	Sometimes  []string          // in the order of the properties
	Activities []search.Activity // sorted
}

// FindLosses searches both twins in a setting, for nothing but their sometimes properties. So no violation hides what the broken
// twin does later. Each search has a part of the work, so it can miss a loss, and in a large setting also report one in error.
func FindLosses(broken, fixed Question, setting smaller.Setting) (Losses, error) {
	var lost Losses
	activities := map[search.Activity]bool{}
	err := survey(broken, setting, []Turn{{Completely, 1.0 / 30}, {Hunt, 1.0 / 30}}, func(s *search.Search) (isEnough bool) {
		if s.Found != nil { // a hunt also meets rare activities, which a sample of the fixed twin can miss by chance
			activities = s.Activities()
		}
		for _, p := range s.Checker.Properties {
			if p.Reached() && !slices.Contains(lost.Sometimes, p.Name) {
				lost.Sometimes = append(lost.Sometimes, p.Name)
			}
		}
		return len(lost.Sometimes) == len(s.Checker.Properties)
	})
	if err != nil {
		return Losses{}, err
	}
	err = survey(fixed, setting, []Turn{{Completely, 1.0 / 100}, {Hunt, 1.0 / 30}, {Completely, 1.0 / 3}}, func(s *search.Search) (isEnough bool) {
		kept := s.Activities()
		maps.DeleteFunc(activities, func(a search.Activity, _ bool) bool { return kept[a] })
		lost.Sometimes = slices.DeleteFunc(lost.Sometimes, func(name string) bool { return hasReached(s, name) })
		return len(activities) == 0 && len(lost.Sometimes) == 0
	})
	lost.Activities = slices.SortedFunc(maps.Keys(activities), func(a, b search.Activity) int {
		return cmp.Or(cmp.Compare(a.Agent, b.Agent), cmp.Compare(a.To, b.To), cmp.Compare(a.Action, b.Action), cmp.Compare(a.Kind, b.Kind))
	})
	return lost, err
}

// survey passes searches of a setting to learn, until that has enough or a search has seen all. The shares are of the whole work.
func survey(q Question, setting smaller.Setting, turns []Turn, learn func(*search.Search) (isEnough bool)) error {
	sys, err := q.Space.System(setting)
	if err != nil {
		return err
	}
	e := newEffort(q)
	e.step = "comparing the twins"
	isOther := func(p model.Property) bool { return p.Kind != model.KindSometimes }
	for _, turn := range turns {
		t := Task{System: &sys, Properties: slices.DeleteFunc(sameIn(&sys, q.Properties), isOther), Seed: q.Seed}
		t.Work = max(1, search.Work(turn.Share*float64(q.Work)))
		if turn.Step == Hunt {
			t.Hunt = func(s *search.Search) error {
				_, err := hunt.Hunt(s, hunt.Options{Shift: q.Shift})
				return err
			}
		}
		s, err := e.run(t)
		if s == nil { // beyond its violation, a broken twin can break the rules for handlers
			return hang(err)
		}
		hasLearnedAll := learn(s)
		hasSeenAll := s.IsComplete() && s.Found != nil
		if hasLearnedAll || hasSeenAll || err != nil {
			break
		}
	}
	return nil
}

// Passes reports whether a variant of a broken twin lacks one of its failures, because the path is impossible or does no harm. A variant
// that cannot be searched does not pass.
func Passes(broken Question, variant *model.System, f Failure, name string) (bool, error) {
	t := &twins{broken: only(broken, name), property: name}
	s, err := t.broken.follow(variant, f.Script)
	if err != nil {
		return false, hang(err)
	}
	_, hasFailed := t.failureIn(s, f.Lowered)
	return !hasFailed, nil
}

// hang returns an error if it is that of user code which has not returned, and otherwise nil.
func hang(err error) error {
	if isHang(err) {
		return err
	}
	return nil
}
