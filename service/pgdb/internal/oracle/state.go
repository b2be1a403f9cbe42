package oracle

import (
	"slices"

	"github.com/jackc/pgx/v5/pgproto3"
)

// ID identifies a state. It is a hash of 128 bits.
type ID digest

// State is a state of the database. It must not be modified.
type State struct {
	ID       ID
	Sessions []Session // those that have a transaction, a lock or a setting

	committed *dump
	history   *history // the first way that was found
	nested    []string // see picture
	opaque    bool
	overlap   overlap
}

// Session is the state of a connection.
type Session struct {
	Status Status
	Waits  bool // its statement has had to wait for a lock, and has not been resumed

	slot  int    // in the history
	event *Event // its last one
	holdings
	memory
}

// IsVisible reports whether the end of the session's transaction can make a difference to others.
func (s *Session) IsVisible() bool { return s.hasXID || s.excludes }

// IsSerializable reports whether the session has a serializable transaction, which can fail for the locks of others without waiting.
func (s *Session) IsSerializable() bool { return s.serial != 0 }

// Notifies reports whether the commit of the session's transaction can send notifications.
func (s *Session) Notifies() bool { return s.notifies }

// CanResume reports whether a session that waits has been granted its lock.
func (s *Session) CanResume() bool { return len(s.blockers) == 0 }

// IsDeadlocked reports whether a session waits for itself, through others.
func (s *State) IsDeadlocked(index int) bool {
	reached := slices.Clone(s.Sessions[index].blockers)
	for i := 0; i < len(reached); i++ {
		for _, slot := range s.Sessions[s.indexOf(reached[i])].blockers {
			if !slices.Contains(reached, slot) {
				reached = append(reached, slot)
			}
		}
	}
	return slices.Contains(reached, s.Sessions[index].slot)
}

// indexOf returns the index of the session in a slot, or -1.
func (s *State) indexOf(slot int) int {
	return slices.IndexFunc(s.Sessions, func(other Session) bool { return other.slot == slot })
}

// change is a transition that is being computed.
type change struct {
	from     *State
	index    int
	session  Session // before the event
	event    *placed
	analysis *Analysis

	outcome outcome
	picture *picture
	history *history
}

func newChange(from *State, index int, e *Event, a *Analysis) *change {
	c := &change{from: from, index: index, analysis: a}
	if e.Statement.OnlyDescribe {
		c.analysis = &Analysis{}
	}
	isFirst := index == len(from.Sessions)
	if isFirst {
		c.session.Status = Idle
		for from.indexOf(c.session.slot) >= 0 {
			c.session.slot++
		}
	} else {
		c.session = from.Sessions[index]
	}
	c.event = &placed{*e, c.session.slot, isFirst}
	return c
}

// isPredictable reports whether the event only removes a session for which nobody waits. About half of all do.
func (c *change) isPredictable() bool {
	s := c.session
	isAwaited := slices.ContainsFunc(c.from.Sessions, func(other Session) bool { return slices.Contains(other.blockers, s.slot) })
	switch {
	case isAwaited || c.from.opaque || len(c.from.nested) > 0:
		return false
	case c.event.Kind == Close:
		return true
	case c.event.Kind != Run || s.Status == Idle || s.advisory || s.sticky || s.configured || len(c.event.Channels) > 0 || !isPlainEnd(c.analysis.Text):
		return false
	}
	return c.analysis.Verb == Rollback || s.Status == Failed || !s.hasXID && s.serial == 0
}

func isPlainEnd(text string) bool {
	return slices.Contains([]string{"commit", "COMMIT", "rollback", "ROLLBACK"}, text)
}

// predict does without the server. The answer is checked whenever the history is repeated.
func (c *change) predict() {
	out := outcome{status: Idle}
	if c.event.Kind == Run {
		out.Tag = "ROLLBACK"
		if c.analysis.Verb == Commit && c.session.Status != Failed {
			out.Tag = "COMMIT"
		}
		wire, _ := (&pgproto3.NoData{}).Encode(nil)
		wire, _ = (&pgproto3.CommandComplete{CommandTag: []byte(out.Tag)}).Encode(wire)
		out.Wire = string(wire)
	}
	c.assume(out, holdings{})
}

// assume completes a change that affects only the holdings of its own session.
func (c *change) assume(out outcome, own holdings) {
	c.outcome = out
	c.picture = &picture{committed: c.from.committed, nested: c.from.nested}
	for _, s := range c.from.Sessions {
		c.picture.sessions[s.slot] = s.holdings
	}
	c.picture.sessions[c.session.slot] = own
	c.extendHistory()
}

// extendHistory sets the history, once the outcome and the picture are known.
func (c *change) extendHistory() {
	before, out := c.from.history, &c.outcome
	c.history = &history{
		base: before.base, before: before, event: c.event, answer: out.digest(), changed: union(before.changed, c.changed()), written: before.written,
		// A transaction gets an ID with its first write, and has it until it ends or fails.
		isClean: c.event.Kind == Run && !out.waits && out.status == InTransaction && !c.picture.sessions[c.session.slot].hasXID,
	}
	if !c.history.isClean {
		c.history.written = union(before.written, out.writes)
	}
}

// changed returns the tables whose committed rows the event can have changed. The outcome has those of deferred triggers.
func (c *change) changed() []int {
	if c.outcome.Tag != "COMMIT" || !c.session.hasXID {
		return nil
	}
	return union(c.session.touched, c.outcome.writes)
}

// result returns the next state, and the earlier index of each of its sessions.
func (c *change) result(merges bool) (*State, []int) {
	p := c.picture
	to := &State{committed: p.committed, history: c.history, nested: p.nested, opaque: p.opaque}
	actor := Session{c.outcome.status, c.outcome.waits, c.session.slot, &c.event.Event, p.sessions[c.session.slot], c.remember()}
	to.overlap = c.from.overlap.after(c, &actor)

	for i, s := range c.from.Sessions {
		if i != c.index {
			s.holdings = p.sessions[s.slot]
			s.notice(c)
			to.Sessions = append(to.Sessions, s)
		}
	}
	if c.event.Kind != Close && (actor.Status != Idle || actor.advisory || actor.sticky) {
		to.Sessions = append(to.Sessions, actor)
	}
	if merges && !to.opaque {
		to.nameByContent()
	} else {
		to.ID = ID(transitionKey(c.from, c.index, &c.event.Event))
	}

	origins := make([]int, len(to.Sessions))
	for i, s := range to.Sessions {
		origins[i] = c.index
		if s.slot != actor.slot {
			origins[i] = c.from.indexOf(s.slot)
		}
	}
	return to, origins
}
