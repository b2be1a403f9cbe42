package runner

import (
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/continuity"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// disputeTime is how long a packet keeps a dispute alive. Both nodes greet each other meanwhile, at least every maxPause,
// so a dispute ends only if they agree, or if one has gone.
const disputeTime = 3 * maxPause

// roster contains the stamps of this node and its peers. It is safe for concurrent use.
type roster struct {
	c *Config

	isAccused atomic.Bool // the loop must apply a remedy
	isUnsaved atomic.Bool // the next commit must save the roster, even if the state is unchanged

	mu         sync.Mutex
	stamps     []stamp // index i-1 is agent i; of a peer, the last that was accepted
	next       stamp   // of this node, until it is durable; no peer may hear it before that
	refusal    stamp   // of this node, as a peer knows it; it is stored, and counts at each start without an override
	seal       []byte  // encoded; nil: none
	accusation accusation
	contacts   []contact // by index
}

// accusation is a meeting that needs a remedy.
type accusation struct {
	continuity.Meeting
	peer   model.ID
	remedy continuity.Remedy
}

// contact is what a process remembers of the last packets of a peer.
type contact struct {
	isOld    bool      // the peer runs a release without stamps
	hasMet   bool      // it has accepted the stamp of this process
	disputed time.Time // when the two last disagreed; zero if they have agreed since
	accused  time.Time // the same for an accusation that makes this node wait
}

func isRecent(t time.Time) bool { return !t.IsZero() && time.Since(t) < disputeTime }

func newRoster(c *Config) *roster {
	return &roster{c: c, stamps: make([]stamp, len(c.System.Agents)), contacts: make([]contact, len(c.System.Agents))}
}

// unconfirmedPeers returns Status.Unconfirmed.
func (r *roster) unconfirmedPeers() []model.ID {
	if !traitsOf(&r.c.System, r.c.Self).NeedsItsData() {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(r.c.System.Population(), func(id model.ID) bool { return id == r.c.Self || r.contacts[id-1].hasMet })
}

// accusers returns the peers because of which this node serves nothing.
func (r *roster) accusers() (peers []model.ID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i, c := range r.contacts {
		if isRecent(c.accused) {
			peers = append(peers, model.ID(i+1))
		}
	}
	return peers
}

func (r *roster) isDisputed(peer model.ID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return isRecent(r.contacts[peer-1].disputed)
}

// own returns the stamp of this node, and its refusal, if any.
func (r *roster) own() (own, refusal stamp) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.stamps[r.c.Self-1], r.refusal
}

func (r *roster) incarnation() int {
	own, _ := r.own()
	return own.Incarnation
}

// runOf returns the last run of a peer that this node has accepted, or 0.
func (r *roster) runOf(peer model.ID) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.stamps[peer-1].Run
}

// isOld reports whether a peer runs a release without stamps.
func (r *roster) isOld(peer model.ID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.contacts[peer-1].isOld
}

// count returns the number of wipes or restarts of all agents, as far as this node knows. The starts of an agent
// before its last loss of data are missing.
func (r *roster) count(fault model.Budget) (count int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i, s := range r.stamps {
		id := model.ID(i + 1)
		if id == r.c.Self { // a start is checked before it is durable
			s = r.next
		}
		if fault == model.Wipes {
			count += s.Wipes
		}
		if startsAreRestarts := r.c.System.Node(id).Persists(); startsAreRestarts == (fault == model.Restarts) {
			count += max(0, s.Incarnation-s.Override)
		}
	}
	return count
}

// proposeSeal sets the seal for the next writes.
func (r *roster) proposeSeal(seal []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.seal = seal
	r.isUnsaved.Store(true)
}

// takeSeal removes the seal, and returns it.
func (r *roster) takeSeal() []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	seal := r.seal
	r.seal = nil
	return seal
}

// propose sets the stamp of this node and its refusal for the next write. The stamp takes effect with saved.
func (r *roster) propose(own, refusal stamp) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.next, r.refusal = own, refusal
	r.isUnsaved.Store(true)
	if refusal != (stamp{}) {
		r.isAccused.Store(true)
	}
}

// saved records that the roster and the steps up to a position are durable.
func (r *roster) saved(p continuity.Position) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.next.Durable = p
	r.stamps[r.c.Self-1] = r.next
}

// tell returns the stamps for a peer.
func (r *roster) tell(peer model.ID) []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	return wire.AppendStamps(nil, r.stamps[r.c.Self-1], r.stamps[peer-1])
}

// hear takes what tell has returned in a peer, or nothing. isNews is true if the peer has begun a run, or a dispute.
func (r *roster) hear(peer model.ID, text []byte) (d continuity.Decision, isNews bool) {
	packet := wire.Decoder{Rest: text}
	stamps := packet.Stamps(2)
	r.mu.Lock()
	defer r.mu.Unlock()
	contact := &r.contacts[peer-1]
	contact.isOld = packet.HasFailed
	if contact.isOld {
		return continuity.Decision{Delivers: true, IsAgreed: true}, false
	}
	own := r.stamps[r.c.Self-1]
	isPeer := func(s stamp) bool { return s != stamp{} && s != own }
	m := continuity.Meeting{
		Self: traitsOf(&r.c.System, r.c.Self), Peer: traitsOf(&r.c.System, peer), IsAlone: !slices.ContainsFunc(r.stamps, isPeer),
		Own: own, Known: r.stamps[peer-1], Theirs: stamps[0], Ours: stamps[1], HasMet: contact.hasMet,
	}
	d = m.Decide()
	r.stamps[peer-1] = d.Known
	r.stamps[r.c.Self-1].Wipes, r.next.Wipes = d.Wipes, d.Wipes
	isNews = d.Known.Run != m.Known.Run
	// A later position of the peer is saved with the first state that can depend on it.
	if isNews || d.Known.Override != m.Known.Override {
		r.isUnsaved.Store(true)
	}
	if d.IsAgreed {
		contact.disputed, contact.accused = time.Time{}, time.Time{}
		contact.hasMet = contact.hasMet || m.Ours.Run == m.Own.Run
		return d, isNews
	}
	isNews = !isRecent(contact.disputed)
	contact.disputed = time.Now()
	r.accuse(accusation{m, peer, d.Remedy})
	return d, isNews
}

// accuse keeps the gravest accusation for the loop. The others come again, because their disputes go on.
func (r *roster) accuse(a accusation) {
	switch {
	case a.remedy == continuity.None:
	case a.remedy == continuity.Wait:
		r.contacts[a.peer-1].accused = time.Now()
	case a.remedy > r.accusation.remedy, a.remedy == r.accusation.remedy && a.Ours.Override >= r.accusation.Ours.Override:
		r.accusation = a
		r.isAccused.Store(true)
	}
}

// takeAccusation decides the accusation again, because the node can have written since it arrived. A stored refusal comes
// first, because the peers may no longer see that loss.
func (r *roster) takeAccusation(isUnseen bool) accusation {
	r.mu.Lock()
	defer r.mu.Unlock()
	a := r.accusation
	r.accusation = accusation{}
	r.isAccused.Store(false)
	a.Own, a.IsUnseen = r.stamps[r.c.Self-1], isUnseen
	if r.refusal != (stamp{}) {
		m := continuity.Meeting{Self: traitsOf(&r.c.System, r.c.Self), Own: a.Own, Ours: r.refusal}
		return accusation{Meeting: m, remedy: m.Self.RemedyAtStart(m.Own, m.Ours)}
	}
	a.remedy = a.Decide().Remedy
	if a.remedy == continuity.Wait {
		r.accuse(a)
	}
	return a
}

// encode returns the roster for a storage: a checksum, the agent, the number of agents, the refusal,
// the stamps, and any seal.
func (r *roster) encode() []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.isUnsaved.Store(false)
	stamps := append([]stamp{r.refusal}, r.stamps...)
	stamps[r.c.Self] = r.next
	return wire.WithChecksum(wire.AppendNumbers(nil, int(r.c.Self), len(r.stamps)), wire.AppendStamps(nil, stamps...), r.seal)
}

// load is the inverse of encode. It ignores the roster of data that migrates to another ID or number of agents.
func (r *roster) load(text []byte) error {
	rest, err := wire.CutChecksum(text)
	d := wire.Decoder{Rest: rest}
	if err != nil || d.Int() != int(r.c.Self) || d.Int() != len(r.stamps) {
		return err
	}
	stamps := d.Stamps(1 + len(r.stamps))
	if d.HasFailed {
		return errors.New("it is truncated")
	}
	r.refusal, r.stamps = stamps[0], stamps[1:]
	r.seal = d.Rest
	return nil
}
