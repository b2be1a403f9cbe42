package stateset

import (
	"encoding/binary"
	"math"
)

// If several processes explore a system together, each state belongs to one of them.

// Owner returns the index of the process that owns a state. It uses other bits of the hash than the
// partitions and the tables.
func Owner[K Words](k *K, processes int) int {
	return int((Hash(k) >> 24 & math.MaxUint32) * uint64(processes) >> 32)
}

// EncodedSize returns the number of bytes of an encoded successor, for keys with this number of words.
func EncodedSize(words int) int { return 16 * words }

func encode[K Words](b []byte, x *Successor[K]) []byte {
	for i := 0; i < len(x.Key); i++ {
		b = binary.LittleEndian.AppendUint64(b, x.Key[i])
	}
	for i := 0; i < len(x.Sleep); i++ {
		b = binary.LittleEndian.AppendUint64(b, x.Sleep[i])
	}
	return b
}

// decode appends encoded successors to a list.
func decode[K Words](list []Successor[K], b []byte) []Successor[K] {
	var x Successor[K]
	for size := EncodedSize(len(x.Key)); len(b) >= size; b = b[size:] {
		for i := 0; i < len(x.Key); i++ {
			x.Key[i] = binary.LittleEndian.Uint64(b[8*i:])
			x.Sleep[i] = binary.LittleEndian.Uint64(b[8*(len(x.Key)+i):])
		}
		list = append(list, x)
	}
	return list
}

// Divide makes the outbox encode the successors that belong to other processes.
func (o *Outbox[K]) Divide(processes, self int) { o.foreign, o.self = make([][]byte, processes), self }

// encodeForeign removes the successors of other processes from those found, and encodes them.
func (o *Outbox[K]) encodeForeign() {
	own := o.found[:0]
	for i := range o.found {
		x := &o.found[i]
		if owner := Owner(&x.Key, len(o.foreign)); owner != o.self {
			o.foreign[owner] = encode(o.foreign[owner], x)
		} else {
			own = append(own, *x)
		}
	}
	o.found = own
}

// TakeForeign returns the encoded successors for each process, and removes them. They are valid until the
// next successor is emitted.
func (o *Outbox[K]) TakeForeign() [][]byte {
	taken := append([][]byte(nil), o.foreign...)
	for i := range o.foreign {
		o.foreign[i] = o.foreign[i][:0]
	}
	return taken
}

// Receive adds the encoded successors with indexes in [from, to) to an outbox that is not divided.
func (o *Outbox[K]) Receive(data [][]byte, from, to int) {
	var k K
	size := EncodedSize(len(k))
	from, to = from*size, to*size
	for _, b := range data {
		for lo, hi := min(max(from, 0), len(b)), min(max(to, 0), len(b)); lo < hi; lo += scattered * size {
			o.found = decode(o.found, b[lo:min(hi, lo+scattered*size)])
			o.scatter()
		}
		from, to = from-len(b), to-len(b)
	}
}
