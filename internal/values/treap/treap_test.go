package treap

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"testing"
)

func (n *Node[K, V]) height() int {
	if n == nil {
		return 0
	}
	return 1 + max(n.left.height(), n.right.height())
}

// Keys that count up, which make a plain search tree a list, give a shallow tree.
func TestTreesAreShallow(t *testing.T) {
	var numbers *Node[int, bool]
	var floats *Node[float64, bool]
	var texts *Node[string, bool]
	for i := range 1 << 11 {
		numbers, floats, texts = numbers.With(i, true, 1), floats.With(float64(i), true, 1), texts.With(fmt.Sprintf("key%04d", i), true, 1)
	}
	if height := max(numbers.height(), floats.height(), texts.height()); height > 3*11 {
		t.Errorf("a tree has the height %d", height)
	}
}

func TestFindSumsTheWeightsBefore(t *testing.T) {
	var n *Node[int, string]
	for i := 1; i <= 20; i++ {
		n = n.With(2*i, "", i)
	}
	for key := 1; key <= 41; key++ {
		smaller := (key - 1) / 2
		if _, before, ok := n.Find(key); before != smaller*(smaller+1)/2 || ok != (key%2 == 0) {
			t.Errorf("key %d: %d, %t", key, before, ok)
		}
	}
}

// Changes gives exactly the keys that were set or removed, and Normalize visits only those that were set.
func TestOnlyChangesAreVisited(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var before *Node[int, int]
	for round := range 300 {
		after, want := before, map[int]bool{} // whether the key has a value now
		for range random.IntN(6) {
			key := random.IntN(50)
			_, _, existed := before.Find(key)
			switch {
			case random.IntN(3) > 0:
				after, want[key] = after.With(key, round, 1), true
			case existed:
				after, want[key] = after.Without(key), false
			}
		}
		normalized, _ := after.Normalize(func(value reflect.Value) bool {
			if value.Int() != int64(round) {
				t.Fatalf("round %d normalizes the value %d", round, value.Int())
			}
			value.SetInt(-1)
			return true
		})
		got := map[int]bool{}
		normalized.Changes(before, func(key, value reflect.Value) { got[int(key.Int())] = value.IsValid() && value.Int() == -1 })
		if !maps.Equal(got, want) {
			t.Fatalf("round %d: the changes are %v, not %v", round, got, want)
		}
		before = normalized.(*Node[int, int])
	}
}
