package lua

import (
	"math"
	"math/bits"
	"slices"
)

// Table has the layout of the original: an array, and a chained scatter table with Brent's variation (Ierusalimschy et al.,
// The Implementation of Lua 5.0, section 4). Programs can see that layout: in the order of pairs, and so of the fields in
// JSON, and in the length of an array with holes.
type Table struct {
	Meta     *Table // or nil
	ReadOnly bool   // for programs

	id    uint32
	array []Value
	nodes []node // none, or a power of two
	free  int    // all nodes from here on have a key

	visited int // the node that Next has returned last, which saves it a search
}

// node keeps its key when its value becomes nil, so a traversal can go on.
type node struct {
	key, value Value
	next       *node
}

// NewTable returns an empty table.
func (m *Machine) NewTable() *Table { return &Table{id: m.newID()} }

// NewList returns a table to which the values have been added one by one.
func (m *Machine) NewList(values ...Value) *Table {
	t := m.NewTable()
	for i, v := range values {
		t.Set(float64(i+1), v)
	}
	return t
}

// Get is rawget.
func (t *Table) Get(key Value) Value {
	if place := t.find(key); place != nil {
		return *place
	}
	return nil
}

// At returns the value for an integer.
func (t *Table) At(i int) Value { return t.Get(float64(i)) }

// Set is rawset, for a key that is neither nil nor NaN.
func (t *Table) Set(key, value Value) { *t.place(key) = value }

// Next returns the pair after a key, which is nil for the first one. At the end, the next key is nil. ok is false if the
// table does not have the key.
func (t *Table) Next(key Value) (next, value Value, ok bool) {
	start := 0
	if i := arrayIndex(key); i > 0 && i <= len(t.array) {
		start = i
	} else if key != nil {
		if t.visited >= len(t.nodes) || t.nodes[t.visited].key != key {
			t.visited = slices.IndexFunc(t.nodes, func(n node) bool { return n.key == key })
		}
		if t.visited < 0 {
			t.visited = 0
			return nil, nil, false
		}
		start = len(t.array) + t.visited + 1
	}
	for i := start; i < len(t.array); i++ {
		if t.array[i] != nil {
			return float64(i + 1), t.array[i], true
		}
	}
	for i := max(start-len(t.array), 0); i < len(t.nodes); i++ {
		if n := t.nodes[i]; n.value != nil {
			t.visited = i
			return n.key, n.value, true
		}
	}
	return nil, nil, true
}

// All yields the pairs in the order of Next.
func (t *Table) All(yield func(key, value Value) bool) {
	for key, value, _ := t.Next(nil); key != nil && yield(key, value); {
		key, value, _ = t.Next(key)
	}
}

// Len returns the border that the operator # finds.
func (t *Table) Len() int {
	low, high := 0, len(t.array)
	if high == 0 || t.array[high-1] != nil {
		low = high
		high++
		for t.At(high) != nil {
			low = high
			high *= 2
		}
	}
	for high-low > 1 {
		middle := (low + high) / 2
		if t.At(middle) == nil {
			high = middle
		} else {
			low = middle
		}
	}
	return low
}

// arrayIndex returns a key that could be in the array, or 0.
func arrayIndex(key Value) int {
	const largest = 1 << 26
	n, _ := key.(float64)
	if n >= 1 && n <= largest && n == math.Floor(n) {
		return int(n)
	}
	return 0
}

// find returns the place of a key's value, or nil.
func (t *Table) find(key Value) *Value {
	if i := arrayIndex(key); i > 0 && i <= len(t.array) {
		return &t.array[i-1]
	}
	if n := t.findNode(key); n != nil {
		return &n.value
	}
	return nil
}

func (t *Table) findNode(key Value) *node {
	if key == nil {
		return nil
	}
	n := t.mainPosition(key)
	for n != nil && n.key != key {
		n = n.next
	}
	return n
}

// mainPosition returns the node at which the chain of a key starts; nil if there are no nodes.
func (t *Table) mainPosition(key Value) *node {
	if len(t.nodes) == 0 {
		return nil
	}
	mask := uint32(len(t.nodes) - 1)
	var i uint32
	switch key := key.(type) {
	case string:
		h := uint32(len(key))
		for k := len(key) - 1; k >= 0; k-- {
			h ^= h<<5 + h>>2 + uint32(key[k])
		}
		i = h & mask
	case float64:
		if key != 0 {
			b := math.Float64bits(key)
			i = (uint32(b) + uint32(b>>32)) % (mask | 1)
		}
	case bool:
		if key {
			i = 1 & mask
		}
	case *Table:
		i = key.id % (mask | 1)
	case *Function:
		i = key.id % (mask | 1)
	}
	return &t.nodes[i]
}

// place returns the place of a key's value, which it creates if necessary.
func (t *Table) place(key Value) *Value {
	if place := t.find(key); place != nil {
		return place
	}
	home := t.mainPosition(key)
	if home != nil && home.value == nil {
		home.key = key
		return &home.value
	}
	spare := t.takeFreeNode()
	if spare == nil {
		t.rehash(key)
		return t.place(key)
	}
	previous := t.mainPosition(home.key)
	if previous == home {
		*spare = node{key: key, next: home.next}
		home.next = spare
		return &spare.value
	}
	for previous.next != home { // the occupant belongs to another chain, and moves away
		previous = previous.next
	}
	previous.next = spare
	*spare = *home
	*home = node{key: key}
	return &home.value
}

func (t *Table) takeFreeNode() *node {
	for t.free > 0 {
		t.free--
		if t.nodes[t.free].key == nil {
			return &t.nodes[t.free]
		}
	}
	return nil
}

// rehash makes room for a new key. The array gets the largest size that is a power of two, and more than half full.
func (t *Table) rehash(newKey Value) {
	var counts [32]int // of the keys above 2^(i-1), up to 2^i
	total := 0
	count := func(key Value) {
		total++
		if i := arrayIndex(key); i > 0 {
			counts[bits.Len(uint(i-1))]++
		}
	}
	count(newKey)
	for i, v := range t.array {
		if v != nil {
			count(float64(i + 1))
		}
	}
	for _, n := range t.nodes {
		if n.value != nil {
			count(n.key)
		}
	}
	size, inArray, sum := 0, 0, 0
	for i, n := range counts[:27] {
		sum += n
		if n > 0 && sum > 1<<i/2 {
			size = 1 << i
			inArray = sum
		}
	}
	t.resize(size, total-inArray)
}

func (t *Table) resize(arraySize, nodeCount int) {
	array, nodes := t.array, t.nodes
	t.array = make([]Value, arraySize)
	copy(t.array, array)
	t.nodes = nil
	if nodeCount > 0 {
		t.nodes = make([]node, 1<<bits.Len(uint(nodeCount-1)))
	}
	t.free = len(t.nodes)
	for i := arraySize; i < len(array); i++ {
		if array[i] != nil {
			t.Set(float64(i+1), array[i])
		}
	}
	for _, n := range slices.Backward(nodes) {
		if n.value != nil {
			t.Set(n.key, n.value)
		}
	}
}
