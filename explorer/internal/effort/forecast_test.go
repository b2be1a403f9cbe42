package effort

import (
	"slices"
	"testing"
)

// bells contains the levels of some complete searches.
var bells = map[string][]int64{
	"raftmembership": {1, 2, 8, 26, 68, 155, 310, 546, 889, 1418, 2220, 3350, 4798, 6566, 8933, 12359, 16744, 20957, 23758, 24576, 23750, 22119, 20544, 19598, 18985, 17842, 15525, 12068, 8142, 4633, 2143, 761, 190, 29, 2},
	"orswot":         {1, 8, 61, 368, 1697, 6722, 21516, 48834, 70610, 57728, 21506, 2036},
	"leaseread":      {1, 3, 10, 29, 72, 163, 315, 553, 1001, 1951, 3530, 5405, 6947, 7734, 7856, 7810, 8000, 8584, 9594, 10498, 10816, 10780, 10408, 8942, 6454, 4004, 2176, 958, 264, 24},
	"paxossynod":     {1, 2, 8, 25, 62, 139, 293, 550, 953, 1571, 2453, 3648, 5175, 6892, 8685, 10663, 12531, 13398, 13032, 12153, 10863, 8451, 5145, 2292, 714, 147, 18, 1},
	"abd-crashes":    {1, 5, 13, 39, 92, 194, 408, 818, 1457, 2343, 3619, 5505, 7998, 10486, 11785, 10986, 8295, 4962, 2262, 732, 148, 12},
}

// firstOf returns the levels of a search that has found a part of its states.
func firstOf(sizes []int64, part float64) (first []int64) {
	var all int64
	for _, n := range sizes {
		all += n
	}
	for left := int64(part * float64(all)); left > 0; left -= first[len(first)-1] {
		first = append(first, min(left, sizes[len(first)]))
	}
	return first
}

func TestForecastsOfRealSearches(t *testing.T) {
	for name, sizes := range bells {
		for _, part := range []float64{0.25, 0.5, 0.75} {
			if ratio := part * growthAhead(firstOf(sizes, part)); ratio < 0.25 || ratio > 5 {
				t.Errorf("%s, after %v of its states: the forecast is %.2f times the truth", name, part, ratio)
			}
		}
	}
}

func TestForecastsOfOtherShapes(t *testing.T) {
	var doubling []int64
	for level := range 20 {
		doubling = append(doubling, 1<<level)
	}
	if growth := growthAhead(doubling); growth < 10 {
		t.Errorf("levels that double have a forecast of only %v", growth)
	}
	if growth := growthAhead(slices.Repeat([]int64{3}, 1000)); growth < 1.5 || growth > 3 {
		t.Errorf("a chain has a forecast of %v", growth)
	}
	if growth := growthAhead([]int64{1, 9}); growth != 1 {
		t.Errorf("two levels have a forecast of %v", growth)
	}
}
