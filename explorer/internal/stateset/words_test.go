package stateset

import "testing"

// The hash depends on every bit of a key, and distributes keys over all partitions.
func TestHash(t *testing.T) {
	if WeakHash {
		t.Skip("this build's hash is weak on purpose")
	}
	t.Run("1 word", hashSpreads[[1]uint64])
	t.Run("4 words", hashSpreads[[4]uint64])
	t.Run("64 words", hashSpreads[[64]uint64])
}

func hashSpreads[K Words](t *testing.T) {
	var zero K
	seen := map[uint64]int{Hash(&zero): -1}
	for b := range len(zero) * 64 {
		k := zero
		SetBit(&k, b)
		h := Hash(&k)
		if other, twice := seen[h]; twice {
			t.Errorf("bits %d and %d have one hash", b, other)
		}
		seen[h] = b
	}
	// Packed states are often consecutive numbers.
	var filled [Partitions]int
	const each = 100
	for n := range uint64(each * Partitions) {
		k := zero
		k[0] = n
		filled[partitionOf(Hash(&k))]++
	}
	for p, n := range filled {
		if n < each/2 || n > 2*each {
			t.Errorf("partition %d has %d of %d keys; %d would be even", p, n, each*Partitions, each)
		}
	}
}
