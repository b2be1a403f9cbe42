package effort

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/schedule"
)

// Strategy is a way to spend work. Package schedule says when it begins, and how much it gets.
type Strategy struct {
	Kind    schedule.Kind
	Variant schedule.Variant

	// IsNeeded reports schedule.Account.IsNeeded. It can be nil.
	IsNeeded func(*Effort) bool

	// Run ends if it has nothing more to add. Any error but ErrStopped ends the effort.
	Run func(*Effort, *Turn) error
}

// Strategies returns those of an effort.
//
// The symbolic search has further rows, because the most relaxed system can be too large where a less
// relaxed one is not.
func Strategies() []Strategy {
	return []Strategy{
		{Kind: schedule.BreadthFirst, Run: (*Effort).searchBreadthFirst},
		{Kind: schedule.Hunting, Run: (*Effort).hunt},
		{Kind: schedule.LongWalks, Run: (*Effort).walkLong},
		{Kind: schedule.SymbolicSearch, Run: (*Effort).proveSymbolically},
		{Kind: schedule.SymbolicSearch, Variant: schedule.LessRelaxed, Run: (*Effort).proveSymbolically},
		{Kind: schedule.SymbolicSearch, Variant: schedule.WithClocks, Run: (*Effort).proveWithClocks},
		{Kind: schedule.Skipping, Run: (*Effort).proveBySkipping, IsNeeded: (*Effort).needsSkips},
		{Kind: schedule.InOrder, Run: (*Effort).proveInOrder, IsNeeded: (*Effort).needsOrder},
		{Kind: schedule.Sweep, Run: (*Effort).proveBySweep},
		{Kind: schedule.OnSet, Run: (*Effort).proveExplicitly},
		{Kind: schedule.SmallerSearch, Run: (*Effort).searchSmaller},
		{Kind: schedule.DirectWalks, Run: (*Effort).walkDirectly},
	}
}

// BriefStrategies returns those for schedule.Brief. A prover could hardly begin.
func BriefStrategies() []Strategy {
	return slices.DeleteFunc(Strategies(), func(s Strategy) bool {
		return s.Kind != schedule.BreadthFirst && s.Kind != schedule.Hunting && s.Kind != schedule.DirectWalks
	})
}
