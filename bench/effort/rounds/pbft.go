package rounds

import "github.com/caulk-go/caulk/model"

// The mistakes of PBFT.
const (
	OldestCertificate     Mistake = "pbft-oldest-certificate"      // a new primary repeats the block of the oldest certificate
	ForgetsCertificate    Mistake = "pbft-forgets-certificate"     // a replica drops its certificate when it accepts a new view
	TwoViewChanges        Mistake = "pbft-two-view-changes"        // a primary begins its view with 2f view changes
	PreparesWhileChanging Mistake = "pbft-prepares-while-changing" // a replica takes part in its old view until the new one begins
	TwoPrepares           Mistake = "pbft-two-prepares"            // 2f prepares are a certificate
)

// PBFT returns six views of one sequence number of PBFT (Castro and Liskov, OSDI 1999, sections 4.2, 4.4 and 4.5.2).
// A PrePrepare after the first view stands for the paper's NEW-VIEW, and the primary sends a Prepare, too.
func PBFT(m Mistake) model.System {
	return systemOf(pbft{m, 6}, func(s pbftState) chain { return s.Committed })
}

type pbft struct {
	mistake Mistake
	views   int
}

// certificate says that a block was prepared in a view. Its zero value is none.
type certificate struct {
	View  int
	Block block
}

type pbftMessage struct {
	Type     string // PrePrepare, Prepare, Commit or ViewChange
	Signer   model.ID
	Round    int // the view
	Block    block
	Prepared certificate // of a ViewChange
}

func (m pbftMessage) Kind() string { return m.Type }

type pbftEnvelope = model.Message[pbftMessage]

type pbftState struct {
	Self      model.ID
	View      int // in which it works, or to which it is changing
	Prepared  certificate
	Committed chain

	// Of the last view whose PrePrepare it has accepted.
	Active            int
	Accepted          block
	Prepares, Commits model.IDSet

	Changes model.Map[int, viewChanges] // by view, from View on
}

type viewChanges struct {
	Signers model.IDSet
	Best    certificate // only at the primary
}

func (pbft) Fresh(self model.ID, _ []model.ID, _ int) (pbftState, []pbftEnvelope) {
	s := pbftState{Self: self, View: 1}
	if keyOf(self) != leaderOf(1) {
		return s, nil
	}
	return s, broadcast(pbftMessage{Type: "PrePrepare", Signer: keyOf(self), Round: 1, Block: block{1, self}})
}

// Accepts holds back the votes of a view until its PrePrepare has arrived.
func (pbft) Accepts(s pbftState, m pbftEnvelope) bool {
	isVote := m.Body.Type == "Prepare" || m.Body.Type == "Commit"
	return !isVote || m.Body.Round <= s.Active || m.Body.Round < s.View
}

func (a pbft) Receive(s pbftState, m pbftEnvelope) (pbftState, []pbftEnvelope) {
	b := m.Body
	isInView := s.Active == s.View || a.mistake == PreparesWhileChanging
	matches := isInView && b.Round == s.Active && b.Block == s.Accepted
	switch {
	case b.Type == "PrePrepare" && b.Round >= s.View && b.Round > s.Active:
		return a.onPrePrepare(s, b)
	case b.Type == "Prepare" && matches && s.Prepared.View < s.Active:
		return a.onPrepare(s, b)
	case b.Type == "Commit" && matches && s.Committed == nil:
		s.Commits = s.Commits.With(b.Signer)
		if len(s.Commits) == quorum {
			s.Committed, s.Commits = chain{b.Block}, nil
		}
	case b.Type == "ViewChange" && b.Round >= s.View && b.Round > s.Active:
		return a.onViewChange(s, b)
	}
	return s, nil
}

func (a pbft) onPrePrepare(s pbftState, m pbftMessage) (pbftState, []pbftEnvelope) {
	s.View, s.Active, s.Accepted = m.Round, m.Round, m.Block
	s.Prepares, s.Commits = nil, nil
	s = s.withoutChangesBefore(m.Round + 1)
	if a.mistake == ForgetsCertificate {
		s.Prepared = certificate{}
	}
	return s, broadcast(pbftMessage{Type: "Prepare", Signer: keyOf(s.Self), Round: m.Round, Block: m.Block})
}

func (a pbft) onPrepare(s pbftState, m pbftMessage) (pbftState, []pbftEnvelope) {
	s.Prepares = s.Prepares.With(m.Signer)
	if len(s.Prepares) < a.quorumUnless(TwoPrepares) {
		return s, nil
	}
	s.Prepared, s.Prepares = certificate{m.Round, m.Block}, nil
	return s, broadcast(pbftMessage{Type: "Commit", Signer: keyOf(s.Self), Round: m.Round, Block: m.Block})
}

func (a pbft) onViewChange(s pbftState, m pbftMessage) (_ pbftState, sent []pbftEnvelope) {
	changes, isPrimary := s.Changes.Get(m.Round), leaderOf(m.Round) == keyOf(s.Self)
	if changes.Signers[m.Signer] || len(changes.Signers) == quorum {
		return s, nil
	}
	changes.Signers = changes.Signers.With(m.Signer)
	if isPrimary && a.isBetter(m.Prepared, changes.Best) {
		changes.Best = m.Prepared
	}
	s.Changes = s.Changes.With(m.Round, changes)
	if m.Round > s.View && len(changes.Signers) > replicas-quorum { // one of them is honest
		s, sent = s.changeTo(m.Round)
	}
	if !isPrimary || len(changes.Signers) != a.quorumUnless(TwoViewChanges) {
		return s, sent
	}
	proposal := changes.Best.Block
	if changes.Best.View == 0 {
		proposal = block{m.Round, s.Self}
	}
	return s, append(sent, broadcast(pbftMessage{Type: "PrePrepare", Signer: keyOf(s.Self), Round: m.Round, Block: proposal})...)
}

func (a pbft) quorumUnless(m Mistake) int {
	if a.mistake == m {
		return quorum - 1
	}
	return quorum
}

func (a pbft) isBetter(c, best certificate) bool {
	if a.mistake == OldestCertificate && c.View > 0 && best.View > 0 {
		return c.View < best.View
	}
	return c.View > best.View
}

func (s pbftState) changeTo(view int) (pbftState, []pbftEnvelope) {
	s.View = view
	return s.withoutChangesBefore(view), broadcast(pbftMessage{Type: "ViewChange", Signer: keyOf(s.Self), Round: view, Prepared: s.Prepared})
}

func (s pbftState) withoutChangesBefore(view int) pbftState {
	for v := range s.Changes.All() {
		if v < view {
			s.Changes = s.Changes.Without(v)
		}
	}
	return s
}

// Actions has the timer. It also runs after a commit, as it does for the next request.
func (a pbft) Actions() []model.Action[pbftState, pbftMessage] {
	timeOut := func(s pbftState) (pbftState, []pbftEnvelope, bool) {
		isRunning := s.View == 1 || s.Active == s.View || len(s.Changes.Get(s.View).Signers) == quorum
		if !isRunning || s.View == a.views {
			return s, nil, false
		}
		s, sent := s.changeTo(s.View + 1)
		return s, sent, true
	}
	return []model.Action[pbftState, pbftMessage]{{Name: "time out", Kind: model.Timer, Do: timeOut}}
}
