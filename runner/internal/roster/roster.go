// Package roster keeps what a node knows of its own data and that of its peers. Package continuity
// makes the decisions.
package roster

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

type stamp = continuity.Stamp

// DisputeTime is how long a packet keeps a dispute alive. Both nodes greet each other several times
// meanwhile, so a dispute ends only if they agree, or if one has gone.
const DisputeTime = 3 * time.Second

// Roster contains the stamps of this node and its peers. It is safe for concurrent use.
type Roster struct {
	sys  *model.System
	self model.ID

	IsAccused atomic.Bool // the loop must apply a remedy
	IsUnsaved atomic.Bool // the next commit must save the roster, even if the state is unchanged

	mu         sync.Mutex
	stamps     []stamp // index i-1 is agent i; of a peer, the last that was accepted
	next       stamp   // of this node, until it is durable; no peer may hear it before that
	refusal    stamp   // of this node, as a peer knows it; it is stored, and counts at each start without an override
	accusation Accusation
	contacts   []contact // by index
}

// Accusation is a meeting that needs a remedy.
type Accusation struct {
	continuity.Meeting
	Accuser model.ID
	Remedy  continuity.Remedy
}

// contact is what a process remembers of the last packets of a peer.
type contact struct {
	isOld    bool      // see IsOld
	hasMet   bool      // it has accepted the stamp of this process
	disputed time.Time // when the two last disagreed; zero if they have agreed since
	accused  time.Time // the same for an accusation that makes this node wait
}

func isRecent(t time.Time) bool { return !t.IsZero() && time.Since(t) < DisputeTime }

// New returns an empty roster of the first agents of a system, which nodes run.
func New(sys *model.System, members int, self model.ID) *Roster {
	return &Roster{sys: sys, self: self, stamps: make([]stamp, members), contacts: make([]contact, members)}
}

// Unconfirmed returns Status.Unconfirmed.
func (r *Roster) Unconfirmed() []model.ID {
	if !TraitsOf(r.sys, r.self).NeedsItsData() {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(model.IDs(len(r.contacts)), func(id model.ID) bool { return id == r.self || r.contacts[id-1].hasMet })
}

// Accusers returns the peers because of which this node serves nothing.
func (r *Roster) Accusers() (peers []model.ID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i, c := range r.contacts {
		if isRecent(c.accused) {
			peers = append(peers, model.ID(i+1))
		}
	}
	return peers
}

// IsDisputed reports whether this node and a peer have recently disagreed about their stamps.
func (r *Roster) IsDisputed(peer model.ID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return isRecent(r.contacts[peer-1].disputed)
}

// Own returns the stamp of this node, and its refusal, if any.
func (r *Roster) Own() (own, refusal stamp) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.stamps[r.self-1], r.refusal
}

// Incarnation returns the last durable incarnation of this node.
func (r *Roster) Incarnation() int {
	own, _ := r.Own()
	return own.Incarnation
}

// RunOf returns the last run of a peer that this node has accepted, or 0.
func (r *Roster) RunOf(peer model.ID) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.stamps[peer-1].Run
}

// IsOld reports whether the last word from a peer had no stamps. That is so behind a user's server,
// whose responses are empty. Over HTTP, such a peer gets bare packets: see wire.Head.
func (r *Roster) IsOld(peer model.ID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.contacts[peer-1].isOld
}

// Count returns the number of wipes or restarts of all agents, as far as this node knows. The
// starts of an agent before its last loss of data are missing.
func (r *Roster) Count(fault model.Budget) (count int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i, s := range r.stamps {
		id := model.ID(i + 1)
		if id == r.self { // a start is checked before it is durable
			s = r.next
		}
		if fault == model.Wipes {
			count += s.Wipes
		}
		if startsAreRestarts := r.sys.Node(id).Persists(); startsAreRestarts == (fault == model.Restarts) {
			count += max(0, s.Incarnation-s.Override)
		}
	}
	return count
}

// Propose sets the stamp of this node and its refusal for the next write. The stamp takes effect
// with saved.
func (r *Roster) Propose(own, refusal stamp) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.next, r.refusal = own, refusal
	r.IsUnsaved.Store(true)
	if refusal != (stamp{}) {
		r.IsAccused.Store(true)
	}
}

// Saved records that the roster and the steps up to a position are durable.
func (r *Roster) Saved(p continuity.Position) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.next.Durable = p
	r.stamps[r.self-1] = r.next
}

// Tell returns the stamps for a peer.
func (r *Roster) Tell(peer model.ID) []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	return wire.AppendStamps(nil, r.stamps[r.self-1], r.stamps[peer-1])
}

// Hear takes what tell has returned in a peer, or nothing. isNews is true if the peer has begun a
// run, or a dispute.
func (r *Roster) Hear(peer model.ID, text []byte) (d continuity.Decision, isNews bool) {
	packet := wire.Decoder{Rest: text}
	stamps := packet.Stamps(2)
	r.mu.Lock()
	defer r.mu.Unlock()
	contact := &r.contacts[peer-1]
	contact.isOld = packet.HasFailed
	if contact.isOld {
		return continuity.Decision{Delivers: true, IsAgreed: true}, false
	}
	own := r.stamps[r.self-1]
	isPeer := func(s stamp) bool { return s != stamp{} && s != own }
	m := continuity.Meeting{
		Self: TraitsOf(r.sys, r.self), Peer: TraitsOf(r.sys, peer), IsAlone: !slices.ContainsFunc(r.stamps, isPeer),
		Own: own, Known: r.stamps[peer-1], Theirs: stamps[0], Ours: stamps[1], HasMet: contact.hasMet,
	}
	d = m.Decide()
	r.stamps[peer-1] = d.Known
	r.stamps[r.self-1].Wipes, r.next.Wipes = d.Wipes, d.Wipes
	isNews = d.Known.Run != m.Known.Run
	// A later position of the peer is saved with the first state that can depend on it.
	if isNews || d.Known.Override != m.Known.Override {
		r.IsUnsaved.Store(true)
	}
	if d.IsAgreed {
		contact.disputed, contact.accused = time.Time{}, time.Time{}
		contact.hasMet = contact.hasMet || m.Ours.Run == m.Own.Run
		return d, isNews
	}
	isNews = !isRecent(contact.disputed)
	contact.disputed = time.Now()
	r.accuse(Accusation{m, peer, d.Remedy})
	return d, isNews
}

// accuse keeps the gravest accusation for the loop. The others come again, because their disputes go on.
func (r *Roster) accuse(a Accusation) {
	switch {
	case a.Remedy == continuity.None:
	case a.Remedy == continuity.Wait:
		r.contacts[a.Accuser-1].accused = time.Now()
	case a.Remedy > r.accusation.Remedy, a.Remedy == r.accusation.Remedy && a.Ours.Override >= r.accusation.Ours.Override:
		r.accusation = a
		r.IsAccused.Store(true)
	}
}

// TakeAccusation decides the accusation again, because the node can have written since it arrived.
// A stored refusal comes first, because the peers may no longer see that loss.
func (r *Roster) TakeAccusation(isUnseen bool) Accusation {
	r.mu.Lock()
	defer r.mu.Unlock()
	a := r.accusation
	r.accusation = Accusation{}
	r.IsAccused.Store(false)
	a.Own, a.IsUnseen = r.stamps[r.self-1], isUnseen
	if r.refusal != (stamp{}) {
		m := continuity.Meeting{Self: TraitsOf(r.sys, r.self), Own: a.Own, Ours: r.refusal}
		return Accusation{Meeting: m, Remedy: m.Self.RemedyAtStart(m.Own, m.Ours)}
	}
	a.Remedy = a.Decide().Remedy
	if a.Remedy == continuity.Wait {
		r.accuse(a)
	}
	return a
}

// Encode returns the roster for a storage: a checksum, the agent, the number of agents, the
// refusal, the stamps, and what package link stores.
func (r *Roster) Encode(links []byte) []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.IsUnsaved.Store(false)
	stamps := append([]stamp{r.refusal}, r.stamps...)
	stamps[r.self] = r.next
	return wire.WithChecksum(wire.AppendNumbers(nil, int(r.self), len(r.stamps)), wire.AppendStamps(nil, stamps...), links)
}

// Load is the inverse of encode. It ignores the roster of data that migrates to another ID or
// number of agents.
func (r *Roster) Load(text []byte) (links []byte, err error) {
	rest, err := wire.CutChecksum(text)
	d := wire.Decoder{Rest: rest}
	if err != nil || d.Int() != int(r.self) || d.Int() != len(r.stamps) {
		return nil, err
	}
	stamps := d.Stamps(1 + len(r.stamps))
	if d.HasFailed {
		return nil, errors.New("it is truncated")
	}
	r.refusal, r.stamps = stamps[0], stamps[1:]
	return d.Rest, nil
}

// TraitsOf returns what package continuity must know of an agent.
func TraitsOf(sys *model.System, id model.ID) continuity.Agent {
	limit, isLimited := sys.Budgets[model.Wipes]
	_, hasStartValue := sys.Starts[id]
	return continuity.Agent{
		Persists: sys.Node(id).Persists(), MayBeWiped: slices.Contains(sys.Wipe, id) && (!isLimited || limit > 0),
		IsIncarnated: sys.Node(id).Incarnated(), HasStartValue: hasStartValue,
	}
}
