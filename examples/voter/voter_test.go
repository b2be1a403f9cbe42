package voter

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario/conform"
)

type adapter struct {
	config Config
	voter  *Voter
	sent   []message
}

func (a *adapter) Do(m model.Move) []message {
	switch m.Kind {
	case model.Beginning:
		a.voter = Start(a.config)
	case model.Restart:
		close(a.voter.Inbox)
		a.voter = Start(a.config)
	case model.Deliver:
		a.voter.Inbox <- Packet{Peer: int(m.From), IsGrant: m.Body.(ballot).IsGrant}
	case model.Act: // m.Action is "timeout"
		<-time.After(Timeout)
	}
	synctest.Wait()
	sent := a.sent
	a.sent = nil
	return sent
}

func (a *adapter) Read(s *state) {
	a.voter.mu.Lock()
	defer a.voter.mu.Unlock()
	s.HasVoted = a.voter.hasVoted
	s.Votes = model.IDSet{}
	for _, id := range a.voter.votes {
		s.Votes[model.ID(id)] = true
	}
}

func check(t *testing.T, isFixed bool, o conform.Options) {
	conform.Check(t, election(), func(t *testing.T, id model.ID) conform.Node[state, ballot] {
		a := &adapter{config: Config{Self: int(id), Voters: 3, Disk: &Disk{}, IsFixed: isFixed}}
		a.config.Send = func(p Packet) {
			a.sent = append(a.sent, message{To: model.ID(p.Peer), Body: ballot{p.IsGrant}})
		}
		t.Cleanup(func() { close(a.voter.Inbox) })
		return a
	}, o)
}

func TestBug(t *testing.T) { check(t, false, conform.Options{WantDifference: "+ HasVoted: false"}) }
func TestFix(t *testing.T) { check(t, true, conform.Options{}) }
