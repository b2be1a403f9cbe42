package schedule

import "github.com/caulk-go/caulk/explorer/internal/cost"

// Round is the part of an effort of 1 that a round of a search for deep bugs gets. A sampler learns as it
// goes, so shorter rounds find less. Longer ones leave cores idle at the end.
const Round cost.Part = 2

// Sampler is the search that a round makes.
type Sampler int

// The samplers.
const (
	ByWalks Sampler = iota // direct ones
	ByHunt
	ByFairRuns
)

// SamplerOfRound returns the sampler of the round with a number, for the kinds of property that are
// checked. The direct walks get most rounds, because they find most of the hard bugs of recall/. But only
// fair runs can judge liveness, so with such properties, they get every second round. Without others,
// they get all but the few that look for a panic.
func SamplerOfRound(n int, hasSafety, hasLiveness bool) Sampler {
	cycle := [...]Sampler{ByWalks, ByWalks, ByWalks, ByHunt, ByWalks, ByWalks, ByWalks}
	period := 1
	switch {
	case hasLiveness && hasSafety:
		period = 2
	case hasLiveness:
		period = 8
	}
	if n%period != period-1 {
		return ByFairRuns
	}
	return cycle[n/period%len(cycle)]
}
