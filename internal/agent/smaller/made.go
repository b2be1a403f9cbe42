package smaller

import "github.com/caulk-go/caulk/model"

// IsAsMade reports whether an algorithm has made a system, and its name, its code and its cuts are
// still the algorithm's. Only then does that name stand for the system in a command.
func IsAsMade(sys *model.System) bool {
	original := sys.Original()
	return original != nil && sys.Name == original.Name && Difference(sys, original) == ""
}
