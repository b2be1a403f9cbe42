package stateset

import "bytes"

// shards is the number of ranges into which a Filling divides the slots of a memo. It does not depend on the number of goroutines, so
// neither do the keys for which a result is computed.
const shards = 64

// Filling lets several goroutines add results to a memo. Each takes whole shards, and so needs no lock.
type Filling[K Words] struct {
	memo   *Memo[K]
	keys   []K
	shards []uint8 // by key
	next   *Counter
	added  [shards]int
}

// Len returns the number of results.
func (m *Memo[K]) Len() int { return m.used }

// Mask returns the bits that are compared.
func (m *Memo[K]) Mask() *K { return &m.mask }

// Fill begins to add the results for some keys. Until End, the memo must be used only through Filling.Run.
func (m *Memo[K]) Fill(keys []K) *Filling[K] {
	m.reserve(len(keys))
	f := &Filling[K]{memo: m, keys: keys, shards: make([]uint8, len(keys)), next: NewCounter(shards)}
	shift := BitsFor(m.slots/shards - 1)
	for i := range keys {
		f.shards[i] = uint8(m.home(&keys[i]) >> shift)
	}
	return f
}

// Run sets the results for the keys of the shards that no other goroutine has taken. If a key has no result, compute is called
// with its index. It must read only bits that the memo compares, or return 0, which stores nothing. A few results can stay 0 even so.
func (f *Filling[K]) Run(results []uint8, compute func(i int) uint8) {
	m := f.memo
	for shard := range f.next.All {
		added := 0
		end := (shard + 1) * (m.slots / shards) * (m.width() + 1)
		for i := 0; ; i++ {
			n := bytes.IndexByte(f.shards[i:], uint8(shard))
			if n < 0 {
				break
			}
			i += n
			at, isInShard := m.findBefore(&f.keys[i], end)
			if !isInShard {
				continue
			}
			results[i] = uint8(m.entries[at+m.width()])
			if results[i] != 0 {
				continue
			}
			results[i] = compute(i)
			if results[i] != 0 {
				m.set(at, &f.keys[i], results[i])
				added++
			}
		}
		f.added[shard] = added
	}
}

// End ends the filling, after all calls of Run.
func (f *Filling[K]) End() {
	for _, n := range f.added {
		f.memo.used += n
	}
}

// findBefore is find, but fails at the entry with an index.
func (m *Memo[K]) findBefore(k *K, end int) (at int, ok bool) {
	width := m.width()
	for at = m.home(k) * (width + 1); at < end; at += width + 1 {
		if m.entries[at+width] == 0 || m.differences(at, k) == 0 {
			return at, true
		}
	}
	return 0, false
}
