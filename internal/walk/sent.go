package walk

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/call"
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

// identity is what equal messages on a link share. Their texts depend on their senders' versions.
type identity struct{ label, body string }

func (m Sent) identity() identity { return identity{m.Label, m.Body} }

// SentIn returns the messages that an agent sends in a move; on a set, only new ones.
func (w Words) SentIn(s *stepper.Stepper, before stepper.State, choice stepper.Choice) (list []Sent) {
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
		list = append(list, w.SentOf(m))
	}
	return list
}

// SentOf returns a message in the form that users see. If its Kind or Detail panics, it has a
// default label.
func (w Words) SentOf(m model.Message[any]) (f Sent) {
	f = Sent{Body: canonical.Format(m.Body), From: m.From, To: m.To, Text: w.textOf(m), SaysMore: true}
	f.Label = fmt.Sprintf("{a message;%d->%d}", m.From, m.To)
	// The search reports this panic when the message is delivered.
	defer func() { _ = recover() }()
	f.Label = model.Move{Kind: model.Deliver, From: m.From, To: m.To, Body: m.Body}.Label()
	f.Kind = model.MessageKind(m.Body)
	f.SaysMore = f.Text != model.MessageLabel(m.Body)
	return f
}

// sentInOrder returns all that a move sends, in the order of its handler.
func (w Words) sentInOrder(s *stepper.Stepper, choice stepper.Choice) (list []Sent) {
	for _, e := range choice.Sent {
		e.From = choice.Move.To
		list = append(list, w.SentOf(s.Messages([]call.Envelope{e})[0]))
	}
	return list
}

// inOrderOfStart returns the messages of the start state in the order of their sending, which a state does not keep. It returns nil
// if the agents do not begin with just these, as after a choice or in a snapshot.
func (w *walker) inOrderOfStart(first []Sent) (inOrder []Sent) {
	if len(first) < 2 {
		return first
	}
	defer func() { _ = recover() }() // Fresh is user code
	sys := w.stepper.System()
	missing := map[Sent]int{}
	for _, m := range first {
		missing[m]++
	}
	var list []Sent
	for _, id := range sys.Population() {
		for _, m := range model.Begin(sys, id).Sent {
			m.From = id
			sent := w.wordsAfter(0).SentOf(m)
			copies, isInFlight := missing[sent]
			if !isInFlight || (copies == 0 && sys.Network != model.Set) { // a set has one copy of all equal messages
				return nil
			}
			missing[sent] = max(0, copies-1)
			list = append(list, sent)
		}
	}
	if slices.ContainsFunc(first, func(m Sent) bool { return missing[m] > 0 }) {
		return nil
	}
	return list
}
