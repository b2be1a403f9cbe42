package symmetry

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
)

// Permuter computes images of states. Each goroutine needs its own. The states must consist of numbers that
// CheckStarts or a complete call of Check has seen.
type Permuter struct {
	*Group

	// A *position* is an index in order, which lists the interchangeable agents class by class. Agents are
	// exchanged within *blocks* of adjacent positions. Those with the same *colour* are alike: exchanging them
	// changes nothing that matters, so only one of their orders is tried.
	order    []int
	position []int // by agent, if it is in order
	classEnd []int // by position: the end of its class
	blockEnd []int // by position
	colours  []int // by position
	horizon  int   // permute tries no further order of the positions from here on

	states     []*global.State // the states that are permuted together
	signatures []uint64        // by agent

	// Buffers.
	wanted   []uint64 // by agent
	previous []int    // by position
	copies   []int32  // by message; 0 between uses
	extra    []uint32
	least    global.State
	images   [2]global.State
}

// NewPermuter returns a new Permuter.
func (g *Group) NewPermuter() *Permuter {
	p := &Permuter{Group: g, signatures: make([]uint64, len(g.classOf)), wanted: make([]uint64, len(g.classOf))}
	for _, class := range g.Classes {
		end := len(p.order) + len(class)
		for _, id := range class {
			p.order, p.classEnd = append(p.order, int(id-1)), append(p.classEnd, end)
		}
	}
	p.position = make([]int, len(g.classOf))
	for i, a := range p.order {
		p.position[a] = i
	}
	p.blockEnd, p.colours, p.previous = make([]int, len(p.order)), make([]int, len(p.order)), make([]int, len(p.order))
	return p
}

// mostTried limits the orders that Represent tries. Beyond it, an orbit can have several representatives, which
// costs states, but no verdict.
const mostTried = 720

// Represent replaces a state by its representative. It sorts the agents of each class by their signatures. If that
// leaves a choice, it takes the least state. If it returns false, the state is unchanged. Otherwise its messages can
// be in any order.
func (p *Permuter) Represent(f *global.State) (changed bool) {
	p.states = append(p.states[:0], f)
	p.sign(p.signatures, f, true)
	changed = p.sort()
	if !p.findTies() {
		return changed
	}
	p.begin()
	p.split(f, nil)
	if n := p.arrangements(); n == 1 || n > mostTried {
		return changed
	}
	p.takeLeast(f)
	return true
}

func (p *Permuter) signature(position int) uint64 { return p.signatures[p.order[position]] }

// sort sorts the agents of each class by their signatures.
func (p *Permuter) sort() (changed bool) {
	for i := range p.order {
		least := i
		for j := p.classEnd[i] - 1; j > i; j-- { // the last one, so that one exchange moves an agent past many equal ones
			if p.signature(j) < p.signature(least) {
				least = j
			}
		}
		p.swap(i, least)
		changed = changed || least != i
	}
	return changed
}

// findTies makes a block of sorted agents with equal signatures. It reports whether there are any.
func (p *Permuter) findTies() (tied bool) {
	for i := len(p.order) - 1; i >= 0; i-- {
		p.blockEnd[i] = i + 1
		if i+1 < p.classEnd[i] && p.signature(i) == p.signature(i+1) {
			p.blockEnd[i], tied = p.blockEnd[i+1], true
		}
	}
	return tied
}

func (p *Permuter) takeLeast(f *global.State) {
	copyState(&p.least, f)
	p.permute(0, nil, func() bool {
		if p.sys.Compare(*f, p.least) < 0 {
			copyState(&p.least, f)
		}
		return true
	})
	copyState(f, &p.least)
}

func copyState(to, from *global.State) {
	to.Agents = append(to.Agents[:0], from.Agents...)
	to.Net = append(to.Net[:0], from.Net...)
	to.Extra = append(to.Extra[:0], from.Extra...)
}

// swap exchanges the agents at two positions, in all states.
func (p *Permuter) swap(i, j int) {
	if i == j {
		return
	}
	a, b := p.order[i], p.order[j]
	for _, f := range p.states {
		p.exchange(f, p.exchangeOf[a][b])
	}
	p.colours[i], p.colours[j] = p.colours[j], p.colours[i]
	p.signatures[a], p.signatures[b] = p.signatures[b], p.signatures[a]
}

// begin gives each block one colour: its first position.
func (p *Permuter) begin() {
	p.horizon = len(p.order)
	for i := range p.order {
		p.colours[i] = i
		if i > 0 && p.blockEnd[i] == p.blockEnd[i-1] {
			p.colours[i] = p.colours[i-1]
		}
	}
}

// split gives different colours to agents whose exchange changes some parts of a state.
func (p *Permuter) split(f *global.State, parts *global.Reads) {
	if missing := len(p.sys.Messages) - len(p.copies); missing > 0 {
		p.copies = append(p.copies, make([]int32, missing)...)
	}
	for _, c := range f.Net {
		p.copies[c.Message()] = int32(c.Count())
	}
	copy(p.previous, p.colours)
	for i, a := range p.order {
		p.colours[i] = i
		for j := p.previous[i]; j < i; j++ {
			if p.colours[j] == j && p.previous[j] == p.previous[i] && p.isFixed(f, p.exchangeOf[p.order[j]][a], parts) {
				p.colours[i] = j
				break
			}
		}
	}
	for _, c := range f.Net {
		p.copies[c.Message()] = 0
	}
}

// arrangements returns the number of orders that permute tries, or a number above mostTried.
func (p *Permuter) arrangements() int {
	n, first := 1, 0
	for i, colour := range p.colours {
		same := 0
		for _, other := range p.colours[first : i+1] {
			if other == colour {
				same++
			}
		}
		n = n * (i + 1 - first) / same
		if n > mostTried {
			break
		}
		if p.blockEnd[i] == i+1 {
			first = i + 1
		}
	}
	return n
}

// permute puts the colours of each block, from a position on, in every order, and calls visit for each. If admits is
// not nil, it decides whether to go on with the agent that has been put at a position. If visit returns false, so
// does permute, and the states stay as they are. Otherwise they are restored.
func (p *Permuter) permute(i int, admits func(position int) bool, visit func() (more bool)) (more bool) {
	if i == len(p.order) {
		p.horizon = i
		return visit()
	}
	for j := i; j < p.blockEnd[i]; j++ {
		if slices.Contains(p.colours[i:j], p.colours[j]) {
			continue
		}
		p.swap(i, j)
		if (admits == nil || admits(i)) && !p.permute(i+1, admits, visit) {
			return false
		}
		p.swap(i, j)
		if i >= p.horizon {
			break
		}
	}
	return true
}
