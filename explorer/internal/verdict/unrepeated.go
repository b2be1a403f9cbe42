package verdict

import (
	"slices"

	"github.com/caulk-go/caulk/internal/agent/smaller"
)

// Unrepeated is a real violation that a prover has met, and whose path no search has repeated.
// Programs read the path of a verdict Violated, so it leaves the verdict Incomplete.
type Unrepeated struct {
	Property string          // search.NoPanic for a panic
	Moves    []string        // the result of MovesOf; nil if the prover has no path either
	Lowered  smaller.Setting // not empty if it is in a smaller size of the system
}

// Fails reports whether the system is known to violate a property, with or without a path.
func (f *Findings) Fails() bool { return f.IsViolated() || len(f.Unrepeated) > 0 }

// IsUnrepeated reports whether a property has an Unrepeated violation.
func (f *Findings) IsUnrepeated(name string) bool {
	return slices.ContainsFunc(f.Unrepeated, func(u Unrepeated) bool { return u.Property == name })
}

// addUnrepeated adds a caveat for the first such violation of each property.
func (j *judge) addUnrepeated() {
	isNamed := map[string]bool{}
	for _, u := range j.found.Unrepeated {
		if isNamed[u.Property] {
			continue
		}
		isNamed[u.Property] = true
		where := ""
		if len(u.Lowered) > 0 {
			where = " with " + u.Lowered.String()
		}
		if len(u.Moves) > 0 {
			where += ", on " + pathText(u.Moves)
		}
		j.add(UnrepeatedViolation, u.Property, "a proof has met a violation of %q%s; no search has repeated it, but the bug is real",
			u.Property, where)
	}
}
