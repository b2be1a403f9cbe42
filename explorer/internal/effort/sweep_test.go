package effort

import "testing"

func TestAStrategyReplacesAnother(t *testing.T) {
	sweeping, resting, other := &Turn{weight: 1}, &Turn{weight: 2}, &Turn{weight: 3}
	l := loop{[]*Turn{sweeping, resting, other}}
	check := func(when string, want ...int) {
		got := map[*Turn]int{}
		for range 60 {
			next := l.next()
			next.work += 600
			got[next]++
		}
		for i, turn := range l.turns {
			if got[turn] != want[i] {
				t.Errorf("%s, strategy %d gets %d of 60 slices, want %d", when, i, got[turn], want[i])
			}
		}
	}
	check("before", 10, 20, 30)
	giveBack := sweeping.replace(resting)
	check("meanwhile", 30, 0, 30)
	giveBack()
	check("afterwards", 10, 20, 30)
}
