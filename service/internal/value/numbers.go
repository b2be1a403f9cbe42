package value

import "encoding/binary"

// AppendNumbers appends numbers to a key.
func AppendNumbers[N ~int | ~int64 | ~uint64](key []byte, numbers ...N) []byte {
	for _, n := range numbers {
		key = binary.AppendUvarint(key, uint64(n))
	}
	return key
}

// Flags returns a number with a bit for each element of a list, the first as the lowest.
func Flags(list ...bool) (n int) {
	for i, set := range list {
		if set {
			n |= 1 << i
		}
	}
	return n
}
