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
	iter   reflect.MapIter
	key    reflect.Value // addressable
	keys   []byte        // the encoded keys
	values reflect.Value // a slice
	order  []mapEntry
}

type mapEntry struct {
	from, to int // the position of the key in keys
	value    int // the index of the value in values
}

func (p *plan) borrowEntries(n int) *mapScratch {
	s, ok := p.entries.Get().(*mapScratch)
	if !ok {
		s = &mapScratch{key: reflect.New(p.key.typ).Elem()}
	}
	if !s.values.IsValid() || s.values.Len() < n {
		s.values = reflect.MakeSlice(reflect.SliceOf(p.elem.typ), 2*n, 2*n)
	}
	return s
}

// giveBackEntries returns buffers for n entries to the pool, without the user's values.
func (p *plan) giveBackEntries(s *mapScratch, n int) {
	s.iter.Reset(reflect.Value{})
	s.key.SetZero()
	for i := range n {
		s.values.Index(i).SetZero()
	}
	s.keys, s.order = s.keys[:0], s.order[:0]
	p.entries.Put(s)
}

func (e *encoder) mapping(p *plan, v reflect.Value) *refusal {
	if p.goMap != nil {
		return e.mapping(p.goMap, AsGoMap(v))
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
	if r := e.collect(p, v, s); r != nil {
		return r.at(mapKey)
	}
	for _, entry := range s.order {
		e.out = append(e.out, s.keys[entry.from:entry.to]...)
		if r := e.value(p.elem, s.values.Index(entry.value)); r != nil {
			keys := Codec{types: e.types, plan: p.key}
			return r.at("[" + FormatBare(keys.MustDecode(string(s.keys[entry.from:entry.to]))) + "]")
		}
	}
	return nil
}

// collect sets the entries of s to those of the map v, sorted. If it refuses several keys, the result
// does not depend on their order.
func (e *encoder) collect(p *plan, v reflect.Value, s *mapScratch) *refusal {
	out := e.out
	e.out, e.inKey = s.keys, true
	var least *refusal
	s.iter.Reset(v)
	for i := 0; s.iter.Next(); i++ {
		s.key.SetIterKey(&s.iter)
		s.values.Index(i).SetIterValue(&s.iter)
		from := len(e.out)
		if r := e.value(p.key, s.key); r != nil && (least == nil || r.report().Error() < least.report().Error()) {
			least = r
		}
		s.order = append(s.order, mapEntry{from: from, to: len(e.out), value: i})
	}
	s.keys = e.out
	e.out, e.inKey = out, false
	slices.SortFunc(s.order, func(a, b mapEntry) int {
		return bytes.Compare(s.keys[a.from:a.to], s.keys[b.from:b.to])
	})
	return least
}
