package paxoslog

import (
	"slices"

	"github.com/caulk-go/caulk/model"
)

// A large server puts no reads into the log, so no store keeps their answers, and a repeated read
// is executed again. In their place it submits a barrier: a command of its own, which it makes after
// the reads have arrived. Every write that was complete by then is in an earlier slot. So when the
// barrier is executed, the server answers the reads from its store.
//
// To other servers, a barrier is a read of an unused key, by a client with the ID of the server.
const barrierKey = "caulk/barrier"

// waiter is a call that a client has made to this server.
type waiter struct {
	Command
	HasBarrier bool // it is a read that has arrived before the last barrier was made
}

// request takes a call in place of the client's earlier ones.
func (r large) request(s largeServer, c Command) (largeServer, []Message) {
	abandoned := func(w waiter) bool { return w.Client == c.Client && w.Number <= c.Number }
	s.Waiting = append(slices.DeleteFunc(slices.Clone(s.Waiting), abandoned), waiter{Command: c})
	if c.Call.Op == Read || s.Store.hasExecuted(c) {
		return s, nil
	}
	return r.submit(s, c)
}

func (r large) submit(s largeServer, c Command) (largeServer, []Message) {
	return r.step(s, Batch{c}, func(p Server) (Server, []Message) { return r.paxos.submit(p, Batch{c}) })
}

// serve responds to the calls that are done, and makes a barrier for the other reads, unless one is on its way.
func (r large) serve(s largeServer) (_ largeServer, sent []Message) {
	executed := s.Store.Responses.Get(s.Self).Number // it can be greater than s.Barrier after a wipe
	var waiting []waiter
	for _, w := range s.Waiting {
		isDone := s.Store.hasExecuted(w.Command)
		if w.Call.Op == Read {
			isDone = w.HasBarrier && executed == s.Barrier
		}
		if isDone {
			sent = append(sent, Message{To: w.Client, Body: s.Store.responseTo(w.Command)})
		} else {
			waiting = append(waiting, w)
		}
	}
	s.Waiting = waiting
	isOnItsWay := executed < s.Barrier && slices.ContainsFunc(waiting, func(w waiter) bool { return w.HasBarrier })
	if isOnItsWay || !slices.ContainsFunc(waiting, func(w waiter) bool { return w.Call.Op == Read }) {
		return s, sent
	}
	for i := range waiting {
		waiting[i].HasBarrier = waiting[i].Call.Op == Read
	}
	s.Barrier = max(s.Barrier, executed) + 1
	s, more := r.submit(s, Command{s.Self, s.Barrier, Call{Key: barrierKey}})
	return s, append(sent, more...)
}

// responseTo returns the response to a call that is done.
func (s largeStore) responseTo(c Command) Response {
	switch {
	case c.reusesNumber(s.Responses.Get(c.Client), s.Responses.Get(-c.Client)):
		return c.refusal()
	case c.Call.Op == Read:
		return Response{c.Number, s.Values.Get(c.Call.Key)}
	}
	return Response{Number: c.Number}
}

// Ask is that of a plain server.
func (r large) Ask(q model.Request) Body { return r.paxos.Ask(q) }

// Answer is that of a plain server.
func (r large) Answer(b Body) (model.Answer, bool) { return r.paxos.Answer(b) }
