// Package treap is the immutable search tree inside model.Map.
//
// It is a treap whose priorities are hashes of the keys: Seidel and Aragon, "Randomized Search Trees", Algorithmica 16 (1996).
// So its shape depends only on its keys, and not on the order in which they were added or removed. A change copies the
// path to one key, and shares all other nodes. Trees are safe for concurrent use.
package treap

import (
	"cmp"
	"math"
	"reflect"
)

// Node is a tree. nil is the empty one.
type Node[K cmp.Ordered, V any] struct {
	entry       *entry[K, V] // shared by the copies of the node, so that a comparison of trees need not read the value
	left, right *Node[K, V]
	weight      int  // of all its entries
	mark        mark // normal if all its entries are
}

type entry[K cmp.Ordered, V any] struct {
	key      K
	value    V
	priority uint64
	weight   int
	mark     mark
}

func newEntry[K cmp.Ordered, V any](key K, value V, weight int, m mark) *entry[K, V] {
	return &entry[K, V]{key, value, hash(reflect.ValueOf(key)), weight, m}
}

// isAbove reports whether an entry is nearer to the root than another one.
func (e *entry[K, V]) isAbove(other *entry[K, V]) bool {
	return cmp.Or(cmp.Compare(e.priority, other.priority), cmp.Compare(e.key, other.key)) > 0
}

// hash is FNV-1a, followed by the finalizer of SplitMix64. It has no seed, so that a tree is the same in every process.
func hash(key reflect.Value) (h uint64) {
	switch {
	case key.CanInt():
		h = uint64(key.Int())
	case key.CanUint():
		h = key.Uint()
	case key.CanFloat():
		if f := key.Float(); f != 0 && !math.IsNaN(f) { // cmp.Compare takes -0 for +0, and all NaNs for equal
			h = math.Float64bits(f)
		}
	default:
		h = 0xcbf29ce484222325
		for _, b := range []byte(key.String()) {
			h = (h ^ uint64(b)) * 0x100000001b3
		}
	}
	h = (h ^ h>>30) * 0xbf58476d1ce4e5b9
	h = (h ^ h>>27) * 0x94d049bb133111eb
	return h ^ h>>31
}

func newNode[K cmp.Ordered, V any](left *Node[K, V], e *entry[K, V], right *Node[K, V]) *Node[K, V] {
	n := &Node[K, V]{e, left, right, left.Weight() + e.weight + right.Weight(), unchecked}
	if left.isNormal() && right.isNormal() {
		n.mark = e.mark
	}
	return n
}

// Weight returns the sum of the weights of all entries.
func (n *Node[K, V]) Weight() int {
	if n == nil {
		return 0
	}
	return n.weight
}

// Find returns the value of a key, if it has one, and the sum of the weights of all smaller keys.
func (n *Node[K, V]) Find(key K) (value V, before int, ok bool) {
	for n != nil {
		switch cmp.Compare(key, n.entry.key) {
		case -1:
			n = n.left
		case 0:
			return n.entry.value, before + n.left.Weight(), true
		default:
			before += n.weight - n.right.Weight()
			n = n.right
		}
	}
	return value, before, false
}

// With returns the tree in which a key has this value and weight.
func (n *Node[K, V]) With(key K, value V, weight int) *Node[K, V] {
	return n.insert(newEntry(key, value, weight, unchecked))
}

func (n *Node[K, V]) insert(e *entry[K, V]) *Node[K, V] {
	switch {
	case n == nil || !n.entry.isAbove(e):
		left, _, right := n.split(e.key)
		return newNode(left, e, right)
	case cmp.Less(e.key, n.entry.key):
		return newNode(n.left.insert(e), n.entry, n.right)
	}
	return newNode(n.left, n.entry, n.right.insert(e))
}

// Without returns the tree without a key.
func (n *Node[K, V]) Without(key K) *Node[K, V] {
	left, found, right := n.split(key)
	if found == nil {
		return n
	}
	return join(left, right)
}

// split returns the smaller keys, the entry of the key or nil, and the greater keys.
func (n *Node[K, V]) split(key K) (left *Node[K, V], found *entry[K, V], right *Node[K, V]) {
	if n == nil {
		return nil, nil, nil
	}
	switch cmp.Compare(key, n.entry.key) {
	case -1:
		left, found, right = n.left.split(key)
		return left, found, n.withChildren(right, n.right)
	case 0:
		return n.left, n.entry, n.right
	}
	left, found, right = n.right.split(key)
	return n.withChildren(n.left, left), found, right
}

func (n *Node[K, V]) withChildren(left, right *Node[K, V]) *Node[K, V] {
	if left == n.left && right == n.right {
		return n
	}
	return newNode(left, n.entry, right)
}

// join returns the union of two trees. All keys of the left one are smaller.
func join[K cmp.Ordered, V any](left, right *Node[K, V]) *Node[K, V] {
	switch {
	case left == nil:
		return right
	case right == nil:
		return left
	case left.entry.isAbove(right.entry):
		return newNode(left.left, left.entry, join(left.right, right))
	}
	return newNode(join(left, right.left), right.entry, right.right)
}

// All calls yield for each entry in ascending order, until it returns false. It reports whether it has reached the end.
func (n *Node[K, V]) All(yield func(K, V) bool) bool {
	return n == nil || n.left.All(yield) && yield(n.entry.key, n.entry.value) && n.right.All(yield)
}

// From is All for the keys that are not less than first.
func (n *Node[K, V]) From(first K, yield func(K, V) bool) bool {
	switch {
	case n == nil:
		return true
	case cmp.Less(n.entry.key, first):
		return n.right.From(first, yield)
	}
	return n.left.From(first, yield) && yield(n.entry.key, n.entry.value) && n.right.All(yield)
}
