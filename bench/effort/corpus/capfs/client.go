package capfs

import (
	"fmt"

	"github.com/caulk-go/caulk/model"
)

// application is what the user of a client has done and seen. It outlives sessions and restarts.
type application struct {
	Calls       int
	Truncations int
	Synced      []record // the records for which fsync would have returned
}

type clientState struct {
	Application application
	Session     sessionID

	// These fields are lost with the session.
	Term    int // 0 until the server has confirmed the session
	Barrier int
	LastTag int
	Call    request // the call that has not returned yet, if any
	Inodes  [files]inode
}

func (s clientState) isCalling() bool {
	return s.Call.Operation != 0
}

type client struct{ cluster }

func (client) Fresh(self model.ID, _ []model.ID, _ int) (clientState, []message) {
	return clientState{Session: sessionID{self, 1}, Term: 1}, nil
}

func (client) Persist(s clientState) clientState {
	return clientState{Application: s.Application, Session: s.Session}
}

func (client) Restart(_ model.ID, _ []model.ID, _ int, s clientState) (clientState, []message) {
	return s.remount()
}

// remount opens a new session with an empty cache. A call that has not returned fails.
func (s clientState) remount() (clientState, []message) {
	id := sessionID{s.Session.Client, s.Session.Number + 1}
	return clientState{Application: s.Application, Session: id}, send(serverID, open{id})
}

type clientAction = model.Action[clientState, any]

func (a client) Actions() []clientAction {
	actions := []clientAction{{Name: "retry", Kind: model.Timer, Do: retry}}
	for file := range files {
		actions = append(actions,
			clientAction{Name: fmt.Sprint("read ", file), Kind: model.Input, Do: a.call(file, reading)},
			clientAction{Name: fmt.Sprint("append ", file), Kind: model.Input, Do: a.call(file, appending)},
			clientAction{Name: fmt.Sprint("truncate ", file), Kind: model.Input, Do: a.call(file, truncating)},
			clientAction{Name: fmt.Sprint("flush ", file), Do: flush(file)},
			clientAction{Name: fmt.Sprint("drop ", file), Do: drop(file)},
		)
	}
	return actions
}

type clientHandler = func(clientState) (clientState, []message, bool)

func (a client) call(file int, o operation) clientHandler {
	return func(s clientState) (clientState, []message, bool) {
		if s.Term == 0 || s.isCalling() || s.Application.Calls >= a.calls {
			return s, nil, false
		}
		if o == truncating {
			if s.Application.Truncations >= a.truncations {
				return s, nil, false
			}
			s.Application.Truncations++
		}
		s.Application.Calls++
		s.Call = request{s.Application.Calls, s.Session, file, o}
		sent := s.advanceCall()
		return s, append(sent, s.pendingRequest()...), true
	}
}

// pendingRequest returns the request of a call that waits for the server.
func (s clientState) pendingRequest() []message {
	if !s.isCalling() || s.Inodes[s.Call.File].isFetching() {
		return nil
	}
	return send(serverID, s.Call)
}

// retry repeats everything that has no answer yet.
func retry(s clientState) (clientState, []message, bool) {
	if s.Term == 0 {
		return s, send(serverID, open{s.Session}), true
	}
	sent := s.pendingRequest()
	for file, n := range s.Inodes {
		if n.isBusy() {
			sent = append(sent, message{To: storeOf(file), Body: n.Access})
		}
	}
	return s, sent, len(sent) > 0
}

// Accepts puts the updates of a capability in order, so that a call can use a grant before its revocation.
func (client) Accepts(s clientState, m message) bool {
	u, isUpdate := m.Body.(update)
	return !isUpdate || !s.isCurrent(u) || u.Sequence <= s.Inodes[u.File].Sequence+1
}

func (s clientState) isCurrent(u update) bool {
	return u.Session == s.Session && u.Term == s.Term
}

func (a client) Receive(s clientState, m message) (_ clientState, sent []message) {
	switch body := m.Body.(type) {
	case welcome:
		sent = a.onWelcome(&s, body)
	case update:
		sent = s.onUpdate(body)
	case fetched:
		sent = a.onFetched(&s, int(m.From-firstStoreID), body)
	case written:
		sent = a.onWritten(&s, int(m.From-firstStoreID), body)
	case truncated:
		if body.Session == s.Session && body.Call == s.Call.Call {
			s.Call = request{}
		}
	case closed:
		if body.Session == s.Session {
			return s.remount()
		}
	}
	return s, sent
}

func (a client) onWelcome(s *clientState, m welcome) (sent []message) {
	if m.Session != s.Session || m.Term <= s.Term {
		return nil
	}
	s.Term = m.Term
	c := claim{Term: s.Term, Session: s.Session}
	for file, n := range s.Inodes {
		s.Inodes[file].Sequence = 0
		c.Levels[file] = n.Held
		if a.mistake == claimOmitsRevoked {
			c.Levels[file] = n.Granted
		}
	}
	if m.NeedsClaim {
		sent = send(serverID, c)
	}
	return append(sent, s.pendingRequest()...)
}
