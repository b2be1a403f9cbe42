// Package walk repeats the moves of a path, and describes their effects: changes of states, and
// messages sent.
package walk

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/values/diff"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// Effect is the effect of a move.
type Effect struct {
	Move     model.Move
	Agent    model.ID      // the agent that moves, or is affected by a fault
	Idle     bool          // no agent is affected, for example because a message is lost
	Message  Sent          // that the move concerns; zero if there is none
	Changes  []diff.Change // in its state
	Sends    []Sent        // the messages that it sends; on a set, only new ones
	Restarts []string      // the countdowns that begin again, if the state stays as it was
	Observes []diff.Change // in the observer's state
	Panics   bool
	Before   stepper.State // the state before the move

	line      Line
	fields    fields
	envelopes []call.Envelope // all that the move sends
}

// Sent is a message in the form that users see.
type Sent struct {
	Label, Body string
	From, To    model.ID
	Text        string // the label without sender and receiver
	SaysMore    bool   // Text has content that Label lacks
}

// Walk is a repeated path. The zero Walk has no start state.
type Walk struct {
	Begun   bool     // there is a start state
	Start   string   // its label
	Effects []Effect // of the moves that could be repeated: all, if the path is from a report
	Arrows  []Arrow  // all messages, in order of sending

	sys     *model.System // with its properties, which that of the stepper can lack
	stepper *stepper.Stepper
	end     stepper.State // zero if there is no start, or the last handler panics
}

// Along repeats a path from one of the start states. If there is only one, from can be nil.
func Along(sys *model.System, from map[model.ID]string, path []trace.Step) Walk {
	one := *sys
	one.Properties = nil // the path may go on after a violation
	if from != nil {
		one.Starts, one.OtherStarts = from, nil
	}
	o, _ := trace.Replay(&one, trace.Path{Steps: path}) // after an error, the walk ends early
	return Of(sys, o.Stepper, o.Start, o.Made)
}

// OfReplay describes the moves of a replay, Explaining its first failure.
func OfReplay(sys *model.System, o trace.Outcome) Walk {
	w := Of(sys, o.Stepper, o.Start, o.Made)
	if len(o.Failures) == 0 {
		return w
	}
	return w.Explaining(o.Failures[0].Property)
}

// Of describes moves that a stepper has made.
func Of(sys *model.System, s *stepper.Stepper, start stepper.State, made []stepper.Choice) Walk {
	w := Walk{Begun: !start.IsZero(), sys: sys, stepper: s}
	messages := arrows{network: sys.Network, open: map[link]map[Sent][]int{}}
	if w.Begun {
		w.Start = s.Label(start)
		for _, m := range s.Network(start) {
			messages.send([]Sent{SentOf(m)}, -1)
		}
	}
	at := start
	copies := copiesOf(s, start, made)
	for i, choice := range made {
		id := choice.Move.To
		line := LineOf(sys, choice.Move)
		line.Sent = messages.apply(choice.Move, i)
		var message Sent
		if m := choice.Move; m.Kind.OfMessage() {
			message = SentOf(model.Message[any]{From: m.From, To: m.To, Body: m.Body})
		}
		if choice.Next.IsZero() {
			line.Changes = []string{"panics"}
			w.Effects = append(w.Effects, Effect{Move: choice.Move, Agent: id, Message: message, Panics: true, Before: at, line: line})
			at = choice.Next
			break
		}
		sends, restarts := sent(s, at, choice), restarted(sys, at, choice)
		changed := copies.changedFields(s, start, at, choice)
		changed.describe(&line, func(string) bool { return false })
		if len(line.Changes) == 0 {
			line.Changes = describeUnchanged(sys, choice.Move, sends, restarts, at.Local(id) != choice.Next.Local(id))
		}
		w.Effects = append(w.Effects, Effect{
			line:      line,
			fields:    changed,
			envelopes: choice.Sent,
			Message:   message,
			Move:      choice.Move,
			Before:    at,
			Agent:     id,
			Idle:      choice.Move.Kind.Handler() == "",
			Changes:   diff.Fields(s.Present(at, id), s.Present(choice.Next, id)),
			Sends:     sends,
			Restarts:  restarts,
			Observes:  diff.Fields(s.Memory(at), s.Memory(choice.Next)),
		})
		messages.send(sends, i)
		messages.cut(s.Cuts(choice.Next))
		at = choice.Next
	}
	w.Arrows, w.end = messages.all, at
	return w
}

// Fields returns the fields of an agent after some moves. A move whose handler panics changes nothing. Without a start state, there are none.
func (w Walk) Fields(moves int, id model.ID) []canonical.Field {
	at := w.end
	if n := len(w.Effects); moves < n || n > 0 && at.IsZero() {
		at = w.Effects[min(moves, n-1)].Before
	}
	if at.IsZero() {
		return nil
	}
	return canonical.Brief(w.stepper.Present(at, id))
}

// restarted returns the names of the countdowns that a move starts, if it leaves the state of its agent as it was.
func restarted(sys *model.System, before stepper.State, choice stepper.Choice) (names []string) {
	id := choice.Move.To
	if choice.Timing.Started == 0 || before.Local(id) != choice.Next.Local(id) {
		return nil
	}
	for i, expiry := range model.Countdowns(sys.Node(id)) {
		if choice.Timing.Started>>i&1 != 0 {
			names = append(names, printable.Line(expiry.Name))
		}
	}
	return names
}

// RestartText describes that a countdown begins again.
func RestartText(name string) string { return `restarts the countdown for "` + name + `"` }

// sent returns the messages that an agent sends in a move; on a set, only new ones.
func sent(s *stepper.Stepper, before stepper.State, choice stepper.Choice) (list []Sent) {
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
	f = Sent{fmt.Sprintf("{a message;%d->%d}", m.From, m.To), canonical.Format(m.Body), m.From, m.To, messageText(m.Body), true}
	// The search reports this panic when the message is delivered.
	defer func() { _ = recover() }()
	f.Label = model.Move{Kind: model.Deliver, From: m.From, To: m.To, Body: m.Body}.Label()
	f.SaysMore = f.Text != model.MessageLabel(m.Body)
	return f
}
