package main

import "github.com/caulk-go/caulk/model"

// client acquires the lock and writes to the storage, a number of times.
type client struct{ times int }

// session is the state of a client.
type session struct {
	Token int // of the lock that it holds, until it has written; otherwise 0
	Left  int // how many times it will ask for the lock again
}

// Fresh returns the first state, and asks for the lock.
func (c client) Fresh(model.ID, []model.ID, int) (session, []envelope) {
	return session{Left: c.times - 1}, []envelope{{To: 1, Body: message{Type: "Acquire"}}}
}

// Receive starts to work when the lock is granted, and releases it when the storage has answered.
func (client) Receive(s session, m envelope) (session, []envelope) {
	if m.Body.Type == "Granted" {
		s.Token = m.Body.Token
		return s, nil
	}
	sent := []envelope{{To: 1, Body: message{"Release", m.Body.Token}}}
	if s.Left > 0 {
		s.Left--
		sent = append(sent, envelope{To: 1, Body: message{Type: "Acquire"}})
	}
	return s, sent
}

// Actions lists what a client does without a message: it finishes its work, at any time.
func (client) Actions() []model.Action[session, message] {
	return []model.Action[session, message]{{Name: "work is done", Kind: model.Timer, Do: write}}
}

func write(s session) (next session, sent []envelope, possible bool) {
	if s.Token == 0 {
		return s, nil, false
	}
	sent = []envelope{{To: 2, Body: message{"Write", s.Token}}}
	s.Token = 0
	return s, sent, true
}
