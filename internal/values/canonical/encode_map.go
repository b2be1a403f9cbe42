package canonical

import (
	"bytes"
	"encoding/binary"
	"reflect"
	"slices"
)

// mapScratch contains buffers for encoding a map in the order of its encoded keys. The values are
// encoded only after sorting, so that the first error does not depend on the iteration order of the
// map.
type mapScratch struct {
	iter         reflect.MapIter
	keys, values reflect.Value // slices
	encodedKeys  []byte
	order        []mapEntry
}

type mapEntry struct {
	from, to int // the position of the key in encodedKeys
	value    int // the index of the value in values
}

func (p *plan) borrowEntries(n int) *mapScratch {
	s, ok := p.entries.Get().(*mapScratch)
	if !ok {
		s = &mapScratch{}
	}
	if !s.values.IsValid() || s.values.Len() < n {
		s.keys = reflect.MakeSlice(reflect.SliceOf(p.key.typ), 2*n, 2*n)
		s.values = reflect.MakeSlice(reflect.SliceOf(p.elem.typ), 2*n, 2*n)
	}
	return s
}

// giveBackEntries returns buffers for n entries to the pool, without the user's values.
func (p *plan) giveBackEntries(s *mapScratch, n int) {
	s.iter.Reset(reflect.Value{})
	for i := range n {
		s.keys.Index(i).SetZero()
		s.values.Index(i).SetZero()
	}
	s.encodedKeys, s.order = s.encodedKeys[:0], s.order[:0]
	p.entries.Put(s)
}

func (e *encoder) mapping(p *plan, v reflect.Value) *refusal {
	if p.goMap != nil {
		return e.sharedMap(p.goMap, v)
	}
	n := v.Len()
	e.out = binary.AppendUvarint(e.out, uint64(n))
	if n == 0 {
		e.isAbnormal = e.isAbnormal || v.IsNil()
		return nil
	}
	if e.intMap(p, v) {
		return nil
	}
	if r := e.enter(v); r != nil {
		return r
	}
	defer e.leave()
	s := p.borrowEntries(n)
	defer p.giveBackEntries(s, n)
	s.iter.Reset(v)
	for i := 0; s.iter.Next(); i++ {
		s.keys.Index(i).SetIterKey(&s.iter)
		s.values.Index(i).SetIterValue(&s.iter)
	}
	return e.entries(p, s, n)
}

// sharedMap is mapping for a shared map, without a Go map in between. p is the plan of that Go map.
func (e *encoder) sharedMap(p *plan, v reflect.Value) *refusal {
	tree := treeOf(v)
	n := tree.Weight()
	e.out = binary.AppendUvarint(e.out, uint64(n))
	if n == 0 {
		return nil
	}
	if r := e.push(visit{}); r != nil { // a tree is immutable, so a cycle also passes through something else
		return r
	}
	defer e.leave()
	s := p.borrowEntries(n)
	defer p.giveBackEntries(s, n)
	tree.CopyTo(s.keys, s.values)
	return e.entries(p, s, n)
}

// entries encodes the first n keys and values of s.
func (e *encoder) entries(p *plan, s *mapScratch, n int) *refusal {
	if r := e.sortKeys(p, s, n); r != nil {
		return r.at(mapKey)
	}
	for _, entry := range s.order {
		e.out = append(e.out, s.encodedKeys[entry.from:entry.to]...)
		if r := e.value(p.elem, s.values.Index(entry.value)); r != nil {
			keys := Codec{types: e.types, plan: p.key}
			return r.at("[" + FormatBare(keys.MustDecode(string(s.encodedKeys[entry.from:entry.to]))) + "]")
		}
	}
	return nil
}

// sortKeys encodes the first n keys of s, and sets their order. If it refuses several keys, the result
// does not depend on their order.
func (e *encoder) sortKeys(p *plan, s *mapScratch, n int) *refusal {
	out := e.out
	e.out, e.inKey = s.encodedKeys, true
	var least *refusal
	for i := range n {
		from := len(e.out)
		if r := e.value(p.key, s.keys.Index(i)); r != nil && (least == nil || r.report().Error() < least.report().Error()) {
			least = r
		}
		s.order = append(s.order, mapEntry{from: from, to: len(e.out), value: i})
	}
	s.encodedKeys = e.out
	e.out, e.inKey = out, false
	slices.SortFunc(s.order, func(a, b mapEntry) int {
		return bytes.Compare(s.encodedKeys[a.from:a.to], s.encodedKeys[b.from:b.to])
	})
	return least
}
