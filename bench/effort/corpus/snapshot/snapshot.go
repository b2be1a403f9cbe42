// Package snapshot models Raft with snapshots, as in Zeebe (camunda/camunda 6092).
//
// Each server takes snapshots when it likes, and drops that part of its log. A leader sends its snapshot to a follower
// that needs a dropped entry. The follower ignores a snapshot that is not ahead of its commit index. Otherwise, the broken
// one drops its whole log, also the entries after the snapshot. The fixed one keeps them if its log matches the snapshot.
//
// Left out: chunks, polls before an election, and changes of members.
package snapshot

import (
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

type entry struct {
	Term    int
	Command string
}

type image struct {
	Index, Term int
	Commands    []string
}

type (
	requestVote   struct{ Term, LastIndex, LastTerm int }
	vote          struct{ Term int }
	appendEntries struct {
		Term, PrevIndex, PrevTerm int
		Entries                   []entry
		Commit                    int
	}
	install struct {
		Term  int
		Image image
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
	candidate
	leader
)

func (r role) String() string { return [...]string{"follower", "candidate", "leader"}[r] }

type state struct {
	Self, VotedFor model.ID
	Term           int
	Image          image
	Log            []entry // after the image
	Commit         int
	Role           role
	Votes          model.IDSet
	Next, Match    map[model.ID]int
}

func (s state) last() int { return s.Image.Index + len(s.Log) }

func (s state) termAt(i int) int {
	if i == s.Image.Index {
		return s.Image.Term
	}
	return s.Log[i-s.Image.Index-1].Term
}

// commands returns the first n commands.
func (s state) commands(n int) []string {
	all := slices.Clone(s.Image.Commands)
	for _, e := range s.Log {
		all = append(all, e.Command)
	}
	return all[:min(n, len(all))]
}

type server struct {
	all            []model.ID
	terms, entries int
	isFixed        bool
}

func (server) Fresh(self model.ID, _ []model.ID, _ int) (state, []message) {
	return state{Self: self}, nil
}

func (server) Persist(s state) state {
	return state{Self: s.Self, VotedFor: s.VotedFor, Term: s.Term, Image: s.Image, Log: s.Log}
}

func (server) Restart(_ model.ID, _ []model.ID, _ int, s state) (state, []message) {
	s.Commit = s.Image.Index
	return s, nil
}

func (r server) Actions() []model.Action[state, any] {
	return []model.Action[state, any]{
		{Name: "election timeout", Kind: model.Timer, AwaitsSilence: true, Do: func(s state) (state, []message, bool) {
			if s.Role == leader || s.Term == r.terms {
				return s, nil, false
			}
			s = s.enter(s.Term + 1)
			s.Role, s.VotedFor, s.Votes = candidate, s.Self, s.Votes.With(s.Self)
			return s, model.ToOthers[any](s.Self, r.all, requestVote{s.Term, s.last(), s.termAt(s.last())}), true
		}},
		{Name: "heartbeat", Kind: model.Timer, Fair: true, Do: func(s state) (state, []message, bool) {
			if s.Role != leader {
				return s, nil, false
			}
			return s, r.replicate(s), true
		}},
		{Name: "request", Kind: model.Input, Do: func(s state) (state, []message, bool) {
			if s.Role != leader || s.last() >= r.entries {
				return s, nil, false
			}
			s.Log = append(s.Log, entry{s.Term, fmt.Sprintf("put%d.%d", s.Term, s.last()+1)})
			return s, r.replicate(s), true
		}},
		{Name: "take a snapshot", Do: func(s state) (state, []message, bool) {
			if s.Commit == s.Image.Index {
				return s, nil, false
			}
			s.Image, s.Log = image{s.Commit, s.termAt(s.Commit), s.commands(s.Commit)}, s.Log[s.Commit-s.Image.Index:]
			return s, nil, true
		}},
	}
}

func (s state) enter(term int) state {
	if term > s.Term {
		s.Term, s.VotedFor = term, 0
	}
	s.Role, s.Votes, s.Next, s.Match = follower, nil, nil, nil
	return s
}

func (r server) replicate(s state) (sent []message) {
	for _, id := range r.all {
		if id != s.Self {
			sent = append(sent, s.update(id))
		}
	}
	return sent
}

func (s state) update(to model.ID) message {
	prev := s.Next[to] - 1
	if prev < s.Image.Index {
		return message{To: to, Body: install{s.Term, s.Image}}
	}
	return message{To: to, Body: appendEntries{s.Term, prev, s.termAt(prev), slices.Clone(s.Log[prev-s.Image.Index:]), s.Commit}}
}

func termOf(body any) int {
	switch b := body.(type) {
	case requestVote:
		return b.Term
	case vote:
		return b.Term
	case appendEntries:
		return b.Term
	case install:
		return b.Term
	case appended:
		return b.Term
	}
	return 0
}

//tidy:long it has one case for each message
func (r server) Receive(s state, m message) (state, []message) {
	if term := termOf(m.Body); term > s.Term {
		s = s.enter(term)
	} else if term < s.Term {
		return s, nil
	}
	switch b := m.Body.(type) {
	case requestVote:
		mine := s.termAt(s.last())
		if (s.VotedFor == 0 || s.VotedFor == m.From) && (b.LastTerm > mine || b.LastTerm == mine && b.LastIndex >= s.last()) {
			s.VotedFor = m.From
			return s, m.Reply(vote{s.Term})
		}
	case vote:
		if s.Role != candidate {
			break
		}
		s.Votes = s.Votes.With(m.From)
		if 2*len(s.Votes) > len(r.all) {
			s.Role, s.Votes, s.Next = leader, nil, map[model.ID]int{}
			for _, id := range r.all {
				s.Next[id] = s.last() + 1
			}
			s.Log = append(s.Log, entry{s.Term, fmt.Sprint("start", s.Term)})
			return s, r.replicate(s)
		}
	case appendEntries:
		s = s.enter(s.Term)
		if b.PrevIndex > s.last() || b.PrevIndex >= s.Image.Index && s.termAt(b.PrevIndex) != b.PrevTerm {
			return s, m.Reply(appended{s.Term, false, min(s.last(), b.PrevIndex-1)})
		}
		for n, e := range b.Entries {
			if i := b.PrevIndex + 1 + n; i > s.last() || i > s.Image.Index && s.termAt(i) != e.Term {
				s.Log = append(slices.Clone(s.Log[:i-s.Image.Index-1]), e)
			}
		}
		last := b.PrevIndex + len(b.Entries)
		s.Commit = max(s.Commit, min(b.Commit, last))
		return s, m.Reply(appended{s.Term, true, last})
	case install:
		s = s.enter(s.Term)
		if i := b.Image.Index; i > s.Commit {
			var rest []entry
			if r.isFixed && i <= s.last() && s.termAt(i) == b.Image.Term {
				rest = s.Log[i-s.Image.Index:]
			}
			s.Image, s.Log, s.Commit = b.Image, rest, i
		}
		return s, m.Reply(appended{s.Term, true, b.Image.Index})
	case appended:
		if s.Role != leader {
			break
		}
		if !b.OK {
			s.Next = with(s.Next, m.From, max(s.Match[m.From], min(b.Last, s.Next[m.From]-1))+1)
			return s, []message{s.update(m.From)}
		}
		s.Match = with(s.Match, m.From, max(s.Match[m.From], b.Last))
		s.Next = with(s.Next, m.From, s.Match[m.From]+1)
		for i := s.last(); i > s.Commit && s.termAt(i) == s.Term; i-- {
			n := 1
			for _, match := range s.Match { //tidy:unordered it counts
				if match >= i {
					n++
				}
			}
			if 2*n > len(r.all) {
				s.Commit = i
			}
		}
	}
	return s, nil
}

func with[K comparable, V any](m map[K]V, k K, v V) map[K]V {
	next := make(map[K]V, len(m)+1)
	maps.Copy(next, m)
	next[k] = v
	return next
}

func oneLeader(a model.ID, x state, b model.ID, y state) error {
	if x.Role == leader && y.Role == leader && x.Term == y.Term {
		return fmt.Errorf("servers %d and %d lead term %d", a, b, x.Term)
	}
	return nil
}

func agree(a model.ID, x state, b model.ID, y state) error {
	if n := min(x.Commit, y.Commit); !slices.Equal(x.commands(n), y.commands(n)) {
		return fmt.Errorf("server %d has committed %v, and server %d %v", a, x.commands(n), b, y.commands(n))
	}
	return nil
}

func complete(a model.ID, x state, b model.ID, y state) error {
	if x.Role == leader && x.Term >= y.Term && !slices.Equal(x.commands(y.Commit), y.commands(y.Commit)) {
		return fmt.Errorf("server %d has committed %v, but leader %d has %v", b, y.commands(y.Commit), a, x.commands(y.Commit))
	}
	return nil
}

func compacted(v model.View) bool {
	for _, s := range model.StatesOf[state](v) {
		if s.Image.Index == 0 {
			return false
		}
	}
	return true
}

// Algorithm is the broken twin, or with fixed=1 the fixed one.
var Algorithm = &model.Algorithm{
	Name: "snapshot", Agents: 3, MinAgents: 3,
	Params: []model.Param{
		{Name: "fixed", Max: 1},
		{Name: "terms", Default: 3, Min: 1, Max: 9, IsSize: true},
		{Name: "entries", Doc: "after which a leader takes no request", Default: 3, Min: 1, Max: 9, IsSize: true},
	},
	Make: func(c model.Config) model.System {
		r := server{model.IDs(c.Agents), c.Params["terms"], c.Params["entries"], c.Params["fixed"] == 1}
		return model.System{
			Agents:  slices.Repeat([]model.Node{model.Named("server", model.Of(r))}, c.Agents),
			Network: model.Set,
			Bodies:  []any{requestVote{}, vote{}, appendEntries{}, install{}, appended{}},
			Properties: []model.Property{
				model.EachPair("one leader in a term", oneLeader),
				model.EachPair("committed commands agree", agree),
				model.EachPair("leader completeness", complete),
				model.Sometimes("every server has a snapshot", compacted),
			},
		}.WithFaults()
	},
}
