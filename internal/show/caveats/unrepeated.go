package caveats

import (
	"strings"

	"github.com/caulk-go/caulk/explorer"
)

// Unrepeated returns the properties that are known to fail, although a report has no path to that.
func Unrepeated(r *explorer.Report) (names []string) {
	for _, c := range r.Caveats {
		// In the reports of v0.1.6 to v0.1.8, only the text tells this caveat from a mere doubt.
		isStored := c.Kind == explorer.CaveatSmallerViolation && strings.HasPrefix(c.Text, "a proof has met a violation of ")
		if c.Kind == explorer.CaveatUnrepeated || isStored {
			names = append(names, c.Property)
		}
	}
	return names
}

// Fails reports whether a report knows of a violation, with or without a path.
func Fails(r *explorer.Report) bool { return r.Verdict == explorer.Violated || Unrepeated(r) != nil }
