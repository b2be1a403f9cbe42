package model

import (
	"cmp"
	"encoding/json"
	"fmt"
	"iter"

	"github.com/caulk-go/caulk/internal/values/treap"
)

// Map is an immutable map. With and Without return a new Map that shares its unchanged parts with the old one, so a handler
// need not clone it, and a change takes logarithmic time. The zero Map is empty. A Map is safe for concurrent use.
//
// In a state or a message, a Map is encoded, compared, printed and renamed by symmetry as a map[K]V with the same entries. So a
// field can change between these two types, and stored data stays valid. Nothing depends on the order in which entries were added.
// To compare two Maps, use reflect.DeepEqual.
//
// As everywhere in a state, what a value refers to must not be modified: copy a slice, change the copy, and pass it to With.
type Map[K cmp.Ordered, V any] struct {
	_    [0]func() // == would compare addresses, and a search works on copies
	root *treap.Node[K, V]
}

// MapOf returns a Map with the entries of a Go map, which it does not keep.
func MapOf[K cmp.Ordered, V any](entries map[K]V) Map[K, V] {
	return Map[K, V]{root: treap.Of(entries)}
}

// Len returns the number of entries.
func (m Map[K, V]) Len() int { return m.root.Weight() }

// Get returns the value of a key, or the zero V.
func (m Map[K, V]) Get(key K) V {
	value, _ := m.Lookup(key)
	return value
}

// Lookup is Get, and also reports whether the key has a value.
func (m Map[K, V]) Lookup(key K) (value V, ok bool) {
	value, _, ok = m.root.Find(key)
	return value, ok
}

// With returns the map in which a key has this value.
func (m Map[K, V]) With(key K, value V) Map[K, V] { return Map[K, V]{root: m.root.With(key, value, 1)} }

// Without returns the map without a key.
func (m Map[K, V]) Without(key K) Map[K, V] { return Map[K, V]{root: m.root.Without(key)} }

// All returns the entries in ascending order of their keys. If the keys are the IDs of interchangeable agents, a handler's
// result must not depend on this order.
func (m Map[K, V]) All() iter.Seq2[K, V] {
	return func(yield func(K, V) bool) { m.root.All(yield) }
}

// From is All without the keys that are less than first.
func (m Map[K, V]) From(first K) iter.Seq2[K, V] {
	return func(yield func(K, V) bool) { m.root.From(first, yield) }
}

// Format implements fmt.Formatter: it prints a map[K]V with the same entries. Package fmt does not call it for an unexported field.
func (m Map[K, V]) Format(f fmt.State, verb rune) {
	fmt.Fprintf(f, fmt.FormatString(f, verb), m.root.GoMap())
}

// MarshalJSON returns the JSON of a map[K]V with the same entries.
func (m Map[K, V]) MarshalJSON() ([]byte, error) { return json.Marshal(m.root.GoMap()) }

// UnmarshalJSON reads JSON as it is read into a map[K]V with the same entries.
func (m *Map[K, V]) UnmarshalJSON(text []byte) error {
	entries := m.root.GoMap()
	err := json.Unmarshal(text, &entries)
	*m = MapOf(entries)
	return err
}
