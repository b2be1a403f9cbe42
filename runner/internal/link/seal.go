package link

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/agent/unchecked"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/delivery"
	"github.com/caulk-go/caulk/runner/internal/wire"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// This file stores what the links need after a restart. Package delivery says when, and why.

// quietTime is how long no message must pass before a running node stores a seal. A seal costs two syncs.
const quietTime = time.Second

// numbersFormat precedes a queueSeal that has only the numbers of the received packets.
const numbersFormat = "caulk/received/v1"

// queueSeal contains the queues of a node. It is stored as JSON, after the roster.
type queueSeal struct {
	Incarnation int                     `json:"incarnation"`       // v0.1.5 and earlier releases have left a seal in the data while they ran
	Meaning     string                  `json:"meaning,omitempty"` // of the bodies
	Peers       map[model.ID]sealedPeer `json:"peers"`

	HasLostCalls bool `json:"lost_calls,omitempty"` // the stop has ended calls of players, which are never stored

	// Only a node with a version has these, and only if there are messages.
	wire.Dialect
	Types string `json:"types,omitempty"` // the fingerprint in Meaning
}

type sealedPeer struct {
	In  sealedSender `json:"in"`
	Out sealedLink   `json:"out,omitzero"`
}

type sealedSender struct {
	delivery.Receiver
	Waiting []sealedMessage `json:"waiting,omitempty"`
}

type sealedLink struct {
	delivery.Sender
	Waiting  []sealedMessage `json:"waiting,omitempty"`
	Repeated int             `json:"repeated,omitempty"` // so many of them are in the packet that has failed
}

type sealedMessage struct {
	tracelog.Ref
	Body []byte `json:"body"`

	HasLostField bool `json:"lost_field,omitempty"` // as in an Event
}

func (p sealedPeer) isEmpty() bool { return len(p.In.Waiting)+len(p.Out.Waiting) == 0 }

func (p *sealedPeer) dropMessages() {
	p.In.Waiting, p.Out = nil, sealedLink{Sender: p.Out.Abandoned()}
}

// keepsQueues reports whether the messages in a seal count at the next start.
func (n *Net) keepsQueues() bool {
	return n.c.System.Network != model.TCP && n.c.HasStorage && len(n.links) > 0
}

// HasPlayers reports whether the node makes calls for stand-ins.
func (n *Net) HasPlayers() bool {
	return slices.ContainsFunc(n.outlets, func(o *outlet) bool { return o.AtOnce > 0 })
}

// SealsAtStop reports whether the node stores a seal when it stops.
func (n *Net) SealsAtStop() bool {
	recordsCalls := n.c.HasStorage && n.HasPlayers()
	return n.keepsQueues() || recordsCalls
}

// sealsWhenQuiet reports whether it also does so while it runs. A call can be under way at any
// time.
func (n *Net) sealsWhenQuiet() bool {
	return n.keepsQueues() && n.run().SealsWhenQuiet() && !n.HasPlayers() && !unchecked.AllowsLoss(n.c.System)
}

// meaningOf returns the Meaning of bodies with a fingerprint. It changes with each upgrade after
// which a node cannot take its own earlier packets as they are, or loses messages at a restart.
func (n *Net) meaningOf(types string) string {
	i := n.identity(n.c.Self)
	return fmt.Sprint(i.Algo, i.Params, types, n.c.System.Network)
}

// Encode returns what each write contains besides the record: the roster, and a seal or the numbers
// of the received packets, if any.
func (n *Net) Encode() []byte {
	if n.seal != nil || len(n.links) == 0 || !n.run().StoresNumbers() {
		return n.c.Roster.Encode(n.seal)
	}
	s := queueSeal{Incarnation: n.incarnation, Peers: map[model.ID]sealedPeer{}}
	n.Inbox.mu.Lock()
	for _, l := range n.links {
		s.Peers[l.to] = sealedPeer{In: sealedSender{Receiver: n.Inbox.senders[l.to-1].Receiver}}
	}
	n.Inbox.mu.Unlock()
	return n.c.Roster.Encode(append([]byte(numbersFormat), s.encode()...))
}

func (s queueSeal) encode() []byte {
	text, err := json.Marshal(s)
	if err != nil {
		panic(err) // impossible: only strings and numbers
	}
	return text
}

// Load is the inverse of Encode. Restore must follow.
func (n *Net) Load(text []byte) (err error) {
	n.loaded, err = n.c.Roster.Load(text)
	return err
}

// Restored says what a node has of its last run.
type Restored struct {
	HasNumbers, HasQueues bool
	HasEndedCalls         bool // all calls of its players had returned, and the agent had their results
}

// Restore takes what Load has found, if it belongs to the stored incarnation. The override is
// runner.Config.Incarnation. No other goroutine may use the links yet.
func (n *Net) Restore(incarnation, override int) Restored {
	text, hasOnlyNumbers := bytes.CutPrefix(n.loaded, []byte(numbersFormat))
	n.loaded = nil
	var s queueSeal
	err := json.Unmarshal(text, &s)
	before, _ := n.c.Roster.Own()
	isExcused := override > before.Override // the record can be an old copy
	if err != nil || s.Incarnation != incarnation || isExcused {
		return Restored{}
	}
	r := Restored{HasNumbers: true, HasQueues: !hasOnlyNumbers, HasEndedCalls: !hasOnlyNumbers && !s.HasLostCalls}
	n.convertQueues(&s)
	for _, l := range n.links {
		peer := s.Peers[l.to]
		if s.Meaning != n.meaningOf(n.c.Machine.Messages) || !n.keepsQueues() {
			r.HasQueues = r.HasQueues && peer.isEmpty()
			peer.dropMessages()
		}
		from := &n.Inbox.senders[l.to-1]
		from.Receiver = peer.In.Receiver
		for _, m := range peer.In.Waiting {
			e := n.Delivery(l.to, &m.Ref, m.Body)
			e.hasLostField = m.HasLostField
			from.add(e)
		}
		l.restore(peer.Out)
	}
	return r
}

// Seal puts the present queues into the next writes, and reports whether they have messages.
//
// In a running node, a packet that has just arrived can be in the seal. That does no harm: its
// sender gets no confirmation before the seal is removed, and its repetition is ignored.
func (n *Net) Seal() (hasMessages bool) {
	s := queueSeal{Incarnation: n.incarnation, Meaning: n.meaningOf(n.c.Machine.Messages), Peers: map[model.ID]sealedPeer{}}
	for _, l := range n.links {
		peer := sealedPeer{n.Inbox.sealed(l.to), l.sealed()}
		if !n.keepsQueues() {
			peer.dropMessages()
		}
		s.Peers[l.to] = peer
		hasMessages = hasMessages || !peer.isEmpty()
	}
	if hasMessages && n.c.Dialect.Version != 0 {
		s.Dialect, s.Types = n.c.Dialect, n.c.Machine.Messages
	}
	s.HasLostCalls = slices.ContainsFunc(n.outlets, func(o *outlet) bool { return o.isCutShort })
	n.seal = s.encode()
	return hasMessages
}

// Review precedes a commit of steps with the given messages. It adds a seal or removes one, and
// marks the roster as unsaved if the commit must write. Committed must follow that commit.
func (n *Net) Review(hasSteps bool, out []wire.Message) {
	isToPeer := func(m wire.Message) bool { return m.To != n.c.Self && n.c.System.Has(m.To) == nil }
	c := delivery.Commit{
		Sends: slices.ContainsFunc(out, isToPeer), HasSteps: hasSteps,
		HasQueued: slices.ContainsFunc(n.links, (*link).hasMessages), IsQuiet: n.UntilSeal() <= 0,
	}
	before, after, mustWrite := n.Inbox.review(c, n.run())
	isAttempt := c.IsQuiet && !hasSteps
	if before.HasArrival || c.Sends || isAttempt {
		n.busyAt = time.Now()
	}
	switch {
	case !after.IsSet:
		n.seal = nil
	case !before.IsSet:
		n.Seal()
	}
	if mustWrite && n.c.HasStorage {
		n.c.Roster.IsUnsaved.Store(true)
	}
}

func (b *Inbox) review(c delivery.Commit, run delivery.Run) (before, after delivery.Seal, mustWrite bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	hasMessages := func(s sender) bool { return len(s.waiting) > 0 }
	c.HasQueued = c.HasQueued || slices.ContainsFunc(b.senders[:len(b.senders)-1], hasMessages)
	before = b.seal
	b.seal, mustWrite = b.seal.Review(c, run)
	return before, b.seal, mustWrite
}

// Committed confirms the packets that have waited for the removal of a seal.
func (n *Net) Committed() {
	b := n.Inbox
	b.mu.Lock()
	defer b.mu.Unlock()
	b.seal = b.seal.Committed()
	if b.held != nil && !b.seal.MayBeStored {
		close(b.held)
		b.held = nil
	}
}

// sealed returns the messages of a peer, and the numbers of its packets.
func (b *Inbox) sealed(from model.ID) sealedSender {
	b.mu.Lock()
	defer b.mu.Unlock()
	s := sealedSender{Receiver: b.senders[from-1].Receiver}
	for _, e := range b.senders[from-1].waiting {
		s.Waiting = append(s.Waiting, sealedMessage{Ref: *e.Step.Message.Ref, Body: e.Step.Message.Body, HasLostField: e.hasLostField})
	}
	return s
}

// sealed returns the messages of the link. Its goroutine must have no packet on its way.
func (l *link) sealed() sealedLink {
	l.mu.Lock()
	defer l.mu.Unlock()
	s, messages := sealedLink{Sender: l.numbers}, l.waiting
	if p := l.pending; p != nil {
		messages = slices.Concat(p.messages, messages)
		s.Repeated = len(p.messages)
	}
	for _, m := range messages {
		s.Waiting = append(s.Waiting, sealedMessage{Ref: m.Ref(l.n.c.Self), Body: m.Body})
	}
	return s
}

// restore is the inverse of sealed, for a link that does not run yet.
func (l *link) restore(s sealedLink) {
	l.numbers = s.Sender
	if s.Repeated > 0 && !s.HasFailed { // v0.1.6 has stored a packet only if it can have arrived
		l.numbers = s.Failed(false)
	}
	if s.Repeated > 0 {
		l.pending = &packet{}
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
	if n.seal != nil || !n.sealsWhenQuiet() {
		return math.MaxInt64
	}
	return quietTime - time.Since(n.busyAt)
}
