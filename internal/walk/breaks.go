package walk

import (
	"slices"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// This file tells what broken connections do, in a system whose agents are told of them.

// signalText returns what an agent does in a move with one of its connections.
func signalText(sys *model.System, m model.Move) string {
	peer := nameOf(sys, m.From)
	switch {
	case m.Kind == model.Drop:
		return "loses a message from " + peer + ", and so the connection"
	case m.Body != connection.Notice:
		return "loses its connection to " + peer
	case m.Kind == model.Notice:
		return "notices the break with " + peer
	}
	return "notices the break with " + peer + ", " + m.Does()
}

// loseUnconnected records the loss of the messages on each link that is empty after the last move.
// It blames the latest break, because a message can be sent after the break that loses it.
func (w *walker) loseUnconnected(messages *network) {
	if !call.HasNotices(w.sys) {
		return
	}
	inFlight := w.end.Envelopes()
	for l := range messages.open { //tidy:unordered each link is marked by itself
		isOnLink := func(e call.Envelope) bool { return l == link{e.From, e.To} }
		if !slices.ContainsFunc(inFlight, isOnLink) {
			messages.lose(w.lastBreak(l), func(from, to model.ID) bool { return l == link{from, to} })
		}
	}
}

// lastBreak returns the number of the latest step that has broken the connection of a link. If its
// receiver was down from the start, that is the last step.
func (w *walker) lastBreak(l link) int {
	cuts := w.sys.AllCuts()
	for i, e := range slices.Backward(w.effects) {
		if call.Breaks(cuts, e.move, l.from, l.to) {
			return i + 1
		}
	}
	return len(w.effects)
}
