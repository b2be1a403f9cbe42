package stateset

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// place is the position of a state: its partition, and its number there.
type place struct{ part, number uint32 }

func places(ranges []Range) (list []place) {
	for _, r := range ranges {
		for i := r.start; i < r.end; i++ {
			list = append(list, place{r.Part, i})
		}
	}
	return list
}

func wantPlaces(t *testing.T, what string, got []Range, want []place) {
	t.Helper()
	if list := places(got); !slices.Equal(list, want) {
		t.Fatalf("%s: %v, not %v", what, list, want)
	}
	if Total(got) != len(want) {
		t.Fatalf("%s: the total is %d, not %d", what, Total(got), len(want))
	}
}

// TestLevels compares Levels with a list of lists, while states are added and taken.
func TestLevels(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	for range 300 {
		l := Levels{starts: []int{0}}
		levels := [][]place{nil} // the last one is growing
		taken := 0               // from the last but one, which is being expanded
		sizes := [3]uint32{}     // by partition
		for range 40 {
			last := len(levels) - 1
			switch r.IntN(4) {
			case 0, 1:
				part, n := uint32(r.IntN(len(sizes))), uint32(1+r.IntN(6))
				fresh := Range{part, sizes[part], sizes[part] + n}
				sizes[part] += n
				l.ranges = append(l.ranges, fresh)
				levels[last] = append(levels[last], places([]Range{fresh})...)
			case 2:
				if last == 0 {
					continue
				}
				most := 1 + r.IntN(8)
				end := min(taken+most, len(levels[last-1]))
				wantPlaces(t, "taken", l.Take(most), levels[last-1][taken:end])
				taken = end
			default:
				if last > 0 && taken < len(levels[last-1]) {
					continue // a level starts only after the previous one is finished
				}
				l.Advance()
				levels, taken = append(levels, nil), 0
			}
			checkLevels(t, &l, levels, taken)
		}
	}
}

func checkLevels(t *testing.T, l *Levels, levels [][]place, taken int) {
	t.Helper()
	last := len(levels) - 1
	if l.Depth() != last-1 {
		t.Fatalf("the depth is %d, not %d", l.Depth(), last-1)
	}
	for d, level := range levels {
		wantPlaces(t, "level", l.Level(d), level)
	}
	wantPlaces(t, "growing", l.Growing(), levels[last])
	if last == 0 {
		return
	}
	before, left := l.Split()
	wantPlaces(t, "split, taken", before, levels[last-1][:taken])
	wantPlaces(t, "split, left", left, levels[last-1][taken:])
	if l.Left() != len(levels[last-1])-taken {
		t.Fatalf("%d states are left, not %d", l.Left(), len(levels[last-1])-taken)
	}
}

func TestCut(t *testing.T) {
	ranges := []Range{{0, 3, 5}, {2, 0, 4}, {1, 7, 8}}
	all := places(ranges)
	for from := range len(all) + 1 {
		for to := from; to <= len(all); to++ {
			wantPlaces(t, "cut", Cut(ranges, from, to), all[from:to])
		}
	}
	if whole := Cut(ranges, 0, len(all)); !slices.Equal(whole, ranges) {
		t.Errorf("from the first to the last: %v, not %v", whole, ranges)
	}
}
