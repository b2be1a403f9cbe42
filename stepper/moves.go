package stepper

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/canonical"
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
// each queue has moves. If an agent is halted, there are no moves.
func (s *Stepper) Moves(st State) ([]Choice, error) {
	if s.halted(st) {
		return nil, nil
	}
	var all []Choice
	for _, k := range model.MoveKinds() {
		choices, err := s.movesOf(st, k)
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

func (s *Stepper) movesOf(st State, k model.MoveKind) ([]Choice, error) {
	var all []Choice
	if !k.OfMessage() {
		for _, id := range s.sys.Population() {
			choices, err := s.Make(st, k, id, nil)
			if err != nil {
				return nil, err
			}
			all = append(all, choices...)
		}
		return all, nil
	}
	for _, e := range st.deliverable(s.sys.Network) {
		choices, err := s.Make(st, k, e.To, &e)
		if err != nil {
			return nil, err
		}
		all = append(all, choices...)
	}
	slices.SortStableFunc(all, func(a, b Choice) int {
		return cmp.Or(cmp.Compare(a.Move.To, b.Move.To), cmp.Compare(a.Move.From, b.Move.From),
			strings.Compare(a.Label, b.Label), strings.Compare(a.Body, b.Body), strings.Compare(a.Envelope.Body, b.Envelope.Body))
	})
	return all, nil
}

// Make returns the moves of one kind and one agent, in a state without halted agents. If the kind
// needs a message, m must be on the network, and on fifo and tcp the first of its queue; otherwise,
// m is nil. It is faster than Moves if the next move is known.
func (s *Stepper) Make(st State, k model.MoveKind, id model.ID, m *call.Envelope) ([]Choice, error) {
	if !k.Concerns(s.sys, id) {
		return nil, nil
	}
	exhausted := slices.DeleteFunc(model.AllBudgets(), func(b model.Budget) bool {
		left, limited := st.left[b]
		return !limited || left > 0
	})
	outcomes, err := s.call.Outcomes(k, id, st.Local(id), m, exhausted...)
	if panicked, ok := errors.AsType[*call.PanicError](err); ok {
		move := model.Move{Kind: k, Action: panicked.Action, From: id, To: id}
		if m != nil {
			move.From, move.To, move.Body = m.From, m.To, s.call.Body(m.Body)
		}
		c, err := s.choice(st, move, m)
		if err != nil {
			return nil, err
		}
		c.Panic = panicked
		return []Choice{c}, nil
	}
	if err != nil {
		return nil, err
	}
	var choices []Choice
	for _, o := range outcomes {
		if slices.ContainsFunc(exhausted, func(b model.Budget) bool { return slices.Contains(o.Spends, b) }) {
			continue
		}
		c, err := s.choice(st, o.Move, m)
		if err != nil {
			return nil, err
		}
		c.Sent, c.Fair = o.Sent, o.Fair || k.OfMessage() && !k.Fault()
		c.Next, err = s.after(st, k, id, m, o)
		if errors.As(err, &c.Panic) {
			c.Next, err = State{}, nil
		}
		if err != nil {
			return nil, err
		}
		if k.Fault() && c.Panic == nil && len(s.sys.Assumptions) > 0 {
			if assumed, err := test("an assumption", s.sys.Assumed, s.View(c.Next), s.limit); err != nil {
				return nil, err
			} else if !assumed {
				continue
			}
		}
		choices = append(choices, c)
	}
	return choices, nil
}

// after returns the state after a move.
func (s *Stepper) after(st State, k model.MoveKind, id model.ID, m *call.Envelope, o call.Outcome) (State, error) {
	next := State{locals: slices.Clone(st.locals), left: maps.Clone(st.left)}
	next.locals[id-1] = o.Next
	fate, network := k.Fate(s.sys.Network), slices.Clone(st.network)
	if fate.Takes() {
		i := st.indexOf(*m)
		network = slices.Delete(network, i, i+1)
	} else if fate == model.Doubles {
		network = append(network, st.network[st.indexOf(*m)])
	}
	network = slices.DeleteFunc(network, func(m posted) bool { return fate.Loses(o.Move, m.From, m.To) })
	next.network = send(s.sys.Network, network, id, o.Sent)
	for _, b := range o.Spends {
		if _, limited := next.left[b]; limited {
			next.left[b]--
		}
	}
	e := call.Event{Kind: k, Action: o.Move.Action, Agent: id, Message: m, Before: st.Local(id), After: o.Next, Sent: o.Sent}
	memory, err := s.observe(st.memory, e)
	next.memory = memory
	return next, err
}

// choice sets the labels and the sender of a move. It returns an error if Kind or Detail of the message
// panics.
func (s *Stepper) choice(st State, move model.Move, m *call.Envelope) (Choice, error) {
	c := Choice{Move: move}
	if m != nil {
		c.Envelope = *m
		c.Body = canonical.Format(s.call.Body(m.Body))
	}
	site := call.Site{Agent: move.From, Message: c.Body, What: "Kind or Detail of a message"}
	label, err := call.Guard(site, s.limit, func() (string, error) { return move.Label(), nil })
	if err != nil {
		return Choice{}, err
	}
	c.Label = label
	if m != nil {
		c.Move.From = st.Sender(*m)
	}
	return c, nil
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
