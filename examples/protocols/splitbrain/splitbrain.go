// Package splitbrain elects a primary with a lease. A node that votes supports no other candidate until the lease is
// surely over. Its term is on disk, but that timer is not. If it takes part in elections right after a restart, two
// primaries serve at the same time. With the fix, a node that restarts first waits for a whole lease.
package splitbrain

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
)

type message struct {
	Type string // Ask or Vote
	Term int
}

func (m message) Kind() string { return m.Type }

type envelope = model.Message[message]

// lease is in ticks. A voter waits one tick longer.
const lease = 2

type node struct {
	fixed        bool
	nodes, terms int
}

type state struct {
	Self    model.ID
	Term    int
	Votes   model.IDSet
	Primary bool
	Lease   model.Countdown // runs from the start of its own campaign
	Loyal   model.Countdown // while it runs, the node neither votes nor campaigns
}

func (node) Fresh(self model.ID, _ []model.ID, _ int) (state, []envelope) {
	return state{Self: self}, nil
}

func (node) Persist(s state) state { return state{Self: s.Self, Term: s.Term} }

func (a node) Restart(_ model.ID, _ []model.ID, _ int, s state) (state, []envelope) {
	if a.fixed {
		s.Loyal.Start()
	}
	return s, nil
}

func (a node) Receive(s state, m envelope) (state, []envelope) {
	switch b := m.Body; {
	case b.Type == "Ask" && b.Term > s.Term && !s.Loyal.Running():
		s.Term = b.Term
		s.Loyal.Start()
		return s, []envelope{{To: m.From, Body: message{"Vote", b.Term}}}
	case b.Type == "Vote" && b.Term == s.Term && s.Lease.Running() && !s.Primary:
		s.Votes = s.Votes.With(m.From)
		if len(s.Votes) > a.nodes/2 {
			s.Primary, s.Votes = true, nil
		}
	}
	return s, nil
}

func (a node) campaign(s state) (_ state, sent []envelope, _ bool) {
	if s.Loyal.Running() || s.Term >= a.terms {
		return s, nil, false
	}
	s.Term, s.Votes = s.Term+1, model.IDSet{s.Self: true}
	s.Lease.Start()
	s.Loyal.Start()
	for id := model.ID(1); int(id) <= a.nodes; id++ {
		if id != s.Self {
			sent = append(sent, envelope{To: id, Body: message{"Ask", s.Term}})
		}
	}
	return s, sent, true
}

func stepDown(s state) (state, []envelope) {
	s.Primary, s.Votes = false, nil
	return s, nil
}

func (a node) Actions() []model.Action[state, message] {
	return []model.Action[state, message]{
		{Name: "campaign", Kind: model.Timer, Do: a.campaign},
		model.Expiry[state, message]("lease ends", lease, func(s *state) *model.Countdown { return &s.Lease }, stepDown),
		model.Expiry[state, message]("loyalty ends", lease+1, func(s *state) *model.Countdown { return &s.Loyal }, nil),
	}
}

// System has five nodes, three terms and two restarts.
func System(fixed bool) model.System { return Sized(fixed, 5, 3, 2) }

// Sized has equal nodes, each of which can campaign and restart.
func Sized(fixed bool, nodes, terms, restarts int) model.System {
	sys := model.System{
		Agents:  slices.Repeat([]model.Node{model.Named("node", model.Of(node{fixed, nodes, terms}))}, nodes),
		Budgets: map[model.Budget]int{model.Restarts: restarts},
	}
	sys.Restart, sys.Symmetric = sys.Population(), [][]model.ID{sys.Population()}
	sys.Properties = []model.Property{
		model.EachPair("one primary", func(i model.ID, s state, j model.ID, t state) error {
			if s.Primary && t.Primary {
				return fmt.Errorf("nodes %d and %d both serve, in terms %d and %d", i, j, s.Term, t.Term)
			}
			return nil
		}),
		model.Sometimes("a primary in the last term", func(v model.View) bool {
			for _, s := range model.StatesOf[state](v) {
				if s.Primary && s.Term == terms {
					return true
				}
			}
			return false
		}),
	}
	return sys
}
