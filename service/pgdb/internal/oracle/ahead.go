package oracle

// Most of the server's work is to restore a state, because a search asks for transitions breadth first. So after each
// one, the oracle goes on from where the server is, with events that the search is likely to ask for later. A wrong
// guess only costs time.

// ahead predicts the events of sessions.
type ahead struct {
	next map[digest]*Event // by the position of a session; nil if several statements have followed it
	last *State            // after the last transition, with the history that has led there this time
}

// position is what a session has done, without what it has seen of others.
func (s *Session) position() digest { return digestOf(int(s.Status), s.trace, s.marks) }

func (a *ahead) learn(from *State, index int, e *Event) {
	if e.Kind != Run || index == len(from.Sessions) {
		return
	}
	if a.next == nil {
		a.next = map[digest]*Event{}
	}
	position := from.Sessions[index].position()
	if known, ok := a.next[position]; !ok {
		a.next[position] = e
	} else if known != nil && known.digest() != e.digest() {
		a.next[position] = nil
	}
}

// guess returns the next event of a session, or nil.
func (a *ahead) guess(s *Session) *Event {
	if !s.Waits {
		e := a.next[s.position()]
		if e == nil || e.Statement.SQL == s.event.Statement.SQL { // a read leaves the position as it is
			return nil
		}
		return e
	}
	if !s.CanResume() {
		return nil
	}
	return &Event{Kind: Resume, Settings: s.event.Settings, Statement: s.event.Statement, Times: s.event.Times,
		Channels: s.event.Channels, Sequences: s.event.Sequences}
}

// lookAhead adds transitions as long as the server needs no restore for them.
func (o *Oracle) lookAhead() {
	const maxSteps = 20
	for range maxSteps {
		from := o.ahead.last
		index, e := o.unknownEvent(from)
		if e == nil || from.history != o.live {
			return
		}
		if _, err := o.step(from, index, e); err != nil {
			return // if the search gets there, it will hear of it
		}
	}
}

func (o *Oracle) unknownEvent(from *State) (index int, e *Event) {
	for i := range from.Sessions {
		e := o.ahead.guess(&from.Sessions[i])
		if e != nil && (e.Times == Times{} || e.Times == FixedTimes) && o.transitions[transitionKey(from, i, e)] == nil {
			return i, e
		}
	}
	return 0, nil
}
