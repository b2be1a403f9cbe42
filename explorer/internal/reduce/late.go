package reduce

// An ignored message looks late if the receiver has reacted to it in an earlier state. So each state has the set of the messages
// that were heeded before it. An agent that goes through n states, with a new message for each, would need n² bits for that.
// Therefore these sets contain only the messages that some state has ignored, which are called watched.

// watchList describes the messages to one agent.
type watchList struct {
	messages []watchedMessage // by rank
	count    int              // of those that are watched
}

type watchedMessage struct {
	isWatched bool
	index     int      // in the sets of heeded messages
	reactors  []uint32 // until it is watched, the states that react to it
}

func (l *watchList) at(rank int) *watchedMessage {
	for len(l.messages) <= rank {
		l.messages = append(l.messages, watchedMessage{})
	}
	return &l.messages[rank]
}

// noteReaction records that an agent reacts to a message in a state.
func (d *Dead) noteReaction(m message) {
	w := d.watched[m.agent].at(m.rank)
	if !w.isWatched {
		w.reactors = append(w.reactors, m.state)
		return
	}
	d.spread(m.place, func(at *state) bool { return at.heeded.add(w.index) })
}

// watch makes looksLate available for a message, in all states.
func (d *Dead) watch(m message) {
	list := &d.watched[m.agent]
	w := list.at(m.rank)
	if w.isWatched {
		return
	}
	reactors := w.reactors
	*w = watchedMessage{isWatched: true, index: list.count}
	list.count++
	for _, m.state = range reactors {
		d.noteReaction(m)
	}
}

// looksLate reports whether a state on the way to this one reacts to a watched message.
func (d *Dead) looksLate(m message) bool {
	return d.at(m.place).heeded.Has(d.watched[m.agent].at(m.rank).index)
}

// markHeeded adds messages to those that are heeded in a state, and in all states reachable from it.
func (d *Dead) markHeeded(p place, messages Set) {
	d.spread(p, func(at *state) bool { return at.heeded.addAll(messages) })
}

// spread calls change for a state and, if that reports a change, spreads to its successors.
func (d *Dead) spread(p place, change func(*state) bool) {
	for todo := []uint32{p.state}; len(todo) > 0; {
		p.state = todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if at := d.at(p); change(at) {
			todo = append(todo, at.next...)
		}
	}
}
