package stateset

import "slices"

// Successor is a successor state with its sleep set, a mask of moves that can be skipped (see
// package packed).
type Successor[K Words] struct{ Key, Sleep K }

// Outbox collects the successors found by one worker, in order, with a bucket for each partition.
// Its memory is reused after each Insert.
type Outbox[K Words] struct {
	// Represent, if set, replaces each successor by the state to store for it.
	Represent func(k *K)

	found   []Successor[K] // not yet in a bucket
	buckets [Partitions]bucket[K]
	used    partitionSet     // the buckets that are not empty
	free    [][]Successor[K] // blocks for the buckets
	unused  int              // number of free blocks that were not needed since the last Shrink
	lines   [Partitions]line[K]
	filled  [Partitions]uint8

	foreign [][]byte // by process, the encoded successors that it owns; nil if there is only one
	self    int      // the index of this process
}

// bucket contains the successors for one partition. It consists of blocks, so it never has to be
// copied, wastes little memory, and leaves no garbage.
type bucket[K Words] struct {
	full [][]Successor[K]
	last []Successor[K] // the current block
}

// line is a buffer in front of a bucket. The lines of all buckets fit into the core's cache.
// Writing each successor directly to its bucket would usually cause a cache and TLB miss.
type line[K Words] [lineLength]Successor[K]

const (
	lineLength = 8
	blockBytes = 1 << 12 // the approximate size of a block; at least one line
	scattered  = 256     // number of successors that are collected before they are distributed; they fit into the nearest cache
)

// blockLength returns the number of successors in a block.
func blockLength[K Words]() int {
	var k K
	return lineLength * max(1, blockBytes/16/len(k)/lineLength)
}

// Emit adds a successor. Call ScatterIfFull after the successors of each state.
func (o *Outbox[K]) Emit(k, sleep *K) {
	o.found = append(o.found, Successor[K]{})
	x := &o.found[len(o.found)-1]
	for i := 0; i < len(*k); i++ { // word by word, as they were just written: a wider load would have to wait
		x.Key[i], x.Sleep[i] = (*k)[i], (*sleep)[i]
	}
}

// ScatterIfFull distributes the successors if there are enough of them.
func (o *Outbox[K]) ScatterIfFull() {
	if len(o.found) >= scattered {
		o.scatter()
	}
}

// scatter distributes the successors found to the buckets.
func (o *Outbox[K]) scatter() {
	for i := 0; o.Represent != nil && i < len(o.found); i++ {
		o.Represent(&o.found[i].Key)
	}
	if o.foreign != nil {
		o.encodeForeign()
	}
	for i := range o.found {
		x := &o.found[i]
		b := partitionOf(Hash(&x.Key))
		n := o.filled[b]
		o.lines[b][n%lineLength] = *x
		n++
		if n == lineLength {
			o.write(b)
			n = 0
		}
		o.filled[b] = n
	}
	o.found = o.found[:0]
}

// write appends a full line to its bucket.
func (o *Outbox[K]) write(b int) {
	bucket := &o.buckets[b]
	n := len(bucket.last)
	if n == cap(bucket.last) {
		o.addBlock(bucket)
		n = 0
	}
	o.used.add(b)
	bucket.last = bucket.last[:n+lineLength]
	*(*line[K])(bucket.last[n:]) = o.lines[b]
}

func (o *Outbox[K]) addBlock(b *bucket[K]) {
	if b.last != nil {
		b.full = append(b.full, b.last)
	}
	if n := len(o.free); n > 0 {
		b.last, o.free = o.free[n-1], o.free[:n-1]
		return
	}
	length := blockLength[K]()
	if b.last == nil {
		length = lineLength // enough for a small search
	}
	b.last = make([]Successor[K], 0, length)
}

// Flush writes all remaining successors to the buckets. It must be called before Insert. The last
// block of a bucket can then end with an incomplete line, which does not matter, because Insert
// empties the bucket.
func (o *Outbox[K]) Flush() {
	o.scatter()
	for b := range o.buckets {
		n := int(o.filled[b])
		if n == 0 {
			continue
		}
		bucket := &o.buckets[b]
		if len(bucket.last) == cap(bucket.last) {
			o.addBlock(bucket)
		}
		bucket.last = append(bucket.last, o.lines[b][:n]...)
		o.filled[b] = 0
		o.used.add(b)
	}
}

// each calls f for the successors, block by block, in order.
func (b *bucket[K]) each(f func([]Successor[K])) {
	for _, block := range b.full {
		f(block)
	}
	f(b.last)
}

func (b *bucket[K]) len() int {
	n := len(b.last)
	for _, block := range b.full {
		n += len(block)
	}
	return n
}

// Len returns the number of flushed successors.
func (o *Outbox[K]) Len() int {
	n := 0
	for i := range o.used.all {
		n += o.buckets[i].len()
	}
	return n
}

// empty empties all buckets, and keeps their blocks for reuse.
func (o *Outbox[K]) empty() {
	o.unused = min(o.unused, len(o.free))
	for i := range o.used.all {
		b := &o.buckets[i]
		for _, block := range b.full {
			o.free = append(o.free, block[:0])
		}
		clear(b.full)
		b.full, b.last = b.full[:0], b.last[:0]
	}
	o.used = partitionSet{}
}

// Shrink releases the memory that was not needed since the last call. The last levels of a search are
// small, and that is when the states need the most.
func (o *Outbox[K]) Shrink() {
	o.free = slices.Clone(o.free[o.unused:])
	o.unused = len(o.free)
}

// Need returns the number of additional bytes needed for this number of successors.
func (o *Outbox[K]) Need(successors int64) int64 {
	blocks := len(o.free) + Partitions
	for i := range o.used.all {
		blocks += len(o.buckets[i].full)
	}
	var k K
	size := int64(16 * len(k))
	has := int64(blocks) * int64(blockLength[K]()) * size
	return max(0, successors*size+min(successors, Partitions)*blockBytes-has)
}

// NeedOutboxes returns the number of bytes that new outboxes need for this number of successors,
// not counting the successors themselves.
func NeedOutboxes(successors int64, outboxes int) int64 {
	return min(successors, int64(Partitions*outboxes)) * blockBytes
}
