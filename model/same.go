package model

import (
	"reflect"

	"github.com/caulk-go/caulk/internal/values/canonical"
)

// sameStates returns a function that reports whether two values of a type are one state of an agent. Nil equals empty, and two
// sentinel errors differ even if their texts do not. Only the view of a search or a replay knows these constants; in any other,
// the content decides.
func sameStates(t reflect.Type) func(v View, id ID, a, b any) bool {
	codec, notPlain := canonical.NewTypes().Codec(t)
	return func(v View, id ID, a, b any) bool {
		if comparer, ok := v.(interface{ IsSameState(id ID, a, b any) bool }); ok {
			return comparer.IsSameState(id, a, b)
		}
		if notPlain != nil {
			return reflect.DeepEqual(a, b)
		}
		return codec.Equal(a, b)
	}
}
