package link

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/agent/unchecked"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/wire"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// Except on tcp, a message of the model outlasts a restart of its sender and of its receiver. To write the queues with every commit would
// cost a sync for each step. So a node stores them only while they do not change, as a seal: when it stops, and when they have been
// empty for a while. It removes the seal before a message leaves, and before it confirms a packet. A start that finds a
// seal has thus lost nothing. Any other start can have lost messages, and says so.

// quietTime is how long no message must pass before a running node stores a seal. A seal costs two syncs.
const quietTime = time.Second

// queueSeal contains the queues of a node. It is stored as JSON, after the roster.
type queueSeal struct {
	Incarnation int                     `json:"incarnation"` // an earlier release can keep the seal while it runs
	Meaning     string                  `json:"meaning"`     // of the bodies
	Peers       map[model.ID]sealedPeer `json:"peers"`
}

type sealedPeer struct {
	In  sealedSender `json:"in"`
	Out sealedLink   `json:"out"`
}

type sealedSender struct {
	lastPacket
	Waiting []sealedMessage `json:"waiting,omitempty"`
}

type sealedLink struct {
	Number   int             `json:"number"`
	Previous int             `json:"previous"`
	Waiting  []sealedMessage `json:"waiting,omitempty"`

	// The first messages can have arrived, in the packet with the Number. See wire.LinkHead.
	Repeated int `json:"repeated,omitempty"`
	ToRun    int `json:"to_run,omitempty"`
}

type sealedMessage struct {
	tracelog.Ref
	Body []byte `json:"body"`
}

func (p sealedPeer) isEmpty() bool { return len(p.In.Waiting)+len(p.Out.Waiting) == 0 }

// KeepsQueues reports whether the node stores a seal when it stops.
func (n *Net) KeepsQueues() bool {
	return n.c.System.Network != model.TCP && n.c.HasStorage && len(n.links) > 0
}

// sealsWhenQuiet reports whether it also does so while it runs. Node.Receive cannot wait for the removal of a seal.
func (n *Net) sealsWhenQuiet() bool {
	return n.KeepsQueues() && n.c.Transport == nil && !unchecked.AllowsLoss(n.c.System)
}

// meaningOfBodies changes with each upgrade after which a node would refuse its own earlier packets, or loses messages at a restart.
func (n *Net) meaningOfBodies() string {
	i := wire.PacketIdentity(n.c.Machine, n.c.Cluster, n.c.Self)
	return fmt.Sprint(i.Algo, i.Params, i.Types, n.c.System.Network)
}

// Restore takes the seal that belongs to a record. It reports whether the queues are now as the last run has left them.
func (n *Net) Restore(incarnation, override int) (isComplete bool) {
	var s queueSeal
	before, _ := n.c.Roster.Own()
	isExcused := override > before.Override // the record can be an old copy
	if json.Unmarshal(n.c.Roster.TakeSeal(), &s) != nil || s.Incarnation != incarnation || isExcused {
		return false
	}
	isComplete = true
	for _, l := range n.links {
		peer := s.Peers[l.to]
		if s.Meaning != n.meaningOfBodies() || !n.KeepsQueues() {
			isComplete = isComplete && peer.isEmpty()
			peer.In.Waiting = nil
			peer.Out.Waiting, peer.Out.Repeated = nil, 0
		}
		var events []Event
		for _, m := range peer.In.Waiting {
			events = append(events, n.Delivery(l.to, &m.Ref, m.Body))
		}
		n.Inbox.restore(l.to, peer.In.lastPacket, events)
		l.restore(peer.Out)
	}
	return isComplete
}

// ProposeSeal puts the present queues into the next write.
func (n *Net) ProposeSeal() {
	s := queueSeal{Incarnation: n.incarnation, Meaning: n.meaningOfBodies(), Peers: map[model.ID]sealedPeer{}}
	for _, l := range n.links {
		s.Peers[l.to] = sealedPeer{n.Inbox.sealed(l.to), l.sealed()}
	}
	text, err := json.Marshal(s)
	if err != nil {
		panic(err) // impossible: only strings and numbers
	}
	n.c.Roster.ProposeSeal(text)
	n.isSealed = true
}

// SealIfEmpty proposes a seal if no message is queued. A packet that arrives meanwhile can be in the seal too, which does no harm:
// its sender gets no confirmation before the seal is removed, and its repetition is ignored.
func (n *Net) SealIfEmpty() {
	if n.sealsWhenQuiet() && !slices.ContainsFunc(n.links, (*link).hasMessages) && n.Inbox.holdIfEmpty() {
		n.ProposeSeal()
	}
}

// ReviewSeal precedes the write of a commit. It adds a seal to that write, or removes one, and returns what must follow the write.
func (n *Net) ReviewSeal(hasSteps bool, out []wire.Message) (written func()) {
	isToPeer := func(m wire.Message) bool { return m.To != n.c.Self && n.c.System.Has(m.To) == nil }
	isBusy := n.Inbox.takeArrival() || slices.ContainsFunc(out, isToPeer)
	switch {
	case isBusy:
		n.busyAt = time.Now()
		if n.isSealed {
			n.isSealed = false
			n.c.Roster.ProposeSeal(nil)
			return n.Inbox.release
		}
	case !n.isSealed && !hasSteps && time.Since(n.busyAt) >= quietTime: // a kill could roll back a step that has taken a message
		n.busyAt = time.Now() // for the next attempt
		n.SealIfEmpty()
	}
	return func() {}
}

// errUnconfirmed makes the sender repeat a packet that the node can have accepted.
var errUnconfirmed = errors.New("the node cannot confirm the packet now")

// awaitUnsealed waits until a kill can no longer lose the messages of a peer unnoticed.
func (n *Net) awaitUnsealed(ctx context.Context, from model.ID) error {
	held := n.Inbox.holding(from)
	if held == nil {
		return nil
	}
	select {
	case <-held:
		return nil
	case <-n.c.Killed.Done():
	case <-ctx.Done():
	}
	return errUnconfirmed
}

// sealed returns the messages of the link. Its goroutine must have no packet on its way.
func (l *link) sealed() sealedLink {
	l.mu.Lock()
	defer l.mu.Unlock()
	s, messages := sealedLink{Number: l.number, Previous: l.previous}, l.waiting
	if p := l.pending; p != nil {
		messages = slices.Concat(p.messages, messages)
		if p.isRepeat {
			s.Repeated, s.ToRun = len(p.messages), p.toRun
		}
	}
	for _, m := range messages {
		s.Waiting = append(s.Waiting, sealedMessage{m.Ref(l.n.c.Self), m.Body})
	}
	return s
}

// restore is the inverse of sealed, for a link that does not run yet.
func (l *link) restore(s sealedLink) {
	l.number, l.previous = s.Number, s.Previous
	if s.Repeated > 0 {
		l.pending = &packet{number: s.Number, isRepeat: true, toRun: s.ToRun}
	}
	for i, kept := range s.Waiting {
		m := wire.Message{Incarnation: kept.Incarnation, Seq: kept.Seq, Index: kept.Index, To: l.to, Body: kept.Body}
		if i < s.Repeated {
			l.pending.messages = append(l.pending.messages, m)
		} else {
			l.insert(len(l.waiting), m)
		}
	}
}

// UntilSeal returns the time after which a commit could add a seal.
func (n *Net) UntilSeal() time.Duration {
	if n.isSealed || !n.sealsWhenQuiet() {
		return math.MaxInt64
	}
	return quietTime - time.Since(n.busyAt)
}
