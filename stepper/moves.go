package stepper

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// Choice is a possible move, with the next state.
type Choice struct {
	Move  model.Move // with the sender of the message, also if it is model.Anonymous
	Label string     // the label of its arrow; without the sender if equal messages of others are the same move
	Body  string     // the complete text of the message, if the move has one

	// Envelope is the encoded message, if the move has one.
	Envelope call.Envelope

	// Sent contains the messages that the agent sends, in order.
	Sent []call.Envelope

	// Timing is what the move does to the countdowns of its agent.
	Timing engine.Timing

	// Fair reports whether the move is made eventually if it remains possible for ever.
	Fair bool

	// Next is the state after the move. It is zero if the handler panics.
	Next State

	// Panic is set if the handler panics. After the panic of an own action, the other actions of
	// the agent are missing.
	Panic *call.PanicError
}

// Moves returns all possible moves in a fixed order: by kind, as in model.MoveKinds; moves with a
// message by receiver, sender, label and body; other moves by agent, and actions in the agent's
// order. Identical copies of a message are one move. On fifo and tcp, only the first message of
// each queue has moves, and a message has none while it waits on a cut link or behind a break. If an agent is halted, there are no moves.
func (s *Stepper) Moves(st State) ([]Choice, error) {
	if s.halted(st) {
		return nil, nil
	}
	at, err := newMover(s, st)
	if err != nil {
		return nil, err
	}
	var all []Choice
	for _, k := range model.MoveKinds() {
		choices, err := at.movesOf(k)
		if err != nil {
			return nil, err
		}
		all = append(all, choices...)
	}
	return all, nil
}

func (s *Stepper) halted(st State) bool {
	return slices.ContainsFunc(s.sys.Population(), func(id model.ID) bool { return s.call.Halted(id, st.Local(id)) })
}

// Make returns the moves of one kind and one agent, in a state without halted agents. If the kind
// needs a message, m must be on the network, and on fifo and tcp the first of its queue; otherwise,
// m is nil. It is faster than Moves if the next move is known.
//
// For a kind that needs a message, a nil m selects the moves with the agent's connections, such as
// its notices: see model.Break.
func (s *Stepper) Make(st State, k model.MoveKind, id model.ID, m *call.Envelope) ([]Choice, error) {
	if m != nil {
		return mover{Stepper: s, st: st}.messageMoves(k, id, m)
	}
	if k.OfMessage() {
		return mover{Stepper: s, st: st}.signalMoves(k, id)
	}
	at, err := newMover(s, st)
	if err != nil {
		return nil, err
	}
	if !k.Global() {
		return at.agentMoves(k, id, nil)
	}
	choices, err := at.movesOf(k)
	return slices.DeleteFunc(choices, func(c Choice) bool { return c.Move.To != id }), err
}

// ErrNotPossible is returned by Find if no move has the label.
var ErrNotPossible = errors.New("no such move is possible")

// AmbiguousError is returned by Find if several moves have the label, and the body does not select
// one of them.
type AmbiguousError struct {
	Label  string
	Bodies []string // the bodies of these moves
}

func (e *AmbiguousError) Error() string {
	return fmt.Sprintf("%s stands for %d moves: say which body it carries: %s", e.Label, len(e.Bodies), strings.Join(e.Bodies, ", "))
}

// Find returns the move with a label. If only one move has the label, the body is ignored, so a
// path remains valid after a field is added to a message. If several moves have it, the body must
// select one. Otherwise, Find returns ErrNotPossible or an *AmbiguousError: a guess could silently
// change the path.
func Find(choices []Choice, label, body string) (Choice, error) {
	var named, exact []Choice
	for _, c := range choices {
		if !sameText(c.Label, label) {
			continue
		}
		named = append(named, c)
		if sameText(c.Body, body) {
			exact = append(exact, c)
		}
	}
	switch {
	case len(named) == 0:
		return Choice{}, ErrNotPossible
	case len(named) == 1:
		return named[0], nil
	case len(exact) == 1:
		return exact[0], nil
	}
	e := &AmbiguousError{Label: label}
	for _, c := range named {
		e.Bodies = append(e.Bodies, c.Body)
	}
	return Choice{}, e
}

// sameText compares texts as if they had been written to JSON, which replaces bytes that are not
// UTF-8.
func sameText(a, b string) bool { return a == b || string([]rune(a)) == string([]rune(b)) }
