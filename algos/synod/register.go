package synod

import (
	"fmt"
	"maps"

	"github.com/caulk-go/caulk/model"
)

// The messages between the clients and the servers of paxosregister, and the one that
// ends a ballot.
type (
	// Put asks a server to write a value.
	Put struct{ Value string }

	// PutOk tells a client that the value it wrote is chosen.
	PutOk struct{}

	// Get asks a server for the value.
	Get struct{}

	// GetOk is the chosen value.
	GetOk struct{ Value string }

	// Chosen tells the other servers which proposal is chosen.
	Chosen Proposal
)

// Detail is the value.
func (m Put) Detail() string { return m.Value }

// Detail is empty.
func (m PutOk) Detail() string { return "" }

// Detail is empty.
func (m Get) Detail() string { return "" }

// Detail is the value.
func (m GetOk) Detail() string { return m.Value }

// Detail is the ballot and the value: n=11 A.
func (m Chosen) Detail() string { return Accept(m).Detail() }

// Server is the state of a server of paxosregister: proposer, acceptor and learner.
// Ballot 23 is that of server 3 in round 2.
type Server struct {
	Self     model.ID
	Ballot   int                   // the latest that it knows
	Value    string                // as proposer: what it proposes
	Promises map[model.ID]Proposal // who has promised its ballot, and what they have accepted
	Accepts  model.IDSet           // who has accepted its proposal
	Accepted Proposal              // as acceptor: the latest proposal that it has accepted
	Decided  bool                  // as learner: that proposal is chosen
}

type server struct{}

// Three servers are agents 1 to 3; the clients come after them.
const servers = 3

func (server) Fresh(self model.ID, _ []model.ID, _ int) (Server, []Message) {
	return Server{Self: self}, nil
}

func (server) Receive(s Server, m Message) (Server, []Message) {
	if s.Decided {
		if _, ok := m.Body.(Get); ok {
			return s, []Message{{To: m.From, Body: GetOk{s.Accepted.Value}}}
		}
		return s, nil
	}
	switch b := m.Body.(type) {
	case Put:
		return s.prepare(b.Value)
	case Prepare:
		if b.Ballot > s.Ballot {
			s.Ballot = b.Ballot
			return s, []Message{{To: m.From, Body: Promise{b.Ballot, s.Accepted}}}
		}
	case Promise:
		if b.Ballot == s.Ballot {
			return s.promised(m.From, b.Accepted)
		}
	case Accept:
		if b.Ballot >= s.Ballot {
			s.Ballot, s.Accepted = b.Ballot, Proposal(b)
			return s, []Message{{To: m.From, Body: Accepted{b.Ballot}}}
		}
	case Accepted:
		if b.Ballot == s.Ballot {
			return s.accepted(m.From)
		}
	case Chosen:
		s.Ballot, s.Accepted, s.Decided = b.Ballot, Proposal(b), true
	}
	return s, nil
}

// prepare begins a ballot in the next round for a client's value, unless the server
// proposes one already (phase 1a).
func (s Server) prepare(value string) (Server, []Message) {
	if s.Value != "" {
		return s, nil
	}
	s.Value, s.Ballot = value, (s.Ballot/10+1)*10+int(s.Self)
	s.Promises = map[model.ID]Proposal{s.Self: s.Accepted}
	return s, model.ToOthers[Body](s.Self, model.IDs(servers), Prepare{s.Ballot})
}

// promised proposes, once a majority has promised, the value of the latest ballot in
// which one was accepted, or the client's if there is none (phase 2a).
func (s Server) promised(from model.ID, accepted Proposal) (Server, []Message) {
	s.Promises = maps.Clone(s.Promises)
	s.Promises[from] = accepted
	if len(s.Promises) != servers/2+1 {
		return s, nil
	}
	if highest := latest(s.Promises[1], s.Promises[2], s.Promises[3]); highest != (Proposal{}) {
		s.Value = highest.Value
	}
	s.Accepted, s.Accepts = Proposal{s.Ballot, s.Value}, model.IDSet{s.Self: true}
	return s, model.ToOthers[Body](s.Self, model.IDs(servers), Accept(s.Accepted))
}

// accepted decides once a majority has accepted, and answers the client whose value is
// chosen.
func (s Server) accepted(from model.ID) (Server, []Message) {
	s.Accepts = s.Accepts.With(from)
	if len(s.Accepts) != servers/2+1 {
		return s, nil
	}
	s.Decided = true
	return s, append(model.ToOthers[Body](s.Self, model.IDs(servers), Chosen(s.Accepted)), Message{To: writer(s.Value), Body: PutOk{}})
}

// Label is the round, with p while the server proposes, a once it has accepted a
// proposal, and d once it has decided: 1pa.
func (server) Label(s Server) string {
	label := fmt.Sprint(s.Ballot / 10)
	switch {
	case s.Decided:
		return label + "d"
	case s.Value != "":
		label += "p"
	}
	if s.Accepted != (Proposal{}) {
		label += "a"
	}
	return label
}

// Client is the state of a client.
type Client struct {
	Self  model.ID
	Phase Phase
}

// Phase is what a client does: it writes, then it reads, then it is done.
type Phase string

const (
	writes Phase = "w"
	reads  Phase = "r"
	done   Phase = "."
)

type client struct{}

func (client) Fresh(self model.ID, _ []model.ID, _ int) (Client, []Message) {
	return Client{self, writes}, []Message{{To: serverOf(self), Body: Put{value(self)}}}
}

func (client) Receive(s Client, m Message) (Client, []Message) {
	switch m.Body.(type) {
	case PutOk:
		if s.Phase == writes {
			s.Phase = reads
			return s, []Message{{To: serverOf(s.Self + 1), Body: Get{}}}
		}
	case GetOk:
		s.Phase = done
	}
	return s, nil
}

// serverOf is the server to which a client writes. It reads from the next.
func serverOf(client model.ID) model.ID { return (client-1)%servers + 1 }

// value is what a client writes: the first A, the next B.
func value(client model.ID) string { return string(rune('A' + client - servers - 1)) }

// writer is the client that writes a value.
func writer(value string) model.ID { return model.ID(value[0]-'A') + servers + 1 }

// Label is the phase.
func (client) Label(s Client) string { return string(s.Phase) }
