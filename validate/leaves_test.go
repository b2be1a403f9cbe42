package validate

import (
	"reflect"
	"testing"
)

func valueOf[T any](v T) reflect.Value { return reflect.ValueOf(&v).Elem() }

// A decoded state can point to a constant of its agent, which user code compares by its address.
func TestSettingALeafKeepsSharedMemory(t *testing.T) {
	type inner struct {
		list  []int
		table map[int]int
	}
	type state struct{ edited, kept *inner }
	newInner := func(n int) *inner { return &inner{[]int{n}, map[int]int{1: n}} }
	constant := newInner(1)
	s := valueOf(state{constant, constant})
	eachChangedLeaf("", func(path string, v []reflect.Value) {
		if path[:2] == ".0" {
			v[0].Set(v[1])
		}
	}, s, valueOf(state{newInner(2), newInner(2)}))
	got := s.Interface().(state)
	if !reflect.DeepEqual(got.edited, newInner(2)) || got.kept != constant || !reflect.DeepEqual(constant, newInner(1)) {
		t.Errorf("the edited field is %v, the other field %v, and the constant %v", got.edited, got.kept, constant)
	}
}
