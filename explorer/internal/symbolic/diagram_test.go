package symbolic

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

// The reference for a diagram is a Go map of vectors.

const length = 4

type vector = [length]uint32

type vectors map[vector]bool

// orders returns those of a diagram whose odd levels are ordered: one as numbers, and one as sets of bits.
func orders() []func(v, w uint32) bool {
	isSubset := func(v, w uint32) bool { return v != w && v&^w == 0 }
	return []func(v, w uint32) bool{nil, cmp.Less[uint32], nil, isSubset, nil}
}

func covers(below []func(v, w uint32) bool, large, small vector) bool {
	for i := range small {
		isBelow := below[i] != nil && below[i](small[i], large[i])
		if small[i] != large[i] && !isBelow {
			return false
		}
	}
	return true
}

// without returns the vectors that no vector of some others covers. With isStrict, a vector does not cover itself.
func (all vectors) without(below []func(v, w uint32) bool, others vectors, isStrict bool) vectors {
	rest := maps.Clone(all)
	maps.DeleteFunc(rest, func(v vector, _ bool) bool {
		for other := range others {
			if covers(below, other, v) && !(isStrict && other == v) {
				return true
			}
		}
		return false
	})
	return rest
}

// draw returns a random node, and its vectors.
func draw(r *rand.Rand, d *diagram) (node, vectors) {
	root, all := empty, vectors{}
	for range r.IntN(40) {
		var v vector
		single := end
		for i := range slices.Backward(v[:]) {
			v[i] = r.Uint32N(4)
			d.push(v[i], single)
			single = d.pop(0)
		}
		root = d.union(0, root, single)
		all[v] = true
	}
	return root, all.without(d.below, all, true)
}

func vectorsOf(d *diagram, n node) vectors {
	all := vectors{}
	d.each(n, nil, func(v []uint32) bool {
		all[vector(v)] = true
		return true
	})
	return all
}

func TestOperationsAgreeWithMaps(t *testing.T) {
	for name, below := range map[string][]func(v, w uint32) bool{"sets": make([]func(v, w uint32) bool, length+1), "antichains": orders()} {
		r := rand.New(rand.NewPCG(1, 2))
		d := newDiagram(below, &meter{})
		for round := range 300 {
			a, ofA := draw(r, d)
			b, ofB := draw(r, d)
			if round%3 == 0 {
				d.collect([]node{a, b})
			}
			both := maps.Clone(ofA)
			maps.Copy(both, ofB)
			union := d.union(0, a, b)
			if got, want := vectorsOf(d, union), both.without(below, both, true); !maps.Equal(got, want) || d.count(union) != float64(len(want)) {
				t.Fatalf("%s: the union of %v and %v is %v", name, ofA, ofB, got)
			}
			if got := vectorsOf(d, d.minus(0, a, b)); !maps.Equal(got, ofA.without(below, ofB, false)) {
				t.Fatalf("%s: %v minus %v is %v", name, ofA, ofB, got)
			}
			for _, e := range slices.Concat(d.edges(b), d.edges(a)) {
				d.push(e.value, e.child)
			}
			if d.popAny(0, 0) != union {
				t.Fatalf("%s: the union of %v and %v has two nodes", name, ofA, ofB)
			}
		}
	}
}

func TestCombinationsAgreeWithMaps(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	d := newDiagram(orders(), &meter{})
	for range 300 {
		root, all := draw(r, d)
		s := selection{classOf: func(level int, value uint32) uint32 { return value % uint32(level+1) }}
		for level := range length {
			if r.IntN(2) == 0 {
				s.levels = append(s.levels, level)
			}
		}
		if root == empty {
			continue
		}
		want := vectors{}
		for v := range all {
			var combination vector
			for i, level := range s.levels {
				combination[i] = s.class(level, v[level])
			}
			want[combination] = true
		}
		got, calls := vectors{}, 0
		d.combinations(root, s, func(values []uint32) bool {
			var combination vector
			copy(combination[:], values)
			got[combination] = true
			calls++
			return true
		})
		if !maps.Equal(got, want) || calls != len(want) {
			t.Fatalf("the levels %v of %v have %v, in %d calls", s.levels, all, got, calls)
		}
	}
}

func TestCollectedNodesAreUsedAgain(t *testing.T) {
	d := newDiagram(orders(), &meter{})
	fill := func() (cells int) {
		r := rand.New(rand.NewPCG(5, 6))
		for range 100 {
			draw(r, d)
		}
		return len(d.cells)
	}
	before := fill()
	d.collect(nil)
	if d.nodes != 0 {
		t.Errorf("%d nodes are left", d.nodes)
	}
	if after := fill(); after != before {
		t.Errorf("the same nodes take %d cells, and then %d", before, after)
	}
}

func TestContentsAreOrderedWithTheirCopies(t *testing.T) {
	c := newContents()
	for _, test := range []struct {
		v, w    []uint32
		isBelow bool
	}{
		{nil, []uint32{1}, true},
		{[]uint32{3, 1}, []uint32{1, 2, 3}, true},
		{[]uint32{1}, []uint32{1, 1}, true},
		{[]uint32{1, 1}, []uint32{1, 2}, false},
		{[]uint32{1, 2}, []uint32{2, 1}, false},
		{[]uint32{4}, []uint32{1, 2}, false},
	} {
		if got := c.isBelow(c.of(test.v), c.of(test.w)); got != test.isBelow {
			t.Errorf("%v is below %v: %t", test.v, test.w, got)
		}
	}
}
