package paxoslog

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// large is a server for a large store and many readers. It leaves the log to a forwarder, and
// differs in three ways: its store is immutable (large_store.go), it keeps no answers of
// reads (large_clients.go), and it sends a store in pieces (large_pieces.go).
//
// It works in one cluster with the other servers, and each can restart with the other's
// persistent state. Those refuse messages of new types, so its own messages are values of
// the same types that they ignore (large_message.go).
type large struct {
	paxos    forwarder // with an unlimited log, so that a step shows every slot that it has learned
	limits   server    // of the log
	piece    int       // the size of a piece, in bytes
	forwards bool
}

// largeServer is the state of a large server. See Server for the fields that both have.
type largeServer struct {
	Self model.ID

	// Persistent state.
	Promised int
	Accepted Proposal
	First    int
	Log      []Batch
	Store    largeStore

	// Volatile state.
	Ballot    int
	Highest   Proposal
	Master    bool
	Proposed  Batch
	Responses model.IDSet
	Pending   Batch

	Large    model.IDSet // the servers that have said that they are large, too
	Waiting  []waiter    // the calls of its own clients
	Barrier  int         // the number of its last barrier
	Transfer transfer
}

func newLarge(r server, piece int, forwards bool) large {
	unlimited := r
	unlimited.keep, unlimited.bytes = 0, 0
	return large{forwarder{unlimited}, r, piece, forwards}
}

// AsksIncarnation implements model.Incarnated, because no two barriers may have one number.
func (large) AsksIncarnation() {}

func (r large) Fresh(self model.ID, all []model.ID, incarnation int) (largeServer, []Message) {
	return r.Restart(self, all, incarnation, largeServer{})
}

// Persist returns the persistent state.
func (large) Persist(s largeServer) largeServer {
	s.Store.Bytes = 0 // Server has no such field
	return largeServer{Promised: s.Promised, Accepted: s.Accepted, First: s.First, Log: s.Log, Store: s.Store}
}

// Restart begins the barriers of an incarnation.
func (large) Restart(self model.ID, _ []model.ID, incarnation int, s largeServer) (largeServer, []Message) {
	s.Self, s.Store, s.Barrier = self, s.Store.measured(), incarnation<<32
	return s, nil
}

func (r large) Receive(s largeServer, m Message) (largeServer, []Message) {
	if isProbe(m) {
		return s, nil
	}
	next, sent := r.handle(s, m)
	next, responses := r.serve(next)
	sent = append(sent, responses...)
	if next.nextSlot() >= next.Transfer.Store.Applied { // it has caught up, in this way or another
		next.Transfer = transfer{}
	}
	// It does not take over when it promises a ballot, so that the other server gets its turn. That ends with a slot
	// of this master, which a server that was down can have learned from the third one already.
	_, isRequest := m.Body.(Request)
	_, isChosen := m.Body.(Chosen)
	endsTurn := isChosen && m.From == r.paxos.owner(next.Promised) && !next.Large[m.From]
	if isRequest || endsTurn || next.nextSlot() > s.nextSlot() {
		return r.takeOver(next, sent)
	}
	return next, sent
}

func (r large) handle(s largeServer, m Message) (largeServer, []Message) {
	var commands Batch
	switch b := decoded(m.Body).(type) {
	case Request:
		return r.request(s, Command{m.From, b.Number, b.Call})
	case fetch:
		s.Large = s.Large.With(m.From)
		return s, r.sendPiece(s, m.From, b.At)
	case piece:
		s.Large = s.Large.With(m.From)
		return r.receivePiece(s, m.From, b)
	case Prepare:
		mayBeLarge := s.Large[m.From] || isFirstBallot(b.Ballot)
		if b.Ballot > s.Promised && mayBeLarge && r.lacksMuch(s, b.Slot) {
			return r.beginTransfer(s, m.From, b.Slot) // no promise: the master goes on meanwhile
		}
	case CatchUp:
		if s.Large[m.From] && r.lacksMuch(s, b.Slot) {
			return r.beginTransfer(s, m.From, b.Slot)
		}
	case Promise:
		s = s.hear(m.From, b.Chosen)
	case Chosen:
		s = s.hear(m.From, b)
	case Accept:
		commands = b.Batch
	}
	return r.step(s, commands, func(p Server) (Server, []Message) { return r.paxos.Receive(p, m) })
}

// hear takes from a message whether its sender is large, or else a later store.
func (s largeServer) hear(from model.ID, b Chosen) largeServer {
	switch {
	case b.Store.Applied == fromLarge:
		s.Large = s.Large.With(from)
	case b.Store.Applied == 0:
		s.Large = s.Large.Without(from)
	case b.Store.Applied > s.nextSlot():
		s.Store = largeStore{Applied: b.Store.Applied}.with(b.Store)
	}
	return s
}

// takeOver begins a ballot in place of forwarding commands, unless the master is known to take them.
func (r large) takeOver(s largeServer, sent []Message) (largeServer, []Message) {
	isTaken := r.forwards && s.Large[r.paxos.owner(s.Promised)]
	if s.Ballot > 0 || len(s.Pending) == 0 || isTaken {
		return s, sent
	}
	s, prepares := r.step(s, nil, r.paxos.prepare)
	if len(prepares) > 0 {
		sent = slices.DeleteFunc(sent, isForward)
	}
	return s, append(sent, prepares...)
}

// step lets the forwarder handle an event that concerns some commands, and applies the slots that it learns.
// A store that it adopts must be in s already.
func (r large) step(s largeServer, commands Batch, handle func(Server) (Server, []Message)) (largeServer, []Message) {
	p, sent := handle(s.plain(commands))
	for s.Store.Applied < p.nextSlot() {
		s.Store = s.Store.apply(p.Log[s.Store.Applied-p.First])
	}
	if p.nextSlot() > s.nextSlot() {
		p = r.limits.trim(p, func(int) int { return s.Store.Bytes })
	}
	s.Promised, s.Accepted, s.First, s.Log = p.Promised, p.Accepted, p.First, p.Log
	s.Ballot, s.Highest, s.Master, s.Proposed, s.Responses, s.Pending = p.Ballot, p.Highest, p.Master, p.Proposed, p.Responses, p.Pending
	return s, s.outgoing(sent)
}

// plain returns the state as the forwarder sees it. Of the store, it needs only the last calls of the
// clients whose commands it handles.
func (s largeServer) plain(commands Batch) Server {
	last := map[model.ID]Response{}
	for _, c := range slices.Concat(s.Proposed, s.Pending, commands) {
		last[c.Client] = s.Store.Responses.Get(c.Client)
	}
	return Server{
		s.Self, s.Promised, s.Accepted, s.First, s.Log, Store{Applied: s.Store.Applied, Responses: last},
		s.Ballot, s.Highest, s.Master, s.Proposed, s.Responses, s.Pending,
	}
}

func (s largeServer) nextSlot() int { return s.First + len(s.Log) }

// Actions is the timeout of the forwarder, or of a server that waits for a piece.
func (r large) Actions() []model.Action[largeServer, Body] {
	if !r.paxos.timer {
		return nil
	}
	return []model.Action[largeServer, Body]{{Name: "timeout", Kind: model.Timer, Awaits: largeServer.awaits, Do: r.timeout}}
}

func (r large) timeout(s largeServer) (_ largeServer, sent []Message, enabled bool) {
	if s.Transfer.isRunning() {
		s, sent = s.fetchAgain()
		return s, sent, true
	}
	s, sent = r.step(s, nil, func(p Server) (next Server, sent []Message) {
		next, sent, enabled = r.paxos.timeout(p)
		return next, sent
	})
	return s, sent, enabled
}

func (s largeServer) awaits() string {
	if s.Transfer.isRunning() {
		return fmt.Sprint("the piece at ", s.Transfer.At)
	}
	return awaits(s.plain(nil))
}

// Label is that of a plain server.
func (r large) Label(s largeServer) string {
	p := s.plain(nil)
	p.Store.Values = map[string]string{"": s.Store.Values.Get("")}
	return r.paxos.Label(p)
}
