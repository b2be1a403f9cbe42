package isr

import (
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// Broker is a broker's state.
type Broker struct {
	// On disk.
	Self        ID
	Incarnation int
	Log         Log

	// In memory.
	Meta Partition // zero until the controller has answered this incarnation
	HW   int

	// Only while it leads.
	EpochStart int           // the end of the log when its epoch began
	Progress   map[ID]int    // how much each follower is known to have
	Proposed   Members       // the open AlterISR
	Waiters    map[ID]Waiter // by producer
}

// Waiter is a produce request that waits for the high watermark.
type Waiter struct{ Seq, Offset int }

// IsLeader reports whether the broker believes that it leads.
func (b Broker) IsLeader() bool { return b.Meta.Leader == b.Self }

func (b Broker) isFollower() bool {
	return b.Meta.Leader != nobody && !b.IsLeader() && b.Meta.Replicas.Has(b.Self)
}

func (b Broker) position() Position { return Position{b.Log.End(), b.Log.LastEpoch()} }

type brokerAgent struct {
	Config
	self ID
}

// brokerStep is one step of a broker, on a private copy of its state.
type brokerStep struct {
	Config
	Broker
	out outbox
}

func (a brokerAgent) step(s Broker, do func(*brokerStep)) (Broker, []message) {
	b := brokerStep{Config: a.Config, Broker: s}
	b.Log, b.Progress, b.Waiters = slices.Clone(s.Log), cloneMap(s.Progress), cloneMap(s.Waiters)
	do(&b)
	return b.Broker, b.out
}

func (a brokerAgent) Fresh(self ID, _ []ID, _ int) (Broker, []message) {
	return Broker{Self: self, Incarnation: 1, Meta: a.initial()}, nil
}

func (brokerAgent) Persist(s Broker) Broker {
	return Broker{Self: s.Self, Incarnation: s.Incarnation, Log: s.Log}
}

func (a brokerAgent) Restart(_ ID, _ []ID, _ int, disk Broker) (Broker, []message) {
	return a.step(disk, func(b *brokerStep) {
		b.Incarnation++
		b.heartbeat()
	})
}

func (a brokerAgent) Receive(s Broker, m message) (Broker, []message) {
	return a.step(s, func(b *brokerStep) {
		switch body := m.Body.(type) {
		case Metadata:
			b.onMetadata(body)
		case AlterRefused:
			b.onAlterRefused(body)
		case Produce:
			b.onProduce(m.From, body)
		case Fetch:
			b.onFetch(m.From, body)
		case Fetched:
			b.onFetched(body)
		case Diverged:
			b.onDiverged(body)
		}
	})
}

func (a brokerAgent) Actions() []model.Action[Broker, any] {
	timer := func(name string, isFair bool, when func(Broker) bool, do func(*brokerStep)) model.Action[Broker, any] {
		return model.Action[Broker, any]{Name: name, Kind: model.Timer, Fair: isFair, Do: func(s Broker) (Broker, []message, bool) {
			if !when(s) {
				return s, nil, false
			}
			next, sent := a.step(s, do)
			return next, sent, true
		}}
	}
	actions := []model.Action[Broker, any]{
		timer("heartbeat", true, func(Broker) bool { return true }, (*brokerStep).heartbeat),
		timer("fetch", true, Broker.isFollower, (*brokerStep).fetch),
		timer("propose again", true, func(s Broker) bool { return len(s.Proposed) > 0 }, (*brokerStep).sendProposal),
	}
	for _, id := range model.IDs(brokerCount) {
		if id == a.self {
			continue
		}
		lags := func(s Broker) bool {
			return s.IsLeader() && len(s.Proposed) == 0 && s.Meta.ISR.Has(id) &&
				s.Progress[id] < s.Log.End() && s.Meta.Version < a.MaxVersion
		}
		shrink := func(b *brokerStep) { b.propose(b.Meta.ISR.Minus(Members{id})) }
		actions = append(actions, timer(fmt.Sprintf("follower %d lags", id), false, lags, shrink))
	}
	return actions
}

func (b *brokerStep) heartbeat() { b.out.send(controllerID, Heartbeat{b.Incarnation}) }

func (b *brokerStep) onMetadata(m Metadata) {
	isOld := m.Version <= b.Meta.Version
	if m.Incarnation != b.Incarnation || isOld {
		return
	}
	isNewEpoch := m.LeaderEpoch != b.Meta.LeaderEpoch
	wasFollower := b.isFollower()
	b.Meta, b.Proposed = m.Partition, nil
	if isNewEpoch {
		b.startEpoch()
	}
	switch {
	case !b.Meta.Replicas.Has(b.Self):
		b.Log, b.HW = nil, 0
	case b.IsLeader():
		b.advanceHW()
	case b.isFollower() && (isNewEpoch || !wasFollower):
		b.fetch()
	}
}

func (b *brokerStep) startEpoch() {
	clear(b.Progress)
	for _, producer := range slices.Sorted(maps.Keys(b.Waiters)) {
		b.out.send(producer, NotLeader{Seq: b.Waiters[producer].Seq, Hint: b.Meta.Leader})
	}
	clear(b.Waiters)
	b.EpochStart = 0
	if b.IsLeader() {
		b.EpochStart = b.Log.End()
	} else if b.Mistake == TruncateToHW {
		b.truncate(b.HW)
	}
}

// The leader.

func (b *brokerStep) onProduce(from ID, p Produce) {
	if !b.IsLeader() {
		b.out.send(from, NotLeader{Seq: p.Seq, Hint: b.Meta.Leader})
		return
	}
	offset := b.Log.Find(from, p.Seq)
	if offset >= 0 && b.Mistake == AckDuplicateAtOnce {
		b.out.send(from, Produced{Seq: p.Seq, Offset: offset})
		return
	}
	if offset < 0 {
		if len(b.Meta.ISR) < b.MinISR {
			return // the producer asks again
		}
		offset = b.Log.End()
		b.Log = append(b.Log, Record{Epoch: b.Meta.LeaderEpoch, Producer: from, Seq: p.Seq, Value: p.Value})
	}
	b.Waiters[from] = Waiter{Seq: p.Seq, Offset: offset}
	b.advanceHW()
}

func (b *brokerStep) onFetch(from ID, f Fetch) {
	if !b.IsLeader() || f.LeaderEpoch != b.Meta.LeaderEpoch || !b.Meta.Replicas.Has(from) {
		return
	}
	if b.Mistake == ProgressBeforeCheck {
		b.Progress[from] = max(b.Progress[from], f.At.Offset)
	}
	epoch, end := b.Log.EndOfEpoch(f.At.LastEpoch)
	if end < f.At.Offset || epoch != f.At.LastEpoch && b.Mistake != DivergeByOffsetOnly {
		b.out.send(from, Diverged{LeaderEpoch: f.LeaderEpoch, At: f.At, Epoch: epoch, End: end})
		return
	}
	b.Progress[from] = max(b.Progress[from], f.At.Offset)
	b.advanceHW()
	b.maybeGrowISR(from)
	records := slices.Clone(b.Log[f.At.Offset:min(f.At.Offset+b.Batch, b.Log.End())])
	b.out.send(from, Fetched{LeaderEpoch: f.LeaderEpoch, At: f.At, Records: records, HW: b.HW})
}

func (b *brokerStep) advanceHW() {
	maximal := b.Meta.ISR.Plus(b.Proposed...)
	if b.Mistake == HWIgnoresProposed {
		maximal = b.Meta.ISR
	}
	least := b.Log.End()
	for _, id := range maximal {
		if id != b.Self {
			least = min(least, b.Progress[id])
		}
	}
	b.HW = max(b.HW, least)
	for _, producer := range slices.Sorted(maps.Keys(b.Waiters)) {
		if w := b.Waiters[producer]; w.Offset < b.HW {
			b.out.send(producer, Produced(w))
			delete(b.Waiters, producer)
		}
	}
}

func (b *brokerStep) maybeGrowISR(id ID) {
	needed := max(b.HW, b.EpochStart)
	if len(b.Proposed) == 0 && !b.Meta.ISR.Has(id) && b.Progress[id] >= needed {
		b.propose(b.Meta.ISR.Plus(id))
	}
}

func (b *brokerStep) propose(isr Members) {
	b.Proposed = isr
	b.sendProposal()
}

func (b *brokerStep) sendProposal() {
	b.out.send(controllerID, AlterISR{LeaderEpoch: b.Meta.LeaderEpoch, Version: b.Meta.Version, ISR: b.Proposed})
}

func (b *brokerStep) onAlterRefused(r AlterRefused) {
	if b.IsLeader() && r.Version == b.Meta.Version {
		b.Proposed = nil
		b.advanceHW()
	}
}

// The follower.

func (b *brokerStep) fetch() {
	b.out.send(b.Meta.Leader, Fetch{LeaderEpoch: b.Meta.LeaderEpoch, At: b.position()})
}

// awaits reports whether an answer belongs to the fetch that the broker would send now.
func (b *brokerStep) awaits(leaderEpoch int, at Position) bool {
	isCurrent := leaderEpoch == b.Meta.LeaderEpoch
	return b.isFollower() && isCurrent && at == b.position()
}

func (b *brokerStep) onFetched(f Fetched) {
	if !b.awaits(f.LeaderEpoch, f.At) {
		return
	}
	b.Log = append(b.Log, f.Records...)
	b.HW = max(b.HW, min(f.HW, b.Log.End()))
	if len(f.Records) > 0 {
		b.fetch()
	}
}

func (b *brokerStep) onDiverged(d Diverged) {
	if !b.awaits(d.LeaderEpoch, d.At) {
		return
	}
	_, ownEnd := b.Log.EndOfEpoch(d.Epoch)
	b.truncate(min(d.End, ownEnd))
	b.fetch()
}

func (b *brokerStep) truncate(end int) {
	b.Log = b.Log[:min(end, b.Log.End())]
	b.HW = min(b.HW, b.Log.End())
}
