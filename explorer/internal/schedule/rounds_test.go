package schedule

import (
	"maps"
	"testing"
)

func TestSamplerOfRound(t *testing.T) {
	const rounds = 56 // all cycles divide it
	for _, test := range []struct {
		hasSafety, hasLiveness bool
		first                  Sampler
		want                   map[Sampler]int
	}{
		{false, false, ByWalks, map[Sampler]int{ByWalks: 48, ByHunt: 8}},
		{true, false, ByWalks, map[Sampler]int{ByWalks: 48, ByHunt: 8}},
		{true, true, ByFairRuns, map[Sampler]int{ByFairRuns: 28, ByWalks: 24, ByHunt: 4}},
		{false, true, ByFairRuns, map[Sampler]int{ByFairRuns: 49, ByWalks: 6, ByHunt: 1}},
	} {
		got := map[Sampler]int{}
		for n := range rounds {
			got[SamplerOfRound(n, test.hasSafety, test.hasLiveness)]++
		}
		first := SamplerOfRound(0, test.hasSafety, test.hasLiveness)
		if first != test.first || !maps.Equal(got, test.want) {
			t.Errorf("%+v: the first sampler is %d, and the rounds of each are %v", test, first, got)
		}
	}
}
