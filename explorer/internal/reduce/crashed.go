package reduce

import "github.com/caulk-go/caulk/explorer/internal/local"

// marked describes for how many states of an agent, and messages to it, markGone has done its work.
type marked struct {
	states, messages int
	gone             []uint32 // the states for which IsGone is true
}

// IsGone reports whether all messages to an agent in a state are dead, also those that are not known yet. This is no
// guess, so it never turns out to be wrong.
func (d *Dead) IsGone(agent int, s uint32) bool {
	return d.table.Agents[agent].States[s].Crashed && !d.isFrozen && !local.SeesFaults(d.table, agent)
}

// markGone marks the messages to crashed agents as dead. That depends on no order, so it can happen within a level.
func (d *Dead) markGone() {
	d.grow()
	for a := range d.marked {
		m, known := &d.marked[a], &d.table.Agents[a]
		mark := func(s uint32, from int) {
			d.at(place{a, s}).dead.addRange(from, len(known.Messages))
			d.changed[place{a, s}] = true
		}
		for i := 0; m.messages < len(known.Messages) && i < len(m.gone); i++ {
			mark(m.gone[i], m.messages)
		}
		for s := uint32(m.states); int(s) < len(known.States); s++ {
			if d.IsGone(a, s) {
				m.gone = append(m.gone, s)
				mark(s, 0)
			}
		}
		m.states, m.messages = len(known.States), len(known.Messages)
	}
}
