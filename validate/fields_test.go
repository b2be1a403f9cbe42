package validate

import (
	"reflect"
	"testing"

	"github.com/caulk-go/caulk/model"
)

func TestIsRemoval(t *testing.T) {
	type lock struct {
		isHeld bool
		token  int
		lease  model.Countdown
	}
	held, free, renewed := lock{isHeld: true, token: 1}, lock{token: 1, lease: 1}, lock{isHeld: true, token: 2}
	for name, c := range map[string]struct{ before, less, more, fresh any }{
		"a number":    {2, 0, 1, 0},
		"a constant":  {"leader", "follower", "candidate", "follower"},
		"a struct":    {held, free, renewed, lock{}},
		"a pointer":   {&held, &free, &renewed, (*lock)(nil)},
		"a slice":     {[]lock{held}, []lock{free}, []lock{held, free}, []lock(nil)},
		"a map":       {map[int]lock{1: held}, map[int]lock{1: free}, map[int]lock{1: renewed}, map[int]lock(nil)},
		"its keys":    {map[int]bool{1: true, 2: true}, map[int]bool{1: true}, map[int]bool{3: true}, map[int]bool(nil)},
		"a model.Map": {model.Map[int, lock]{}.With(1, held), model.Map[int, lock]{}.With(1, free), model.Map[int, lock]{}.With(2, held), model.Map[int, lock]{}},
		"interfaces":  {[]any{held}, []any{free}, []any{1}, []any(nil)},
	} {
		value := func(v any) reflect.Value { return variable(reflect.TypeOf(c.before), v) }
		if !isRemoval(value(c.before), value(c.less), value(c.fresh)) || isRemoval(value(c.before), value(c.more), value(c.fresh)) {
			t.Errorf("%s: of %v and %v, only the first takes something away from %v", name, c.less, c.more, c.before)
		}
	}
}
