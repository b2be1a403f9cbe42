package rounds

import "github.com/caulk-go/caulk/model"

// The mistakes of Streamlet.
const (
	TwoEpochs    Mistake = "streamlet-two-epochs"    // two consecutive epochs finalize the first of their blocks
	AnyEpochs    Mistake = "streamlet-any-epochs"    // three adjacent blocks finalize, although their epochs are not consecutive
	FinalizesTip Mistake = "streamlet-finalizes-tip" // the third of the three blocks is final, too
	ShorterChain Mistake = "streamlet-shorter-chain" // a replica votes for a block that is only as high as its longest notarized chain
	LateProposal Mistake = "streamlet-late-proposal" // a replica votes for the proposal of an epoch that has passed
)

// Streamlet returns ten epochs of Streamlet (Chan and Shi, AFT 2020, section 3). Each replica has its own clock, because
// only liveness needs them to agree. A proposal carries the notarizations of its ancestors.
func Streamlet(m Mistake) model.System {
	return systemOf(streamlet{m, 10}, func(s streamletState) chain { return s.Final })
}

type streamlet struct {
	mistake Mistake
	epochs  int
}

type streamletState struct {
	Self           model.ID
	Epoch          int
	HasVoted       bool                           // in this epoch
	Longest, Final chain                          // Longest is the first notarized chain of its length
	Votes          model.Map[string, model.IDSet] // by the hash of a block that is higher than Longest
}

func (a streamlet) Fresh(self model.ID, _ []model.ID, _ int) (streamletState, []chainEnvelope) {
	return a.nextEpoch(streamletState{Self: self})
}

func (streamlet) nextEpoch(s streamletState) (streamletState, []chainEnvelope) {
	s.Epoch++
	s.HasVoted = false
	if leaderOf(s.Epoch) != keyOf(s.Self) {
		return s, nil
	}
	return s, broadcast(chainMessage{"Propose", keyOf(s.Self), s.Epoch, s.Longest.with(block{s.Epoch, s.Self})})
}

// Accepts holds back the messages of later epochs.
func (streamlet) Accepts(s streamletState, m chainEnvelope) bool { return m.Body.Round <= s.Epoch }

func (a streamlet) Receive(s streamletState, m chainEnvelope) (streamletState, []chainEnvelope) {
	if m.Body.Type == "Propose" {
		return a.onProposal(s, m.Body)
	}
	return a.onVote(s, m.Body), nil
}

func (a streamlet) onProposal(s streamletState, m chainMessage) (streamletState, []chainEnvelope) {
	s = a.notarize(s, m.Chain.ancestor(1))
	isInTime := m.Round == s.Epoch || a.mistake == LateProposal
	isMistaken := a.mistake == ShorterChain && len(m.Chain) == len(s.Longest)
	isLongest := len(m.Chain) > len(s.Longest) || isMistaken
	if s.HasVoted || !isInTime || !isLongest {
		return s, nil
	}
	s.HasVoted = true
	return s, broadcast(chainMessage{"Vote", keyOf(s.Self), m.Round, m.Chain})
}

func (a streamlet) onVote(s streamletState, m chainMessage) streamletState {
	if len(m.Chain) <= len(s.Longest) {
		return s
	}
	hash := m.Chain.hash()
	s.Votes = s.Votes.With(hash, s.Votes.Get(hash).With(m.Signer))
	if len(s.Votes.Get(hash)) < quorum {
		return s
	}
	s.Votes = s.Votes.Without(hash)
	return a.notarize(s, m.Chain)
}

// notarize learns that all blocks of a chain are notarized.
func (a streamlet) notarize(s streamletState, c chain) streamletState {
	if len(c) <= len(s.Longest) {
		return s
	}
	s.Longest = c
	if final := a.finalizedBy(c); len(final) > len(s.Final) {
		s.Final = final
	}
	return s
}

// finalizedBy returns the prefix of a notarized chain that its last three blocks finalize.
func (a streamlet) finalizedBy(c chain) chain {
	follows := func(c chain) bool { return c.round() == c.ancestor(1).round()+1 }
	areConsecutive := follows(c) && follows(c.ancestor(1))
	switch {
	case areConsecutive && a.mistake == FinalizesTip:
		return c
	case areConsecutive, a.mistake == AnyEpochs, a.mistake == TwoEpochs && follows(c):
		return c.ancestor(1)
	}
	return nil
}

func (a streamlet) Actions() []model.Action[streamletState, chainMessage] {
	timeOut := func(s streamletState) (streamletState, []chainEnvelope, bool) {
		s, sent := a.nextEpoch(s)
		return s, sent, s.Epoch <= a.epochs
	}
	return []model.Action[streamletState, chainMessage]{{Name: "time out", Kind: model.Timer, Do: timeOut}}
}
