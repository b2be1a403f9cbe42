package stateset

import (
	"cmp"
	"encoding/binary"
	"slices"
	"unsafe"
)

// Key is a packed state of any size. Code outside the inner loops uses it instead of Words, so that it
// is compiled once.
type Key []uint64

// KeyOf returns the key that shares its memory with k.
func KeyOf[K Words](k *K) Key { return unsafe.Slice(&(*k)[0], len(*k)) }

// WordsOf is the inverse of KeyOf. It panics if the key is too short.
func WordsOf[K Words](key Key) (k *K) {
	_ = key[unsafe.Sizeof(*k)/8-1]
	return (*K)(unsafe.Pointer(&key[0]))
}

// SliceOf returns the keys of a list, which share its memory.
func SliceOf[K Words](keys Keys) []K {
	if len(keys.Words) == 0 {
		return nil
	}
	k := WordsOf[K](keys.Words)
	return unsafe.Slice(k, len(keys.Words)/len(*k))
}

// Get returns the number in a field.
func (k Key) Get(f Field) uint32 { return uint32(k[f.Word] >> (f.Shift & 63) & f.Max) }

// Bytes returns the memory of the key, for maps. The order of the bytes depends on the machine.
func (k Key) Bytes() []byte { return unsafe.Slice((*byte)(unsafe.Pointer(&k[0])), 8*len(k)) }

// Keys is a list of keys of one size, in one slice.
type Keys struct {
	Width int // the number of words of each key
	Words []uint64
}

// Len returns the number of keys.
func (l *Keys) Len() int { return len(l.Words) / l.Width }

// At returns a key, which shares its memory with the list.
func (l *Keys) At(i int) Key { return l.Words[i*l.Width : (i+1)*l.Width] }

// Slice returns the keys with indexes in [from, to), which share their memory with the list.
func (l *Keys) Slice(from, to int) Keys { return Keys{l.Width, l.Words[from*l.Width : to*l.Width]} }

// Append appends copies of keys, or of a part of one.
func (l *Keys) Append(words []uint64) { l.Words = append(l.Words, words...) }

// Take moves all keys from another list to the end of this one.
func (l *Keys) Take(from *Keys) {
	if len(l.Words) == 0 {
		l.Words, from.Words = from.Words, l.Words
		return
	}
	l.Append(from.Words)
	from.Words = from.Words[:0]
}

// Sort sorts the keys, word by word.
func (l *Keys) Sort() {
	if l.Width == 1 {
		slices.Sort(l.Words)
		return
	}
	type entry struct {
		first uint64 // usually decides
		index int
	}
	order := make([]entry, l.Len())
	for i := range order {
		order[i] = entry{l.At(i)[0], i}
	}
	slices.SortFunc(order, func(x, y entry) int {
		if x.first != y.first {
			return cmp.Compare(x.first, y.first)
		}
		return slices.Compare(l.At(x.index), l.At(y.index))
	})
	sorted := make([]uint64, 0, len(l.Words))
	for _, e := range order {
		sorted = append(sorted, l.At(e.index)...)
	}
	l.Words = sorted
}

// Encode returns the keys as bytes for another process.
func (l *Keys) Encode() []byte {
	data := make([]byte, 0, 8*len(l.Words))
	for _, w := range l.Words {
		data = binary.LittleEndian.AppendUint64(data, w)
	}
	return data
}

// Decode appends the keys that Encode has returned.
func (l *Keys) Decode(data []byte) {
	for ; len(data) >= 8; data = data[8:] {
		l.Words = append(l.Words, binary.LittleEndian.Uint64(data))
	}
}
