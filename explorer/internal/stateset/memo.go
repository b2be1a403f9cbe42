package stateset

import (
	"slices"
)

// Memo stores small results for states. It compares only those bits of a key that were read to
// compute any of the results, so a result also applies to all other keys with the same values of
// these bits. A result of 0 means that there is none.
type Memo[K Words] struct {
	mask K

	// Most properties read only the agents, which come first in a key. So an entry has only the words up to the last that
	// was read, and then one for the result.
	words   int
	entries []uint64 // open addressing, linear probing
	slots   int
	used    int
}

// NewMemo returns an empty memo.
func NewMemo[K Words]() Memo[K] {
	const slots = 64
	return Memo[K]{words: 1, entries: make([]uint64, 2*slots), slots: slots}
}

// width returns m.words, but the compiler knows it for keys of one word.
func (m *Memo[K]) width() int {
	if len(m.mask) == 1 {
		return 1
	}
	return m.words
}

// Get returns the result for a key, or 0.
func (m *Memo[K]) Get(k *K) uint8 { return uint8(m.entries[m.find(k)+m.width()]) }

// GetAll is Get for at most 64 keys. Its first loop has no branches that depend on the entries.
func (m *Memo[K]) GetAll(keys []K, answers []uint8) {
	width := m.width()
	for i := range keys {
		at := m.home(&keys[i]) * (width + 1)
		d := m.differences(at, &keys[i])
		answers[i] = uint8(m.entries[at+width] & ((d|-d)>>63 - 1))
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
	m.reserve(1)
	at := m.find(k)
	if m.entries[at+m.width()] == 0 {
		m.used++
	}
	m.set(at, k, answer)
}

// Read adds bits to those that are compared. Earlier results remain correct, because they do not
// depend on these bits, but then apply only to keys in which these bits are 0.
func (m *Memo[K]) Read(bits *K) {
	words := m.words
	for i := 0; i < len(m.mask); i++ {
		m.mask[i] |= (*bits)[i]
		if m.mask[i] != 0 {
			words = max(words, i+1)
		}
	}
	if words > m.words {
		m.rebuild(words, m.slots)
	}
}

// home returns the first slot at which a key can be.
func (m *Memo[K]) home(k *K) int {
	h := (*k)[0] & m.mask[0]
	for i := 1; i < m.width(); i++ {
		h = mix(h) ^ (*k)[i]&m.mask[i]
	}
	return int(mix(h)&hashMask) & (m.slots - 1)
}

// differences returns 0 if the entry at an index has a key.
func (m *Memo[K]) differences(at int, k *K) uint64 {
	d := m.entries[at] ^ (*k)[0]&m.mask[0]
	for i := 1; i < m.width(); i++ {
		d |= m.entries[at+i] ^ (*k)[i]&m.mask[i]
	}
	return d
}

// find returns the index of the entry for a key, which can be free.
func (m *Memo[K]) find(k *K) (at int) {
	width := m.width()
	for slot := m.home(k); ; slot = (slot + 1) & (m.slots - 1) {
		at = slot * (width + 1)
		if m.entries[at+width] == 0 || m.differences(at, k) == 0 {
			return at
		}
	}
}

func (m *Memo[K]) set(at int, k *K, answer uint8) {
	for i := range m.width() {
		m.entries[at+i] = (*k)[i] & m.mask[i]
	}
	m.entries[at+m.width()] = uint64(answer)
}

// reserve makes room for more results.
func (m *Memo[K]) reserve(more int) {
	used, slots := m.used+more, m.slots
	// While the table fits into the cache, fewer collisions are worth the memory.
	for used*4 > slots*3 || used*3 > slots && slots*m.words < 1<<16 {
		slots *= 2
	}
	if slots > m.slots {
		m.rebuild(m.words, slots)
	}
}

func (m *Memo[K]) rebuild(words, slots int) {
	old, width := m.entries, m.words
	m.words, m.slots, m.entries = words, slots, make([]uint64, slots*(words+1))
	var k K
	for at := 0; at < len(old); at += width + 1 {
		if old[at+width] == 0 {
			continue
		}
		for i := range width {
			k[i] = old[at+i]
		}
		m.set(m.find(&k), &k, uint8(old[at+width]))
	}
}

// Need returns the number of additional bytes needed if the memo grows in proportion to the number
// of states, from states by fresh, and by some more results.
func (m *Memo[K]) Need(fresh, states int64) int64 {
	used := int64(m.used) + int64(m.used)*fresh/max(1, states) + min(fresh, 1<<10)
	return int64(8*m.words+8) * tableNeed(m.slots, used)
}

// Results is the content of a Memo, for keys of any size.
type Results struct {
	Len     int
	Mask    Key
	Entries Keys // each is the first words of a key, and then its result or 0
}

// Results returns the content, which shares the memory of the memo.
func (m *Memo[K]) Results() Results {
	return Results{m.used, KeyOf(&m.mask), Keys{Width: m.words + 1, Words: m.entries}}
}

// Inherit adds the results of a memo for a smaller layout. They must not depend on the network, whose queues
// are the extra components from an index on.
func (m *Memo[K]) Inherit(old Results, from, to *Layout, queuesAt int) {
	var c Converter
	var mask K
	fields := slices.Concat(to.Agents, to.Extra)
	for i, f := range slices.Concat(from.Agents, from.Extra[:queuesAt]) {
		// A field without bits has only been 0, and so the mask cannot say whether it was read.
		if old.Mask[f.Word]&f.Mask() != 0 || f.Max == 0 {
			mask[fields[i].Word] |= fields[i].Mask()
			c.add(f, fields[i])
		}
	}
	m.Read(&mask)
	m.reserve(old.Len)
	for i := range old.Entries.Len() {
		if entry := old.Entries.At(i); entry[len(entry)-1] != 0 {
			var k K
			c.Convert(KeyOf(&k), entry)
			m.Put(&k, &mask, uint8(entry[len(entry)-1]))
		}
	}
}
