package stateset

import (
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
)

// A set holds what a map holds: the successors of two batches for each level, from
// any number of outboxes. The sleep set of a state is what all those that lead to it
// in its level have in common.
func TestSet(t *testing.T) {
	type key = [2]uint64
	var first []key // the order with one outbox
	for _, outboxes := range []int{1, 3} {
		r := rand.New(rand.NewPCG(11, 12))
		s, known, order := New[key](), map[key]bool{}, []key{}
		for range 4 {
			s.KeepSleepSets(true)
			want := map[key]key{} // the sleep sets of the level
			for range 2 {
				batch := make([]Successor[key], 3*Small+100)
				added := -int64(len(want))
				for i := range batch {
					x := Successor[key]{randomKey[key](r, 20_000), key{r.Uint64(), r.Uint64()}}
					if sleep, again := want[x.Key]; again {
						want[x.Key] = key{sleep[0] & x.Sleep[0], sleep[1] & x.Sleep[1]}
					} else if !known[x.Key] {
						want[x.Key] = x.Sleep
					}
					batch[i] = x
				}
				added += int64(len(want))
				if n := insertFrom(s, outboxes, batch); n != added {
					t.Fatalf("%d states were added, not %d", n, added)
				}
			}
			s.Levels.Advance()
			got := map[key]key{}
			s.EachRun(s.Levels.Level(s.Levels.Depth()), func(keys, sleep []key) {
				for i, k := range keys {
					got[k] = sleep[i]
					order = append(order, k)
					known[k] = true
				}
			})
			if !maps.Equal(got, want) {
				t.Fatalf("level %d has %d states, not these %d, or other sleep sets", s.Levels.Depth(), len(got), len(want))
			}
		}
		if first == nil {
			first = order
		}
		if !reflect.DeepEqual(order, first) {
			t.Errorf("with %d outboxes the order is another than with one", outboxes)
		}
		checkNumbers(t, s)
	}
}

// Fill gives the set that plain insertions give, and later insertions find its states.
func TestFill(t *testing.T) {
	type key = [1]uint64
	var all []Successor[key]
	for i := range uint64(20_000) {
		all = append(all, Successor[key]{Key: key{i}})
	}
	plain, filled := New[key](), New[key]()
	add := func(s *Set[key]) {
		for batch := range slices.Chunk(all, 3000) {
			insertFrom(s, 2, batch)
		}
	}
	add(plain)
	filled.Fill(2, func() { add(filled) })
	if !slices.Equal(filled.Levels.All(), plain.Levels.All()) {
		t.Error("the states are in other ranges")
	}
	checkNumbers(t, filled)
	if added := insertFrom(filled, 1, append(all, Successor[key]{Key: key{1 << 40}})); added != 1 {
		t.Errorf("%d states were added, want 1", added)
	}
}

// insertFrom inserts successors from so many outboxes.
func insertFrom[K Words](s *Set[K], outboxes int, batch []Successor[K]) (added int64) {
	from := make([]*Outbox[K], outboxes)
	for i := range from {
		from[i] = &Outbox[K]{}
		for _, x := range batch[len(batch)*i/outboxes : len(batch)*(i+1)/outboxes] {
			from[i].Emit(&x.Key, &x.Sleep)
		}
		from[i].Flush()
	}
	return s.Insert(from, len(from), nil)
}

func checkNumbers[K Words](t *testing.T, s *Set[K]) {
	t.Helper()
	numbers := s.Number()
	if int64(numbers.Len()) != s.Len() {
		t.Errorf("%d of %d states have a number", numbers.Len(), s.Len())
	}
	for i := range uint32(numbers.Len()) {
		if n, found := numbers.Find(numbers.At(i)); !found || n != i {
			t.Fatalf("state %d is found as %d, %t", i, n, found)
		}
	}
}
