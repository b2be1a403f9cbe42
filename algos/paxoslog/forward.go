package paxoslog

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// forwarder is a server that passes commands to the master instead of deposing it. A
// follower keeps a command in Pending until it is executed, and then responds itself,
// because on a real network the client waits at its node.
//
// It has the state and the messages of a plain server, so both work in one cluster. A
// plain master ignores forwarded commands, and the follower's timeout deposes it.
type forwarder struct{ server }

// anySlot is the slot of an Accept that carries a follower's commands to the master.
const anySlot = -1

func (r forwarder) Receive(s Server, m Message) (Server, []Message) {
	next, sent := r.handle(s, m)
	next, more := r.settle(s, next)
	return next, append(sent, more...)
}

func (r forwarder) handle(s Server, m Message) (Server, []Message) {
	switch b := m.Body.(type) {
	case Request:
		c := Command{m.From, b.Number, b.Call}
		if !s.Master && !s.Store.hasExecuted(c) {
			return r.submit(s, Batch{c})
		}
	case Promise: // a large store can take longer to arrive than a ballot lasts
		s = r.learn(s, b.Chosen)
	case Accept:
		if b.Slot == anySlot {
			return r.submit(s, b.Batch)
		}
		if b.Slot > s.nextSlot() && b.Ballot >= s.Promised {
			return s.join(b.Ballot).askForGap(m.From)
		}
	case CatchUp:
		if s.isProposing() && b.Slot < s.nextSlot() { // the follower had to ignore the proposal
			return s, []Message{{To: m.From, Body: s.chosenSince(b.Slot)}, {To: m.From, Body: Accept{s.Ballot, s.nextSlot(), s.Proposed}}}
		}
	}
	return r.server.Receive(s, m)
}

// submit makes commands pending, and takes those that are new towards a slot.
func (r forwarder) submit(s Server, commands Batch) (Server, []Message) {
	commands = slices.DeleteFunc(slices.Clone(commands), func(c Command) bool {
		return s.Store.hasExecuted(c) || s.Pending.covers(c)
	})
	s.Pending = s.Pending.with(commands)
	switch {
	case s.Master:
		return r.propose(s)
	case s.Ballot > 0 || len(commands) == 0:
		return s, nil
	case s.Promised == 0 || r.owner(s.Promised) == s.Self: // there was no master, or it has restarted
		return r.prepare(s)
	}
	return s, r.forward(s, commands)
}

// forward passes commands to the server whose ballot is promised.
func (r forwarder) forward(s Server, commands Batch) []Message {
	return []Message{{To: r.owner(s.Promised), Body: Accept{Slot: anySlot, Batch: commands}}}
}

// owner returns the server that conducts a ballot.
func (r server) owner(ballot int) model.ID { return model.ID((ballot-1)%r.servers + 1) }

// gapPatience is the number of timeouts that a follower lets pass while it waits for missed
// slots. They can come as the whole store, and a ballot of its own would stall the others.
const gapPatience = 4

// askForGap asks the master for the slots before its proposal, unless the follower already
// waits for them. Highest.Ballot counts its patience, until a slot or a ballot clears it.
func (s Server) askForGap(master model.ID) (Server, []Message) {
	if s.Highest.Ballot > 0 {
		return s, nil
	}
	s.Highest = Proposal{Ballot: gapPatience}
	return s, []Message{{To: master, Body: CatchUp{s.nextSlot()}}}
}

// settle ends each step, so that no command is left behind. It takes back a proposal
// whose ballot or slot is over, responds to what is executed, and passes the rest on.
func (r forwarder) settle(before, s Server) (Server, []Message) {
	hasNewBallot := s.Promised > before.Promised
	isOvertaken := len(s.Proposed) > 0 && !s.isProposing() // another server has told it what is chosen
	if hasNewBallot || isOvertaken {
		s.Pending = before.Proposed.with(s.Pending)
	}
	var sent []Message
	if s.nextSlot() > before.nextSlot() || hasNewBallot {
		s, sent = s.respond()
	}
	switch {
	case isOvertaken:
		s.Proposed, s.Responses = nil, nil
		s, more := r.propose(s)
		return s, append(sent, more...)
	case r.forwardsOnce: // the bug: the new master never hears of the pending commands
	case hasNewBallot && s.Ballot == 0 && len(s.Pending) > 0:
		sent = append(sent, r.forward(s, s.Pending)...)
	}
	return s, sent
}

// isProposing reports whether the server is a master whose proposal is for the next slot.
func (s Server) isProposing() bool { return s.Master && s.Accepted.Ballot == s.Ballot }

// respond responds to the pending commands that are executed.
func (s Server) respond() (Server, []Message) {
	var sent []Message
	for _, c := range s.Pending {
		if s.Store.hasExecuted(c) {
			sent = append(sent, Message{To: c.Client, Body: s.Store.Responses[c.Client]})
		}
	}
	s.Pending = slices.DeleteFunc(slices.Clone(s.Pending), s.Store.hasExecuted)
	return s, sent
}

// Actions is the timeout of a server that makes no progress, whatever it receives.
func (r forwarder) Actions() []model.Action[Server, Body] {
	if !r.timer {
		return nil
	}
	return []model.Action[Server, Body]{{Name: "timeout", Kind: model.Timer, Awaits: awaits, Do: r.timeout}}
}

func (r forwarder) timeout(s Server) (Server, []Message, bool) {
	if s.Ballot == 0 && s.Highest.Ballot > 0 { // see askForGap
		s.Highest.Ballot--
		return s, nil, true
	}
	next, sent, enabled := r.server.timeout(s)
	next, more := r.settle(s, next)
	return next, append(sent, more...), enabled
}

// awaits names the progress that a server waits for. It is no progress if a client gives
// up, and makes another call.
func awaits(s Server) string {
	if s.Ballot == 0 && len(s.Pending) > 0 {
		client := s.Pending[0].Client
		return fmt.Sprintf("a call of client %d after %d", client, s.Store.Responses[client].Number)
	}
	return fmt.Sprintf("slot %d in ballot %d, as master: %t", s.nextSlot(), s.Ballot, s.Master)
}

// hasExecuted reports whether the store has executed the command, or a later one of its
// client.
func (s Store) hasExecuted(c Command) bool { return s.Responses[c.Client].Number >= c.Number }

// covers reports whether the batch has the command, or a later one of its client.
func (b Batch) covers(c Command) bool {
	return slices.ContainsFunc(b, func(d Command) bool { return d.Client == c.Client && d.Number >= c.Number })
}

// with returns the batch with more commands. A client has one call at a time, so its later
// command takes the place of the earlier one.
func (b Batch) with(commands Batch) Batch {
	b = slices.Clone(b)
	for _, c := range commands {
		i := slices.IndexFunc(b, func(d Command) bool { return d.Client == c.Client })
		switch {
		case i < 0:
			b = append(b, c)
		case b[i].Number < c.Number:
			b[i] = c
		}
	}
	return b
}
