package raft

import (
	"fmt"

	"github.com/caulk-go/caulk/model"
)

// bounds make the state space finite. They are not part of Raft.
type bounds struct {
	candidates int // agents 1 to candidates can start elections
	rivals     int // the number of candidates that can start one in the same term
	terms      int // the last term
	entries    int // the maximum length of a log
	removable  int // agents 1 to removable can be removed and added again; 0: the members are fixed
}

// bounded is a server that makes only the steps that are within the bounds.
type bounded struct {
	server
	bounds
}

// Actions lists the election timeout and the client requests.
func (b bounded) Actions() []model.Action[Server, Body] {
	actions := []model.Action[Server, Body]{{Name: "timeout", Kind: model.Timer, Do: b.timeout, Awaits: awaits}}
	request := func(name string, do func(Server) (Server, []Message, bool)) {
		actions = append(actions, model.Action[Server, Body]{Name: name, Kind: model.Input, Do: func(s Server) (Server, []Message, bool) {
			next, sent, enabled := do(s)
			return next, sent, enabled && len(next.Log) <= b.entries
		}})
	}
	if b.removable == 0 {
		request("request", b.clientRequest)
	}
	for id := model.ID(1); int(id) <= b.removable; id++ {
		request(fmt.Sprintf("remove(%d)", id), b.remove(id))
		request(fmt.Sprintf("add(%d)", id), b.add(id))
	}
	return actions
}

// timeout repeats the server's timeout until it enters a term in which it can be a candidate.
func (b bounded) timeout(s Server) (Server, []Message, bool) {
	next, sent, enabled := b.server.timeout(s)
	for enabled && !b.canStand(next.Self, next.CurrentTerm) {
		next, sent, enabled = b.server.timeout(next)
	}
	return next, sent, enabled && int(next.Self) <= b.candidates && next.CurrentTerm <= b.terms
}

// canStand reports whether a server is one of the rivals of a term. The candidates take
// turns.
func (b bounded) canStand(id model.ID, term int) bool {
	return (int(id)+b.candidates*term-term)%b.candidates < b.rivals
}

// Receive leaves out the no-op of a new leader whose log is full.
func (b bounded) Receive(s Server, m Message) (Server, []Message) {
	next, sent := b.server.Receive(s, m)
	if len(next.Log) > b.entries {
		next.Log = next.Log[:b.entries]
		sent = b.replicate(next)
	}
	return next, sent
}

// symmetric returns the servers that the bounds treat equally. A configuration in the log is a sorted list, in which
// IDs cannot be exchanged.
func (b bounds) symmetric(servers []model.ID) [][]model.ID {
	switch {
	case b.removable > 0:
		return nil
	case b.rivals < b.candidates:
		return [][]model.ID{servers[b.candidates:]}
	}
	return [][]model.ID{servers[:b.candidates], servers[b.candidates:]}
}
