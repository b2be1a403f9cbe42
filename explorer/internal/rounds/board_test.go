package rounds

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/longtest"
)

// drawnRounds is a plan whose rounds have known outcomes.
type drawnRounds struct {
	Plan
	isNotable, stalls map[int]bool
}

func drawRounds(r *rand.Rand) drawnRounds {
	d := drawnRounds{isNotable: map[int]bool{}, stalls: map[int]bool{}}
	d.Stride = 1 + r.IntN(3)
	d.First = r.IntN(d.Stride)
	d.End = r.IntN(30)
	share := []float64{0, 0.1, 0.5}[r.IntN(3)]
	for n := range d.End {
		d.isNotable[n] = r.Float64() < share
		d.stalls[n] = r.IntN(8) == 0
	}
	return d
}

// outcome gives each round two bits of Moves, so that the sum shows how often it was counted.
func (d drawnRounds) outcome(n int) outcome {
	o := outcome{Covered: Covered{Moves: 1 << (2 * n)}, IsNotable: d.isNotable[n]}
	if d.stalls[n] {
		o.Stalls = []string{"live"}
	}
	return o
}

// ofHelper returns the outcome of a helper, which can die, lack memory, or find what the parent does not.
func (d drawnRounds) ofHelper(r *rand.Rand, n int) *outcome {
	o := d.outcome(n)
	switch r.IntN(8) {
	case 0:
		return nil
	case 1:
		o.IsNotable = false
		o.Cut = search.OutOfMemory
	case 2:
		o.IsNotable = true
	}
	return &o
}

// play lets the parent and some helpers take and finish rounds in a random order, until the search is over.
func (d drawnRounds) play(t *testing.T, r *rand.Rand) *board {
	const parent, idle = 0, -1
	b := newBoard(d.Plan)
	making := slices.Repeat([]int{idle}, 1+r.IntN(5))
	isClaimed := map[int]bool{} // a helper has called the round notable
	for range 100_000 {
		who := r.IntN(len(making))
		n := making[who]
		making[who] = idle
		switch {
		case n == idle && who == parent:
			n, exists, isOver := b.takeForParent()
			if isOver {
				return b
			}
			if exists {
				making[who] = n
			}
		case n == idle:
			if n, exists := b.takeForHelper(); exists {
				making[who] = n
			}
		case who != parent:
			o := d.ofHelper(r, n)
			isClaimed[n] = o != nil && o.IsNotable
			b.putOfHelper(n, o)
		case r.IntN(8) == 0:
			b.giveBack(n)
		default:
			differs := b.putOfParent(n, result{outcome: d.outcome(n)})
			if want := isClaimed[n] && !d.isNotable[n]; differs != want {
				t.Fatalf("%+v: round %d differs: %t, want %t", d, n, differs, want)
			}
		}
	}
	t.Fatalf("%+v: the search does not end", d)
	return nil
}

func TestTheBoardDoesNotDependOnTheOrderOfResults(t *testing.T) {
	for seed := range longtest.Scale[uint64](3_000, 30_000) {
		r := rand.New(rand.NewPCG(seed, 0))
		d := drawRounds(r)
		b := d.play(t, r)

		n := d.First
		var stalled []int
		for ; n < d.End && !d.isNotable[n]; n += d.Stride {
			if count := b.covered.Moves >> (2 * n) & 3; count != 1 {
				t.Fatalf("seed %d: round %d is counted %d times", seed, n, count)
			}
			if d.stalls[n] {
				stalled = append(stalled, n)
			}
		}
		if len(stalled) > 0 && b.stalls["live"] != stalled[0] {
			t.Fatalf("seed %d: the stalls are %v, want the first of %v", seed, b.stalls, stalled)
		}
		if n < d.End {
			if b.found == nil || b.end != n || b.found.Moves != d.outcome(n).Moves {
				t.Fatalf("seed %d: it has found %+v in round %d, want round %d", seed, b.found, b.end, n)
			}
		} else if b.found != nil || b.made != d.Count() {
			t.Fatalf("seed %d: it has found %+v, and made %d of %d rounds", seed, b.found, b.made, d.Count())
		}
	}
}
