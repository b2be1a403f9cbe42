package local

import "unsafe"

// pairs maps pairs of numbers to values. The search reads it for most moves, and a Go map takes three
// times as long. Its zero value is empty.
type pairs[V any] struct {
	entries []pair[V] // open addressing, linear probing; at most half of them are used
	used    int
}

type pair[V any] struct {
	x, y  uint32 // x is stored plus 1; it is 0 if the entry is free
	value V
}

func (p *pairs[V]) get(x, y uint32) (value V, found bool) {
	if p.used == 0 {
		return value, false
	}
	e := p.find(x+1, y)
	return e.value, e.x != 0
}

// find returns the entry with these numbers, or the free entry for them.
func (p *pairs[V]) find(x, y uint32) *pair[V] {
	for i := hashPair(x, y); ; i++ {
		if e := &p.entries[i&uint64(len(p.entries)-1)]; e.x == x && e.y == y || e.x == 0 {
			return e
		}
	}
}

func hashPair(x, y uint32) uint64 {
	return (uint64(x)*0x9e3779b97f4a7c15 + uint64(y)*0xd6e8feb86659fd93) >> 32
}

// add adds a pair that is not in the map.
func (p *pairs[V]) add(x, y uint32, value V) {
	p.used++
	if 2*p.used > len(p.entries) {
		old := p.entries
		p.entries = make([]pair[V], max(64, 2*len(old)))
		for _, e := range old {
			if e.x != 0 {
				*p.find(e.x, e.y) = e
			}
		}
	}
	*p.find(x+1, y) = pair[V]{x + 1, y, value}
}

// need returns the bytes that the next portion of work can need for a larger table.
func (p *pairs[V]) need() int64 {
	if 2*(p.used+Portion) <= len(p.entries) {
		return 0
	}
	return 2 * int64(len(p.entries)) * int64(unsafe.Sizeof(p.entries[0]))
}
