package paxoslog

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// Server is the state of a server: proposer, acceptor and learner.
type Server struct {
	Self model.ID

	// Persistent state.
	Promised int      // the latest ballot that it has promised
	Accepted Proposal // the proposal that it has accepted for the next slot
	First    int      // the first slot of the log; earlier ones are only in the store
	Log      []Batch  // the chosen batches
	Store    Store    // the state after the last slot of the log

	// Volatile state.
	Ballot    int         // the ballot that it conducts; 0 if none
	Highest   Proposal    // phase 1: the proposal of the latest ballot that a promise reports for the next slot; see also askForGap
	Master    bool        // phase 2
	Proposed  Batch       // the batch that it proposes for the next slot; empty if there is nothing to do
	Responses model.IDSet // who has promised, or accepted the proposal
	Pending   Batch       // commands that are not proposed yet; in a follower that forwards, not executed yet; see also withoutCalls
}

// server is the behavior of a server.
type server struct {
	servers, ballots int
	keep             int  // the length of the log; 0: unlimited
	bytes            int  // see trim; 0: unlimited
	timer            bool // timeouts occur
	keepsDigests     bool // see strict

	// What the broken twins get wrong.
	forgetsApplied bool // mark7-twice
	readsLocally   bool // mark7-localread
	hidesGap       bool // mark7-gap
	forwardsOnce   bool // mark7-starves
}

func (server) Fresh(self model.ID, _ []model.ID, _ int) (Server, []Message) {
	return Server{Self: self}, nil
}

// Persist returns the persistent state.
func (r server) Persist(s Server) Server {
	persistent := Server{Promised: s.Promised, Accepted: s.Accepted, First: s.First, Log: s.Log, Store: s.Store}
	if r.forgetsApplied {
		persistent.Store.Applied, persistent.Store.Responses = s.First, nil // the bug: the log is applied again
	}
	return persistent
}

// Restart applies the slots that are not in the store.
func (r server) Restart(self model.ID, _ []model.ID, _ int, persistent Server) (Server, []Message) {
	s := persistent
	s.Self = self
	for s.Store.Applied < s.nextSlot() {
		s.Store = r.apply(s.Store, s.Log[s.Store.Applied-s.First])
	}
	return s, nil
}

func (r server) Receive(s Server, m Message) (Server, []Message) {
	switch b := m.Body.(type) {
	case Request:
		return r.request(s, Command{m.From, b.Number, b.Call})
	case Prepare:
		return r.promise(s, m.From, b)
	case Promise:
		return r.promised(s, m.From, b)
	case Accept:
		return r.accept(s, m.From, b)
	case Accepted:
		return r.accepted(s, m.From, b)
	case Chosen:
		return r.learn(s, b), nil
	case CatchUp:
		if b.Slot < s.nextSlot() {
			return s, []Message{{To: m.From, Body: s.chosenSince(b.Slot)}}
		}
	}
	return s, nil
}

// request repeats the response to a command that was executed before. Any other command
// waits for a slot, and a server that is not the master tries to become it.
func (r server) request(s Server, c Command) (Server, []Message) {
	if last := s.Store.Responses[c.Client]; last.Number >= c.Number {
		return s, []Message{{To: c.Client, Body: last}}
	}
	if r.readsLocally && c.Call.Op == Read && s.Master { // the bug: there may be another master
		return s, []Message{{To: c.Client, Body: Response{c.Number, s.Store.Values[c.Call.Key]}}}
	}
	abandoned := func(d Command) bool { return d.Client == c.Client } // a client has one call at a time
	s.Pending = append(slices.DeleteFunc(slices.Clone(s.Pending), abandoned), c)
	switch {
	case s.Master:
		return r.propose(s)
	case s.Ballot == 0:
		return r.prepare(s)
	}
	return s, nil
}

// prepare begins the server's first ballot after the promised one (phase 1a). The
// server itself is the first to promise.
func (r server) prepare(s Server) (Server, []Message) {
	ballot := s.Promised + 1 + ((int(s.Self)-1-s.Promised)%r.servers+r.servers)%r.servers
	if ballot > r.ballots {
		return s, nil
	}
	s = s.join(ballot)
	s.Ballot, s.Highest, s.Responses = ballot, s.Accepted, model.IDSet{s.Self: true}
	return s, model.ToOthers[Body](s.Self, model.IDs(r.servers), Prepare{ballot, s.nextSlot()})
}

// promise promises a ballot that is later than any before (phase 1b).
func (r server) promise(s Server, from model.ID, b Prepare) (Server, []Message) {
	if b.Ballot <= s.Promised {
		return s, nil
	}
	s = s.join(b.Ballot)
	p := Promise{b.Ballot, s.chosenSince(b.Slot), s.Accepted}
	if b.Slot > s.nextSlot() {
		p.Accepted = Proposal{} // the proposer knows what is chosen for that slot
	}
	if r.hidesGap {
		p.Chosen.Store = Store{} // the bug: the proposer takes slots that are in no log for free ones
	}
	return s, []Message{{To: from, Body: p}}
}

// promised learns the slots that a promise brings. Once a majority has promised, the
// server is the master, and proposes what was accepted for the next slot in the latest
// ballot.
func (r server) promised(s Server, from model.ID, b Promise) (Server, []Message) {
	if b.Ballot != s.Ballot || s.Master {
		return s, nil
	}
	s = r.learn(s, b.Chosen)
	if b.Chosen.First+len(b.Chosen.Log) == s.nextSlot() && b.Accepted.Ballot > s.Highest.Ballot {
		s.Highest = b.Accepted
	}
	s.Responses = s.Responses.With(from)
	if len(s.Responses) <= r.servers/2 {
		return s, nil
	}
	s.Master, s.Proposed, s.Responses, s.Highest = true, s.Highest.Batch, nil, Proposal{}
	return r.propose(s)
}

// propose proposes a batch for the next slot (phase 2a): the one that may be chosen
// already, or else all pending commands.
func (r server) propose(s Server) (Server, []Message) {
	if len(s.Responses) > 0 {
		return s, nil // one slot at a time
	}
	if len(s.Proposed) == 0 {
		s.Proposed, s.Pending = s.Pending, nil
	}
	if len(s.Proposed) == 0 {
		return s, nil
	}
	s.Accepted, s.Responses = Proposal{s.Ballot, s.Proposed}, model.IDSet{s.Self: true}
	return s, model.ToOthers[Body](s.Self, model.IDs(r.servers), Accept{s.Ballot, s.nextSlot(), s.Proposed})
}

// accept accepts a batch for the next slot, unless a later ballot is promised (phase
// 2b).
func (r server) accept(s Server, from model.ID, b Accept) (Server, []Message) {
	if b.Ballot < s.Promised || b.Slot != s.nextSlot() {
		return s, nil
	}
	s = s.join(b.Ballot)
	s.Accepted = Proposal{b.Ballot, b.Batch}
	return s, []Message{{To: from, Body: Accepted{b.Ballot, b.Slot}}}
}

// accepted applies a batch once a majority has accepted it, and responds to the
// clients.
func (r server) accepted(s Server, from model.ID, b Accepted) (Server, []Message) {
	if !s.Master || b.Ballot != s.Ballot || b.Slot != s.nextSlot() || len(s.Proposed) == 0 {
		return s, nil
	}
	s.Responses = s.Responses.With(from)
	if len(s.Responses) <= r.servers/2 {
		return s, nil
	}
	batch := s.Proposed
	sent := model.ToOthers[Body](s.Self, model.IDs(r.servers), Chosen{First: s.nextSlot(), Log: []Batch{batch}})
	s = r.chosen(s, batch)
	s.Proposed, s.Responses = nil, nil
	for _, c := range batch {
		if last := s.Store.Responses[c.Client]; last.Number == c.Number {
			sent = append(sent, Message{To: c.Client, Body: last})
		}
	}
	s, more := r.propose(s)
	return s, append(sent, more...)
}

// join promises a ballot, and abandons an earlier one that the server conducts.
func (s Server) join(ballot int) Server {
	if ballot > s.Promised {
		s.Promised, s.Ballot, s.Master, s.Highest, s.Proposed, s.Responses = ballot, 0, false, Proposal{}, nil, nil
	}
	return s
}

// Actions is the timeout of a server that has received nothing for a while.
func (r server) Actions() []model.Action[Server, Body] {
	if !r.timer {
		return nil
	}
	return []model.Action[Server, Body]{{Name: "timeout", Kind: model.Timer, Do: r.timeout}}
}

// timeout begins another ballot if the server's own, or a command, makes no progress.
// Otherwise it asks for slots that the server may have missed.
func (r server) timeout(s Server) (Server, []Message, bool) {
	switch {
	case s.Master && len(s.Responses) == 0:
		return s, nil, false // there is nothing to do
	case s.Ballot > 0 || len(s.Pending) > 0:
		s, sent := r.prepare(s)
		return s, sent, true
	}
	return s, model.ToOthers[Body](s.Self, model.IDs(r.servers), CatchUp{s.nextSlot()}), true
}

// Label is the promised ballot, M for the master or C for a server that wants to become
// it, and the value.
func (server) Label(s Server) string {
	role := ""
	switch {
	case s.Master:
		role = "M"
	case s.Ballot > 0:
		role = "C"
	}
	return fmt.Sprintf("%d%s[%s] ", s.Promised, role, s.Store.Values[""])
}
