package raft

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/caulk-go/caulk/model"
)

// three returns a cluster of three servers, with the bugs of twin.
func three(twin server) server {
	twin.servers = 3
	return twin
}

// entries is a log of entries of these terms.
func entries(terms ...int) []Entry {
	var log []Entry
	for _, term := range terms {
		log = append(log, Entry{Term: term})
	}
	return log
}

// Server 1 is elected by server 2, and commits an entry.
func Example() {
	r := three(server{})
	one, _ := r.Fresh(1, nil, 0)
	two, _ := r.Fresh(2, nil, 0)

	one, sent, _ := r.timeout(one)
	two, answers := r.Receive(two, Message{From: 1, To: 2, Body: sent[0].Body})
	fmt.Println(r.Label(one), r.Label(two))

	one, _ = r.Receive(one, Message{From: 2, To: 1, Body: answers[0].Body})
	one, sent, _ = r.clientRequest(one)
	two, answers = r.Receive(two, Message{From: 1, To: 2, Body: sent[0].Body})
	one, _ = r.Receive(one, Message{From: 2, To: 1, Body: answers[0].Body})
	fmt.Println(r.Label(one), r.Label(two))
	// Output:
	// C1[] F1[]
	// L1[1*] F1[1]
}

// A server votes once in a term, and only for a candidate whose log is not behind its own.
func TestRequestVote(t *testing.T) {
	for _, tt := range []struct {
		given   Server
		request RequestVote
		granted bool
	}{
		{Server{}, RequestVote{1, 0, 0}, true},
		{Server{CurrentTerm: 2}, RequestVote{1, 0, 0}, false},
		{Server{CurrentTerm: 2, VotedFor: 3}, RequestVote{2, 0, 0}, false},
		{Server{CurrentTerm: 2, VotedFor: 3}, RequestVote{3, 0, 0}, true},
		{Server{CurrentTerm: 2, VotedFor: 1}, RequestVote{2, 0, 0}, true},
		{Server{CurrentTerm: 2, Log: entries(1, 1)}, RequestVote{3, 1, 1}, false},
		{Server{CurrentTerm: 2, Log: entries(1, 1)}, RequestVote{3, 2, 1}, true},
		{Server{CurrentTerm: 2, Log: entries(1, 1)}, RequestVote{3, 1, 2}, true},
		{Server{CurrentTerm: 2, Log: entries(2)}, RequestVote{3, 2, 1}, false},
		{Server{CurrentTerm: 2, State: Leader, VotedFor: 2}, RequestVote{2, 0, 0}, false},
	} {
		s, sent := three(server{}).Receive(tt.given, Message{From: 1, To: 2, Body: tt.request})
		if granted := len(sent) == 1 && sent[0] == (Message{To: 1, Body: VoteGranted{tt.request.Term}}); granted != tt.granted || len(sent) > 1 {
			t.Errorf("%v asked %v: sends %v", tt.given, tt.request, sent)
		}
		if granted := s.VotedFor == 1; granted != tt.granted {
			t.Errorf("%v asked %v: has voted for %d", tt.given, tt.request, s.VotedFor)
		}
		if want := max(tt.given.CurrentTerm, tt.request.Term); s.CurrentTerm != want {
			t.Errorf("%v asked %v: in term %d", tt.given, tt.request, s.CurrentTerm)
		}
	}
}

// A log is truncated where it conflicts with the leader's. An old message removes nothing.
func TestAppendEntries(t *testing.T) {
	for _, tt := range []struct {
		own, leaders, want []Entry
	}{
		{nil, entries(1, 2), entries(1, 2)},
		{entries(1), entries(1, 2), entries(1, 2)},
		{entries(1, 2, 2), entries(1), entries(1, 2, 2)},
		{entries(1, 1, 1), entries(1, 2), entries(1, 2)},
		{entries(1, 1), entries(1, 2, 2), entries(1, 2, 2)},
	} {
		given := Server{CurrentTerm: 2, State: Candidate, VotedFor: 2, VotesGranted: model.IDSet{2: true}, Log: tt.own}
		got, sent := three(server{}).Receive(given, Message{From: 1, To: 2, Body: AppendEntries{2, tt.leaders, 1}})
		if want := (Server{CurrentTerm: 2, VotedFor: 2, Log: tt.want, CommitIndex: 1}); !reflect.DeepEqual(got, want) {
			t.Errorf("%v receives %v: %v, want %v", tt.own, tt.leaders, got, want)
		}
		if want := []Message{{To: 1, Body: Appended{2, len(tt.leaders)}}}; !reflect.DeepEqual(sent, want) {
			t.Errorf("%v receives %v: sends %v, want %v", tt.own, tt.leaders, sent, want)
		}
	}
}

// A leader commits what is on a majority up to an entry of its own term, and
// raft-oldterm without one.
func TestAppended(t *testing.T) {
	for _, tt := range []struct {
		log       []Entry
		match     int
		raft, bug int // what is committed
	}{
		{entries(1), 1, 0, 1},
		{entries(1, 3), 1, 0, 1},
		{entries(1, 3), 2, 2, 2},
		{entries(1, 3, 3), 2, 2, 2},
		{entries(3), 1, 1, 1},
	} {
		for h, want := range map[server]int{{}: tt.raft, {countsOldTerms: true}: tt.bug} {
			s, _ := three(h).Receive(Server{Self: 1, CurrentTerm: 3, State: Leader, Log: tt.log, MatchIndex: map[model.ID]int{}}, Message{From: 2, To: 1, Body: Appended{3, tt.match}})
			if s.CommitIndex != want {
				t.Errorf("%+v: of %v, %d on a majority: %d committed, want %d", h, tt.log, tt.match, s.CommitIndex, want)
			}
		}
	}
}

func TestPersist(t *testing.T) {
	s := Server{Self: 2, CurrentTerm: 3, VotedFor: 1, Log: entries(1), CommitIndex: 1, State: Leader, MatchIndex: map[model.ID]int{1: 1}}
	for h, want := range map[server]Server{
		{}:                  {Self: 2, CurrentTerm: 3, VotedFor: 1, Log: entries(1)},
		{forgetsVote: true}: {Self: 2, CurrentTerm: 3, Log: entries(1)},
	} {
		r := three(h)
		got, sent := r.Restart(2, nil, 0, r.Persist(s))
		if !reflect.DeepEqual(got, want) || sent != nil {
			t.Errorf("%+v: restarts as %v sending %v, want %v", h, got, sent, want)
		}
	}
}

// Candidates take turns where a term has fewer rivals.
func TestTimeout(t *testing.T) {
	for _, tt := range []struct {
		candidates, rivals int
		self               model.ID
		term, want         int // 0: no election
	}{
		{3, 3, 1, 0, 1},
		{3, 3, 3, 1, 2},
		{2, 1, 1, 0, 1},
		{2, 1, 1, 1, 3},
		{2, 1, 2, 0, 2},
		{2, 1, 2, 1, 2},
		{3, 2, 1, 1, 3},
		{2, 2, 3, 0, 0},
		{3, 3, 1, 9, 0},
	} {
		r := bounded{three(server{}), bounds{candidates: tt.candidates, rivals: tt.rivals, terms: 9}}
		s, sent, enabled := r.timeout(Server{Self: tt.self, CurrentTerm: tt.term})
		if enabled != (tt.want > 0) {
			t.Errorf("%v: enabled is %t", tt, enabled)
		}
		if enabled && (s.CurrentTerm != tt.want || s.State != Candidate || s.VotedFor != tt.self || len(sent) != 2) {
			t.Errorf("%v: %v, sending %v", tt, s, sent)
		}
	}
}

// The members change one at a time, by a leader that has committed an entry of
// its own term; raft-reconfig does not wait for that.
func TestChange(t *testing.T) {
	without2 := Entry{Term: 2, Members: []model.ID{1, 3}}
	for _, tt := range []struct {
		leader    Server
		raft, bug bool // whether it may remove server 3
	}{
		{Server{Log: entries(2), CommitIndex: 1}, true, true},
		{Server{Log: entries(2)}, false, true},
		{Server{Log: entries(1), CommitIndex: 1}, false, true},
		{Server{Log: append(entries(2), without2), CommitIndex: 1}, false, false},
		{Server{Log: append(entries(2), without2), CommitIndex: 2}, true, true},
		{Server{Log: []Entry{{2, nil}, {2, []model.ID{1, 2}}}, CommitIndex: 2}, false, false},
	} {
		tt.leader.Self, tt.leader.CurrentTerm, tt.leader.State = 1, 2, Leader
		for h, want := range map[server]bool{{}: tt.raft, {changesEarly: true}: tt.bug} {
			r := three(h)
			before := r.members(tt.leader.Log)
			s, sent, enabled := r.remove(3)(tt.leader)
			if enabled != want {
				t.Errorf("%+v: %v may remove server 3: %t", h, tt.leader.Log, enabled)
			}
			if after := r.members(s.Log); enabled && (len(after) != len(before)-1 || len(sent) != len(after)-1) {
				t.Errorf("%+v: from members %v to %v, telling %v", h, before, after, sent)
			}
		}
	}
	r := three(server{})
	s, _, enabled := r.add(2)(Server{Self: 1, CurrentTerm: 2, State: Leader, Log: append(entries(2), without2), CommitIndex: 2})
	if !enabled || !reflect.DeepEqual(r.members(s.Log), []model.ID{1, 2, 3}) {
		t.Errorf("adding server 2: %t, %v", enabled, s.Log)
	}
	if _, _, enabled := r.remove(1)(s); enabled {
		t.Error("a leader removes itself")
	}
}

// A full log accepts neither a request nor the no-op of a new leader.
func TestFullLog(t *testing.T) {
	r := bounded{three(server{changesMembers: true}), bounds{entries: 1, removable: 3}}
	candidate := Server{Self: 1, CurrentTerm: 1, State: Candidate, VotesGranted: model.IDSet{1: true}}
	for _, log := range [][]Entry{nil, entries(1)} {
		candidate.Log = log
		leader, sent := r.Receive(candidate, Message{From: 2, To: 1, Body: VoteGranted{1}})
		if want := (AppendEntries{1, entries(1), 0}); len(sent) != 2 || !reflect.DeepEqual(sent[0].Body, Body(want)) || !reflect.DeepEqual(leader.Log, entries(1)) {
			t.Errorf("elected with %v, it has %v and sends %v", log, leader.Log, sent)
		}
		leader.CommitIndex = 1
		for _, a := range r.Actions() {
			if _, _, enabled := a.Do(leader); enabled {
				t.Errorf("%s is enabled", a.Name)
			}
		}
	}
}
