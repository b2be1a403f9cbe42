package walk

import (
	"maps"
	"slices"
	"sort"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/model"
)

// network follows the messages of a path. Its methods take the number of a step.
type network struct {
	kind   model.Network
	all    []story.Message
	open   map[link]map[identity][]*flight // those that can still arrive
	newest map[link][]arrival              // each that was sent later than all that had arrived before it
	cuts   []madeCut                       // those that have not healed
	count  int                             // of all that was sent
}

// flight is a copy of a message on its way.
type flight struct {
	*sending
	index      int  // in network.all; -1 if it was sent into a set that had it already, and has not arrived since
	hasArrived bool // it stays in a set
}

// sending is what the copies of a message share.
type sending struct {
	step, order  int
	firstArrival int
	text         string
}

// arrival is the order of a message, and the step that delivers it.
type arrival struct{ order, step int }

// madeCut is a cut, and the step that has made it.
type madeCut struct {
	model.Cut
	step int
}

// link is a sender and a receiver. A fault loses all messages on a link or none, so a move need not look at each message.
type link struct{ from, to model.ID }

func newNetwork(kind model.Network) *network {
	return &network{kind: kind, open: map[link]map[identity][]*flight{}, newest: map[link][]arrival{}}
}

// send records the messages that a step adds to the network. inOrder has all that its agent sends, also those that a set has already.
func (n *network) send(added, inOrder []Sent, step int) {
	orders := map[Sent][]int{}
	for i, m := range inOrder {
		orders[m] = append(orders[m], n.count+i)
	}
	next := func(m Sent) *flight {
		f := &flight{sending: &sending{step: step, order: n.count + len(inOrder), text: m.Text}, index: -1}
		if len(orders[m]) > 0 {
			f.order, orders[m] = orders[m][0], orders[m][1:]
		}
		n.add(m, f)
		return f
	}
	for _, m := range added {
		n.list(m, next(m))
	}
	for _, m := range inOrder {
		if len(orders[m]) > 0 {
			next(m)
		}
	}
	n.count += len(inOrder) + 1
}

func (n *network) add(m Sent, f *flight) {
	on := link{m.From, m.To}
	if n.open[on] == nil {
		n.open[on] = map[identity][]*flight{}
	}
	n.open[on][m.identity()] = append(n.open[on][m.identity()], f)
}

// list gives a flight a new message in the story.
func (n *network) list(m Sent, f *flight) *story.Message {
	f.index = len(n.all)
	n.all = append(n.all, story.Message{From: m.From, To: m.To, Kind: m.Kind, Text: f.text, Sent: f.step})
	return &n.all[f.index]
}

// apply records what a move does with its message, in the network and in its step.
func (n *network) apply(kind model.MoveKind, m Sent, step *story.Step, number int) {
	on, fate := link{m.From, m.To}, kind.Fate(n.kind)
	open := n.open[on][m.identity()]
	if len(open) == 0 {
		return
	}
	i := n.mostUsual(on, open)
	f := open[i]
	step.Sent = f.step
	if fate == engine.Ends {
		return
	}
	if fate == engine.Doubles {
		double := &flight{sending: f.sending}
		n.add(m, double)
		n.list(m, double).Copied = number
		return
	}
	isFaultOfNetwork := kind.Fault() && fate < engine.Ends
	isLost := isFaultOfNetwork || kind == model.Miss
	if f.index < 0 || f.hasArrived {
		n.list(m, f)
	}
	if isLost {
		n.all[f.index].Lost = number
	} else {
		n.all[f.index].Arrives = number
		step.Broken = n.all[f.index].Broken
		n.arrive(on, f, step, number)
	}
	switch {
	case n.kind == model.Set && fate != engine.Stays:
		delete(n.open[on], m.identity())
	case fate != engine.Stays:
		n.open[on][m.identity()] = slices.Delete(open, i, i+1)
	case !isLost: // an earlier copy that has arrived can no longer be told from this one
		n.open[on][m.identity()] = slices.DeleteFunc(open, func(other *flight) bool { return other.hasArrived && other != f })
	}
}

// mostUsual returns the index of the copy that a move takes. Equal messages cannot be told apart, so a story calls a delivery
// unusual only if it is so whichever of them arrives.
func (n *network) mostUsual(on link, copies []*flight) int {
	if n.kind.Ordered() {
		return 0
	}
	isNew := func(f *flight) bool { return f.firstArrival == 0 }
	if i := slices.IndexFunc(copies, func(f *flight) bool { return isNew(f) && n.overtaker(on, f) == 0 }); i >= 0 {
		return i
	}
	return max(slices.IndexFunc(copies, isNew), 0)
}

// arrive records what is unusual about a delivery.
func (n *network) arrive(on link, f *flight, step *story.Step, number int) {
	f.hasArrived = true
	if f.firstArrival > 0 {
		step.Repeats = f.firstArrival
		return
	}
	f.firstArrival = number
	step.Overtaken = n.overtaker(on, f)
	if step.Overtaken == 0 {
		n.newest[on] = append(n.newest[on], arrival{f.order, number})
	}
}

// overtaker returns the first step that has delivered a later message of a link, or 0.
func (n *network) overtaker(on link, f *flight) int {
	newest := n.newest[on]
	i := sort.Search(len(newest), func(i int) bool { return newest[i].order > f.order })
	if i == len(newest) {
		return 0
	}
	return newest[i].step
}

// cut records the cuts after a step, and the loss of the messages on their links, unless
// these are spared.
func (n *network) cut(cuts []model.Cut, step int, isSpared func(from, to model.ID) bool) {
	var now []madeCut
	for _, c := range cuts {
		made := madeCut{c, step}
		if i := slices.IndexFunc(n.cuts, func(old madeCut) bool { return old.String() == c.String() }); i >= 0 {
			made = n.cuts[i]
		}
		now = append(now, made)
		if !n.kind.Retransmits() {
			n.lose(made.step, func(from, to model.ID) bool { return c.Severs(from, to) && !isSpared(from, to) })
		}
	}
	n.cuts = now
}

// cutOf returns the step that has cut a link, or 0.
func (n *network) cutOf(on link) int {
	for _, c := range n.cuts {
		if c.Severs(on.from, on.to) {
			return c.step
		}
	}
	return 0
}

// remove records the loss of one message of a queue.
func (n *network) remove(on link, f *flight, step int) {
	n.all[f.index].Gone = step
	for id, open := range n.open[on] { //tidy:unordered only one has it
		n.open[on][id] = slices.DeleteFunc(open, func(other *flight) bool { return other == f })
	}
}

// end returns all messages, after the last step.
func (n *network) end() []story.Message {
	for i, m := range n.all {
		for _, c := range n.cuts {
			if m.IsUndelivered() && m.Broken == 0 && c.Severs(m.From, m.To) {
				n.all[i].Held = c.step
			}
		}
	}
	return n.all
}

// lose records the loss of all messages on some links.
func (n *network) lose(step int, on func(from, to model.ID) bool) {
	maps.DeleteFunc(n.open, func(l link, messages map[identity][]*flight) bool {
		if !on(l.from, l.to) {
			return false
		}
		for _, open := range messages { //tidy:unordered each is marked
			for _, f := range open {
				if f.index >= 0 {
					n.all[f.index].Gone = step
				}
			}
		}
		return true
	})
}
