package paxos

import "github.com/caulk-go/caulk/model"

// Mark1 is basic Paxos for messages that arrive in order.
var Mark1 = Mark0.with(Variant{
	Name:    "mark1",
	Summary: "basic Paxos for messages that arrive in order: agents halt on all others",
	Bug:     "an agent halts on a message that arrives early or late",
	Doc: `Basic Paxos with one proposer, for messages that arrive in order.

An agent halts on every other message. The diagram shows which these are: an
Accept that overtakes its Prepare, and a Promise or Accepted that arrives after
the round is over. Mark2 handles them.

As in the article, a vote that does not complete a majority is forgotten. With
three agents every promise completes one; with five agents none ever does.

Labels: H halted, I idle, R requesting, P promised, L leading; then the round.`,
	Prepare:  promiseWhenIdle,
	Promise:  leadOnMajority,
	Accept:   acceptWhenPromised,
	Accepted: countAcknowledgement,
})

// promiseWhenIdle enters a later round, and answers with a promise.
func promiseWhenIdle(a Agent, from model.ID, m Prepare) (Agent, []Message) {
	if _, idle := a.State.(Idle); !idle || m.N <= a.N {
		return a.halt()
	}
	a.N, a.State = m.N, Promised{}
	return a, a.answer(from, Promise{N: m.N})
}

// leadOnMajority counts a vote. With a majority it stores the value, and sends it
// to the others.
func leadOnMajority(a Agent, from model.ID, m Promise) (Agent, []Message) {
	r, requesting := a.State.(Request)
	if !requesting || m.N != a.N {
		return a.halt()
	}
	ballot := r.Ballot.vote(from, m.Value)
	if !ballot.majority() {
		return a, nil // as in the article, the vote is forgotten: three agents never need it
	}
	v := ballot.pick()
	a = a.remember(m.N, v)
	a.State = Lead{Value: v, Outstanding: ballot.quorum() - 1}
	return a, model.ToAll[Body](a.others(), Accept{N: m.N, Value: v})
}

// acceptWhenPromised stores the value of the promised round.
func acceptWhenPromised(a Agent, from model.ID, m Accept) (Agent, []Message) {
	if _, promised := a.State.(Promised); !promised || m.N != a.N {
		return a.halt()
	}
	a = a.remember(m.N, m.Value)
	a.State = Idle{}
	return a, a.answer(from, Accepted{N: m.N})
}

// countAcknowledgement ends the round when a majority has accepted.
func countAcknowledgement(a Agent, _ model.ID, m Accepted) (Agent, []Message) {
	l, leading := a.State.(Lead)
	if !leading || m.N != a.N {
		return a.halt()
	}
	l.Outstanding--
	a.State = l
	if l.Outstanding <= 0 {
		a.State = Idle{}
	}
	return a, nil
}
