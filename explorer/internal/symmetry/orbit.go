package symmetry

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// Images calls visit for images of a state or, if next is not nil, of the move from f to next, until it returns
// false. Every image agrees with one of them in the given parts of the two states; nil means the whole state. The
// parts must come from Widen. The images are valid until the next call of a method, and visit must call none but Skip.
func (p *Permuter) Images(f, next *global.State, before, after *global.Reads, visit func(f, next *global.State) (more bool)) {
	p.load(f, next)
	f = p.states[0]
	p.split(f, before)
	if next != nil {
		next = p.states[1]
		p.split(next, after)
	}
	p.permute(0, nil, func() bool {
		for _, state := range p.states {
			slices.Sort(state.Net)
		}
		return visit(f, next)
	})
}

// Skip lets Images leave out images that agree with the current one in what was read of its states.
func (p *Permuter) Skip(reads ...global.Reads) {
	p.horizon = 0
	for i, f := range p.states {
		if reads[i].Network || reads[i].Observer || reads[i].Cuts {
			p.horizon = len(p.order)
		}
		for a, isRead := range reads[i].Agents {
			if isRead {
				p.horizon = max(p.horizon, p.horizonOf(item{a, f.Agents[a]}))
			}
		}
	}
}

// horizonOf returns the first position from which the order of the agents does not matter for an item.
func (p *Permuter) horizonOf(it item) (horizon int) {
	for _, r := range p.domains[it.domain].roles[it.number] {
		horizon = max(horizon, p.position[r.agent]+1)
	}
	return horizon
}

// load prepares the permutation of copies of one or two states, within whole classes.
func (p *Permuter) load(f, other *global.State) {
	p.states = p.states[:0]
	for i, state := range [...]*global.State{f, other} {
		if state != nil {
			copyState(&p.images[i], state)
			p.states = append(p.states, &p.images[i])
		}
	}
	copy(p.blockEnd, p.classEnd)
	p.begin()
}

// Widen adds to some parts of a state what was read, and with an agent its whole class. So the parts of an image
// depend only on the same parts of the state. It reports whether anything was added.
func (g *Group) Widen(parts *global.Reads, read global.Reads) (added bool) {
	added = read.Observer && !parts.Observer || read.Network && !parts.Network || read.Cuts && !parts.Cuts
	parts.Observer, parts.Network, parts.Cuts = parts.Observer || read.Observer, parts.Network || read.Network, parts.Cuts || read.Cuts
	parts.Copies = parts.Copies || read.Copies // adds no images: those of the network are told apart by their copies, too
	for a, isRead := range read.Agents {
		if !isRead || parts.Agents[a] {
			continue
		}
		parts.Agents[a], added = true, true
		if c := g.classOf[a]; c >= 0 {
			for _, id := range g.Classes[c] {
				parts.Agents[id-1] = true
			}
		}
	}
	return added
}

// IsNear reports whether an image of f can differ from another state in the local state of only one agent.
func (g *Group) IsNear(f, to *global.State) bool {
	difference := g.shapeOf(f) - g.shapeOf(to)
	for a, state := range f.Agents {
		for b, other := range to.Agents {
			if g.domains[a].shapes[state]-g.domains[b].shapes[other] == difference {
				return true
			}
		}
	}
	return false
}

// shapeOf returns a hash of the local states that is the same in all images.
func (g *Group) shapeOf(f *global.State) (sum uint64) {
	for a, state := range f.Agents {
		sum += g.domains[a].shapes[state]
	}
	return sum
}

// Match looks for a permutation after which fits is true of next, and returns the image of f under it. fits must
// imply that the state equals to or, unless exact is set, that it has the same local states and at least the same
// messages in its Net. next can be the successor of a state that was never expanded; if it has new numbers, nothing is found.
func (p *Permuter) Match(f, next, to *global.State, exact bool, fits func(next global.State) bool) (image global.State, found bool) {
	if !p.canExchange(next) || p.shapeOf(next) != p.shapeOf(to) {
		return image, false
	}
	p.sign(p.signatures, next, exact)
	p.sign(p.wanted, to, exact)
	var sum uint64
	for _, a := range p.order {
		sum += mix(p.signatures[a], 0) - mix(p.wanted[a], 0)
	}
	if sum != 0 {
		return image, false
	}
	p.load(next, f)
	next, f = p.states[0], p.states[1]
	p.split(next, nil)
	admits := func(position int) bool {
		a := p.order[position]
		return p.signatures[a] == p.wanted[a] && !slices.ContainsFunc(to.Net, func(c stateset.Copies) bool {
			isSame := func(d stateset.Copies) bool { return d.Message() == c.Message() }
			return p.horizonOf(p.message(c.Message())) <= position+1 && !slices.ContainsFunc(next.Net, isSame)
		})
	}
	exhausted := p.permute(0, admits, func() bool {
		slices.Sort(next.Net)
		return !fits(*next)
	})
	slices.Sort(f.Net)
	return f.Clone(), !exhausted
}
