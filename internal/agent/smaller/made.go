package smaller

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/model"
)

// IsAsMade reports whether an algorithm has made a system, and its name, its code and its cuts are
// still the algorithm's. Only then does that name stand for the system in a command.
func IsAsMade(sys *model.System) bool {
	original := sys.Original()
	return original != nil && sys.Name == original.Name && Difference(sys, original) == ""
}

// ExactFlags returns the flags with which the algorithm of a system makes that very system, or nil
// if there are none. Flags start from the algorithm's own setting, and cannot take all of it back.
func ExactFlags(sys *model.System) []string {
	if !IsAsMade(sys) || sys.Snapshot != nil {
		return nil
	}
	made := sys.Original()
	keepsTimers := sys.TimersLast || !made.TimersLast
	keepsRestarts := sys.SlowRestarts || !made.SlowRestarts
	keepsLimit := sys.MaxBehind != nil || made.MaxBehind == nil
	namesStarts := len(sys.Starts) > 0 && len(sys.OtherStarts) == 0
	getsStarts := namesStarts || slices.EqualFunc(sys.AllStarts(), made.AllStarts(), maps.Equal)
	if !keepsTimers || !keepsRestarts || !keepsLimit || !getsStarts || !maps.Equal(sys.Params, made.Params) {
		return nil
	}
	flags := timeouts.Flags(sys)
	for _, f := range model.Faults() {
		_, isLimited := sys.Budgets[f.Budget]
		_, wasLimited := made.Budgets[f.Budget]
		switch {
		case isLimited:
		case f.Allowed(sys) && wasLimited:
			return nil
		case f.Allowed(sys):
		case f.Allowed(made) || wasLimited:
			flags = append(flags, "--"+budgetPrefix+f.Budget.String(), "0")
		}
	}
	return flags
}
