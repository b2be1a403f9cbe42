// Package raft is the Raft consensus algorithm: Diego Ongaro and John Ousterhout, "In
// Search of an Understandable Consensus Algorithm (Extended Version)" (2014), section
// 5; and its membership changes by one server at a time: Diego Ongaro, "Consensus:
// Bridging Theory and Practice" (2014), section 4.1.
//
// State and messages have the names of the paper's figure 2, and numbers in parentheses
// are its sections. The state machine that applies committed entries is left out, and
// so are snapshots.
//
// The model is simpler than the paper in three places. None adds a behavior that Raft
// does not have:
//
//   - AppendEntries carries the leader's whole log, so there is no nextIndex: the
//     follower finds the first conflict itself.
//   - A server that would answer "false" does not answer. An outdated sender learns the
//     newer term from the next request.
//   - There are no heartbeats: they prevent elections, and here an election timeout can
//     occur at any time. Followers learn leaderCommit from the next AppendEntries that
//     carries entries.
//
// The network is a set: a message may be lost, delayed, reordered and delivered more
// than once.
package raft

import (
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// Message is a message between servers.
type Message = model.Message[Body]

// Body is the content of a message. Each carries its sender's term.
type Body interface{ term() int }

// The two RPCs of figure 2, each with its positive result.
type (
	// RequestVote is sent by candidates to gather votes.
	RequestVote struct{ Term, LastLogIndex, LastLogTerm int }

	// VoteGranted is the result of RequestVote.
	VoteGranted struct{ Term int }

	// AppendEntries is sent by the leader to replicate its log.
	AppendEntries struct {
		Term         int
		Entries      []Entry
		LeaderCommit int
	}

	// Appended is the result of AppendEntries: the first MatchIndex entries of both
	// logs are equal.
	Appended struct{ Term, MatchIndex int }
)

func (m RequestVote) term() int   { return m.Term }
func (m VoteGranted) term() int   { return m.Term }
func (m AppendEntries) term() int { return m.Term }
func (m Appended) term() int      { return m.Term }

// Server is the state of a server. Log indexes start at 1.
type Server struct {
	Self model.ID

	// Persistent state.
	CurrentTerm int
	VotedFor    model.ID // in the current term; 0 if none
	Log         []Entry

	// Volatile state.
	State        State
	CommitIndex  int              // the highest log entry known to be committed
	VotesGranted model.IDSet      // candidates only: who voted for it
	MatchIndex   map[model.ID]int // leaders only: the highest log entry known to be replicated on each server
}

// Entry is a log entry. It has no command: a term has one leader, so index and term
// identify an entry.
type Entry struct {
	Term    int
	Members []model.ID // the new configuration, if the entry changes the members
}

// State is what a server is in its current term.
type State int

// The states of a server.
const (
	Follower State = iota
	Candidate
	Leader
)

func (s State) String() string { return [...]string{"Follower", "Candidate", "Leader"}[s] }

// server is the behavior of a server.
type server struct {
	servers        int  // agents 1 to servers are the initial members
	changesMembers bool // a new leader appends a no-op, which membership changes need

	// What the broken twins get wrong.
	countsOldTerms bool // raft-oldterm
	forgetsVote    bool // raft-forgetsvote
	changesEarly   bool // raft-reconfig
}

func (server) Fresh(self model.ID, _ []model.ID, _ int) (Server, []Message) {
	return Server{Self: self}, nil
}

// Persist returns the persistent state.
func (r server) Persist(s Server) Server {
	if r.forgetsVote {
		s.VotedFor = 0 // the bug: after a restart the server votes again in the same term
	}
	return Server{Self: s.Self, CurrentTerm: s.CurrentTerm, VotedFor: s.VotedFor, Log: s.Log}
}

// Restart resumes as a follower.
func (server) Restart(_ model.ID, _ []model.ID, _ int, persistent Server) (Server, []Message) {
	return persistent, nil
}

// Receive first compares terms (5.1): a later term makes the server a follower, and a
// message of an earlier one is ignored.
func (r server) Receive(s Server, m Message) (Server, []Message) {
	if term := m.Body.term(); term > s.CurrentTerm {
		s = s.enterTerm(term)
	} else if term < s.CurrentTerm {
		return s, nil
	}
	switch b := m.Body.(type) {
	case RequestVote:
		return s.requestVote(m.From, b)
	case VoteGranted:
		return r.voteGranted(s, m.From)
	case AppendEntries:
		return s.appendEntries(m.From, b)
	case Appended:
		return r.appended(s, m.From, b), nil
	}
	return s, nil
}

// enterTerm makes the server a follower that has not voted yet in the term.
func (s Server) enterTerm(term int) Server {
	return Server{Self: s.Self, CurrentTerm: term, Log: s.Log, CommitIndex: s.CommitIndex}
}

// timeout starts an election (5.2).
func (r server) timeout(s Server) (Server, []Message, bool) {
	if s.State == Leader || !slices.Contains(r.members(s.Log), s.Self) {
		return s, nil, false
	}
	s = s.enterTerm(s.CurrentTerm + 1)
	s.State, s.VotedFor, s.VotesGranted = Candidate, s.Self, model.IDSet{s.Self: true}
	return s, model.ToOthers[Body](s.Self, r.members(s.Log), RequestVote{s.CurrentTerm, len(s.Log), lastTerm(s.Log)}), true
}

// awaits changes when a server votes, or takes entries from a leader. Only that restarts
// its election timer (figure 2), or a candidate that cannot win would delay those that can.
// The first refusal after a vote changes it, too, because the new term clears the vote.
func awaits(s Server) string {
	voted := 0
	if s.VotedFor != 0 {
		voted = s.CurrentTerm
	}
	return fmt.Sprintf("an entry after %d of term %d, with a vote in term %d", len(s.Log), lastTerm(s.Log), voted)
}

// requestVote grants at most one vote in a term (5.2), and only to a candidate whose
// log is at least as up-to-date (5.4.1).
func (s Server) requestVote(candidate model.ID, b RequestVote) (Server, []Message) {
	upToDate := b.LastLogTerm > lastTerm(s.Log) || b.LastLogTerm == lastTerm(s.Log) && b.LastLogIndex >= len(s.Log)
	if s.VotedFor != 0 && s.VotedFor != candidate || !upToDate {
		return s, nil
	}
	s.VotedFor = candidate
	return s, []Message{{To: candidate, Body: VoteGranted{s.CurrentTerm}}}
}

// voteGranted makes a candidate the leader once a majority has voted for it (5.2).
func (r server) voteGranted(s Server, voter model.ID) (Server, []Message) {
	if s.State != Candidate {
		return s, nil
	}
	s.VotesGranted = s.VotesGranted.With(voter)
	if !r.majority(s.Log, func(id model.ID) bool { return s.VotesGranted[id] }) {
		return s, nil
	}
	s.State, s.VotesGranted, s.MatchIndex = Leader, nil, map[model.ID]int{}
	if r.changesMembers {
		s.Log = append(slices.Clone(s.Log), Entry{Term: s.CurrentTerm}) // the no-op (8)
	}
	return s, r.replicate(s)
}

// clientRequest appends an entry to the leader's log and replicates it (5.3).
func (r server) clientRequest(s Server) (Server, []Message, bool) {
	s.Log = append(slices.Clone(s.Log), Entry{Term: s.CurrentTerm})
	return s, r.replicate(s), s.State == Leader
}

func (r server) replicate(s Server) []Message {
	if len(s.Log) == 0 {
		return nil
	}
	return model.ToOthers[Body](s.Self, r.members(s.Log), AppendEntries{s.CurrentTerm, s.Log, s.CommitIndex})
}

// appendEntries replaces the follower's log from the first conflict on. Without a
// conflict it keeps entries that the message does not have: the message may be an old
// one (5.3).
func (s Server) appendEntries(leader model.ID, b AppendEntries) (Server, []Message) {
	if s.State == Leader {
		return s, nil // election safety is already violated
	}
	s.State, s.VotesGranted = Follower, nil
	if !hasPrefix(s.Log, b.Entries) {
		s.Log = b.Entries
	}
	s.CommitIndex = max(s.CommitIndex, b.LeaderCommit)
	return s, []Message{{To: leader, Body: Appended{s.CurrentTerm, len(b.Entries)}}}
}

// appended advances the leader's commitIndex to the last entry that is on a majority of
// servers and of the current term (5.4.2).
func (r server) appended(s Server, follower model.ID, b Appended) Server {
	if s.State != Leader || b.MatchIndex <= s.MatchIndex[follower] {
		return s
	}
	s.MatchIndex = maps.Clone(s.MatchIndex)
	s.MatchIndex[follower] = b.MatchIndex
	for n := s.CommitIndex + 1; n <= len(s.Log); n++ {
		replicated := r.majority(s.Log, func(id model.ID) bool { return id == s.Self || s.MatchIndex[id] >= n })
		if replicated && (s.Log[n-1].Term == s.CurrentTerm || r.countsOldTerms) {
			s.CommitIndex = n
		}
	}
	return s
}

func lastTerm(log []Entry) int {
	if len(log) == 0 {
		return 0
	}
	return log[len(log)-1].Term
}

// hasPrefix reports whether a log begins with the other log.
func hasPrefix(log, prefix []Entry) bool {
	return len(log) >= len(prefix) && slices.EqualFunc(log[:len(prefix)], prefix, func(a, b Entry) bool {
		return a.Term == b.Term && slices.Equal(a.Members, b.Members)
	})
}
