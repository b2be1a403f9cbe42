package canonical

import (
	"reflect"
	"testing"
)

// A detached value is equal, and shares no slice or Go map.
func TestDetach(t *testing.T) {
	type inner struct{ counts map[string]int }
	type state struct {
		Log   []int
		Inner *inner
		Any   any
		Texts map[string]string
	}
	build := func() state {
		return state{[]int{1}, &inner{map[string]int{"a": 1}}, map[int]bool{1: true, 2: true}, map[string]string{"a": "b"}}
	}
	original := build()
	v, parts := codecOf(t, NewTypes(), reflect.TypeFor[state]()).Detach(original)
	if !reflect.DeepEqual(v, original) || parts != 4 {
		t.Errorf("the copy is %s, with %d parts", Format(v), parts)
	}
	copied := v.(state)
	copied.Log[0]++
	clear(copied.Texts)
	clear(copied.Inner.counts)
	clear(copied.Any.(map[int]bool))
	if !reflect.DeepEqual(original, build()) {
		t.Errorf("the original has become %s", Format(original))
	}
}
