package reports

import (
	"fmt"
	"time"

	"github.com/caulk-go/caulk/internal/agent/unchecked"
	"github.com/caulk-go/caulk/model"
)

// Breaks explains each break that a node finds by a fault that its system allows, and reports the
// others. A restart explains one break, and its own node reports it. Breaks is not safe for
// concurrent use.
type Breaks struct {
	r                  *Reports
	drops, disconnects int
	peers              []outages // index i-1 is agent i
}

// outages describes the breaks of the connection to one peer.
type outages struct {
	partitions int  // one partition can cut all links, so each link has the whole budget
	isCut      bool // the last break was the start of a partition, whose end is another
	seemsDown  bool // the peer is silent, and the system lets it be down
}

// NewBreaks returns the Breaks of a process that has had none.
func NewBreaks(r *Reports) *Breaks {
	return &Breaks{r: r, peers: make([]outages, len(r.System.Agents))}
}

// Silent records a timeout. Only the peer's return shows whether it was down.
func (b *Breaks) Silent(peer model.ID, timeout time.Duration) {
	if unchecked.AllowsCrash(b.r.System, peer) || unchecked.AllowsSlowRestart(b.r.System, peer) {
		b.peers[peer-1].seemsDown = true
		return
	}
	b.spend(peer, fmt.Sprintf("after a silence of %s", timeout))
}

// Returned records that a silent peer has been running all the time.
func (b *Breaks) Returned(peer model.ID) {
	if b.peers[peer-1].seemsDown {
		b.spend(peer, "while both were running, or before the first start of that peer")
	}
	b.peers[peer-1].seemsDown = false
}

// Restarted records that a peer has a new run.
func (b *Breaks) Restarted(peer model.ID) {
	o := &b.peers[peer-1]
	if o.seemsDown && !unchecked.AllowsSlowRestart(b.r.System, peer) {
		b.spend(peer, "at both the start and the end of a slow restart")
	}
	o.seemsDown, o.isCut = false, false
}

// Extra records a break that follows a restart, and of which the new run is told.
func (b *Breaks) Extra(peer model.ID) {
	b.spend(peer, "once more after a restart without a storage, or with a clock that is behind")
}

// Lost records a break for a lost message. isFirst says that its connection has delivered none.
func (b *Breaks) Lost(peer model.ID, isFirst bool) {
	sys, o := b.r.System, &b.peers[peer-1]
	endsCut := o.isCut && isFirst
	o.isCut = false
	switch {
	case endsCut, unchecked.AllowsLoss(sys):
	case b.drops < sys.Budgets[model.Drops]:
		b.drops++
	default:
		b.spend(peer, "because a message was lost")
	}
}

// spend counts a break as a partition, or else as a disconnect.
func (b *Breaks) spend(peer model.ID, why string) {
	sys, o := b.r.System, &b.peers[peer-1]
	o.isCut = o.partitions < unchecked.PartitionsOf(sys, b.r.Self, peer)
	if o.isCut {
		o.partitions++
		return
	}
	b.disconnects++
	if b.disconnects > sys.Budgets[model.Disconnects] {
		what := fmt.Sprintf("the connection of agent %d to %s has broken %s", b.r.Self, sys.NameOf(peer), why)
		b.r.Exceed(model.Disconnects, what, fmt.Sprint("--max-disconnects ", b.disconnects))
	}
}

// LacksProtocol reports a peer whose packets have no numbers of connections, or that accepts packets and sends none.
func (b *Breaks) LacksProtocol(peer model.ID) {
	b.r.Add(faultOf(model.Disconnects), fmt.Sprintf("agent %d sends no heartbeats that arrive, so agent %d can miss a break of their connection, which no search tries: "+
		"check that agent %[1]d can reach this node, and that an agent in its build has the method Disconnected", peer, b.r.Self))
}
