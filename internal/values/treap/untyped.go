package treap

import (
	"cmp"
	"reflect"
)

// Untyped is a *Node[K, V] for code that knows K and V only by reflection. All trees and maps in one call have the same K and V.
type Untyped interface {
	// Weight is [Node.Weight].
	Weight() int

	// ToMap returns a new map[K]V with the entries.
	ToMap() reflect.Value

	// FromMap returns a tree with the entries of a map[K]V, whose values count as normalized. It does not read its receiver.
	FromMap(m reflect.Value) Untyped

	// Filled is FromMap for n entries, whose keys and values f sets. The keys must differ. If f returns false, the tree is empty.
	Filled(n int, f func(key, value reflect.Value) bool) Untyped

	// CopyTo copies the entries, in the order of their keys, to the beginnings of a []K and a []V.
	CopyTo(keys, values reflect.Value)

	// Normalize returns a tree in which f has been applied to each value once. f overwrites a shallow copy of a value. The cost
	// depends on the entries that were added since an earlier call. ok is false if f has returned false.
	Normalize(f func(value reflect.Value) bool) (_ Untyped, ok bool)

	// Changes calls f for each key that was added, set or removed since an earlier tree, which can be nil. The value of a removed
	// key is invalid. f must modify nothing. The cost depends on the nodes that the trees do not share.
	Changes(since Untyped, f func(key, value reflect.Value))
}

// A mark says whether a value is normalized. Both marks point to the same content, so that reflect.DeepEqual ignores them.
type mark *bool

var normal, unchecked mark = new(bool), new(bool)

func (n *Node[K, V]) isNormal() bool { return n == nil || n.mark == normal }

// ToMap implements Untyped.
func (n *Node[K, V]) ToMap() reflect.Value { return reflect.ValueOf(n.GoMap()) }

// FromMap implements Untyped.
func (*Node[K, V]) FromMap(m reflect.Value) Untyped { return of(m.Interface().(map[K]V), normal) }

// Filled implements Untyped.
func (*Node[K, V]) Filled(n int, f func(key, value reflect.Value) bool) Untyped {
	entries := make([]*entry[K, V], n)
	for i := range entries {
		e := &entry[K, V]{weight: 1, mark: normal}
		key := reflect.ValueOf(&e.key).Elem()
		if !f(key, reflect.ValueOf(&e.value).Elem()) {
			return (*Node[K, V])(nil)
		}
		e.priority = hash(key)
		entries[i] = e
	}
	return sortAndBuild(entries)
}

// CopyTo implements Untyped.
func (n *Node[K, V]) CopyTo(keys, values reflect.Value) {
	k, v := keys.Interface().([]K)[:0], values.Interface().([]V)[:0]
	n.All(func(key K, value V) bool {
		k, v = append(k, key), append(v, value)
		return true
	})
}

// Normalize implements Untyped.
func (n *Node[K, V]) Normalize(f func(value reflect.Value) bool) (Untyped, bool) {
	return n.normalize(f)
}

func (n *Node[K, V]) normalize(f func(value reflect.Value) bool) (_ *Node[K, V], ok bool) {
	if n.isNormal() {
		return n, true
	}
	e := n.entry
	if e.mark != normal {
		e = new(*e)
		e.mark = normal
		if !f(reflect.ValueOf(&e.value).Elem()) {
			return nil, false
		}
	}
	left, ok := n.left.normalize(f)
	if !ok {
		return nil, false
	}
	right, ok := n.right.normalize(f)
	return newNode(left, e, right), ok
}

// Changes implements Untyped.
func (n *Node[K, V]) Changes(since Untyped, f func(key, value reflect.Value)) {
	before, _ := since.(*Node[K, V])
	changes(before, n, f)
}

// changes divides both trees at the highest key of either. That key is in the other tree only if it is its root too.
func changes[K cmp.Ordered, V any](before, after *Node[K, V], f func(key, value reflect.Value)) {
	if before == after {
		return
	}
	isAfterOnTop := before != nil && after != nil && !before.entry.isAbove(after.entry)
	if before == nil || isAfterOnTop {
		e := after.entry
		left, old, right := before.split(e.key)
		changes(left, after.left, f)
		if old != e {
			f(reflect.ValueOf(&e.key).Elem(), reflect.ValueOf(&e.value).Elem())
		}
		changes(right, after.right, f)
		return
	}
	left, _, right := after.split(before.entry.key)
	changes(before.left, left, f)
	f(reflect.ValueOf(&before.entry.key).Elem(), reflect.Value{})
	changes(before.right, right, f)
}
