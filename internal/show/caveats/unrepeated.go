package caveats

import "github.com/caulk-go/caulk/explorer"

// Unrepeated returns the properties that are known to fail, although a report has no path to that.
func Unrepeated(r *explorer.Report) (names []string) {
	for _, c := range r.Caveats {
		if c.Kind == explorer.CaveatUnrepeated {
			names = append(names, c.Property)
		}
	}
	return names
}

// Fails reports whether a report knows of a violation, with or without a path.
func Fails(r *explorer.Report) bool { return r.Verdict == explorer.Violated || Unrepeated(r) != nil }
