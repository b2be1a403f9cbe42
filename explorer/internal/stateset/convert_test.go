package stateset

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// wide holds the keys of all layouts.
type wide = [64]uint64

// eachGrowth calls f with random pairs of layouts, of which the second holds more than the demand of the first.
func eachGrowth(f func(r *rand.Rand, d Demand, from, to *Layout)) {
	r := rand.New(rand.NewPCG(9, 10))
	for range 500 {
		d := randomDemand(r)
		more := d
		more.Agents = slices.Clone(d.Agents)
		more.Agents[r.IntN(len(d.Agents))] *= 1 + r.IntN(9)
		more.Extra = append(slices.Clone(d.Extra), 1+r.IntN(9))
		more.Messages += r.IntN(1 + d.Messages/2)
		from, err := NewLayout(d, r.IntN(2) == 0)
		to, errOfLarger := NewLayout(more, true)
		if err == nil && errOfLarger == nil {
			f(r, d, from, to)
		}
	}
}

func TestConvertingIsPackingAgain(t *testing.T) {
	converted := map[bool]int{} // by whether the layouts are sparse
	eachGrowth(func(r *rand.Rand, d Demand, from, to *Layout) {
		c, ok := NewConverter(from, to)
		if !ok {
			return
		}
		converted[from.Sparse()]++
		state := randomState(r, d)
		old, fits := NewCodec[wide](from, 0).Pack(state)
		want, fitsLarger := NewCodec[wide](to, 0).Pack(state)
		var got wide
		c.Convert(got[:], old[:])
		if !fits || !fitsLarger || got != want {
			t.Fatalf("%+v becomes %x, and not %x", state, got[:to.Words], want[:to.Words])
		}
	})
	if converted[false] < 20 || converted[true] < 20 {
		t.Errorf("only %d dense and %d sparse layouts are converted", converted[false], converted[true])
	}
}

// A result that has read one agent applies in the larger layout if, and only if, that agent has the same state.
func TestMemoInherits(t *testing.T) {
	eachGrowth(func(r *rand.Rand, d Demand, from, to *Layout) {
		a := r.IntN(len(d.Agents))
		state := randomState(r, d)
		k, _ := NewCodec[wide](from, 0).Pack(state)
		var read wide
		read[from.Agents[a].Word] = from.Agents[a].Mask()
		old, m := NewMemo[wide](), NewMemo[wide]()
		old.Put(&k, &read, 3)
		m.Inherit(old.Results(), from, to, len(d.Fixed))

		other := randomState(r, d)
		other.Agents[a] = state.Agents[a]
		k, _ = NewCodec[wide](to, 0).Pack(other)
		if got := m.Get(&k); got != 3 {
			t.Fatalf("the result for the same state of the agent is %d", got)
		}
		if f := to.Agents[a]; f.Max > 0 {
			k[f.Word] ^= 1 << (int(f.Shift) + f.Width() - 1) // the smaller layout can lack this bit
			if got := m.Get(&k); got != 0 {
				t.Fatalf("the result for another state of the agent is %d", got)
			}
		}
	})
}

func TestFindAll(t *testing.T) {
	for _, states := range []uint64{1, 5, 20_000} { // a small set has empty partitions
		s, keys := New[[2]uint64](), Keys{Width: 2}
		for i := range 2*states + 300 {
			keys.Append(Key{i, i % 3})
			if i%2 == 0 && i < 2*states {
				s.Add(Key{i, i % 3})
			}
		}
		numbers := s.Number()
		for i, got := range numbers.FindAll(keys, nil) {
			isInSet := i%2 == 0 && uint64(i) < 2*states
			if isInSet != (got != NotFound) || isInSet && !slices.Equal(numbers.At(got), keys.At(i)) {
				t.Fatalf("among %d states, %v has the number %d", states, keys.At(i), got)
			}
		}
	}
}
