package local

// pairs maps pairs of numbers to numbers. The search reads it for most moves, and a Go map takes three
// times as long. Its zero value is empty.
type pairs struct {
	entries []pair // open addressing, linear probing; at most half of them are used
	used    int
}

type pair struct {
	x, y  uint32
	value uint32 // plus 1; 0 if the entry is free
}

func (p *pairs) get(x, y uint32) (value uint32, found bool) {
	if p.used == 0 {
		return 0, false
	}
	e := p.find(x, y)
	return e.value - 1, e.value != 0
}

// find returns the entry of a pair, or the free entry for it.
func (p *pairs) find(x, y uint32) *pair {
	for i := (uint64(x)*0x9e3779b97f4a7c15 + uint64(y)*0xd6e8feb86659fd93) >> 32; ; i++ {
		if e := &p.entries[i&uint64(len(p.entries)-1)]; e.x == x && e.y == y || e.value == 0 {
			return e
		}
	}
}

// add adds a pair that is not in the map.
func (p *pairs) add(x, y, value uint32) {
	if p.used++; 2*p.used > len(p.entries) {
		old := p.entries
		p.entries = make([]pair, max(64, 2*len(old)))
		for _, e := range old {
			if e.value != 0 {
				*p.find(e.x, e.y) = e
			}
		}
	}
	*p.find(x, y) = pair{x, y, value + 1}
}
