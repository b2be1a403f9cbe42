package main

import "github.com/caulk-go/caulk/model"

// message is what the agents send to each other.
type message struct {
	Type  string // Acquire, Granted, Write, Written, Refused or Release
	Token int    // of the client that holds the lock
}

func (m message) Kind() string { return m.Type }

type envelope = model.Message[message]

// server grants the lock to one client at a time.
type server struct{}

// lock is the state of the server.
type lock struct {
	Holder  model.ID // 0: the lock is free
	Token   int      // of the latest holder: 1, 2, 3 and so on
	Waiting []model.ID
}

// Fresh returns the first state: the lock is free.
func (server) Fresh(model.ID, []model.ID, int) (lock, []envelope) { return lock{}, nil }

// Receive handles a message. It returns the next state and the messages to send.
func (server) Receive(l lock, m envelope) (lock, []envelope) {
	switch {
	case m.Body.Type == "Acquire":
		l.Waiting = append(l.Waiting, m.From)
	case m.Body.Token == l.Token: // a Release by the holder
		l.Holder = 0
	}
	return l.grant()
}

// grant gives a free lock to the client that has waited longest.
func (l lock) grant() (lock, []envelope) {
	if l.Holder != 0 || len(l.Waiting) == 0 {
		return l, nil
	}
	l.Holder, l.Waiting = l.Waiting[0], l.Waiting[1:]
	l.Token++
	return l, []envelope{{To: l.Holder, Body: message{"Granted", l.Token}}}
}
