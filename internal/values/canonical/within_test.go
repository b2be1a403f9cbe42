package canonical

import (
	"reflect"
	"testing"
)

// A struct type that occurs twice loses a field in one place, and keeps it in the other.
func TestSchemaWithin(t *testing.T) {
	type pair struct{ A, B int }
	type from struct {
		First, Second pair
		Extra         string
	}
	type to struct {
		Second pair
		First  struct{ B int }
	}
	source, target := codecOf(t, NewTypes(), reflect.TypeFor[from]()), codecOf(t, NewTypes(), reflect.TypeFor[to]())
	got, err := target.Convert(source.SchemaWithin(target), encode(t, source, from{pair{1, 2}, pair{3, 4}, "x"}))
	if want := (to{pair{3, 4}, struct{ B int }{2}}); got != want || err != nil {
		t.Errorf("it is %v, %v", got, err)
	}
}
