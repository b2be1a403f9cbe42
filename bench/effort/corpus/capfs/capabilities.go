package capfs

import "slices"

// A level says what a client may do with a file.
type level int

const (
	none      level = iota
	shared          // cache it
	exclusive       // also buffer writes
)

// A capability is the right of one session to one file. Held exceeds Granted during a revocation.
type capability struct {
	Granted  level
	Held     level
	Sequence int // the number of the last update in this term
}

type operation int

const (
	reading operation = iota + 1
	appending
	truncating
)

// needs returns the level that the caller needs. The server itself executes a truncation.
func (o operation) needs() level {
	switch o {
	case reading:
		return shared
	case appending:
		return exclusive
	}
	return none
}

// tolerates returns the highest level that other sessions may keep.
func (o operation) tolerates() level {
	if o == reading {
		return shared
	}
	return none
}

type (
	request struct {
		Call      int
		Session   sessionID
		File      int
		Operation operation
	}
	truncated struct {
		Call    int
		Session sessionID
	}
	update struct {
		Term         int
		Sequence     int
		Session      sessionID
		File         int
		Level        level
		IsRevocation bool
		Generation   int
		Barrier      int
	}

	// A release says that a client holds at most a level, as of an update.
	release struct {
		Term     int
		Sequence int
		Session  sessionID
		File     int
		Level    level
	}
)

func (s *serverState) onRequest(r request) []message {
	i, isActive := s.findActive(r.Session)
	if !isActive {
		return nil
	}
	if r.Operation == truncating && r.Call <= s.Sessions[i].LastTruncation {
		return send(r.Session.Client, truncated{r.Call, r.Session})
	}
	if !slices.Contains(s.Queues[r.File], r) {
		s.Queues[r.File] = append(s.Queues[r.File], r)
	}
	return nil
}

// onRelease ignores a release that has crossed a later update, because that update renews the capability.
func (a server) onRelease(s *serverState, m release) {
	i, isActive := s.findActive(m.Session)
	isOldTerm := m.Term != s.Term && a.mistake != releaseOfOldTerm
	if !isActive || isOldTerm {
		return
	}
	c := &s.Sessions[i].Caps[m.File]
	if m.Sequence == c.Sequence {
		c.Granted = min(c.Granted, m.Level)
		c.Held = min(c.Held, m.Level)
	}
}

// serve executes the requests for a file in their order, until one has to wait.
func (a server) serve(s *serverState, file int) (sent []message) {
	for len(s.Queues[file]) > 0 {
		r := s.Queues[file][0]
		skipsRecovery := a.mistake == truncationSkipsRecovery && r.Operation == truncating
		if s.isRecovering() && !skipsRecovery {
			break
		}
		revocations, isFree := s.revokeConflicts(r)
		sent = append(sent, revocations...)
		if !isFree {
			break
		}
		s.Queues[file] = s.Queues[file][1:]
		sent = append(sent, s.execute(r)...)
	}
	return sent
}

// revokeConflicts starts the revocations that a request needs, and reports whether all of them have ended.
func (s *serverState) revokeConflicts(r request) (sent []message, isFree bool) {
	isFree = true
	for i, e := range s.Sessions {
		c := e.Caps[r.File]
		limit := r.Operation.tolerates()
		if e.ID == r.Session && r.Operation != truncating {
			limit = c.Granted // the caller only has to finish an earlier revocation
		}
		if c.Held > limit {
			isFree = false
		}
		if c.Granted > limit && !e.IsEvicting {
			sent = append(sent, s.issue(i, r.File, limit))
		}
	}
	return sent, isFree
}

func (s *serverState) execute(r request) []message {
	i := s.find(r.Session)
	if r.Operation != truncating {
		l := max(s.Sessions[i].Caps[r.File].Granted, r.Operation.needs())
		return []message{s.issue(i, r.File, l)}
	}
	s.Generations[r.File]++
	s.Sessions[i].LastTruncation = r.Call
	return []message{
		{To: storeOf(r.File), Body: trim{s.Generations[r.File]}},
		{To: r.Session.Client, Body: truncated{r.Call, r.Session}},
	}
}

// issue grants a level to the session with the index i, or revokes what it has above that level.
func (s *serverState) issue(i, file int, l level) message {
	e := &s.Sessions[i]
	c := &e.Caps[file]
	c.Granted = l
	c.Held = max(c.Held, l)
	c.Sequence++
	return message{To: e.ID.Client, Body: update{
		Term:         s.Term,
		Sequence:     c.Sequence,
		Session:      e.ID,
		File:         file,
		Level:        l,
		IsRevocation: c.Held > l,
		Generation:   s.Generations[file],
		Barrier:      s.Barrier,
	}}
}
