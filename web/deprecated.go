package web

import (
	"strings"

	"github.com/caulk-go/caulk/internal/values/diff"
)

// The page does not read these fields of the answers. They are for programs that were written for
// earlier releases.
type (
	formerAlgorithm struct{ Hole, HoleFlags string }
	formerField     struct{ Within []string } // the changes inside the field
)

// formerFieldOf returns the former fields for the field with this name, which has changed.
func formerFieldOf(name string, before, after any) formerField {
	var f formerField
	for _, c := range diff.Fields(before, after) {
		if strings.HasPrefix(c.Field, name+".") || strings.HasPrefix(c.Field, name+"[") {
			c.Field = strings.TrimPrefix(c.Field[len(name):], ".")
			f.Within = append(f.Within, c.String())
		}
	}
	return f
}
