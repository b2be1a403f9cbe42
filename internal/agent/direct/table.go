package direct

import "unsafe"

// table maps hashes to values. Its zero value is empty. A lookup in a large table misses the cache
// once, and in a Go map twice: with maps, BenchmarkMovesOfTheQueue in explorer/internal/hunt makes
// fewer direct moves a second.
type table[V any] struct {
	slots []slot[V] // open addressing; the length is a power of two, and at most three quarters are used
	used  int
}

type slot[V any] struct {
	value V
	hash  uint64 // with its lowest bit set; 0: the slot is free
}

func (t *table[V]) get(hash uint64) (v V, isKnown bool) {
	if t.used == 0 {
		return v, false
	}
	s := t.find(hash)
	return s.value, s.hash != 0
}

func (t *table[V]) put(hash uint64, v V) {
	if 4*(t.used+1) > 3*len(t.slots) {
		t.grow()
	}
	s := t.find(hash)
	if s.hash == 0 {
		t.used++
	}
	*s = slot[V]{v, hash | 1}
}

// find returns the slot with a hash, or the free slot for it.
func (t *table[V]) find(hash uint64) *slot[V] {
	mask := uint64(len(t.slots) - 1)
	for i := hash >> 1; ; i++ {
		if s := &t.slots[i&mask]; s.hash == hash|1 || s.hash == 0 {
			return s
		}
	}
}

func (t *table[V]) grow() {
	old := t.slots
	t.slots = make([]slot[V], max(16, 2*len(old)))
	for _, s := range old {
		if s.hash != 0 {
			*t.find(s.hash) = s
		}
	}
}

// bytes returns the most memory that a table with so many values takes. Unlike the real memory, it
// does not jump, so a limit is noticed before the table doubles.
func (t *table[V]) bytes() int {
	return t.used * int(unsafe.Sizeof(slot[V]{})) * 8 / 3
}

// mix adds numbers to a hash. The first argument can also be a plain number.
func mix(hash uint64, numbers ...uint64) uint64 {
	for _, n := range numbers {
		hash = scramble(hash) + n
	}
	return scramble(hash)
}

// scramble is the bijection of SplitMix64 (Steele, Lea and Flood, 2014).
func scramble(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

func mixText(hash uint64, text string) uint64 {
	for i := range len(text) {
		hash = scramble(hash) + uint64(text[i])
	}
	return mix(hash, uint64(len(text)))
}
