package synod

import (
	"cmp"
	"fmt"

	"github.com/caulk-go/caulk/model"
)

// Proposer is the state of a proposer of paxossynod.
type Proposer struct {
	Self      model.ID
	Last      int         // the last ballot that it has begun; 0 if none. Persistent, so that it begins none twice
	Ballot    int         // the same until a restart, which abandons the ballot; then 0
	Highest   Proposal    // phase 1: the proposal of the latest ballot that a promise reports
	Value     string      // phase 2: the value that it proposes; empty in phase 1
	Responses model.IDSet // who has promised; in phase 2, who has accepted
	Learned   bool        // it knows that its value is chosen
}

// proposer is the behavior of a proposer. The acceptors are the first agents.
type proposer struct {
	roles
	ballots int  // the last ballot
	learns  bool // it counts who has accepted
	insists bool // on its own value: the bug of paxossynod-ownvalue
}

func (proposer) Fresh(self model.ID, _ []model.ID, _ int) (Proposer, []Message) {
	return Proposer{Self: self}, nil
}

// Persist returns the last ballot.
func (proposer) Persist(s Proposer) Proposer { return Proposer{Self: s.Self, Last: s.Last} }

// Restart abandons the ballot, because the promises and the proposed value are lost.
func (proposer) Restart(_ model.ID, _ []model.ID, _ int, persistent Proposer) (Proposer, []Message) {
	return persistent, nil
}

// Actions is the timeout after which a proposer begins its next ballot.
func (r proposer) Actions() []model.Action[Proposer, Body] {
	return []model.Action[Proposer, Body]{{Name: "prepare", Kind: model.Timer, Do: r.prepare}}
}

// prepare abandons the current ballot and begins the next (phase 1a).
func (r proposer) prepare(s Proposer) (Proposer, []Message, bool) {
	next := nextBallot(s.Last, r.number(s.Self), r.proposers)
	enabled := !s.Learned && next <= r.ballots
	s = Proposer{Self: s.Self, Last: next, Ballot: next, Responses: model.IDSet{}}
	return s, model.ToAll[Body](model.IDs(r.acceptors), Prepare{next}), enabled
}

func (r proposer) Receive(s Proposer, m Message) (Proposer, []Message) {
	switch b := m.Body.(type) {
	case Promise:
		if b.Ballot == s.Ballot && s.Value == "" {
			return r.promised(s, m.From, b.Accepted)
		}
	case Accepted:
		if b.Ballot == s.Ballot && s.Value != "" && r.learns && !s.Learned {
			return r.accepted(s, m.From), nil
		}
	}
	return s, nil
}

// promised collects promises. Once a majority has promised, it proposes the value of
// the latest ballot in which one was accepted, or its own if there is none (phase 2a).
func (r proposer) promised(s Proposer, from model.ID, accepted Proposal) (Proposer, []Message) {
	s.Highest, s.Responses = latest(s.Highest, accepted), s.Responses.With(from)
	if !r.majority(s.Responses) {
		return s, nil
	}
	s.Value = cmp.Or(s.Highest.Value, r.value(s.Self))
	if r.insists {
		s.Value = r.value(s.Self)
	}
	s.Highest, s.Responses = Proposal{}, model.IDSet{}
	return s, model.ToAll[Body](model.IDs(r.acceptors), Accept{s.Ballot, s.Value})
}

// accepted learns that the value is chosen once a majority has accepted it.
func (r proposer) accepted(s Proposer, from model.ID) Proposer {
	s.Responses = s.Responses.With(from)
	if s.Learned = r.majority(s.Responses); s.Learned {
		s.Responses = nil
	}
	return s
}

// number counts proposers from 1.
func (r proposer) number(id model.ID) int { return int(id) - r.acceptors }

// value is a proposer's own value: a for the first, b for the second.
func (r proposer) value(id model.ID) string { return string(rune('a' + r.number(id) - 1)) }

// Label is I without a ballot; else the ballot, the proposed value, and a star once it
// is known to be chosen: P1, P1a, P1a*.
func (proposer) Label(s Proposer) string {
	switch {
	case s.Ballot == 0:
		return "I"
	case s.Learned:
		return fmt.Sprintf("P%d%s*", s.Ballot, s.Value)
	}
	return fmt.Sprintf("P%d%s", s.Ballot, s.Value)
}
