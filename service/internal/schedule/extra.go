package schedule

// Extra is a kind of sites that only a search of its own checks. They give goroutines other numbers, and add moves,
// so each path records the Extra of its search.
type Extra uint8

// The kinds.
const (
	NoExtra Extra = iota

	// LibrarySwitches are the sites of a library, on the goroutines that start in their package.
	LibrarySwitches

	// IndirectRanges are the ranges over maps that reflect makes for the checked packages; see bubble.Caller.
	IndirectRanges
)
