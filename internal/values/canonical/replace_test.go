package canonical

import (
	"math/rand/v2"
	"reflect"
	"testing"
)

func TestReplacedIsTheEncodingOfTheNewValue(t *testing.T) {
	type id int
	type pair struct {
		id    id
		plain int
	}
	type all struct {
		One  id
		some []id
		next *pair
		by   map[id][2]id
		keys map[pair]bool
		any  any
	}
	with := func(a, b id) all {
		return all{a, []id{a, b, 7}, &pair{b, 1}, map[id][2]id{a: {b, a}, b: {7, b}, 7: {}}, map[pair]bool{{a, 1}: true, {b, 1}: false}, pair{a, 300}}
	}
	c := codecOf(t, NewTypes(), reflect.TypeFor[all]())
	got, _ := c.AppendReplaced([]byte("x"), string(encode(t, c, with(1, 300))), reflect.TypeFor[id](), func(n int) int {
		return map[int]int{1: 300, 300: 1, 7: 7}[n]
	})
	if want := "x" + string(encode(t, c, with(300, 1))); string(got) != want {
		t.Errorf("got %x, want %x", got, want)
	}
}

// Whatever the type, the result is an encoding, and the inverse function restores the first one.
func TestReplacedInEveryType(t *testing.T) {
	ts, r, changed := knowing(t), rand.NewChaCha8([32]byte{}), 0
	complement := func(n int) int { return ^n }
	for _, typ := range staticTypes {
		c := codecOf(t, ts, typ)
		for range 20 {
			d := make(draws, 200)
			r.Read(d)
			first := string(encode(t, c, d.value(typ)))
			second, _ := c.AppendReplaced(nil, first, reflect.TypeFor[int](), complement)
			decode(t, c, second)
			if string(second) != first {
				changed++
			}
			if third, _ := c.AppendReplaced(nil, string(second), reflect.TypeFor[int](), complement); string(third) != first {
				t.Errorf("%s: %x becomes %x, and then %x", typ, first, second, third)
			}
		}
	}
	if changed < 20 {
		t.Errorf("only %d values have changed", changed)
	}
}

func TestReplacedKeysCanBeEqual(t *testing.T) {
	c := codecOf(t, NewTypes(), reflect.TypeFor[map[int]string]())
	masked := func(m map[int]string) string {
		text, _ := c.AppendReplaced(nil, string(encode(t, c, m)), reflect.TypeFor[int](), func(int) int { return 0 })
		return string(text)
	}
	if ab := masked(map[int]string{1: "a", 2: "b"}); ab != masked(map[int]string{1: "b", 2: "a"}) || ab == masked(map[int]string{1: "b", 2: "b"}) {
		t.Error("the result must depend on the entries, and not on their order")
	}
}

func TestReplacedSlicesStaySorted(t *testing.T) {
	type id int
	type dot struct {
		name string
		by   id
	}
	type sets struct {
		ids  []id  `caulk:"sorted"`
		dots []dot `caulk:"sorted"`
	}
	c := codecOf(t, NewTypes(), reflect.TypeFor[sets]())
	replaced := func(s sets, f func(int) int) (string, bool) {
		text, ok := c.AppendReplaced(nil, string(encode(t, c, s)), reflect.TypeFor[id](), f)
		return string(text), ok
	}
	exchange := func(n int) int { return map[int]int{1: 300, 300: 1, 65: 65}[n] }
	got, ok := replaced(sets{[]id{1, 65}, []dot{{"z", 1}, {"a", 1}, {"m", 300}}}, exchange)
	if want := encode(t, c, sets{[]id{65, 300}, []dot{{"m", 1}, {"z", 300}, {"a", 300}}}); !ok || got != string(want) {
		t.Errorf("got %x, %t; want %x", got, ok, want)
	}
	if _, ok := replaced(sets{ids: []id{65, 1}}, exchange); ok {
		t.Error("an unsorted slice is accepted")
	}
	mask := func(int) int { return 0 }
	first, _ := replaced(sets{dots: []dot{{"z", 1}, {"a", 1}, {"m", 2}}}, mask)
	if second, _ := replaced(sets{dots: []dot{{"m", 1}, {"z", 2}, {"a", 2}}}, mask); first != second {
		t.Errorf("the order of equal numbers matters: %x and %x", first, second)
	}
}

func TestRenumberedKeepsTheOrderOfSortedFields(t *testing.T) {
	type term int
	type all struct {
		Log  []term `caulk:"sorted"` // by a number of another type
		Seen map[term]int
	}
	with := func(by term) all { return all{[]term{by + 70, by + 3}, map[term]int{by + 63: 1, by + 130: 2}} }
	c := codecOf(t, NewTypes(), reflect.TypeFor[all]())
	got := c.AppendRenumbered(nil, string(encode(t, c, with(0))), reflect.TypeFor[term](), func(n int) int { return n + 64 })
	if want := encode(t, c, with(64)); string(got) != string(want) {
		t.Errorf("got %x, want %x", got, want)
	}
}
