package capfs

import (
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

type (
	open struct{ Session sessionID }

	// A welcome confirms a session, and tells it the term of the server.
	welcome struct {
		Term       int
		Session    sessionID
		NeedsClaim bool
	}
	claim struct {
		Term    int
		Session sessionID
		Levels  [files]level
	}
	closed struct{ Session sessionID }
)

type session struct {
	ID             sessionID
	IsEvicting     bool
	LastTruncation int // the call of the last truncation that has been executed

	// These fields are lost in a restart.
	IsAwaited bool // the session may hold capabilities that the server does not know of
	Caps      [files]capability
}

type serverState struct {
	Term        int // increases with each restart
	Sessions    []session
	LastOpened  map[model.ID]int
	Barrier     int // the epoch of a map that blocks all evicted sessions
	Generations [files]int
	Queues      [files][]request // lost in a restart
}

func (s serverState) find(id sessionID) int {
	return slices.IndexFunc(s.Sessions, func(e session) bool { return e.ID == id })
}

// findActive returns the index of a session that is open and not being evicted.
func (s serverState) findActive(id sessionID) (int, bool) {
	i := s.find(id)
	return i, i >= 0 && !s.Sessions[i].IsEvicting
}

func (s serverState) isRecovering() bool {
	return slices.ContainsFunc(s.Sessions, func(e session) bool { return e.IsAwaited })
}

// clone returns a state whose sessions and queues a handler may change.
func (s serverState) clone() serverState {
	s.Sessions = slices.Clone(s.Sessions)
	for file := range files {
		s.Queues[file] = slices.Clone(s.Queues[file])
	}
	return s
}

type server struct{ cluster }

func (a server) Fresh(model.ID, []model.ID, int) (serverState, []message) {
	s := serverState{Term: 1}
	for _, id := range a.clients {
		s.Sessions = append(s.Sessions, session{ID: sessionID{id, 1}})
		s.LastOpened = with(s.LastOpened, id, 1)
	}
	return s, nil
}

func (a server) Persist(s serverState) serverState {
	s = s.clone()
	for i, e := range s.Sessions {
		s.Sessions[i] = session{ID: e.ID, IsEvicting: e.IsEvicting, LastTruncation: e.LastTruncation}
	}
	s.Queues = [files][]request{}
	if a.mistake == barrierNotPersisted {
		s.Barrier = 0
	}
	return s
}

// Restart begins the recovery, which lasts until every session has made its claim or has been evicted.
func (server) Restart(_ model.ID, _ []model.ID, _ int, s serverState) (serverState, []message) {
	s = s.clone()
	s.Term++
	var sent []message
	for i, e := range s.Sessions {
		s.Sessions[i].IsAwaited = true
		if e.IsEvicting {
			sent = append(sent, message{To: monitorID, Body: block{e.ID}})
		} else {
			sent = append(sent, message{To: e.ID.Client, Body: welcome{s.Term, e.ID, true}})
		}
	}
	return s, sent
}

// Actions has a timer for the heartbeats of each client. The client may well be alive when it expires.
func (a server) Actions() (actions []model.Action[serverState, any]) {
	for _, id := range a.clients {
		expire := func(s serverState) (serverState, []message, bool) {
			s = s.clone()
			sent := s.evict(id)
			return s, sent, len(sent) > 0
		}
		actions = append(actions, model.Action[serverState, any]{Name: fmt.Sprintf("evict %d", id), Kind: model.Timer, Do: expire})
	}
	return actions
}

func (a server) Receive(s serverState, m message) (serverState, []message) {
	s = s.clone()
	var sent []message
	switch body := m.Body.(type) {
	case open:
		sent = s.onOpen(body.Session)
	case claim:
		s.onClaim(body)
	case blocked:
		sent = a.onBlocked(&s, body)
	case request:
		sent = s.onRequest(body)
	case release:
		a.onRelease(&s, body)
	}
	for file := range files {
		sent = append(sent, a.serve(&s, file)...)
	}
	return s, sent
}

// onOpen evicts the previous session of the client, whose writes may still be on their way.
func (s *serverState) onOpen(id sessionID) (sent []message) {
	if id.Number > s.LastOpened[id.Client] {
		sent = s.evict(id.Client)
		s.LastOpened = with(s.LastOpened, id.Client, id.Number)
		s.Sessions = append(s.Sessions, session{ID: id})
	}
	if i, isActive := s.findActive(id); isActive {
		sent = append(sent, message{To: id.Client, Body: welcome{s.Term, id, s.Sessions[i].IsAwaited}})
	}
	return sent
}

func (s *serverState) onClaim(m claim) {
	i, isActive := s.findActive(m.Session)
	if !isActive || m.Term != s.Term || !s.Sessions[i].IsAwaited {
		return
	}
	s.Sessions[i].IsAwaited = false
	for file, l := range m.Levels {
		s.Sessions[i].Caps[file] = capability{Granted: l, Held: l}
	}
}

// evict begins to evict the active session of a client. The session keeps its capabilities until it is on the blocklist.
func (s *serverState) evict(client model.ID) []message {
	id := sessionID{client, s.LastOpened[client]}
	i, isActive := s.findActive(id)
	if !isActive {
		return nil
	}
	s.Sessions[i].IsEvicting = true
	for file := range files {
		s.Queues[file] = slices.DeleteFunc(s.Queues[file], func(r request) bool { return r.Session == id })
	}
	return send(monitorID, block{id})
}

func (a server) onBlocked(s *serverState, m blocked) []message {
	i := s.find(m.Session)
	if i < 0 {
		return nil
	}
	s.Sessions = slices.Delete(s.Sessions, i, i+1)
	if m.Epoch > s.Barrier || a.mistake == lateReplyLowersBarrier {
		s.Barrier = m.Epoch
	}
	return send(m.Session.Client, closed{m.Session})
}

// with returns a copy of a map in which a key has the given value.
func with[K comparable, V any](m map[K]V, key K, value V) map[K]V {
	next := make(map[K]V, len(m)+1)
	maps.Copy(next, m)
	next[key] = value
	return next
}
