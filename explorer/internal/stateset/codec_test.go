package stateset

import (
	"math/rand/v2"
	"testing"
)

// Unpack is the inverse of Pack, in layouts of every size, and for messages that the codec learned
// later.
func TestUnpackUndoesPack(t *testing.T) {
	check := map[int]func(t *testing.T, r *rand.Rand, l *Layout, d Demand){
		1: unpackUndoesPack[[1]uint64], 2: unpackUndoesPack[[2]uint64], 3: unpackUndoesPack[[3]uint64],
		4: unpackUndoesPack[[4]uint64], 6: unpackUndoesPack[[6]uint64], 8: unpackUndoesPack[[8]uint64],
		16: unpackUndoesPack[[16]uint64], 32: unpackUndoesPack[[32]uint64], 64: unpackUndoesPack[[64]uint64],
	}
	r := rand.New(rand.NewPCG(9, 10))
	sparse := 0
	for range 500 {
		d := randomDemand(r)
		l, err := NewLayout(d, true)
		if err != nil {
			continue // too wide
		}
		if l.Sparse() {
			sparse++
		}
		check[l.Words](t, r, l, d)
	}
	if sparse < 50 {
		t.Errorf("only %d layouts are sparse", sparse)
	}
}

func unpackUndoesPack[K Words](t *testing.T, r *rand.Rand, l *Layout, d Demand) {
	c := NewCodec[K](l, len(l.Extra))
	more := d
	if more.Messages += r.IntN(1 + d.Messages); l.Fits(more) {
		c.Learn(more.Messages)
		d = more
	}
	scratch := State{Agents: []uint32{1, 2, 3}, Net: Network{CopiesOf(4, 2)}, Extra: []uint32{7}} // contains an old state
	for range 10 {
		s := randomState(r, d)
		k, ok := c.Pack(s)
		if c.Unpack(&k, &scratch); !ok || !scratch.Equal(s) {
			t.Fatalf("packed (ok is %t) and unpacked, %v is %v, with %+v", ok, s, scratch, d)
		}
		if n := CountBits(&k, &c.MessageBits); !l.Sparse() && n != len(s.Net) {
			t.Fatalf("%d bits say that the messages %v are in flight", n, s.Net)
		}
	}
}

// randomState returns a state within the demand.
func randomState(r *rand.Rand, d Demand) (s State) {
	for _, n := range d.Agents {
		s.Agents = append(s.Agents, uint32(r.IntN(n)))
	}
	for _, greatest := range d.Fixed {
		s.Extra = append(s.Extra, uint32(r.IntN(greatest+1)))
	}
	for _, n := range d.Extra {
		s.Extra = append(s.Extra, uint32(r.IntN(n)))
	}
	most := d.InFlight
	if most == 0 {
		most = 3 * d.Messages
	}
	for m := range uint32(d.Messages) {
		copies := 1
		if width := d.Copies[m]; width > 0 {
			copies += r.IntN(1 << width)
		}
		if r.IntN(3) == 0 && s.Net.Total()+copies <= most {
			s.Net = append(s.Net, CopiesOf(m, copies))
		}
	}
	return s
}

// Pack rejects more copies than it can count.
func TestPackRefusesTooManyCopies(t *testing.T) {
	for width := range 9 {
		l, err := NewLayout(Demand{Agents: []int{1}, Messages: 2, Bag: true, Copies: map[uint32]int{1: width}}, true)
		if err != nil {
			t.Fatal(err)
		}
		c := NewCodec[[1]uint64](l, 0)
		for copies := 1; copies <= 1<<width+1; copies++ {
			_, ok := c.Pack(State{Agents: []uint32{0}, Net: Network{CopiesOf(1, copies)}})
			if want := copies <= 1<<width; ok != want {
				t.Errorf("with %d bits for further copies, %d copies are packed: %t", width, copies, ok)
			}
		}
	}
}

// Pack rejects numbers that are too large.
func TestPackRefusesTooGreatNumbers(t *testing.T) {
	d := Demand{Agents: []int{4}, Extra: []int{4}, Messages: 1000, InFlight: 3}
	l, err := NewLayout(d, true)
	if err != nil {
		t.Fatal(err)
	}
	if !l.Sparse() {
		t.Fatal("the layout is not sparse")
	}
	agent, extra, inFlight := uint32(l.Agents[0].Max), uint32(l.Extra[0].Max), len(l.list.lows)
	for _, tt := range []struct {
		state State
		ok    bool
	}{
		{State{Agents: []uint32{agent}, Extra: []uint32{extra}, Net: Network{CopiesOf(0, inFlight)}}, true},
		{State{Agents: []uint32{agent + 1}}, false},
		{State{Agents: []uint32{agent}, Extra: []uint32{extra + 1}}, false},
		{State{Agents: []uint32{agent}, Extra: []uint32{extra, 1}}, false},
		{State{Agents: []uint32{agent}, Extra: []uint32{extra, 0}}, true}, // equal to a missing component
		{State{Agents: []uint32{agent}, Net: Network{CopiesOf(0, inFlight+1)}}, false},
	} {
		if _, ok := NewCodec[[1]uint64](l, 1).Pack(tt.state); ok != tt.ok {
			t.Errorf("%v is packed: %t", tt.state, ok)
		}
	}
}
