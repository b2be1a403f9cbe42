package stateset

import "math/bits"

// Words is a packed system state, or a mask for one. Loops over its words are compiled for each
// size, so a system that needs one word pays for one.
type Words interface {
	[1]uint64 | [2]uint64 | [3]uint64 | [4]uint64 | [6]uint64 | [8]uint64 | [16]uint64 | [32]uint64 | [64]uint64
}

// Sizes lists the sizes of Words, ascending. Each costs about a CPU second in the first build. Without one, its states
// would take the next size, with 4% more instructions and 10% more memory at least, and up to twice the time and memory.
var Sizes = [...]int{1, 2, 3, 4, 6, 8, 16, 32, 64}

// Hash returns a hash in which each bit depends on all bits of the key. It is the same in every
// process, because the order of a search depends on it.
func Hash[K Words](k *K) uint64 {
	h := (*k)[0]
	for i := 1; i < len(*k); i++ {
		h = mix(h) ^ (*k)[i]
	}
	return mix(h) & hashMask
}

// mix is a bijection. The multiplications spread low bits upwards, and the shifts spread high bits
// downwards.
func mix(x uint64) uint64 {
	x *= 0x9e3779b97f4a7c15
	x ^= x >> 32
	x *= 0xd6e8feb86659fd93
	x ^= x >> 32
	return x
}

// CountBits returns the number of bits that k and mask have in common.
func CountBits[K Words](k, mask *K) int {
	n := 0
	for i := 0; i < len(*k); i++ {
		n += bits.OnesCount64((*k)[i] & (*mask)[i])
	}
	return n
}

// SetBit sets bit b, counted from the lowest bit of the first word.
func SetBit[K Words](k *K, b int) { (*k)[b>>6] |= 1 << (b & 63) }

// ClearBit clears bit b.
func ClearBit[K Words](k *K, b int) { (*k)[b>>6] &^= 1 << (b & 63) }

// HasBit reports whether bit b is set.
func HasBit[K Words](k *K, b int) bool { return (*k)[b>>6]>>(b&63)&1 != 0 }

// Intersects reports whether two keys have a bit in common.
func Intersects[K Words](k, l *K) bool {
	var common uint64
	for i := 0; i < len(*k); i++ {
		common |= (*k)[i] & (*l)[i]
	}
	return common != 0
}

// differences returns 0 if and only if two keys are equal. Unlike a comparison, it does not branch on them.
func differences[K Words](k, l *K) uint64 {
	d := (*k)[0] ^ (*l)[0]
	for i := 1; i < len(*k); i++ {
		d |= (*k)[i] ^ (*l)[i]
	}
	return d
}

// Differ reports whether two keys differ.
func Differ[K Words](k, l *K) bool { return differences(k, l) != 0 }

// Copy copies a key. A key that is then changed word by word must not be copied as a whole, because a load that is wider
// than the last store has to wait for it.
func Copy[K Words](to, from *K) {
	for i := 0; i < len(*to); i++ {
		(*to)[i] = (*from)[i]
	}
}

// Or returns the bits of either key.
func Or[K Words](k, l *K) (union K) {
	for i := 0; i < len(*k); i++ {
		union[i] = (*k)[i] | (*l)[i]
	}
	return union
}

// AndNot returns the bits of k that l does not have.
func AndNot[K Words](k, l *K) (rest K) {
	for i := 0; i < len(*k); i++ {
		rest[i] = (*k)[i] &^ (*l)[i]
	}
	return rest
}

// WeakHash reports whether this is the build for tests in which almost all states collide.
const WeakHash = hashMask != ^uint64(0)
