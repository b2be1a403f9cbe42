package judge

import (
	"math/rand/v2"
	"testing"

	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// The table clears a state if and only if each pair of its local states was in a state that was added.
func TestClearedPairs(t *testing.T) {
	for _, tt := range []struct {
		agents, states int
		isFull         bool
	}{{1, 5, false}, {4, 6, false}, {3, 42, false}, {3, 43, true}, {1, 200, true}} {
		r := rand.New(rand.NewPCG(5, 6))
		c := clearedPairs{bits: 1}
		for a := range tt.agents {
			c.agents = append(c.agents, clearedAgent{field: stateset.Field{Shift: uint(8 * a), Max: 255}})
		}
		added, cleared := map[[4]uint32]bool{}, 0
		for i := 0; i < 5000 && !c.isFull; i++ {
			k := stateset.Key{0}
			for a := range tt.agents {
				k[0] |= uint64(r.IntN(tt.states)) << (8 * a)
			}
			want, adds := true, r.IntN(2) == 0
			for a, x := range c.agents {
				for b, y := range c.agents {
					pair := [4]uint32{uint32(a), k.Get(x.field), uint32(b), k.Get(y.field)}
					want = want && added[pair]
					added[pair] = added[pair] || adds
				}
			}
			if c.clears(k) != want {
				t.Fatalf("%+v: state %x is cleared: %t", tt, k, !want)
			}
			if want {
				cleared++
			}
			if adds {
				c.add(k)
			}
		}
		if c.isFull != tt.isFull || !c.isFull && cleared == 0 {
			t.Errorf("%+v: the table is full: %t; it has cleared %d states", tt, c.isFull, cleared)
		}
	}
}
