package recipes

import "github.com/caulk-go/caulk/model"

const hostID, guestID model.ID = 1, 2

// stay opens the session with a number or, from the host, closes it.
type stay struct{ Session int }

// tenancy is the state of the host.
type tenancy struct {
	Session    int // 0 without one
	HasEvicted bool
}

// host has one guest, whose session it can end once.
type host struct{}

func (host) Fresh(model.ID, []model.ID, int) (tenancy, []model.Message[stay]) { return tenancy{}, nil }

func (host) Receive(s tenancy, m model.Message[stay]) (tenancy, []model.Message[stay]) {
	s.Session = m.Body.Session
	return s, nil
}

func (host) Disconnected(s tenancy, _ model.Break) (tenancy, []model.Message[stay]) {
	s.Session = 0
	return s, nil
}

func (host) Actions() []model.Action[tenancy, stay] {
	return []model.Action[tenancy, stay]{{Name: "evict", Kind: model.Input, Do: func(s tenancy) (tenancy, []model.Message[stay], bool) {
		return tenancy{HasEvicted: true}, model.Send(guestID, stay{s.Session}), s.Session != 0 && !s.HasEvicted
	}}}
}

// guest opens a new session whenever its last one ends. Its state is the number of that session.
type guest struct{}

func (guest) Fresh(model.ID, []model.ID, int) (int, []model.Message[stay]) {
	return 1, model.Send(hostID, stay{1})
}

func (guest) Disconnected(session int, _ model.Break) (int, []model.Message[stay]) {
	return session + 1, model.Send(hostID, stay{session + 1})
}

func (g guest) Receive(session int, closed model.Message[stay]) (int, []model.Message[stay]) {
	if closed.Body.Session != session {
		return session, nil
	}
	return g.Disconnected(session, model.Break{Peer: closed.From})
}
