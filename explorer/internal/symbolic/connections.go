package symbolic

import (
	"errors"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/internal/agent/tcp"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// This file applies the rules of package tcp to links. The list of a link is the inbox of its
// receiver, with the marks. Its flags have all else that its moves depend on, and a move changes
// both links of a connection alike. So no edit reads another level.
//
// A notice and a reconnect are inner moves. They change only their own end, and that decides nothing
// about the inner moves of the peer. All moves that break a connection are outer ones.

// side has the flags of a link that describe the agent at one of its two ends.
type side struct {
	listens uint32 // see call.Caller.Listens
	absent  uint32 // it does not run
}

var (
	ofReceiver = side{1 << 29, 1 << 28}
	ofSender   = side{1 << 27, 1 << 26}
)

const (
	severedBack = 1 << 25 // a partition has cut the other link of the connection

	// These bits count the marks of the sender.
	oneMark   = 1 << 22
	mostMarks = 7
	allMarks  = mostMarks * oneMark

	connectionFlags = 1<<30 - oneMark
)

// mark stands for a break in the list of a link.
const mark = 1 << 31

var errTooManyMarks = errors.New("the flags leave no room for another break")

func (d side) processIn(flags uint32) tcp.Process {
	return tcp.Process{Runs: flags&d.absent == 0, Listens: flags&d.listens != 0}
}

func (d side) flagsOf(state *local.State) uint32 {
	switch {
	case state.Listens:
		return d.listens
	case !state.Runs():
		return d.absent
	}
	return 0
}

func sidesOf(flags uint32, own, peer side) tcp.Sides {
	return tcp.Sides{Own: own.processIn(flags), Peer: peer.processIn(flags), IsCut: flags&(severed|severedBack) != 0}
}

// canSend reports whether the sender of a link with some flags has a connection.
func canSend(flags uint32) bool {
	return sidesOf(flags, ofSender, ofReceiver).CanSend(int(flags & allMarks / oneMark))
}

// connectionsOf returns nil for a system in which no break leaves anything to do.
func connectionsOf(sys global.System) *local.Connections {
	if !call.CanNotice(sys.Model) && !call.HasLateEnds(sys.Model) {
		return nil
	}
	return sys.Connections
}

// endOf returns the end of the receiver of a link, or nil.
func (r routes) endOf(l link) *local.End {
	if r.connections == nil {
		return nil
	}
	return r.connections.EndOf(int(l.to-1), int(l.from-1))
}

// flagsAtStart returns those of a link.
func (s *saturator) flagsAtStart(f global.State, l link) uint32 {
	if s.routes.endOf(l) == nil {
		return 0
	}
	stateOf := func(id model.ID) *local.State { return &s.Sys.Agents[id-1].States[f.Agents[id-1]] }
	return ofSender.flagsOf(stateOf(l.from)) | ofReceiver.flagsOf(stateOf(l.to))
}

// fillConnection adds to the edit of a link what a move does to its connection.
func (s *space) fillConnection(e *edit, m local.Move) {
	l, self := s.levels[e.level].link, model.ID(m.Agent+1)
	if s.routes.endOf(l) == nil || !tcp.CanChange(m.Kind) {
		return
	}
	move := s.Sys.Connections.MoveOf(m)
	e.atReceiver, e.atSender = tcp.ChangeOf(move, l.to, l.from), tcp.ChangeOf(move, l.from, l.to)
	e.clears = false
	if !m.ReplacesProcess() || l.from != self && l.to != self {
		return
	}
	own := ofReceiver
	if l.from == self {
		own = ofSender
	}
	e.lowers |= own.listens | own.absent
	e.raises |= own.flagsOf(&s.Sys.Agents[m.Agent].States[m.Next])
}

func (e *edit) changesConnection() bool {
	return e.atReceiver != tcp.Change{} || e.atSender != tcp.Change{}
}

// checkedKind returns edit.checks for a move with a message.
func (s *space) checkedKind(m local.Move) model.MoveKind {
	if tcp.CanForbid(m.Kind) && s.routes.endOf(linkOf(s.Sys, uint32(m.Message))) != nil {
		return m.Kind
	}
	return model.Deliver
}

// receiverOf returns the end of the receiver of a link with a value.
func (s *saturator) receiverOf(value uint32) tcp.End {
	list := queued(s.contents.on(value))
	return tcp.End{
		Sides: sidesOf(value, ofReceiver, ofSender), Behind: list.Behind(),
		HasNext: len(list) > 0 && list[0] != mark, HasLatest: len(list) > 0 && list[len(list)-1] != mark,
	}
}

// inputs returns the sorted messages and signals that can have moves on the link at a level.
func (s *saturator) inputs(at int, value uint32) content {
	end := s.routes.endOf(s.levels[at].link)
	if end == nil {
		return s.heads(value)
	}
	state := s.receiverOf(value)
	inputs := s.Sys.Connections.AppendSignals(nil, end, state)
	if state.HasNext {
		inputs = append(inputs, s.contents.on(value)[0])
	}
	return s.contents.of(inputs)
}

// editedConnection is editedLink for a link with an end, whose message is there.
func (s *saturator) editedConnection(e *edit, end *local.End, before uint32) uint32 {
	if e.checks != model.Deliver && !s.receiverOf(before).Permits(e.checks, s.Sys.IsSignal(uint32(e.needs)), end.IsWatched) {
		return impossible
	}
	flags, list := before&s.contents.flags&^e.lowers|e.raises, queued(slices.Clone(s.contents.on(before)))
	s.meter.countVisit(len(list))
	if e.takes {
		list = list[1:]
	}
	rules, marks := s.Sys.Connections.Rules, markCount(flags&allMarks/oneMark)
	if rules.Apply(e.atReceiver, sidesOf(flags, ofReceiver, ofSender), &list) {
		s.Sys.Connections.GaveUp.Store(true)
	}
	rules.Apply(e.atSender, sidesOf(flags, ofSender, ofReceiver), &marks)
	if marks > mostMarks {
		StopAt(errTooManyMarks)
	}
	flags = flags&^allMarks | uint32(marks)*oneMark
	if flags&linkFlags == 0 && canSend(flags) {
		list = append(list, s.contents.lists[e.sends]...)
	}
	return flags | s.contents.inOrder(list)
}

// withoutHeld returns the states for which local.Connections.HoldsTimers is false.
func (s *space) withoutHeld(n node) node {
	for at, lv := range s.levels {
		if lv.kind == ofLink && s.routes.endOf(lv.link) != nil {
			n = s.blocked(0, n, s.chainOf(edit{level: at, needs: noMessage, needsHeld: true}), false)
		}
	}
	return n
}

// queued is the list of a link. It implements tcp.Inbox.
type queued []uint32

func (q *queued) Mark()  { *q = append(*q, mark) }
func (q *queued) Clear() { *q = nil }
func (q *queued) Leave() { *q = (*q)[slices.Index(*q, mark)+1:] }
func (q *queued) Drain() { *q = (*q)[slices.Index(*q, mark):] }

func (q *queued) Sever() {
	for len(*q) > 0 && (*q)[len(*q)-1] != mark {
		*q = (*q)[:len(*q)-1]
	}
}

func (q *queued) Behind() (marks int) {
	for _, m := range *q {
		if m == mark {
			marks++
		}
	}
	return marks
}

// markCount is the inbox of the sender of a link, without its messages. It implements tcp.Inbox.
type markCount int

func (n *markCount) Behind() int { return int(*n) }
func (n *markCount) Mark()       { *n++ }
func (n *markCount) Clear()      { *n = 0 }
func (n *markCount) Leave()      { *n-- }
func (n *markCount) Drain()      {}
func (n *markCount) Sever()      {}
