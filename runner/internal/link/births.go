package link

import (
	"slices"
	"sync"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// On tcp, the restart of an agent loses all messages from and to it, at one instant. Real nodes hear of a restart at different
// times, so each takes the moment at which it hears of it for that instant. It then drops the messages of the earlier run, and the
// new run drops what was sent before. Every packet has all restarts that its sender knows of, so a node has heard of a restart
// before it gets a message that depends on it. The moments thus form a consistent cut (Lai and Yang, "On distributed snapshots", 1987).
//
// A run is named by its birth: the time of its start. If two nodes have restarted without hearing of each other, either
// order is a run of the model, and both take that of the births.

// births has what a node knows of the runs of all agents. It is safe for concurrent use.
type births struct {
	mu    sync.Mutex
	known *Runs // nil unless the network is tcp
}

// Runs is the knowledge at one moment. It is immutable.
type Runs struct {
	self      model.ID
	isRestart bool  // this node has had an earlier run
	births    []int // the latest of each agent; index i-1 is agent i; 0: unknown
	peers     []peerRun
	ends      []end // nil in a system without connections
}

// peerRun is the other end of a connection.
type peerRun struct {
	birth    int  // 0: there is no connection yet
	isSecond bool // this run has been connected to an earlier run of the peer
}

// origin says on which connection a message was sent.
type origin struct {
	birth     int // of the sender; 0 if that does not matter
	isRestart bool
	to        wire.Addressee
}

func (b *births) load() *Runs {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.known
}

// begin begins a run of this node at a time.
func (b *births) begin(c *Config, incarnation, now int) {
	if c.System.Network != model.TCP {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	agents := c.Members
	r := &Runs{self: c.Self, isRestart: incarnation > 0, births: make([]int, agents), peers: make([]peerRun, agents)}
	if b.known != nil {
		copy(r.births, b.known.births)
	}
	// The additions keep births apart even if the clocks stand still.
	r.births[c.Self-1] = max(r.births[c.Self-1]+1, now+incarnation*agents+int(c.Self))
	b.known = r
}

// learn takes the births that a peer knows. It returns true if an earlier run of this node has a later birth than this one, which
// then takes a new one.
func (b *births) learn(from model.ID, theirs []int) (isClockBehind bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.known == nil {
		return false
	}
	r := *b.known
	r.births, r.peers = slices.Clone(r.births), slices.Clone(r.peers)
	own, heardOf := r.births[r.self-1], 0
	theirs = theirs[:min(len(theirs), len(r.births))]
	if int(r.self) <= len(theirs) {
		heardOf = theirs[r.self-1]
	}
	// A broker can have kept a packet since before a restart of this node. Such a packet makes no
	// connection, because its sender can have restarted earlier still.
	isFirstRun := !r.isRestart && heardOf == 0
	isContact := heardOf == own || isFirstRun
	for i, birth := range theirs {
		id, peer := model.ID(i+1), &r.peers[i]
		r.births[i] = max(r.births[i], birth)
		isConnected := id == from && isContact
		switch {
		case birth == 0:
		case id == r.self:
			r.isRestart = r.isRestart || birth != own
			isClockBehind = birth > own
		case peer.birth != 0 && birth > peer.birth:
			*peer = peerRun{birth: r.births[i], isSecond: true}
		case peer.birth == 0 && (isConnected || birth > own): // hearsay of an earlier birth can be outdated
			peer.birth = r.births[i]
		}
	}
	if isClockBehind {
		r.births[r.self-1]++
	}
	b.known = &r
	return isClockBehind
}

// Addressee returns that of a message which is sent now.
func (r *Runs) Addressee(to model.ID) wire.Addressee {
	switch {
	case r == nil || int(to) > len(r.peers):
		return wire.Addressee{}
	case r.peers[to-1].birth != 0:
		return wire.Addressee{Birth: r.peers[to-1].birth}
	}
	return wire.Addressee{Birth: r.births[to-1], IsHearsay: r.births[to-1] != 0}
}

// HasLost reports whether a restart has lost the message of an event.
func (r *Runs) HasLost(e *Event) bool {
	if r == nil || e.origin.birth == 0 {
		return false
	}
	o, from, own := e.origin, e.Step.Message.From, r.births[r.self-1]
	switch {
	case o.birth < r.births[from-1]:
		return true
	case o.to.Birth == own:
		return false
	case o.to.Birth != 0 && !o.to.IsHearsay:
		return true
	}
	hasRestartedLater := r.peers[from-1].isSecond || o.isRestart && o.birth > own
	return r.isRestart && !hasRestartedLater
}
