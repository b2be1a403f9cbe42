package bfs

import (
	"math"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// A checksum only detects accidents. These functions check the numbers of a checkpoint that the search uses
// as indexes, so that a panic after a resumption is caulk's fault.

// isValid checks the header of a file of this size, after its calls have been repeated.
func (b *base) isValid(h *Header, size int64) bool {
	const century = 100 * 366 * 24 * 60 * 60
	known := isKnown(b.Demand())
	isDepth := func(d int) bool { return d >= 0 && d <= h.Deepest }
	switch {
	case !(h.Seconds >= 0 && h.Seconds < century), h.States < 1, h.States > size:
		return false
	case h.Deepest < 0, int64(h.Deepest) > size, h.InFlight < 0, int64(h.InFlight) > math.MaxInt32:
		return false
	case len(h.Paths) != len(b.Paths), h.Kept != nil && len(h.Kept) != len(b.Paths):
		return false
	}
	for m, width := range h.Copies { //tidy:unordered any is enough
		if int(m) >= len(b.Sys.Messages) || width < 0 || width > 32 {
			return false
		}
	}
	for i, p := range h.Paths {
		if stored := p.Start.Agents != nil; stored && !b.isPath(p) || !stored && !isDepth(h.Properties[i].Depth) {
			return false
		}
	}
	return !slices.ContainsFunc(h.Kept, func(f found) bool { return f.At != nil && !(known(&f.At.At) && b.isPath(f.Path)) })
}

// isPath reports whether a path begins in a start state, and consists of known transitions. It updates
// their numbers for the observer, which change if own moves are computed again; see local.State.Omitted.
func (b *base) isPath(p global.Path) bool {
	if !slices.ContainsFunc(b.Starts, p.Start.Equal) || len(p.Start.Extra) < b.Sys.QueuesAt() {
		return false
	}
	at := p.Start
	for i := range p.Moves {
		m := &p.Moves[i]
		lacksMessage := m.Message != -1 && !slices.Contains(b.Sys.Deliverable(nil, at), uint32(m.Message))
		if m.Agent < 0 || m.Agent >= len(at.Agents) || lacksMessage {
			return false
		}
		known := b.Sys.Agents[m.Agent].States[at.Agents[m.Agent]].Own
		if m.Message != -1 {
			if int(b.Sys.Receivers[m.Message]) != m.Agent {
				return false
			}
			known, _ = b.Sys.Known(at.Agents[m.Agent], uint32(m.Message))
		} else {
			for _, g := range global.EnvironmentOf(b.Sys).GlobalMoves(at, false) {
				known = append(slices.Clip(known), g.Transition)
			}
		}
		j := slices.IndexFunc(known, func(tr local.Transition) bool { return tr.Next == m.Next && reflect.DeepEqual(tr.Effect, m.Effect) })
		if j < 0 {
			return false
		}
		m.Number = known[j].Number
		at = b.Sys.After(at, *m)
	}
	return true
}

// isKnown returns a function that reports whether a state contains only known numbers.
func isKnown(d stateset.Demand) func(f *global.State) bool {
	return func(f *global.State) bool {
		if len(f.Agents) != len(d.Agents) || !slices.IsSorted(f.Net) || len(f.Extra) > len(d.Fixed)+len(d.Extra) {
			return false
		}
		for a, state := range f.Agents {
			if int(state) >= d.Agents[a] {
				return false
			}
		}
		for i, v := range f.Extra {
			if i < len(d.Fixed) && int(v) > d.Fixed[i] || i >= len(d.Fixed) && int(v) >= d.Extra[i-len(d.Fixed)] {
				return false
			}
		}
		return len(f.Net) == 0 || int(f.Net[len(f.Net)-1].Message()) < d.Messages
	}
}
