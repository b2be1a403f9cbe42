// Package election contains Raft's election of a leader on a network with partitions, and reads under
// the leader's lease. Both measure time with countdowns.
package election

import (
	"fmt"
	"iter"

	"github.com/caulk-go/caulk/model"
)

const docElection = `Raft's election, without the log. A follower that hears no heartbeat for an
election timeout starts a new term and asks for votes. Every message with a
newer term makes its receiver a follower.

That is not enough if only one link is down. The follower behind it starts a
term, which reaches the leader through the third server and deposes it. The
former leader hears nothing of the new one, so it does the same, for ever. An
etcd cluster at Cloudflare was unavailable for this reason in November 2020.

With PreVote, a server first asks whether it would be elected, without a new
term, and servers that still have a leader say no. With CheckQuorum, a leader
that has not heard from a majority for an election timeout steps down, so that
its followers are free to vote again.

Timers expire last: messages are fast compared with timeouts. Servers have
different timeouts, in place of random ones. Terms are counted modulo 4, so
that endless elections are a loop. The boundary excludes states in which this
would confuse two terms.

Labels: L for a leader, C for a candidate, P for a server that asks for
pre-votes, F for another follower; then the term.`

// Term is a term modulo terms.
type Term int

const terms = 4

func (t Term) next() Term { return (t + 1) % terms }

// Type is the type of a message.
type Type string

// The types of messages.
const (
	Heartbeat      Type = "Heartbeat"
	Reply          Type = "Reply" // to a heartbeat, or to any message of an older term
	RequestVote    Type = "RequestVote"
	Vote           Type = "Vote"
	RequestPreVote Type = "RequestPreVote"
	PreVote        Type = "PreVote"
)

// Body is a message, with the current term of its sender.
type Body struct {
	Type Type
	Term Term
}

// Kind implements model.Kinder.
func (b Body) Kind() string { return string(b.Type) }

// Detail implements model.Detailer.
func (b Body) Detail() string { return fmt.Sprintf("t=%d", b.Term) }

// Role is the role of a server.
type Role string

// The roles.
const (
	Follower     Role = "follower"
	PreCandidate Role = "pre-candidate"
	Candidate    Role = "candidate"
	Leader       Role = "leader"
)

// Server is the state of a server.
type Server struct {
	Role   Role
	Term   Term
	Leader model.ID    // 0: it knows none
	Voted  bool        // in this term
	Heard  model.IDSet // the other servers whose votes it has or, as the leader, who have replied since the last check

	Election, Heartbeat model.Countdown
}

// server is a server that takes part in elections.
type server struct {
	self                 model.ID
	servers              int
	preVote, checkQuorum bool
}

const heartbeatTicks = 2

func (r server) electionTicks() int { return heartbeatTicks + int(r.self) }

// Fresh makes server 1 the leader.
func (r server) Fresh(model.ID, []model.ID, int) (Server, []model.Message[Body]) {
	if r.self == 1 {
		return r.lead(Server{Voted: true})
	}
	return follow(Server{Voted: true}, 1), nil
}

func (r server) Actions() []model.Action[Server, Body] {
	return []model.Action[Server, Body]{
		model.Expiry("heartbeat", heartbeatTicks, func(s *Server) *model.Countdown { return &s.Heartbeat }, r.beat),
		model.Expiry("election timeout", r.electionTicks(), func(s *Server) *model.Countdown { return &s.Election }, r.timeout),
	}
}

func (r server) beat(s Server) (Server, []model.Message[Body]) {
	s.Heartbeat.Start()
	return s, model.ToOthers(r.self, model.IDs(r.servers), Body{Heartbeat, s.Term})
}

func (r server) timeout(s Server) (Server, []model.Message[Body]) {
	s.Election.Start()
	switch {
	case s.Role == Leader && r.hasMajority(s):
		s.Heard = nil
		return s, nil
	case s.Role == Leader:
		return follow(s, 0), nil
	case r.preVote:
		s.Role, s.Leader, s.Heard = PreCandidate, 0, nil
		return s, model.ToOthers(r.self, model.IDs(r.servers), Body{RequestPreVote, s.Term})
	}
	return r.campaign(s)
}

func (r server) campaign(s Server) (Server, []model.Message[Body]) {
	s = Server{Role: Candidate, Term: s.Term.next(), Voted: true}
	s.Election.Start()
	return s, model.ToOthers(r.self, model.IDs(r.servers), Body{RequestVote, s.Term})
}

func (r server) lead(s Server) (Server, []model.Message[Body]) {
	s.Role, s.Leader, s.Heard = Leader, r.self, nil
	s.Election.Stop()
	if r.checkQuorum {
		s.Election.Start()
	}
	return r.beat(s)
}

func follow(s Server, leader model.ID) Server {
	s.Role, s.Leader, s.Heard = Follower, leader, nil
	s.Heartbeat.Stop()
	s.Election.Start()
	return s
}

func (r server) Receive(s Server, m model.Message[Body]) (Server, []model.Message[Body]) {
	answer := func(t Type) []model.Message[Body] { return []model.Message[Body]{{To: m.From, Body: Body{t, s.Term}}} }
	if m.Body.Term == s.Term.next() {
		s = follow(Server{Term: m.Body.Term}, 0)
	}
	switch t := m.Body.Type; {
	case m.Body.Term != s.Term:
		return s, answer(Reply)
	case t == Heartbeat:
		return follow(s, m.From), answer(Reply)
	case t == RequestPreVote && s.Leader == 0:
		return s, answer(PreVote)
	case t == RequestVote && !s.Voted:
		s.Voted = true
		return follow(s, 0), answer(Vote)
	case t == Reply && s.Role == Leader && r.checkQuorum:
		s.Heard = s.Heard.With(m.From)
	case t == PreVote && s.Role == PreCandidate:
		s.Heard = s.Heard.With(m.From)
		if r.hasMajority(s) {
			return r.campaign(s)
		}
	case t == Vote && s.Role == Candidate:
		s.Heard = s.Heard.With(m.From)
		if r.hasMajority(s) {
			return r.lead(s)
		}
	}
	return s, nil
}

func (r server) hasMajority(s Server) bool { return 1+len(s.Heard) > r.servers/2 }

// Label is the server's role and its term.
func (server) Label(s Server) string {
	return fmt.Sprint(map[Role]string{Follower: "F", PreCandidate: "P", Candidate: "C", Leader: "L"}[s.Role], int(s.Term))
}

// leadership is what oneLeader reads of a server.
type leadership struct {
	IsLeader bool
	Term     Term
}

func leadershipOf(_ model.ID, s Server) leadership {
	if s.Role != Leader {
		return leadership{}
	}
	return leadership{true, s.Term}
}

func oneLeader() model.Property {
	p := model.AllAgents("one leader in a term", leadershipOf, func(all iter.Seq2[model.ID, leadership]) error {
		leaders := map[Term]model.ID{}
		for id, s := range all {
			if !s.IsLeader {
				continue
			}
			if other := leaders[s.Term]; other != 0 {
				return fmt.Errorf("servers %d and %d both lead term %d", other, id, s.Term)
			}
			leaders[s.Term] = id
		}
		return nil
	})
	p.Doc = "no two servers are leaders of the same term"
	return p
}

// hasNewLeader reports whether another server than the first is a leader.
func hasNewLeader(v model.View) bool {
	for id, s := range model.StatesOf[Server](v) {
		if id != 1 && s.Role == Leader {
			return true
		}
	}
	return false
}

func stableLeader() model.Property {
	p := model.EventuallyAlways("a stable leader", func(v model.View) bool {
		possible := false
		for id, s := range model.StatesOf[Server](v) {
			possible = possible || isMajority(v, id, func(Server) bool { return true })
			if s.Role == Leader && isMajority(v, id, func(f Server) bool { return f.Leader == id && f.Term == s.Term }) {
				return true
			}
		}
		return !possible
	})
	p.Doc = "if a server can exchange messages with a majority, from some point on a leader has a majority of followers"
	return p
}

// isMajority reports whether a server, which is up, exchanges messages with a majority of servers that count.
func isMajority(v model.View, id model.ID, counts func(s Server) bool) bool {
	n := 0
	for other, s := range model.StatesOf[Server](v) {
		if !v.Crashed(other) && model.Reaches(v, id, other) && model.Reaches(v, other, id) && counts(s) {
			n++
		}
	}
	return !v.Crashed(id) && n > len(v.Population())/2
}

// termsAreClose reports whether any two terms, of servers and messages, differ by at most 1. Of two such terms, it is
// clear which is the newer one.
func termsAreClose(v model.View) bool {
	var used [terms]bool
	for _, s := range model.StatesOf[Server](v) {
		used[s.Term] = true
	}
	isUsed := func(t Term) bool {
		return used[t] || model.AnyInFlight(v, func(m model.Message[Body]) bool { return m.Body.Term == t })
	}
	return !(isUsed(0) && isUsed(2) || isUsed(1) && isUsed(3))
}
