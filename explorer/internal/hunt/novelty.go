package hunt

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// novelty remembers which pairs of parts have been together in a state. The parts are the state of
// each agent, of the observer and of the environment, and each message that can be delivered. Two
// messages are no pair. States of agents and messages count as one part if they differ only in IDs,
// because most protocols treat their agents alike. The observer and the environment keep their IDs.
//
// The pairs are bits in a table of hashes. A collision makes Width skip a state, which it may.
type novelty struct {
	*hunter
	renamer call.Renamer
	codes   []string // by agent, its type of state and its actions; agents with other code share no part
	pairs   []uint64

	// Parts are numbered as they are met. A hash of their encodings would depend on the import paths
	// of their types.
	parts      map[string]part // by encoding, without IDs
	partBytes  int64
	ofLocals   [][]part // by agent and local state; 0 until it is needed
	ofMessages []part   // likewise, by message

	from   *global.State // the state whose successors are judged
	before []uint32      // the messages that can be delivered there

	// Buffers.
	after      []uint32
	fresh, old []part
	encoding   []byte
}

// part is a hash that identifies a part of a state.
type part uint64

const pairBits = 23

func newNovelty(h *hunter) *novelty {
	n := &novelty{
		hunter: h, renamer: call.RenamerOf(h.Sys.Caller), pairs: make([]uint64, 1<<pairBits/64),
		parts: map[string]part{}, ofLocals: make([][]part, len(h.Sys.Agents)),
	}
	for _, node := range h.Sys.Model.Agents {
		code := node.StateType().String()
		for _, a := range node.Actions() {
			code += " " + a.Name
		}
		n.codes = append(n.codes, code+"\n")
	}
	return n
}

func (n *novelty) bytes() int64 { return 8*int64(len(n.pairs)) + n.partBytes }

func (n *novelty) forget() {
	n.Charge(search.Number, len(n.pairs)/16)
	clear(n.pairs)
}

// leave begins with the successors of a state.
func (n *novelty) leave(f *global.State) {
	n.from = f
	n.before = n.Sys.Deliverable(n.before, *f)
}

// isNovel notes the pairs of a successor, and reports whether one is new. It skips the pairs that
// the state before it has, too.
func (n *novelty) isNovel(f *global.State) (isNovel bool) {
	n.split(f)
	lookups := 0
	note := func(x part, others []part) {
		lookups += len(others)
		for _, y := range others {
			isNovel = n.note(x, y) || isNovel
		}
	}
	for i, x := range n.fresh {
		note(x, n.fresh[i:])
		note(x, n.old)
	}
	n.after = n.Sys.Deliverable(n.after, *f)
	for _, m := range n.after {
		x := n.ofMessage(m)
		note(x, n.fresh)
		if !slices.Contains(n.before, m) {
			note(x, n.old)
		}
	}
	n.Charge(search.Draw, lookups+len(f.Agents))
	return isNovel
}

// note adds a pair, and reports whether it is new.
func (n *novelty) note(x, y part) (isNew bool) {
	at := mix(0, uint64(x+y)) >> (64 - pairBits)
	word, bit := &n.pairs[at/64], uint64(1)<<(at%64)
	isNew = *word&bit == 0
	*word |= bit
	return isNew
}

// split lists the parts of a successor that are no messages: in fresh if the move has changed them,
// and otherwise in old.
func (n *novelty) split(f *global.State) {
	n.fresh, n.old = n.fresh[:0], n.old[:0]
	add := func(p part, hasChanged bool) {
		if hasChanged {
			n.fresh = append(n.fresh, p)
		} else {
			n.old = append(n.old, p)
		}
	}
	for a, state := range f.Agents {
		add(n.ofLocal(a, state), state != n.from.Agents[a])
	}
	if at, end := len(n.Sys.Budgets), n.Sys.Fixed; at < end { // cuts, countdowns and notices
		add(part(mixAll(1, f.Extra[at:end])), !slices.Equal(f.Extra[at:end], n.from.Extra[at:end]))
	}
	if at := n.Sys.ObserverAt(); n.Sys.Observer != nil {
		add(part(mixAll(2, []uint32{f.Component(at)})), f.Component(at) != n.from.Component(at))
	}
}

func (n *novelty) ofLocal(agent int, state uint32) part {
	known := slot(&n.ofLocals[agent], state)
	if *known != 0 {
		return *known
	}
	id := model.ID(agent + 1)
	n.encoding = append(n.encoding[:0], n.codes[agent]...)
	if call.GetsCopies(n.Sys.Model.Node(id)) {
		n.encoding, _ = n.renamer.Local(n.encoding, id, n.Sys.Agents[agent].States[state].Bytes, anyAgent)
	} else { // the state of a library is not a plain value
		n.encoding = fmt.Append(n.encoding, id, state)
	}
	*known = n.partOf(n.encoding)
	return *known
}

func (n *novelty) ofMessage(message uint32) part {
	known := slot(&n.ofMessages, message)
	if *known == 0 {
		n.encoding, _ = n.renamer.Body(append(n.encoding[:0], 0), n.Sys.Messages[message].Body, anyAgent)
		*known = n.partOf(n.encoding)
	}
	return *known
}

// anyAgent replaces each ID by the same one, and keeps the ID 0, which stands for nobody.
func anyAgent(id model.ID) model.ID { return min(id, 1) }

func (n *novelty) partOf(encoding []byte) part {
	n.Charge(search.Draw, len(encoding))
	p, isKnown := n.parts[string(encoding)]
	if !isKnown {
		const ofEntry = 64
		p = part(mix(0, uint64(len(n.parts))))
		n.parts[string(encoding)] = p
		n.partBytes += int64(len(encoding) + ofEntry)
	}
	return p
}

// slot returns the place of an index in a list, which it extends if necessary.
func slot(list *[]part, index uint32) *part {
	if missing := int(index) + 1 - len(*list); missing > 0 {
		*list = append(*list, make([]part, missing)...)
	}
	return &(*list)[index]
}
