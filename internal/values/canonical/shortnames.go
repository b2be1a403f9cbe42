package canonical

import (
	"reflect"
	"regexp"
)

// NewShortTypes returns empty Types whose tags have the names of packages without their paths. So
// neither the size nor the order of encodings changes if a package moves. Types of packages with the
// same name can share a name; see [Types].
func NewShortTypes() *Types {
	ts := NewTypes()
	ts.name = func(t reflect.Type) string { return folders.ReplaceAllString(t.String(), "") }
	return ts
}

// folders matches an import path up to its last element. reflect.Type.String has paths in type arguments.
var folders = regexp.MustCompile(`[^][{}(),;* ]*/`)
