package rounds

import (
	"slices"

	"github.com/caulk-go/caulk/model"
)

// The mistakes of HotStuff.
const (
	AnyThreeChain Mistake = "hotstuff-any-three-chain" // three linked blocks commit, although their views are not consecutive (relab/hotstuff 249)
	QuorumOfTwo   Mistake = "hotstuff-quorum-of-two"
)

// HotStuff returns ten views of chained HotStuff (Yin et al., PODC 2019), without dummy blocks. Each block carries the
// certificate of its parent.
func HotStuff(m Mistake) model.System {
	return systemOf(hotStuff{m, 10}, func(s hotStuffState) chain { return s.Committed })
}

type hotStuff struct {
	mistake Mistake
	views   int
}

// chainMessage is a message of HotStuff or Streamlet.
type chainMessage struct {
	Type   string // Propose, Vote or Timeout
	Signer model.ID
	Round  int
	Chain  chain // the block; in a Timeout, the highest certified one
}

func (m chainMessage) Kind() string { return m.Type }

type chainEnvelope = model.Message[chainMessage]

type hotStuffState struct {
	Self                    model.ID
	View, Voted, TimedOut   int
	HighQC, Lock, Committed chain
	Votes                   model.Map[string, model.IDSet] // by the hash of a block
	Timeouts                model.Map[int, model.IDSet]    // by view
}

func (a hotStuff) isQuorum(signers model.IDSet) bool {
	isMistaken := a.mistake == QuorumOfTwo && len(signers) == 2
	return len(signers) >= quorum || isMistaken
}

func (a hotStuff) Fresh(self model.ID, _ []model.ID, _ int) (hotStuffState, []chainEnvelope) {
	return a.enter(hotStuffState{Self: self}, 1)
}

// enter moves on to a later view, whose leader proposes.
func (a hotStuff) enter(s hotStuffState, view int) (hotStuffState, []chainEnvelope) {
	if view <= s.View || view > a.views {
		return s, nil
	}
	s.View = view
	for v := range s.Timeouts.All() {
		if v < view {
			s.Timeouts = s.Timeouts.Without(v)
		}
	}
	if leaderOf(view) != keyOf(s.Self) {
		return s, nil
	}
	return s, broadcast(chainMessage{"Propose", keyOf(s.Self), view, s.HighQC.with(block{view, s.Self})})
}

func (a hotStuff) learn(s hotStuffState, certified chain) (hotStuffState, []chainEnvelope) {
	if certified.round() > s.HighQC.round() {
		s.HighQC = certified
	}
	return a.enter(s, certified.round()+1)
}

// Accepts holds back a proposal until the replica can enter its view.
func (hotStuff) Accepts(s hotStuffState, m chainEnvelope) bool {
	return m.Body.Type != "Propose" || m.Body.Round <= max(s.View, m.Body.Chain.ancestor(1).round()+1)
}

func (a hotStuff) Receive(s hotStuffState, m chainEnvelope) (hotStuffState, []chainEnvelope) {
	switch m.Body.Type {
	case "Propose":
		return a.onProposal(s, m.Body)
	case "Vote":
		return a.onVote(s, m.Body)
	}
	return a.onTimeout(s, m.Body)
}

func (a hotStuff) onProposal(s hotStuffState, m chainMessage) (hotStuffState, []chainEnvelope) {
	one, two, three := m.Chain.ancestor(1), m.Chain.ancestor(2), m.Chain.ancestor(3)
	s, sent := a.learn(s, one)
	isSafe := one.round() > s.Lock.round() || m.Chain.extends(s.Lock)
	if m.Round < s.View || m.Round <= s.Voted || !isSafe {
		return s, sent
	}
	s.Voted = m.Round
	if two.round() > s.Lock.round() {
		s.Lock = two
	}
	areConsecutive := one.round() == two.round()+1 && two.round() == three.round()+1
	commits := areConsecutive || a.mistake == AnyThreeChain
	if commits && three.round() > s.Committed.round() {
		s.Committed = three
	}
	votes := broadcast(chainMessage{"Vote", keyOf(s.Self), m.Round, m.Chain})
	return s, append(sent, slices.DeleteFunc(votes, func(e chainEnvelope) bool { return keyOf(e.To) != leaderOf(m.Round+1) })...)
}

func (a hotStuff) onVote(s hotStuffState, m chainMessage) (hotStuffState, []chainEnvelope) {
	if m.Round <= s.HighQC.round() {
		return s, nil
	}
	hash := m.Chain.hash()
	s.Votes = s.Votes.With(hash, s.Votes.Get(hash).With(m.Signer))
	if !a.isQuorum(s.Votes.Get(hash)) {
		return s, nil
	}
	s.Votes = s.Votes.Without(hash)
	return a.learn(s, m.Chain)
}

func (a hotStuff) onTimeout(s hotStuffState, m chainMessage) (hotStuffState, []chainEnvelope) {
	s, sent := a.learn(s, m.Chain)
	if m.Round < s.View {
		return s, sent
	}
	s.Timeouts = s.Timeouts.With(m.Round, s.Timeouts.Get(m.Round).With(m.Signer))
	if !a.isQuorum(s.Timeouts.Get(m.Round)) {
		return s, sent
	}
	s, more := a.enter(s, m.Round+1)
	return s, append(sent, more...)
}

func (a hotStuff) Actions() []model.Action[hotStuffState, chainMessage] {
	timeOut := func(s hotStuffState) (hotStuffState, []chainEnvelope, bool) {
		isPossible := s.TimedOut < s.View && s.View < a.views
		s.TimedOut, s.Voted = s.View, max(s.Voted, s.View)
		return s, broadcast(chainMessage{"Timeout", keyOf(s.Self), s.View, s.HighQC}), isPossible
	}
	return []model.Action[hotStuffState, chainMessage]{{Name: "time out", Kind: model.Timer, Do: timeOut}}
}
