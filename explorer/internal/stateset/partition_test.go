package stateset

import (
	"math/rand/v2"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
)

// A partition contains the same states as a map, in order of insertion, for any number of states in
// each insertion.
func TestPartition(t *testing.T) {
	t.Run("1 word", partitionAgrees[[1]uint64])
	t.Run("2 words", partitionAgrees[[2]uint64])
	t.Run("3 words", partitionAgrees[[3]uint64])
	t.Run("6 words", partitionAgrees[[6]uint64])
	t.Run("64 words", partitionAgrees[[64]uint64])
}

func partitionAgrees[K Words](t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	most := longtest.Scale(5000, 20_000)
	if WeakHash {
		most = 1000
	}
	for _, keys := range []uint64{1, 40, uint64(most) / 4, 1 << 40} { // the number of possible keys
		var p partition[K]
		known := map[K]bool{}
		var order []K
		for inserted := 0; inserted < most; {
			batch := make([]Successor[K], r.IntN(50))
			for i := range batch {
				k := randomKey[K](r, keys)
				if batch[i].Key = k; !known[k] {
					known[k] = true
					order = append(order, k)
				}
			}
			p.insertAll(batch)
			inserted += len(batch)
			if int(p.states) != len(order) {
				t.Fatalf("after %d insertions of %d keys there are %d, not %d", inserted, keys, p.states, len(order))
			}
		}
		for i, k := range order {
			if *p.at(uint32(i)) != k {
				t.Fatalf("of %d keys: number %d is %x, not %x", keys, i, *p.at(uint32(i)), k)
			}
			if n, found := p.find(&k, Hash(&k)); !found || int(n) != i {
				t.Fatalf("of %d keys: number %d is found as %d, %t", keys, i, n, found)
			}
		}
	}
}

// randomKey returns one of this number of keys, which differ in one or several words, in low or
// high bits.
func randomKey[K Words](r *rand.Rand, keys uint64) (k K) {
	n := r.Uint64N(keys)
	for i := range len(k) {
		k[i] = 7 * uint64(i)
	}
	switch n % 3 {
	case 0:
		k[0] = n
	case 1:
		k[len(k)-1] = n << 24
	default:
		k[len(k)/2] ^= n
		k[0] ^= n << 7
	}
	return k
}

// A partition can contain millions of states, as in searches with billions of states.
func TestPartitionOfMillions(t *testing.T) {
	longtest.Require(t)
	if WeakHash {
		t.Skip("with a weak hash it would take hours")
	}
	const most = 1<<22 + 1000
	p := partition[[1]uint64]{}
	batch := make([]Successor[[1]uint64], 1<<12)
	for n := uint64(0); n < most; p.insertAll(batch) {
		for i := range batch {
			batch[i].Key[0] = n
			n++
		}
	}
	for _, n := range []uint32{0, 1<<22 - 2, 1<<22 - 1, 1 << 22, most - 1} {
		k := [1]uint64{uint64(n)}
		if got, found := p.find(&k, Hash(&k)); !found || got != n {
			t.Errorf("state %d is found as %d, %t", n, got, found)
		}
	}
}
