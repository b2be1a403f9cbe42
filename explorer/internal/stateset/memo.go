package stateset

// Memo stores small results for states. It compares only those bits of a key that were read to
// compute any of the results, so a result also applies to all other keys with the same values of
// these bits. A result of 0 means that there is none.
type Memo[K Words] struct {
	mask    K
	entries []entry[K] // open addressing, linear probing
	used    int
}

type entry[K Words] struct {
	key    K
	answer uint8
}

// NewMemo returns an empty memo.
func NewMemo[K Words]() Memo[K] {
	return Memo[K]{entries: make([]entry[K], 64)}
}

// Get returns the result for a key, or 0.
func (m *Memo[K]) Get(k *K) uint8 {
	key := m.masked(k)
	return m.entries[m.slot(&key)].answer
}

// GetAll is Get for several keys. Its first loop has no branches, so the processor waits for several
// cache misses at once.
func (m *Memo[K]) GetAll(keys []K, answers []uint8) {
	last := uint64(len(m.entries) - 1)
	for i := range keys {
		key := m.masked(&keys[i])
		e := &m.entries[Hash(&key)&last]
		answer := e.answer
		if differences(&e.key, &key) != 0 {
			answer = 0
		}
		answers[i] = answer
	}
	for i := range keys {
		if answers[i] == 0 {
			answers[i] = m.Get(&keys[i])
		}
	}
}

// Put stores the result for a key. read contains the bits that were read.
func (m *Memo[K]) Put(k, read *K, answer uint8) {
	m.Read(read)
	// While the table fits into the cache, fewer collisions are worth the memory.
	if n := len(m.entries); m.used*4 >= n*3 || m.used*3 >= n && n*len(*k) < 1<<16 {
		m.grow()
	}
	key := m.masked(k)
	e := &m.entries[m.slot(&key)]
	if e.answer == 0 {
		m.used++
	}
	*e = entry[K]{key, answer}
}

// Read adds bits to those that are compared. Earlier results remain correct, because they do not
// depend on these bits, but then apply only to keys in which these bits are 0.
func (m *Memo[K]) Read(bits *K) { m.mask = Or(&m.mask, bits) }

func (m *Memo[K]) masked(k *K) K {
	key := *k
	for i := 0; i < len(key); i++ {
		key[i] &= m.mask[i]
	}
	return key
}

// slot returns the index of a masked key, or the free index for it.
func (m *Memo[K]) slot(key *K) int {
	mask := len(m.entries) - 1
	slot := int(Hash(key)) & mask
	for m.entries[slot].answer != 0 && m.entries[slot].key != *key {
		slot = (slot + 1) & mask
	}
	return slot
}

func (m *Memo[K]) grow() {
	old := m.entries
	m.entries = make([]entry[K], 2*len(old))
	for i := range old {
		if old[i].answer != 0 {
			m.entries[m.slot(&old[i].key)] = old[i]
		}
	}
}

// Need returns the number of additional bytes needed if the memo grows in proportion to the number
// of states, from states by fresh, and by some more results.
func (m *Memo[K]) Need(fresh, states int64) int64 {
	var k K
	used := int64(m.used) + int64(m.used)*fresh/max(1, states) + min(fresh, 1<<10)
	return int64(8*len(k)+8) * tableNeed(len(m.entries), used)
}
