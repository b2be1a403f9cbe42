// Package reconfig is the worked example of docs/algorithms/recipes.md: Raft, whose members change with one entry of the log.
//
// Servers 4 and 5 replace servers 1 and 2. A server that has this entry, and does not know that it is committed, must
// respect both the old and the new members. In the broken variant, a candidate then counts a majority of their union, and
// not one of each (microsoft/CCF 3948). So two candidates can win one term.
package reconfig

import (
	"slices"

	"github.com/caulk-go/caulk/model"
)

const servers = 5

func oldMembers() []model.ID { return []model.ID{1, 2, 3} }
func newMembers() []model.ID { return []model.ID{3, 4, 5} }

// The messages. Each carries the term of its sender.
type (
	requestVote struct{ Term, LastTerm, Length int }
	vote        struct{ Term int }

	// appendEntries has the leader's whole log, which saves the search for the last common entry.
	appendEntries struct {
		Term   int
		Log    []entry
		Commit int
	}
	appended struct{ Term, Length int }
)

type body interface{ term() int }

func (m requestVote) term() int   { return m.Term }
func (m vote) term() int          { return m.Term }
func (m appendEntries) term() int { return m.Term }
func (m appended) term() int      { return m.Term }

type message = model.Message[body]

// entry is the change of the members, or the empty entry with which a leader begins its term.
type entry struct {
	Term     int
	IsChange bool
}

type role int

const (
	follower role = iota
	candidate
	leader
)

func (r role) String() string { return [...]string{"follower", "candidate", "leader"}[r] }

type state struct {
	Self     model.ID
	Role     role
	Term     int
	VotedFor model.ID
	Log      []entry
	Commit   int // the number of entries that are known to be committed

	// Agreed has the voters of a candidate, or the servers that have the whole log of a leader. It is emptied as soon as it
	// no longer matters, so that such states are equal.
	Agreed model.IDSet
}

// change returns the index of the entry that changes the members, or -1.
func (s state) change() int {
	return slices.IndexFunc(s.Log, func(e entry) bool { return e.IsChange })
}

// configurations returns the lists of members that must agree to a decision.
func (s state) configurations() [][]model.ID {
	switch i := s.change(); {
	case i < 0:
		return [][]model.ID{oldMembers()}
	case i < s.Commit:
		return [][]model.ID{newMembers()}
	}
	return [][]model.ID{oldMembers(), newMembers()}
}

// members returns the union of the configurations.
func (s state) members() []model.ID {
	return slices.Compact(slices.Concat(s.configurations()...))
}

func hasMajority(agreed model.IDSet, members []model.ID) bool {
	n := 0
	for _, id := range members {
		if agreed[id] {
			n++
		}
	}
	return 2*n > len(members)
}

func (s state) hasJointMajority() bool {
	lacksMajority := func(members []model.ID) bool { return !hasMajority(s.Agreed, members) }
	return !slices.ContainsFunc(s.configurations(), lacksMajority)
}

func (s state) lastTerm() int {
	if len(s.Log) == 0 {
		return 0
	}
	return s.Log[len(s.Log)-1].Term
}

func (s state) following() state {
	s.Role, s.Agreed = follower, nil
	return s
}

// server is the agent. terms limits its only counter.
type server struct {
	terms   int
	isFixed bool
}

// Fresh lets server 1 lead the first term, because that election has nothing to do with the change.
func (server) Fresh(self model.ID, _ []model.ID, _ int) (state, []message) {
	s := state{Self: self, Term: 1, VotedFor: 1}
	if self == 1 {
		s.Role = leader
	}
	return s, nil
}

func (a server) Actions() []model.Action[state, body] {
	return []model.Action[state, body]{
		{Name: "timeout", Kind: model.Timer, Do: a.campaign},
		{Name: "change members", Kind: model.Input, Do: changeMembers},
	}
}

func (a server) campaign(s state) (next state, sent []message, possible bool) {
	isMember := slices.Contains(s.members(), s.Self)
	if !isMember || s.Role == leader || s.Term == a.terms {
		return s, nil, false
	}
	s.Term++
	s.Role, s.VotedFor, s.Agreed = candidate, s.Self, model.IDSet{s.Self: true}
	return s, model.ToOthers[body](s.Self, s.members(), requestVote{s.Term, s.lastTerm(), len(s.Log)}), true
}

func changeMembers(s state) (next state, sent []message, possible bool) {
	if s.Role != leader || s.change() >= 0 {
		return s, nil, false
	}
	s, sent = propose(s, entry{Term: s.Term, IsChange: true})
	return s, sent, true
}

func propose(s state, e entry) (state, []message) {
	s.Log = append(slices.Clone(s.Log), e)
	s.Agreed = model.IDSet{s.Self: true}
	return s, model.ToOthers[body](s.Self, s.members(), appendEntries{s.Term, s.Log, s.Commit})
}

// Receive changes nothing for a message that comes a second time, so the protocol also works on a set.
func (a server) Receive(s state, m message) (state, []message) {
	if m.Body.term() < s.Term {
		return s, nil
	}
	if m.Body.term() > s.Term {
		s = s.following()
		s.Term, s.VotedFor = m.Body.term(), 0
	}
	switch b := m.Body.(type) {
	case requestVote:
		return onRequestVote(s, m.From, b)
	case vote:
		return a.onVote(s, m.From)
	case appendEntries:
		return onAppendEntries(s, m.From, b)
	case appended:
		return onAppended(s, m.From, b)
	}
	return s, nil
}

func onRequestVote(s state, from model.ID, m requestVote) (state, []message) {
	isShorter := m.LastTerm == s.lastTerm() && m.Length < len(s.Log)
	isBehind := m.LastTerm < s.lastTerm() || isShorter
	if s.VotedFor != 0 || isBehind {
		return s, nil
	}
	s.VotedFor = from
	return s, []message{{To: from, Body: vote{s.Term}}}
}

func (a server) onVote(s state, from model.ID) (state, []message) {
	if s.Role != candidate {
		return s, nil
	}
	s.Agreed = s.Agreed.With(from)
	hasWon := hasMajority(s.Agreed, s.members()) // the bug
	if a.isFixed {
		hasWon = s.hasJointMajority()
	}
	if !hasWon {
		return s, nil
	}
	s.Role = leader
	return propose(s, entry{Term: s.Term})
}

func onAppendEntries(s state, from model.ID, m appendEntries) (state, []message) {
	s = s.following()
	isKnown := len(m.Log) <= len(s.Log) && slices.Equal(m.Log, s.Log[:len(m.Log)])
	if !isKnown {
		s.Log = m.Log
	}
	s.Commit = max(s.Commit, m.Commit)
	return s, []message{{To: from, Body: appended{s.Term, len(m.Log)}}}
}

// onAppended commits the whole log at once. Its last entry is always of the leader's term, as Raft demands.
func onAppended(s state, from model.ID, m appended) (state, []message) {
	if s.Role != leader || m.Length < len(s.Log) || s.Commit == len(s.Log) {
		return s, nil
	}
	s.Agreed = s.Agreed.With(from)
	if !s.hasJointMajority() {
		return s, nil
	}
	informed := s.members()
	s.Commit, s.Agreed = len(s.Log), nil
	if !slices.Contains(s.members(), s.Self) {
		s = s.following()
	}
	return s, model.ToOthers[body](s.Self, informed, appendEntries{s.Term, s.Log, s.Commit})
}
