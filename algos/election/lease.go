package election

import (
	"fmt"

	"github.com/caulk-go/caulk/model"
)

const docLease = `A leader answers reads from its own state, without a round of messages, while
it holds a lease. It starts the lease when it sends a heartbeat, and may use it
as soon as a majority has acknowledged that heartbeat. Each of them has promised
to take part in no election for a fixed time after it received the heartbeat.

So the promises begin after the lease. They also end after it, unless the
leader's clock is slow. They therefore outlast the lease by more than a margin,
and reads are safe as long as clocks drift by no more than this margin. In
leaseread-drift they drift by one tick more: a new leader commits a write while
the old one still answers reads with the value before.

Each leader writes the number of its term, with its first heartbeat. Messages
can take any time.

Labels: R for a leader that answers reads, L for another leader, C for a
candidate, F for a follower; then the term.`

// Note is a message between replicas.
type Note struct {
	Type        Type
	Term, Round int
}

// Kind implements model.Kinder.
func (n Note) Kind() string { return string(n.Type) }

// Detail implements model.Detailer.
func (n Note) Detail() string {
	if n.Round == 0 {
		return fmt.Sprintf("t=%d", n.Term)
	}
	return fmt.Sprintf("t=%d r=%d", n.Term, n.Round)
}

// Replica is the state of a replica.
type Replica struct {
	Role      Role
	Term      int
	Value     int         // the last one that it has committed as a leader
	Round     int         // the number of heartbeats that it has sent in this term
	Heard     model.IDSet // the other replicas that have voted for it, or acknowledged its last heartbeat
	Confirmed bool        // a majority has acknowledged its last heartbeat

	Lease, Promise model.Countdown
}

// reads reports whether the replica answers a read with its Value.
func (s Replica) reads() bool { return s.Confirmed && s.Lease.Running() }

// replica is a replica of a register.
type replica struct {
	self                    model.ID
	replicas                int
	lease, margin           int // in ticks
	lastTerm, roundsPerTerm int
}

// Fresh makes replica 1 the leader of term 1.
func (r replica) Fresh(model.ID, []model.ID, int) (Replica, []model.Message[Note]) {
	if r.self == 1 {
		return Replica{Role: Leader, Term: 1}, nil
	}
	return Replica{Role: Follower, Term: 1}, nil
}

func (r replica) Actions() []model.Action[Replica, Note] {
	return []model.Action[Replica, Note]{
		{Name: "heartbeat", Kind: model.Timer, Do: r.heartbeat},
		{Name: "campaign", Kind: model.Timer, Do: r.campaign},
		model.Expiry[Replica, Note]("lease ends", r.lease, func(s *Replica) *model.Countdown { return &s.Lease }, nil),
		model.Expiry[Replica, Note]("promise ends", r.lease+r.margin+1, func(s *Replica) *model.Countdown { return &s.Promise }, nil),
	}
}

func (r replica) heartbeat(s Replica) (Replica, []model.Message[Note], bool) {
	if s.Role != Leader || s.Round == r.roundsPerTerm {
		return s, nil, false
	}
	s.Round, s.Heard, s.Confirmed = s.Round+1, nil, false
	s.Lease.Start()
	return s, model.ToOthers(r.self, model.IDs(r.replicas), Note{Heartbeat, s.Term, s.Round}), true
}

func (r replica) campaign(s Replica) (Replica, []model.Message[Note], bool) {
	if s.Role == Leader || s.Promise.Running() || s.Term == r.lastTerm {
		return s, nil, false
	}
	s = Replica{Role: Candidate, Term: s.Term + 1, Value: s.Value}
	return s, model.ToOthers(r.self, model.IDs(r.replicas), Note{Type: RequestVote, Term: s.Term}), true
}

func (r replica) Receive(s Replica, m model.Message[Note]) (Replica, []model.Message[Note]) {
	n := m.Body
	answer := func(t Type) []model.Message[Note] {
		return []model.Message[Note]{{To: m.From, Body: Note{t, n.Term, n.Round}}}
	}
	switch {
	case n.Type == Heartbeat && n.Term >= s.Term:
		s = Replica{Role: Follower, Term: n.Term, Value: s.Value}
		s.Promise.Start()
		return s, answer(Reply)
	case n.Type == RequestVote && n.Term > s.Term && !s.Promise.Running():
		return Replica{Role: Follower, Term: n.Term, Value: s.Value}, answer(Vote)
	case n.Type == Vote && n.Term == s.Term && s.Role == Candidate:
		s.Heard = s.Heard.With(m.From)
		if r.hasMajority(s) {
			s.Role, s.Heard = Leader, nil
		}
	case n.Type == Reply && n.Term == s.Term && n.Round == s.Round && !s.Confirmed:
		s.Heard = s.Heard.With(m.From)
		if r.hasMajority(s) {
			s.Value, s.Heard, s.Confirmed = s.Term, nil, true
		}
	}
	return s, nil
}

func (r replica) hasMajority(s Replica) bool { return 1+len(s.Heard) > r.replicas/2 }

// Label is the replica's role and its term.
func (replica) Label(s Replica) string {
	if s.reads() {
		return fmt.Sprint("R", s.Term)
	}
	return fmt.Sprint(map[Role]string{Follower: "F", Candidate: "C", Leader: "L"}[s.Role], s.Term)
}

func freshReads() model.Property {
	p := model.Always("reads are fresh", func(v model.View) error {
		for reader, s := range model.StatesOf[Replica](v) {
			for writer, w := range model.StatesOf[Replica](v) {
				if s.reads() && !v.Crashed(reader) && w.Value > s.Value {
					return fmt.Errorf("replica %d answers reads with %d, but replica %d has committed %d", reader, s.Value, writer, w.Value)
				}
			}
		}
		return nil
	})
	p.Doc = "a leader that answers reads has the last value that was committed"
	return p
}

// readsAfterAnother reports whether a leader answers reads after another one has committed a value.
func readsAfterAnother(v model.View) bool {
	first := model.StateOf[Replica](v, 1)
	for _, s := range model.StatesOf[Replica](v) {
		if s.reads() && s.Term > 1 && first.Value == 1 {
			return true
		}
	}
	return false
}
