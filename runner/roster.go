package runner

import (
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/caulk-go/caulk/model"
)

// rosterFormat names a stored roster: it is a key in the file of the default storage, and otherwise a field in the header of
// a record. Earlier releases ignore both. The value has a checksum, the agent, the number of agents, and the stamps.
const rosterFormat = "caulk/roster/v1"

// roster contains the stamps of this node and its peers. It is safe for concurrent use.
type roster struct {
	c *Config

	isRefuted atomic.Bool // a peer has shown that this node needs a remedy
	isUnsaved atomic.Bool // the next commit must save the roster, even if the state is unchanged

	mu          sync.Mutex
	stamps      []stamp    // index i-1 is agent i; of a peer, the last that was accepted
	refutation  stamp      // of this node, as a peer knows it; zero unless isRefuted
	isOld       []bool     // by index: the peer runs a release without stamps
	unconfirmed []model.ID // see Status
}

func newRoster(c *Config) *roster {
	r := &roster{c: c, stamps: make([]stamp, len(c.System.Agents)), isOld: make([]bool, len(c.System.Agents))}
	if needsItsData(&c.System, c.Self) {
		r.unconfirmed = slices.DeleteFunc(c.System.Population(), func(id model.ID) bool { return id == c.Self })
	}
	return r
}

func (r *roster) unconfirmedPeers() []model.ID {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.unconfirmed)
}

// own returns the stamp of this node, and the one that refutes it, if any.
func (r *roster) own() (own, refutation stamp) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.stamps[r.c.Self-1], r.refutation
}

func (r *roster) incarnation() int {
	own, _ := r.own()
	return own.incarnation
}

// setOwn replaces the stamp of this node. Only an override ends a refutation, because a node that runs from a backup
// moves on, and would soon seem to be up to date.
func (r *roster) setOwn(s stamp) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stamps[r.c.Self-1] = s
	if s.override > r.refutation.override {
		r.refutation = stamp{}
	}
	r.isRefuted.Store(r.refutation != stamp{})
}

// saved records that the steps up to a position are durable.
func (r *roster) saved(p position) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stamps[r.c.Self-1].durable = p
}

// tell returns the stamps for a peer, and whether it runs a release without them.
func (r *roster) tell(peer model.ID) (stamps []byte, isOld bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return appendStamps(nil, r.stamps[r.c.Self-1], r.stamps[peer-1]), r.isOld[peer-1]
}

// hear takes what tell has returned in a peer, or nothing. If the peer has lost data, it returns what must become of it.
func (r *roster) hear(peer model.ID, stamps []byte) remedy {
	d := decoder{rest: stamps}
	theirs, ours := d.stamp(), d.stamp()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.isOld[peer-1] = d.failed
	if d.failed {
		return noRemedy
	}
	known := &r.stamps[peer-1]
	remedy := remedyFor(&r.c.System, peer, theirs, *known)
	if remedy == retire { // it runs from a wrong folder, which can also have a wrong stamp of this node
		return remedy
	}
	own := r.stamps[r.c.Self-1]
	if ours.run == own.run {
		r.unconfirmed = slices.DeleteFunc(r.unconfirmed, func(id model.ID) bool { return id == peer })
	}
	isWrong := remedyFor(&r.c.System, r.c.Self, own, ours) != noRemedy
	if isWrong && ours.override >= r.refutation.override {
		r.refutation = ours
		r.isRefuted.Store(true)
	}
	switch {
	case remedy != noRemedy:
		return remedy
	case theirs.run != known.run || theirs.override > known.override:
		*known = theirs
		r.isUnsaved.Store(true)
	case known.durable.isBefore(theirs.durable): // it is saved with the first state that can depend on it
		known.durable = theirs.durable
	}
	return noRemedy
}

// encode returns the roster for a storage.
func (r *roster) encode() []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.isUnsaved.Store(false)
	return seal(appendNumbers(nil, int(r.c.Self), len(r.stamps)), appendStamps(nil, r.refutation), appendStamps(nil, r.stamps...))
}

// load is the inverse of encode. It ignores the roster of data that migrates to another ID or number of agents.
func (r *roster) load(text []byte) error {
	rest, err := unseal(text)
	d := decoder{rest: rest}
	if err != nil || d.int() != int(r.c.Self) || d.int() != len(r.stamps) {
		return err
	}
	r.refutation = d.stamp()
	for i := range r.stamps {
		r.stamps[i] = d.stamp()
	}
	if d.failed {
		return errors.New("it is truncated")
	}
	return nil
}
