package hunt

import (
	"math/rand/v2"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

// novelty searches best first, and prefers the states that are most unlike all earlier ones. Most states of a large system
// only combine what its agents have done before, so this gets deep into what each of them can do. It is the search by width
// of Lipovetzky and Geffner, "Width and Serialization of Classical Planning Problems", ECAI 2012.
//
// It compares states by their hashes. A collision only leaves out a state.
type novelty struct {
	*hunter
	rng    *rand.Rand
	seen   map[uint64]struct{} // states, and the features of widthOf
	queues [widths][]frontier  // the states to expand, by their widths

	next position // a buffer
	last trail    // of next
}

// frontier is a state that is not yet expanded. Most never are, so only the move to it is stored.
type frontier struct {
	from *position
	move global.Move // without an Effect for a start
}

// The width of a new state is the smallest part of it that is new.
const (
	oneAgent = iota
	twoAgents
	allAgents
	network // or budgets, or timers
	widths
)

const (
	expansionsInRound = 64
	mostSeen          = 1 << 22
)

func newNovelty(h *hunter) *novelty {
	return &novelty{hunter: h, rng: rand.New(rand.NewPCG(h.Seed, 1))}
}

func (n *novelty) round() error {
	for range expansionsInRound {
		width := slices.IndexFunc(n.queues[:], func(q []frontier) bool { return len(q) > 0 })
		if width < 0 || len(n.seen) > mostSeen {
			n.startOver()
			return nil
		}
		if err := n.expand(n.take(width)); err != nil {
			return err
		}
	}
	return nil
}

func (n *novelty) startOver() {
	n.seen, n.queues = map[uint64]struct{}{}, [widths][]frontier{}
	for i := range n.starts {
		p := n.start(i)
		n.Charge(search.Move, 1)
		isOpen := n.visit(p)
		if isOpen {
			n.queues[oneAgent] = append(n.queues[oneAgent], frontier{from: p})
		}
	}
}

// take removes a random state from a queue.
func (n *novelty) take(width int) *position {
	q := n.queues[width]
	i := n.rng.IntN(len(q))
	f := q[i]
	q[i] = q[len(q)-1]
	n.queues[width] = q[:len(q)-1]
	if f.move.Effect == nil {
		return f.from
	}
	return &position{n.Sys.After(f.from.State, f.move), f.from.trail.then(f.move)}
}

func (n *novelty) expand(p *position) error {
	moves, _, err := n.movesAt(p)
	if err != nil {
		return err
	}
	if isEnd(moves) {
		n.judgeEnd(p)
	}
	next := &n.next
	next.trail = &n.last
	for _, m := range moves {
		next.Set(p.State)
		n.Sys.Make(&next.State, m)
		n.last = trail{p.trail, m, p.trail.start, p.trail.length + 1}
		n.judgeMove(&p.State, next)
		isNew := n.see(hashOf(&next.State))
		if !isNew {
			continue
		}
		isOpen := n.visit(next)
		if isOpen {
			width := n.widthOf(&next.State, &p.State)
			n.queues[width] = append(n.queues[width], frontier{p, m})
		}
	}
	return n.poll()
}

// widthOf returns the width of a new state, and records its features: the local states of each agent, of each pair, and of
// all. Those that it shares with the state before it are known.
func (n *novelty) widthOf(f, before *global.State) int {
	width := n.widthIfNew(allAgents, mixAll(allAgents, f.Agents))
	if width == network {
		return network
	}
	featureOf := func(a int) uint64 { return mix(mix(oneAgent, uint64(a)), uint64(f.Agents[a])) }
	for a := range f.Agents {
		if f.Agents[a] == before.Agents[a] {
			continue
		}
		for b := range f.Agents {
			if b != a {
				width = min(width, n.widthIfNew(twoAgents, featureOf(a)+featureOf(b)))
			}
		}
		width = min(width, n.widthIfNew(oneAgent, featureOf(a)))
	}
	return width
}

// widthIfNew records a feature. It returns the feature's width if it is new, and otherwise the greatest width.
func (n *novelty) widthIfNew(width int, feature uint64) int {
	isNew := n.see(feature)
	if isNew {
		return width
	}
	return network
}

// see records the hash of a state or a feature.
func (n *novelty) see(hash uint64) (isNew bool) {
	n.Charge(search.Lookup, 1)
	before := len(n.seen)
	n.seen[hash] = struct{}{}
	return len(n.seen) > before
}
