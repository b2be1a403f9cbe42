package symmetry

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
)

// This file contains what has to know the parts of a state. Where a function takes the parts to consider as
// global.Reads, nil means the whole state.

// imageOf returns the image of a complete item.
func (d *domain) imageOf(number uint32, e, exchanges int) uint32 {
	return d.images[int(number)*exchanges+e]
}

// canExchange reports whether all items of a state are complete.
func (g *tables) canExchange(f *global.State) bool {
	can := true
	check := func(domain int, number uint32) {
		can = can && domain < len(g.domains) && int(number) < len(g.domains[domain].stages) && g.domains[domain].stages[number] == isComplete
	}
	for a, state := range f.Agents {
		check(a, state)
	}
	for _, c := range f.Net {
		check(g.messages(), c.Message())
	}
	if g.sys.Observer != nil {
		check(g.observer(), f.Component(g.sys.ObserverAt()))
	}
	for q, content := range g.contents(f) {
		if content != 0 {
			check(g.queues()+q, content)
		}
	}
	return can
}

// exchange replaces a state by its image. It does not sort the messages.
func (p *Permuter) exchange(f *global.State, e int) {
	n, two := len(p.exchanges), p.exchanges[e]
	for a, state := range f.Agents {
		f.Agents[a] = p.domains[a].imageOf(state, e, n)
	}
	f.Agents[two.a], f.Agents[two.b] = f.Agents[two.b], f.Agents[two.a]
	messages := &p.domains[p.messages()]
	for i, c := range f.Net {
		f.Net[i] = c.With(messages.imageOf(c.Message(), e, n))
	}
	if len(p.sys.Queues) > 0 || p.sys.Env != nil || p.sys.Observer != nil {
		f.Extra = append(f.Extra[:0], p.extraImage(f, e)...)
	}
}

// extraImage returns the image of the extra components, which is valid until the next call.
func (p *Permuter) extraImage(f *global.State, e int) []uint32 {
	n, two, sys := len(p.exchanges), p.exchanges[e], p.sys
	extra := p.extra[:0]
	for i := range sys.QueuesAt() {
		extra = append(extra, f.Component(i))
	}
	if sys.Env != nil {
		slots := extra[len(sys.Budgets):]
		cuts := slots[:sys.Env.Overlap()]
		for i, c := range cuts {
			cuts[i] = p.cuts.imageOf(c, e, n)
		}
		slices.Sort(cuts)
		slices.Reverse(cuts)
		from, to := sys.Env.Countdowns(two.a)
		other, _ := sys.Env.Countdowns(two.b)
		for i := range to - from {
			slots[from+i], slots[other+i] = slots[other+i], slots[from+i]
		}
	}
	if sys.Connections != nil {
		for _, end := range sys.Connections.Ends {
			if end.Slot != local.NoSlot {
				image := sys.Connections.EndOf(two.of(end.Agent), two.of(end.Peer))
				extra[len(sys.Budgets)+image.Slot] = f.Component(len(sys.Budgets) + end.Slot)
			}
		}
	}
	if sys.Observer != nil {
		extra[sys.ObserverAt()] = p.domains[p.observer()].imageOf(extra[sys.ObserverAt()], e, n)
	}
	image := global.State{Extra: extra}
	for q, content := range p.contents(f) {
		if content != 0 {
			d := &p.domains[p.queues()+q]
			image.SetComponent(sys.QueuesAt()+d.moved[e]-p.queues(), d.imageOf(content, e, n))
		}
	}
	p.extra = image.Extra
	return p.extra
}

// contents returns the contents of the first queues; the others are empty.
func (g *tables) contents(f *global.State) []uint32 {
	return f.Extra[min(len(f.Extra), g.sys.QueuesAt()):]
}

// isFixed reports whether an exchange leaves some parts of a state as they are. p.copies must describe its network.
func (p *Permuter) isFixed(f *global.State, e int, parts *global.Reads) bool {
	n, two, sys := len(p.exchanges), p.exchanges[e], p.sys
	for a, state := range f.Agents {
		if p.domains[a].imageOf(state, e, n) != f.Agents[two.of(a)] && (parts == nil || parts.Agents[a]) {
			return false
		}
	}
	if parts == nil || parts.Network {
		messages := &p.domains[p.messages()]
		for _, c := range f.Net {
			if int(p.copies[messages.imageOf(c.Message(), e, n)]) != c.Count() {
				return false
			}
		}
	}
	if len(sys.Queues) == 0 && sys.Env == nil && sys.Observer == nil {
		return true
	}
	image := global.State{Extra: p.extraImage(f, e)}
	for i := range max(len(f.Extra), len(image.Extra)) {
		if f.Component(i) != image.Component(i) && p.includes(parts, i) {
			return false
		}
	}
	return true
}

// includes reports whether some parts include an extra component.
func (g *tables) includes(parts *global.Reads, i int) bool {
	switch sys := g.sys; {
	case parts == nil:
		return true
	case i >= sys.QueuesAt():
		return parts.Network
	case i >= sys.ObserverAt():
		return parts.Observer
	default:
		return parts.Cuts && sys.Env != nil && i < len(sys.Budgets)+sys.Env.Overlap()
	}
}

// sign computes the signature of each interchangeable agent, from the whole state or only from the local states.
// In an image, the signatures are exchanged like the agents.
func (p *Permuter) sign(signatures []uint64, f *global.State, whole bool) {
	clear(signatures)
	add := func(roles []role) {
		for _, r := range roles {
			signatures[r.agent] += r.hash
		}
	}
	for a, state := range f.Agents {
		add(p.domains[a].roles[state])
	}
	if !whole {
		return
	}
	sys, messages := p.sys, p.domains[p.messages()].roles
	for _, c := range f.Net {
		for _, r := range messages[c.Message()] {
			signatures[r.agent] += r.hash * uint64(c.Count())
		}
	}
	if sys.Observer != nil {
		add(p.domains[p.observer()].roles[f.Component(sys.ObserverAt())])
	}
	for q, content := range p.contents(f) {
		if content != 0 {
			add(p.domains[p.queues()+q].roles[content])
		}
	}
	if sys.Env == nil {
		return
	}
	for i := range sys.Env.Overlap() {
		add(p.cuts.roles[f.Component(len(sys.Budgets)+i)])
	}
	for _, a := range p.order {
		from, to := sys.Env.Countdowns(a)
		for i := range to - from {
			signatures[a] += mix(uint64(i), uint64(f.Component(len(sys.Budgets)+from+i))) & otherBits
		}
	}
}
