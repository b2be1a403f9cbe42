package lua

import "strings"

func tableLibrary() map[string]Builtin {
	return map[string]Builtin{
		"concat":   join,
		"foreach":  forEach,
		"foreachi": forEachItem,
		"getn":     func(a Args) []Value { return Results(float64(a.table(1).Len())) },
		"insert":   insert,
		"maxn":     largestIndex,
		"remove":   remove,
		"sort":     sortTable,
	}
}

func join(a Args) []Value {
	separator := ""
	if a.Get(2) != nil {
		separator = a.Text(2)
	}
	t := a.table(1)
	var texts []string
	for i, last := a.intOr(3, 1), a.intOr(4, t.Len()); i <= last; i++ {
		text, ok := ToString(t.At(i))
		if !ok {
			a.M.Fail("invalid value (%s) at index %d in table for 'concat'", TypeName(t.At(i)), i)
		}
		texts = append(texts, text)
	}
	return Results(strings.Join(texts, separator))
}

func forEach(a Args) []Value {
	t, f := a.table(1), a.function(2)
	for key, value := range t.All {
		if result := at(a.M.Call(f, key, a.M.supported(value)), 0); result != nil {
			return Results(result)
		}
	}
	return nil
}

func forEachItem(a Args) []Value {
	t, f := a.table(1), a.function(2)
	for i := range t.Len() {
		if result := at(a.M.Call(f, float64(i+1), t.At(i+1)), 0); result != nil {
			return Results(result)
		}
	}
	return nil
}

func insert(a Args) []Value {
	t := a.table(1)
	if len(a.Values) != 2 && len(a.Values) != 3 {
		a.M.Fail("wrong number of arguments to 'insert'")
	}
	end := t.Len() + 1
	place := end
	if len(a.Values) == 3 {
		place = a.int(2)
	}
	for i := end; i > place; i-- {
		a.M.step()
		a.M.rawSet(t, float64(i), t.At(i-1))
	}
	a.M.rawSet(t, float64(place), a.Get(len(a.Values)))
	return nil
}

func remove(a Args) []Value {
	t := a.table(1)
	end := t.Len()
	place := a.intOr(2, end)
	if place < 1 || place > end {
		return nil
	}
	removed := t.At(place)
	for i := place; i < end; i++ {
		t.Set(float64(i), t.At(i+1))
	}
	t.Set(float64(end), nil)
	return Results(removed)
}

func largestIndex(a Args) []Value {
	largest := 0.0
	for key := range a.table(1).All {
		n, _ := key.(float64)
		largest = max(largest, n)
	}
	return Results(largest)
}

func sortTable(a Args) []Value {
	s := sorter{a.M, a.table(1), func(x, y Value) bool { return a.M.isLess(x, y, false) }}
	if a.Get(2) != nil {
		f := a.function(2)
		s.less = func(x, y Value) bool { return isTrue(at(a.M.Call(f, x, y), 0)) }
	}
	s.sort(1, s.t.Len())
	return nil
}

// sorter is a quicksort with the median of three (Sedgewick, Algorithms). It is not stable, so it must be that of the original.
type sorter struct {
	m    *Machine
	t    *Table
	less func(x, y Value) bool
}

func (s sorter) swap(i, j int) {
	x, y := s.t.At(i), s.t.At(j)
	s.t.Set(float64(i), y)
	s.t.Set(float64(j), x)
}

// order swaps two elements if the second is less, and reports whether it has.
func (s sorter) order(i, j int) bool {
	isReversed := s.less(s.t.At(j), s.t.At(i))
	if isReversed {
		s.swap(i, j)
	}
	return isReversed
}

func (s sorter) sort(low, high int) {
	if low >= high {
		return
	}
	s.order(low, high)
	if high-low == 1 {
		return
	}
	middle := (low + high) / 2
	swapped := s.order(low, middle)
	if !swapped {
		s.order(middle, high)
	}
	if high-low == 2 {
		return
	}
	s.swap(middle, high-1)
	i := s.partition(low, high)
	if i-low < high-i {
		s.sort(low, i-1)
		s.sort(i+1, high)
	} else {
		s.sort(i+1, high)
		s.sort(low, i-1)
	}
}

// partition moves the pivot from high-1 to its place, and returns that.
func (s sorter) partition(low, high int) int {
	pivot := s.t.At(high - 1)
	check := func(isInside bool) {
		if !isInside {
			s.m.Fail("invalid order function for sorting")
		}
	}
	for i, j := low+1, high-2; ; i, j = i+1, j-1 {
		for ; s.less(s.t.At(i), pivot); i++ {
			check(i <= high)
		}
		for ; s.less(pivot, s.t.At(j)); j-- {
			check(j >= low)
		}
		if j < i {
			s.swap(high-1, i)
			return i
		}
		s.swap(i, j)
	}
}
