package hunt

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/fair"
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
)

// This file closes loops in which counters grow; see shift/loop.go.

// growingLoop returns a fair loop among the recent states that leads to its first state with larger counters, or nil.
func (t *trial) growingLoop() (*lasso, error) {
	const mostTried = 4 // of the earlier states with the same outline
	earlier := map[uint64][]int{}
	hasFailed := map[int]bool{} // by the length of a loop: the next rounds of a periodic run would fail, too
	for last := range t.recent {
		to := &t.recent[last]
		if to.isMet && t.goal.Kind != model.KindEventuallyAlways {
			break
		}
		t.Charge(search.Lookup, to.Size())
		outline := t.comparer.Outline(&to.State)
		alike := earlier[outline]
		earlier[outline] = append(alike, last)
		for _, first := range slices.Backward(alike[max(0, len(alike)-mostTried):]) {
			if hasFailed[last-first] {
				continue
			}
			t.Charge(search.Renumbering, to.Size())
			growth, hasGrown := t.comparer.GrowthBetween(&t.recent[first].State, &to.State)
			if !hasGrown {
				continue
			}
			found := &lasso{stem: t.recent[first].trail, due: int(t.recent[0].trail.length), growth: growth, states: slices.Clone(t.recent[first : last+1])}
			for _, v := range found.states[1:] {
				found.loop = append(found.loop, v.trail.move)
			}
			repeats, err := t.repeats(found, 1, 0)
			if err != nil {
				return nil, err
			}
			if !repeats { // the gap to the counters that stay can still be too small
				continue
			}
			isFair, err := t.isFair(found)
			if isFair || err != nil {
				return found, err
			}
			hasFailed[last-first] = true
		}
	}
	return nil, nil
}

// isFair reports whether a loop with growth is fair, and violates the goal. A message whose counter grows needs no class of its
// own: on a bag, it is another message in each round, so none stays in flight for ever.
func (t *trial) isFair(l *lasso) (bool, error) {
	var nodes []*visited
	for n := range l.loop {
		nodes = append(nodes, &l.states[n])
	}
	isOutgrown := func(m global.Move) bool {
		return m.Message >= 0 && !t.Sys.Model.Network.Ordered() && t.comparer.Grows(uint32(m.Message), l.growth)
	}
	g, err := t.graphOf(nodes, isOutgrown, func(from int, next *global.State) (int, bool) {
		return (from + 1) % len(nodes), next.Equal(l.states[from+1].State)
	})
	if err != nil {
		return false, err
	}
	result, err := t.check(g)
	return result.Verdict == fair.Violated, err
}

// repeats reports whether a loop with growth can really be made for a number of further rounds, in which the goal has the same results. It
// makes more rounds until it has done an amount of work.
func (t *trial) repeats(l *lasso, rounds int, work search.Work) (bool, error) {
	last := l.states[len(l.loop)]
	p := &position{last.Clone(), last.trail}
	var next global.State
	until := t.Work() + work
	for round := 1; round <= rounds || t.Work() < until; round++ {
		for n, like := range l.loop {
			want := &l.states[n+1]
			moves, err := t.edgesAt(p)
			if err != nil {
				return false, err
			}
			i := slices.IndexFunc(moves, func(m global.Move) bool {
				if m.Agent != like.Agent || m.Kind != like.Kind || m.Action != like.Action {
					return false
				}
				next.Set(p.State)
				t.step(&next, m)
				t.Charge(search.Renumbering, next.Size())
				return t.comparer.HasGrown(&want.State, &next, l.growth.Times(round))
			})
			if i < 0 || t.goal.Meets(t.judge.ofState(t.goal.index, &next, t.judge.doubtsIn(&next))) != want.isMet {
				return false, nil
			}
			p = &position{next.Clone(), p.trail.then(moves[i])}
			if round <= rounds {
				continue
			}
			if err := t.poll(); err != nil {
				return false, err
			}
		}
	}
	return true, nil
}
