package reduce

import (
	"cmp"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/local"
)

// An ignored message has come either too late or too early. An early one, such as the entry after a gap in a log, seems
// to be dead until the search has found the states in which the gap is closed. Removing it costs a new search.
//
// So Sift removes a message at once only if it looks late: a state on the way here reacts to it. Any other
// must have been ignored here for some levels, in which the search finds what the next moves make of it. These are only
// guesses about when to try; markDead still checks all known later states.

// Patience is the number of levels for which a message that does not look late is kept.
const Patience = 6

// sift looks for dead messages among those that were received and ignored: the late ones, and those that were received
// when the table had fewer than so many results.
func (d *Dead) sift(before int) {
	for _, m := range d.received {
		moves, _ := d.table.Known(m.state, d.number(m))
		if slices.ContainsFunc(moves, func(tr local.Transition) bool { return !tr.IsIdle(m.state) }) {
			d.noteReaction(m)
		} else {
			d.watch(m)
			d.suspects = append(d.suspects, m)
		}
	}
	d.received = d.received[:0]

	var due []message
	d.suspects = slices.DeleteFunc(d.suspects, func(m message) bool {
		at := d.at(m.place)
		if at.dead.Has(m.rank) || at.wanted.Has(m.rank) {
			return true
		}
		isDue := d.looksLate(m) || local.KnownSince(d.table, m.agent, m.state, d.number(m)) < before
		if isDue {
			due = append(due, m)
		}
		return isDue
	})
	slices.SortFunc(due, func(m, n message) int { // see markAllDead
		return cmp.Or(d.compare(m.place, n.place), d.table.CompareMessages(d.number(m), d.number(n)))
	})
	for _, m := range due {
		d.markDead(m.place, m.rank)
	}
}

// HasSuspects reports whether a later Sift can find dead messages without new local transitions.
func (d *Dead) HasSuspects() bool { return len(d.suspects) > 0 }

// number returns the number of a message in the table.
func (d *Dead) number(m message) uint32 { return d.table.Agents[m.agent].Messages[m.rank] }
