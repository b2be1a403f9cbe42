package clone_test

import (
	"math"
	"reflect"
	"testing"

	"github.com/caulk-go/caulk/internal/values/clone"
)

func TestForms(t *testing.T) {
	type forms struct {
		roomy, full []int
		unset       map[int]bool
		byNumber    map[any][]float32
		inner       *any
	}
	with := func(roomy []int, unset map[int]bool, zero float64) forms {
		byNumber := map[any][]float32{[1]float64{zero}: {float32(zero), -1}}
		return forms{roomy, make([]int, 1, 3), unset, byNumber, new(any(complex(zero, zero)))}
	}
	negative := math.Copysign(0, -1)
	cloner := clone.New(func(reflect.Value) bool { return false })
	for kind, want := range map[clone.Forms]forms{
		clone.OwnForms:     with(make([]int, 0, 2), nil, negative),
		clone.ClippedForms: with([]int{}, nil, negative),
		clone.NormalForms:  with(nil, map[int]bool{}, 0),
	} {
		original := with(make([]int, 0, 2), nil, negative)
		if got := cloner.With(kind).Exact(original); !clone.AreAlike(got, want) {
			t.Errorf("forms %d: %#v, want %#v", kind, got, want)
		}
		if !clone.AreAlike(original, with(make([]int, 0, 2), nil, negative)) {
			t.Errorf("forms %d have changed the original: %#v", kind, original)
		}
	}
}
