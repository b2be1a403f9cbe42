package stateset

import (
	"math"
	"math/bits"
	"runtime"
	"slices"
)

// The top bits of a state's hash determine its partition. Only one goroutine at a time uses a
// partition, so it needs no locks. It is small enough to stay in a core's cache while a batch is
// inserted.
const (
	partitionBits = 8
	Partitions    = 1 << partitionBits // the number of partitions of a set
)

func partitionOf(hash uint64) int { return int(hash >> (64 - partitionBits)) }

// partitionSet is a set of partitions. With it, a small batch costs only the few partitions that it touches.
type partitionSet [Partitions / 64]uint64

func (s *partitionSet) add(p int) { s[p>>6] |= 1 << (p & 63) }

// all yields the partitions in ascending order.
func (s *partitionSet) all(yield func(p int) bool) {
	for i, word := range s {
		for ; word != 0; word &= word - 1 {
			if !yield(i<<6 | bits.TrailingZeros64(word)) {
				return
			}
		}
	}
}

// partition is a set of states in order of insertion. The states are stored in chunks, of which
// only the first is ever copied. The table contains only their numbers.
type partition[K Words] struct {
	chunks [][]K
	room   uint32 // the capacity of the chunks
	states uint32
	table  []uint32 // open addressing, linear probing; 0 is free; see numberMask

	// sleep contains the sleep sets, in chunks like the states. A chunk is nil if all its sets are
	// empty, or no longer needed.
	sleep   [][]K
	sleeps  bool   // new states can have sleep sets
	growing uint32 // the first state of the growing level

	_ [128]byte // prevents false sharing with the next partition
}

// numberMask returns the bits of a table entry that contain the number of a state, plus 1. They
// suffice because the table is never full. The other bits are a tag from the state's hash, which
// avoids most comparisons with different states.
func numberMask(table []uint32) uint32 { return uint32(len(table) - 1) }

// maxStates is the maximum number of states in a partition. No machine has enough memory to reach
// it in all partitions.
const maxStates = math.MaxUint32 - 1

// chunkBytes is the approximate size of a chunk.
const chunkBytes = 1 << 13

// chunkShift returns the binary logarithm of the number of states in a chunk.
func chunkShift(words int) int { return bits.Len(uint(chunkBytes/8/words)) - 1 }

func (p *partition[K]) at(i uint32) *K {
	var k K
	shift := chunkShift(len(k))
	return &p.chunks[i>>shift][i&(1<<shift-1)]
}

// run returns the states from number i on, up to end or the end of the chunk, and their sleep sets, or nil.
func (p *partition[K]) run(i, end uint32) (keys, sleep []K) {
	var k K
	shift := chunkShift(len(k))
	first := i & (1<<shift - 1)
	last := min(first+end-i, 1<<shift)
	if sleep = p.sleep[i>>shift]; sleep != nil {
		sleep = sleep[first:last]
	}
	return p.chunks[i>>shift][first:last], sleep
}

// intersect removes from a state's sleep set what is not in another.
func (p *partition[K]) intersect(state uint32, sleep *K) {
	shift := chunkShift(len(*sleep))
	if sets := p.sleep[state>>shift]; state >= p.growing && sets != nil { // earlier levels are expanded, or about to be
		set := &sets[state&(1<<shift-1)]
		for i := 0; i < len(*set); i++ {
			(*set)[i] &= (*sleep)[i]
		}
	}
}

// group is the number of keys whose cache misses overlap.
const group = 32

// insertAll inserts new states in order.
//
// Each lookup is a cache miss in the table and, for a known state, another in the states. Its result is
// unpredictable, so separate insertions would wait for one miss after another. Therefore a group of lookups is done first, in loops
// without branches, so that the processor waits for all misses at once.
func (p *partition[K]) insertAll(found []Successor[K]) {
	var hashes [group]uint64
	var numbers [group]uint32
	var known, others [group]uint8 // indexes
	if p.states == 0 && len(found) > 0 {
		p.insert(&found[0], Hash(&found[0].Key))
	}
	for some := range slices.Chunk(found, group) {
		table := p.table
		mask, number := uint64(len(table)-1), numberMask(table)
		var sum uint64
		for i := 0; len(some[0].Key) > 1 && i < len(some); i++ { // small ones are adjacent enough for the processor
			sum += some[i].Key[0]
		}
		for i := range some {
			hashes[i] = Hash(&some[i].Key)
		}
		for i := range some {
			numbers[i] = table[hashes[i]&mask]
		}
		for i := range some {
			numbers[i] = candidate(table, hashes[i], numbers[i], number)
		}
		for i := 0; len(some[0].Key) > 1 && i < len(some); i++ { // for small ones, the next loop is short enough
			sum += (*p.at(numbers[i]))[0]
		}
		runtime.KeepAlive(sum) // or the compiler would remove these reads
		var n uint             // of the others
		for i := range uint(len(some)) {
			known[(i-n)%group], others[n%group] = uint8(i), uint8(i)
			d := differences(p.at(numbers[i]), &some[i].Key)
			n += uint((d | -d) >> 63)
		}
		if p.sleeps {
			for _, i := range known[:uint(len(some))-n] {
				p.intersect(numbers[i], &some[i].Sleep)
			}
		}
		for _, i := range others[:n] {
			p.insert(&some[i], hashes[i])
		}
	}
}

// candidate returns the number of the state that has probably a hash, without a branch. It reads the first three slots, of which e is the
// first. If none has the tag, it returns 0: that state is in the cache, and a comparison with it is as valid as any.
func candidate(table []uint32, h uint64, e, number uint32) uint32 {
	tag, mask := tagOf(h)&^number, uint64(len(table)-1)
	// With the tag, an entry becomes its number minus 1. Free entries and other tags give more than all numbers.
	least := min((e^tag)-1, (table[(h+1)&mask]^tag)-1, (table[(h+2)&mask]^tag)-1)
	isNumber := uint32((int64(least) - int64(number)) >> 63)
	return least & isNumber
}

// appendAll appends states that are known to be new, and does not enter them into the table.
func (p *partition[K]) appendAll(found []Successor[K]) {
	for i := range found {
		p.append(&found[i])
	}
}

// insert inserts a state if it is new.
func (p *partition[K]) insert(x *Successor[K], h uint64) {
	if uint64(p.states)*4 >= uint64(len(p.table))*3 {
		p.grow()
	}
	mask, number := uint64(len(p.table)-1), numberMask(p.table)
	tag := tagOf(h) &^ number
	for slot := h & mask; ; slot = (slot + 1) & mask {
		e := p.table[slot]
		if e == 0 {
			p.append(x)
			p.table[slot] = tag | p.states
			return
		}
		if n := e&number - 1; e&^number == tag && *p.at(n) == x.Key {
			p.intersect(n, &x.Sleep)
			return
		}
	}
}

// find returns the number of a state, if it is there.
func (p *partition[K]) find(k *K, h uint64) (n uint32, found bool) {
	if len(p.table) == 0 {
		return 0, false
	}
	mask, number := uint64(len(p.table)-1), numberMask(p.table)
	tag := tagOf(h) &^ number
	for slot := h & mask; p.table[slot] != 0; slot = (slot + 1) & mask {
		e := p.table[slot]
		if n := e&number - 1; e&^number == tag && *p.at(n) == *k {
			return n, true
		}
	}
	return 0, false
}

func tagOf(h uint64) uint32 { return uint32(h >> 24) }

func (p *partition[K]) append(x *Successor[K]) {
	shift := chunkShift(len(x.Key))
	if p.states == p.room {
		p.addRoom(1 << shift)
	}
	chunk, i := p.states>>shift, p.states&(1<<shift-1)
	p.chunks[chunk][i] = x.Key
	p.states++
	if !p.sleeps {
		return
	}
	if p.sleep[chunk] == nil {
		p.sleep[chunk] = make([]K, len(p.chunks[chunk]))
	}
	p.sleep[chunk][i] = x.Sleep
}

// addRoom adds a chunk for this number of states. The first chunk starts small, and is doubled up
// to that length, because small searches would spend most of their time clearing unused memory.
func (p *partition[K]) addRoom(length uint32) {
	if p.room > maxStates-length {
		panic("stateset: a partition is full")
	}
	if p.room == 0 {
		length = 4
	} else if p.room < length {
		p.chunks[0] = doubled(p.chunks[0])
		if p.sleep[0] != nil {
			p.sleep[0] = doubled(p.sleep[0])
		}
		p.room *= 2
		return
	}
	p.chunks, p.sleep = append(p.chunks, make([]K, length)), append(p.sleep, nil)
	p.room += length
}

func doubled[K Words](chunk []K) []K {
	larger := make([]K, 2*len(chunk))
	copy(larger, chunk)
	return larger
}

// grow replaces the table by one that has room for another state.
func (p *partition[K]) grow() {
	length := 64
	for uint64(p.states)*4 >= uint64(length)*3 {
		length *= 2
	}
	p.table = newTable(length)
	mask, number := uint64(len(p.table)-1), numberMask(p.table)
	for i := range p.states {
		h := Hash(p.at(i))
		slot := h & mask
		for p.table[slot] != 0 {
			slot = (slot + 1) & mask
		}
		p.table[slot] = tagOf(h)&^number | (i + 1)
	}
}

// newTable allocates a table, and writes to each page. If a page is read before the first write,
// the operating system maps it twice: first to a shared page of zeros, and then to its own. The
// second mapping interrupts all other cores, which made two workers 10% slower.
func newTable(length int) []uint32 {
	const page = 4096 / 4
	t := make([]uint32, length)
	for i := 0; i < len(t); i += page {
		t[i] = 0
	}
	return t
}

// tableNeed returns the number of entries that a hash table of the given size allocates while it
// grows to this number of used entries.
func tableNeed(slots int, entries int64) (need int64) {
	for n := int64(slots); entries*4 >= n*3; need += n {
		n = max(64, 2*n)
	}
	return need
}
