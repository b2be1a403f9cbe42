// Package joint models Raft with joint consensus, pre-votes and leases, as in openraft (databendlabs/openraft 2091,
// pull request 2098).
//
// An operator can choose any set of voters. The other servers are learners. A set of members takes effect when it is
// appended. The broken server campaigns only if it is a voter in its last set. The fixed one also does if it is a voter
// in its last committed set.
//
// Left out: snapshots, and the transfer of leadership.
package joint

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// members has one set of voters, or two during a change.
type members [][]model.ID

func (m members) has(id model.ID) bool {
	return slices.ContainsFunc(m, func(set []model.ID) bool { return slices.Contains(set, id) })
}

func (m members) isQuorum(agrees func(model.ID) bool) bool {
	for _, set := range m {
		n := 0
		for _, id := range set {
			if agrees(id) {
				n++
			}
		}
		if 2*n <= len(set) {
			return false
		}
	}
	return true
}

type entry struct {
	Term    int
	Command string
	Members members
}

type (
	requestVote struct {
		IsPre                     bool
		Term, LastIndex, LastTerm int
	}
	vote struct {
		IsPre, Granted bool
		Term           int
	}
	appendEntries struct {
		Term, PrevIndex, PrevTerm int
		Entries                   []entry
		Commit                    int
	}
	appended struct {
		Term int
		OK   bool
		Last int // that matches, or else a hint
	}
)

type message = model.Message[any]

type role int

const (
	follower role = iota
	preCandidate
	candidate
	leader
)

func (r role) String() string {
	return [...]string{"follower", "pre-candidate", "candidate", "leader"}[r]
}

type state struct {
	Self, VotedFor             model.ID
	Term                       int
	Log                        []entry
	Commit                     int
	Role                       role
	Votes                      model.IDSet
	Next, Match                map[model.ID]int
	Election, Lease, Heartbeat model.Countdown
}

func (s state) termAt(i int) int {
	if i == 0 {
		return 0
	}
	return s.Log[i-1].Term
}

func (s state) count(is func(entry) bool) (n int) {
	for _, e := range s.Log {
		if is(e) {
			n++
		}
	}
	return n
}

type server struct {
	all             []model.ID
	first           members
	changes, writes int
	choice          model.Chooser
	isFixed         bool
}

// membersAt returns the last members in the first n entries, and their index.
func (r server) membersAt(s state, n int) (members, int) {
	for ; n > 0; n-- {
		if m := s.Log[n-1].Members; m != nil {
			return m, n
		}
	}
	return r.first, 0
}

func (r server) members(s state) members {
	m, _ := r.membersAt(s, len(s.Log))
	return m
}

// committedMembers relies on the rule that only the last members can be uncommitted.
func (r server) committedMembers(s state) members {
	m, i := r.membersAt(s, len(s.Log))
	if i > s.Commit {
		m, _ = r.membersAt(s, i-1)
	}
	return m
}

func (r server) Fresh(self model.ID, all []model.ID, _ int) (state, []message) {
	return r.Restart(self, all, 0, state{Self: self})
}

func (server) Persist(s state) state {
	return state{Self: s.Self, VotedFor: s.VotedFor, Term: s.Term, Log: s.Log}
}

func (server) Restart(_ model.ID, _ []model.ID, _ int, s state) (state, []message) {
	s.Election.Start()
	return s, nil
}

func (r server) Actions() []model.Action[state, any] {
	return []model.Action[state, any]{
		model.Expiry("election timeout", 3, func(s *state) *model.Countdown { return &s.Election }, r.timeOut),
		model.Expiry[state, any]("lease ends", 2, func(s *state) *model.Countdown { return &s.Lease }, nil),
		model.Expiry("heartbeat", 1, func(s *state) *model.Countdown { return &s.Heartbeat }, r.replicate),
		{Name: "write", Kind: model.Input, Do: func(s state) (state, []message, bool) {
			if s.Role != leader || s.count(func(e entry) bool { return e.Command == "write" }) >= r.writes {
				return s, nil, false
			}
			s, sent := r.propose(s, entry{Command: "write"})
			return s, sent, true
		}},
		{Name: "change the voters", Kind: model.Input, Do: r.change},
	}
}

func (r server) change(s state) (state, []message, bool) {
	m, i := r.membersAt(s, len(s.Log))
	if s.Role != leader || len(m) > 1 || i > s.Commit || s.termAt(s.Commit) != s.Term ||
		s.count(func(e entry) bool { return len(e.Members) > 1 }) >= r.changes {
		return s, nil, false
	}
	var voters []model.ID
	for _, id := range r.all {
		if model.Choose(r.choice, true, false) {
			voters = append(voters, id)
		}
	}
	if len(voters) == 0 || slices.Equal(voters, m[0]) {
		return s, nil, false
	}
	s, sent := r.propose(s, entry{Members: members{m[0], voters}})
	return s, sent, true
}

func (r server) propose(s state, e entry) (state, []message) {
	e.Term = s.Term
	s.Log = append(s.Log, e)
	s, sent := r.replicate(s)
	s, more := r.advance(s)
	return s, append(sent, more...)
}

func (r server) replicate(s state) (_ state, sent []message) {
	s.Heartbeat.Start()
	for _, id := range r.all {
		if id != s.Self {
			sent = append(sent, s.update(id))
		}
	}
	return s, sent
}

func (s state) update(to model.ID) message {
	prev := s.Next[to] - 1
	return message{To: to, Body: appendEntries{s.Term, prev, s.termAt(prev), slices.Clone(s.Log[prev:]), s.Commit}}
}

// advance commits what a quorum has, and takes the next step of a change.
func (r server) advance(s state) (_ state, sent []message) {
	m, at := r.membersAt(s, len(s.Log))
	for i := len(s.Log); i > s.Commit && s.termAt(i) == s.Term; i-- {
		if m.isQuorum(func(id model.ID) bool { return id == s.Self || s.Match[id] >= i }) {
			s.Commit = i
		}
	}
	switch {
	case at > s.Commit || s.termAt(s.Commit) != s.Term:
	case len(m) > 1:
		return r.propose(s, entry{Members: members{m[1]}})
	case !m.has(s.Self):
		s, sent = r.replicate(s)
		s = s.enter(s.Term)
	}
	return s, sent
}

func (s state) enter(term int) state {
	if term > s.Term {
		s.Term, s.VotedFor = term, 0
	}
	if s.Role == leader {
		s.Heartbeat.Stop()
		s.Election.Start()
	}
	s.Role, s.Votes, s.Next, s.Match = follower, nil, nil, nil
	return s
}

func (r server) timeOut(s state) (state, []message) {
	s = s.enter(s.Term)
	s.Election.Start()
	if !r.members(s).has(s.Self) && !(r.isFixed && r.committedMembers(s).has(s.Self)) {
		return s, nil
	}
	s.Role = preCandidate
	return r.campaign(s, s.Term+1)
}

func (r server) campaign(s state, term int) (_ state, sent []message) {
	for _, id := range r.all {
		if id != s.Self && r.members(s).has(id) {
			sent = append(sent, message{To: id, Body: requestVote{s.Role == preCandidate, term, len(s.Log), s.termAt(len(s.Log))}})
		}
	}
	s.Votes = nil
	s, more := r.tally(s, s.Self)
	return s, append(sent, more...)
}

func (r server) tally(s state, voter model.ID) (state, []message) {
	s.Votes = s.Votes.With(voter)
	if !r.members(s).isQuorum(func(id model.ID) bool { return s.Votes[id] }) {
		return s, nil
	}
	if s.Role == preCandidate {
		s.Role, s.Term, s.VotedFor = candidate, s.Term+1, s.Self
		s.Election.Start()
		return r.campaign(s, s.Term)
	}
	s.Role, s.Votes, s.Next = leader, nil, map[model.ID]int{}
	s.Election.Stop()
	for _, id := range r.all {
		s.Next[id] = len(s.Log) + 1
	}
	return r.propose(s, entry{Command: "blank"})
}

//tidy:long it has one case for each message
func (r server) Receive(s state, m message) (state, []message) {
	switch b := m.Body.(type) {
	case requestVote:
		if s.Role == leader || s.Lease.Running() {
			return s, m.Reply(vote{b.IsPre, false, s.Term})
		}
		if !b.IsPre && b.Term > s.Term {
			s = s.enter(b.Term)
		}
		mine := s.termAt(len(s.Log))
		isFree := b.Term > s.Term || b.Term == s.Term && (s.VotedFor == 0 || s.VotedFor == m.From)
		if !isFree || b.LastTerm < mine || b.LastTerm == mine && b.LastIndex < len(s.Log) {
			return s, m.Reply(vote{b.IsPre, false, s.Term})
		}
		if !b.IsPre {
			s.VotedFor = m.From
			s.Election.Start()
		}
		return s, m.Reply(vote{b.IsPre, true, b.Term})
	case vote:
		switch {
		case !b.Granted && b.Term > s.Term:
			s = s.enter(b.Term)
		case b.Granted && b.IsPre && s.Role == preCandidate && b.Term == s.Term+1,
			b.Granted && !b.IsPre && s.Role == candidate && b.Term == s.Term:
			return r.tally(s, m.From)
		}
	case appendEntries:
		if b.Term < s.Term {
			return s, m.Reply(appended{Term: s.Term})
		}
		s = s.enter(b.Term)
		s.Election.Start()
		s.Lease.Start()
		if b.PrevIndex > len(s.Log) || s.termAt(b.PrevIndex) != b.PrevTerm {
			return s, m.Reply(appended{s.Term, false, min(len(s.Log), b.PrevIndex-1)})
		}
		for n, e := range b.Entries {
			if i := b.PrevIndex + 1 + n; i > len(s.Log) || s.termAt(i) != e.Term {
				s.Log = append(slices.Clone(s.Log[:i-1]), e)
			}
		}
		last := b.PrevIndex + len(b.Entries)
		s.Commit = max(s.Commit, min(b.Commit, last))
		return s, m.Reply(appended{s.Term, true, last})
	case appended:
		if b.Term > s.Term {
			return s.enter(b.Term), nil
		}
		if s.Role != leader || b.Term < s.Term {
			break
		}
		if !b.OK {
			s.Next = with(s.Next, m.From, max(s.Match[m.From], min(b.Last, s.Next[m.From]-1))+1)
			return s, []message{s.update(m.From)}
		}
		s.Match = with(s.Match, m.From, max(s.Match[m.From], b.Last))
		s.Next = with(s.Next, m.From, s.Match[m.From]+1)
		return r.advance(s)
	}
	return s, nil
}

func with[K comparable, V any](m map[K]V, k K, v V) map[K]V {
	next := make(map[K]V, len(m)+1)
	maps.Copy(next, m)
	next[k] = v
	return next
}

// works is also true during a partition, which can last for ever.
func works(v model.View) bool {
	for _, s := range model.StatesOf[state](v) {
		if s.Role == leader && s.Commit == len(s.Log) {
			return true
		}
	}
	return len(model.CutsOf(v)) > 0
}

// Algorithm is the broken twin, or with fixed=1 the fixed one.
var Algorithm = &model.Algorithm{
	Name: "joint", Agents: 4, MinAgents: 2,
	Params: []model.Param{
		{Name: "fixed", Max: 1},
		{Name: "changes", Default: 2, Min: 0, Max: 5, IsSize: true},
		{Name: "writes", Default: 1, Min: 0, Max: 5, IsSize: true},
	},
	Make: func(c model.Config) model.System {
		all := model.IDs(c.Agents)
		node := model.Choosing(func(choice model.Chooser) model.Node {
			return model.Of(server{all, members{all[:min(3, c.Agents)]}, c.Params["changes"], c.Params["writes"], choice, c.Params["fixed"] == 1})
		})
		return model.System{
			Agents:  slices.Repeat([]model.Node{model.Named("server", node)}, c.Agents),
			Network: model.Bag, Lossy: true, TimersLast: true,
			Restart: all, SlowRestarts: true,
			Budgets:    map[model.Budget]int{model.Drops: 2, model.Restarts: 1, model.Partitions: 1},
			Bodies:     []any{requestVote{}, vote{}, appendEntries{}, appended{}},
			Properties: []model.Property{model.AlwaysEventually("a leader commits its log", works)},
		}
	},
}
