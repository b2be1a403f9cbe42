package treap

import (
	"cmp"
	"slices"
)

// Of returns a tree with the entries of a Go map, each with the weight 1.
func Of[K cmp.Ordered, V any](m map[K]V) *Node[K, V] { return of(m, unchecked) }

func of[K cmp.Ordered, V any](m map[K]V, all mark) *Node[K, V] {
	entries := make([]*entry[K, V], 0, len(m))
	for key, value := range m { //tidy:unordered they are sorted below
		entries = append(entries, newEntry(key, value, 1, all))
	}
	return sortAndBuild(entries)
}

func sortAndBuild[K cmp.Ordered, V any](entries []*entry[K, V]) *Node[K, V] {
	slices.SortFunc(entries, func(a, b *entry[K, V]) int { return cmp.Compare(a.key, b.key) })
	return build(entries)
}

// build returns the tree of sorted entries.
func build[K cmp.Ordered, V any](entries []*entry[K, V]) *Node[K, V] {
	if len(entries) == 0 {
		return nil
	}
	top := 0
	for i, e := range entries {
		if e.isAbove(entries[top]) {
			top = i
		}
	}
	return newNode(build(entries[:top]), entries[top], build(entries[top+1:]))
}

// GoMap returns a new Go map with the entries.
func (n *Node[K, V]) GoMap() map[K]V {
	m := make(map[K]V, n.Weight())
	n.All(func(key K, value V) bool {
		m[key] = value
		return true
	})
	return m
}
