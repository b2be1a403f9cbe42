// Package resync keeps a document in sync over connections that break, after pull request 206 of
// automerge/automerge-repo.
//
// Each side remembers which changes it has sent, and does not send them again. In the broken variant,
// the server keeps that memory when a client joins anew. If the old connection has lost a change, the
// client asks for it for ever, and the server answers for ever without it.
//
// A document is a set of changes. Their content and their order are left out.
package resync

import (
	"slices"

	"github.com/caulk-go/caulk/model"
)

const serverID model.ID = 1

// changes has a bit for each change.
type changes uint

func (c changes) String() string {
	text := ""
	for i := range 26 {
		if c&(1<<i) != 0 {
			text += string(rune('a' + i))
		}
	}
	return "{" + text + "}"
}

type message = model.Message[any]

// The messages. Has is the document of the sender.
type (
	join   struct{ Has changes }
	update struct{ Has, Carries changes }
)

// peer is what one side remembers of the other.
type peer struct {
	Has, Sent changes
	Told      changes // our document in our last message
}

// sync returns a message, unless both sides are known to have the same document.
func (p peer) sync(to model.ID, document changes) (peer, []message) {
	if p.Has == document && p.Told == document {
		return p, nil
	}
	unsent := document &^ p.Has &^ p.Sent
	p.Sent |= unsent
	p.Told = document
	return p, model.Send[any](to, update{Has: document, Carries: unsent})
}

type server struct{ isFixed bool }

type hub struct {
	Document changes
	Peers    model.Map[model.ID, peer]
}

func (server) Fresh(model.ID, []model.ID, int) (hub, []message) { return hub{}, nil }

func (a server) Receive(s hub, m message) (_ hub, all []message) {
	sender, before := s.Peers.Get(m.From), s.Document
	switch body := m.Body.(type) {
	case join:
		if a.isFixed {
			sender = peer{}
		}
		sender.Has = body.Has
	case update:
		sender.Has = body.Has
		s.Document |= body.Carries
	}
	s.Peers = s.Peers.With(m.From, sender)
	for id, p := range s.Peers.All() {
		if id == m.From || s.Document != before {
			p, sent := p.sync(id, s.Document)
			s.Peers = s.Peers.With(id, p)
			all = append(all, sent...)
		}
	}
	return s, all
}

type client struct{ edits int }

type replica struct {
	Self     model.ID
	Edits    int
	Document changes
	Server   peer
}

func (client) Fresh(self model.ID, _ []model.ID, _ int) (replica, []message) {
	return connect(replica{Self: self})
}

func (client) Disconnected(s replica, b model.Break) (replica, []message) {
	if b.Peer != serverID {
		return s, nil
	}
	return connect(s)
}

func connect(s replica) (replica, []message) {
	s.Server = peer{Told: s.Document}
	return s, model.Send[any](serverID, join{Has: s.Document})
}

func (a client) Actions() []model.Action[replica, any] {
	return []model.Action[replica, any]{{Name: "edit", Kind: model.Input, Do: a.edit}}
}

func (a client) edit(s replica) (_ replica, sent []message, _ bool) {
	if s.Edits == a.edits {
		return s, nil, false
	}
	s.Document |= 1 << (int(s.Self-2)*a.edits + s.Edits)
	s.Edits++
	s.Server, sent = s.Server.sync(serverID, s.Document)
	return s, sent, true
}

func (client) Receive(s replica, m message) (_ replica, sent []message) {
	body := m.Body.(update)
	s.Document |= body.Carries
	s.Server.Has = body.Has
	s.Server, sent = s.Server.sync(serverID, s.Document)
	return s, sent
}

func allEqual(v model.View) bool {
	for _, s := range model.StatesOf[replica](v) {
		if s.Document != model.StateOf[hub](v, serverID).Document {
			return false
		}
	}
	return true
}

// Algorithm returns both variants.
func Algorithm() *model.Algorithm {
	return &model.Algorithm{
		Name: "resync",
		Params: []model.Param{
			{Name: "fixed", Doc: "the server forgets what it has sent when a client joins", Max: 1},
			{Name: "clients", Doc: "the number of editors", Default: 2, Min: 1, Max: 4, IsSize: true},
			{Name: "edits", Doc: "of each client", Default: 2, Min: 1, Max: 4, IsSize: true},
		},
		Make: func(c model.Config) model.System {
			agents := slices.Repeat([]model.Node{model.Named("client", model.Of(client{c.Params["edits"]}))}, 1+c.Params["clients"])
			agents[serverID-1] = model.Named("server", model.Of(server{c.Params["fixed"] == 1}))
			return model.System{
				Agents:     agents,
				Network:    model.TCP,
				Budgets:    map[model.Budget]int{model.Disconnects: 2},
				Properties: []model.Property{model.EventuallyAlways("the documents converge", allEqual)},
			}
		},
	}
}
