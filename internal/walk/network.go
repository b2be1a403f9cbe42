package walk

import (
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// Sent is a message in the form that users see.
type Sent struct {
	Label, Body string
	From, To    model.ID
	Text        string // the label without sender and receiver
	Kind        string
	SaysMore    bool // Text has content that Label lacks
}

// SentIn returns the messages that an agent sends in a move; on a set, only new ones.
func SentIn(s *stepper.Stepper, before stepper.State, choice stepper.Choice) (list []Sent) {
	inFlight := before.Envelopes()
	var added []call.Envelope
	for _, e := range choice.Sent {
		if s.System().Network != model.Set || !slices.Contains(inFlight, e) {
			inFlight = append(inFlight, e)
			e.From = choice.Move.To // also if it is a message without a sender
			added = append(added, e)
		}
	}
	for _, m := range s.Messages(added) {
		list = append(list, SentOf(m))
	}
	return list
}

// SentOf returns a message in the form that users see. If its Kind or Detail panics, it has a
// default label.
func SentOf(m model.Message[any]) (f Sent) {
	f = Sent{Body: canonical.Format(m.Body), From: m.From, To: m.To, Text: messageText(m.Body), SaysMore: true}
	f.Label = fmt.Sprintf("{a message;%d->%d}", m.From, m.To)
	// The search reports this panic when the message is delivered.
	defer func() { _ = recover() }()
	f.Label = model.Move{Kind: model.Deliver, From: m.From, To: m.To, Body: m.Body}.Label()
	f.Kind = model.MessageKind(m.Body)
	f.SaysMore = f.Text != model.MessageLabel(m.Body)
	return f
}

// network contains all messages in order of sending, and the indexes of those that are still on
// their way. Its methods take the number of a step.
type network struct {
	kind model.Network
	all  []story.Message
	open map[link]map[Sent][]int
	cuts []madeCut // those that have not healed
}

// madeCut is a cut, and the step that has made it.
type madeCut struct {
	model.Cut
	step int
}

// link is a sender and a receiver. A fault loses all messages on a link or none, so a move need not look at each message.
type link struct{ from, to model.ID }

func (n *network) send(sent []Sent, step int) {
	for _, m := range sent {
		n.add(m, story.Message{From: m.From, To: m.To, Kind: m.Kind, Text: m.Text, Sent: step})
	}
}

func (n *network) add(key Sent, m story.Message) {
	on := link{m.From, m.To}
	if n.open[on] == nil {
		n.open[on] = map[Sent][]int{}
	}
	n.open[on][key] = append(n.open[on][key], len(n.all))
	n.all = append(n.all, m)
}

// apply records the effect of a move. It returns the step that sent its message, or 0.
func (n *network) apply(m model.Move, step int) (sentIn int) {
	fate := m.Kind.Fate(n.kind)
	key := SentOf(model.Message[any]{From: m.From, To: m.To, Body: m.Body})
	open := n.open[link{m.From, m.To}]
	if m.Kind.OfMessage() && len(open[key]) > 0 {
		message := &n.all[open[key][0]]
		sentIn = message.Sent
		end := &message.Arrives
		isFaultOfNetwork := m.Kind.Fault() && fate < model.Ends
		if isFaultOfNetwork || m.Kind == model.Miss {
			end = &message.Lost
		}
		copied := *message
		copied.Copied = step
		switch {
		case fate == model.Doubles:
			n.add(key, copied)
		case fate == model.Stays && message.Arrives > 0: // it arrives again
			copied.Arrives = step
			n.all = append(n.all, copied)
		case fate == model.Stays:
			*end = step
		case fate != model.Ends:
			*end = step
			open[key] = open[key][1:]
		}
	}
	n.lose(step, func(from, to model.ID) bool { return fate.Loses(m, from, to) })
	return sentIn
}

// cut records the cuts after a step, and the loss of the messages on their links.
func (n *network) cut(cuts []model.Cut, step int) {
	var now []madeCut
	for _, c := range cuts {
		made := madeCut{c, step}
		if i := slices.IndexFunc(n.cuts, func(old madeCut) bool { return old.String() == c.String() }); i >= 0 {
			made = n.cuts[i]
		}
		now = append(now, made)
		if !n.kind.Retransmits() {
			n.lose(made.step, c.Severs)
		}
	}
	n.cuts = now
}

// end returns all messages, after the last step.
func (n *network) end() []story.Message {
	for i, m := range n.all {
		for _, c := range n.cuts {
			if m.IsUndelivered() && c.Severs(m.From, m.To) {
				n.all[i].Held = c.step
			}
		}
	}
	return n.all
}

// lose records the loss of all messages on some links.
func (n *network) lose(step int, on func(from, to model.ID) bool) {
	maps.DeleteFunc(n.open, func(l link, messages map[Sent][]int) bool {
		if !on(l.from, l.to) {
			return false
		}
		for _, open := range messages { //tidy:unordered each is marked
			for _, at := range open {
				n.all[at].Gone = step
			}
		}
		return true
	})
}
