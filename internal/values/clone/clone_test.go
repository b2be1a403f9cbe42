package clone_test

import (
	"io"
	"math"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/values/clone"
)

type entry struct{ Tags []string }

type names []string

type value struct {
	log, window   []int
	none, empty   []int
	unset, filled map[string][]int
	entries       []entry
	current       *entry
	named         names
	boxed         any
	lists         [2][]int
	err           error
	zero          float64
	at            time.Time
}

func newCloner() *clone.Cloner {
	return clone.New(func(pointer reflect.Value) bool { return pointer.Interface() == any(io.EOF) })
}

func newValue() value {
	v := value{log: append(make([]int, 0, 8), 1, 2, 3), empty: []int{}, named: names{"n"}, err: io.EOF, zero: math.Copysign(0, -1), at: time.Now()}
	v.window = v.log[1:2:3]
	v.filled = map[string][]int{"log": v.log}
	v.entries = []entry{{}, {Tags: []string{"a"}}}
	v.current = &v.entries[1]
	v.boxed = v.log
	v.lists[1] = v.log[2:]
	return v
}

func TestExact(t *testing.T) {
	original := newValue()
	c := newCloner().Exact(original).(value)
	if !reflect.DeepEqual(c, original) { // it tells nil from empty
		t.Fatalf("%+v, want %+v", c, original)
	}
	if c.none != nil || c.unset != nil || c.empty == nil {
		t.Errorf("it confuses nil and empty: %#v", c)
	}
	if cap(c.log) != 8 || cap(c.window) != 2 || !math.Signbit(c.zero) || c.at != original.at || c.err != io.EOF || c.current != &c.entries[1] {
		t.Errorf("it has lost something: %+v", c)
	}
	c.window = append(c.window, 9)
	c.current.Tags[0] = "b"
	c.filled["new"] = nil
	for _, got := range []int{c.log[2], c.filled["log"][2], c.boxed.([]int)[2], c.lists[1][0]} {
		if got != 9 {
			t.Errorf("a slice does not share its array any more: %+v", c)
		}
	}
	if original.log[2] != 3 || original.current.Tags[0] != "a" || len(original.filled) != 1 {
		t.Errorf("the original has changed: %+v", original)
	}
}

func TestApart(t *testing.T) {
	original := newValue()
	c := newCloner().Apart(original).(value)
	if !reflect.DeepEqual(c, original) {
		t.Fatalf("%+v, want %+v", c, original)
	}
	c.window[0] = 9
	if cap(c.log) != 3 || !slices.Equal(c.log, []int{1, 2, 3}) {
		t.Errorf("the log is %v, with the capacity %d", c.log, cap(c.log))
	}
}

func TestFilled(t *testing.T) {
	type tables struct{ A, B map[int]int }
	c := newCloner().Filled([]tables{{}}, func(at clone.Place) bool { return at == "tables.B" }).([]tables)
	if c[0].A != nil || c[0].B == nil {
		t.Errorf("%#v", c)
	}
}

// Beyond the length of a slice, even a plain value can have a cycle.
func TestCycle(t *testing.T) {
	type node struct{ Children []node }
	all := make([]node, 2)
	all[1].Children = all
	c := newCloner().Exact(all[:1]).([]node)
	if &c[:2][1].Children[0] != &c[0] || &c[0] == &all[0] {
		t.Error("the cycle does not lead to the clone")
	}
}

func TestAreAlike(t *testing.T) {
	type parts struct {
		list  []int
		table map[string]any
		next  *float64
		at    time.Time
		set   map[float64]bool
		keys  map[any]bool
	}
	nested := func(zero float64) map[any]bool { return map[any]bool{struct{ at [1]float64 }{[1]float64{zero}}: true} }
	all := func() []parts {
		return []parts{
			{}, {list: []int{}}, {list: make([]int, 0, 1)}, {list: []int{1}}, {list: []int{2}},
			{table: map[string]any{}}, {table: map[string]any{"a": nil}}, {table: map[string]any{"a": []int(nil)}}, {table: map[string]any{"a": []int{}}},
			{list: []int{1}[:0]}, {set: map[float64]bool{0: true}}, {set: map[float64]bool{math.Copysign(0, -1): true}},
			{keys: nested(0)}, {keys: nested(math.Copysign(0, -1))},
			{next: new(0.0)}, {next: new(math.Copysign(0, -1))}, {next: new(math.NaN())},
			{at: time.Unix(1, 0).UTC()}, {at: time.Unix(1, 0).In(time.FixedZone("east", 3600))},
		}
	}
	for i, a := range all() {
		for j, b := range all() {
			if got := clone.AreAlike(a, b); got != (i == j) {
				t.Errorf("AreAlike(%#v, %#v) = %t", a, b, got)
			}
		}
	}
}

func BenchmarkAreAlikeMaps(b *testing.B) {
	large := map[int]int{}
	for i := range 10_000 {
		large[i] = i
	}
	for b.Loop() {
		clone.AreAlike(large, large)
	}
}
