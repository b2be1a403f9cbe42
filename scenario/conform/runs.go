package conform

import (
	"errors"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// replayer repeats runs with the stepper, which is the reference for what the model can do.
type replayer struct {
	*stepper.Stepper
	caller *call.Caller
}

// path is a run that the stepper has made.
type path struct {
	run
	choices []stepper.Choice
	states  []stepper.State // from the start; the last is zero after a panic
}

func (p path) end() stepper.State { return p.states[len(p.states)-1] }

func (p *path) add(c stepper.Choice) {
	p.moves = append(p.moves, moveOf(c))
	p.choices = append(p.choices, c)
	p.states = append(p.states, c.Next)
}

// prefix returns the path with its first moves.
func (p path) prefix(n int) path {
	return path{run{p.start, p.moves[:n:n]}, p.choices[:n:n], p.states[: n+1 : n+1]}
}

// moveOf returns a move as a walk has it.
func moveOf(c stepper.Choice) model.Move {
	if c.Move.Kind.OfMessage() {
		c.Move.From = c.Envelope.From
	}
	return c.Move
}

// repeat is extend from the start.
func (r replayer) repeat(like run) (path, error) {
	first, err := r.StartAt(like.start)
	if err != nil {
		return path{}, err
	}
	return r.extend(path{run: run{start: like.start}, states: []stepper.State{first}}, like.moves)
}

// extend makes those of some moves that are possible, up to a panic, a halt or the boundary.
func (r replayer) extend(p path, moves []model.Move) (path, error) {
	err := r.caller.Watched(func() error {
		for _, m := range moves {
			goesOn, err := r.goesOn(p.end())
			if !goesOn {
				return err
			}
			choices, err := r.choicesLike(p.end(), m)
			if err != nil {
				return err
			}
			if len(choices) > 0 {
				p.add(choices[0])
			}
		}
		return nil
	})
	return p, err
}

func (r replayer) goesOn(at stepper.State) (bool, error) {
	isHalted := func(id model.ID) bool { return r.caller.Halted(id, at.Local(id)) }
	if at.IsZero() || slices.ContainsFunc(r.System().Population(), isHalted) {
		return false, nil
	}
	return r.Within(at)
}

func (r replayer) choicesLike(at stepper.State, m model.Move) ([]stepper.Choice, error) {
	var envelope *call.Envelope
	if m.Kind.OfMessage() {
		envelope = r.envelopeLike(at, m)
		if envelope == nil {
			return nil, nil
		}
	}
	choices, err := r.Make(at, m.Kind, m.To, envelope)
	return slices.DeleteFunc(choices, func(c stepper.Choice) bool { return c.Move.Action != m.Action || c.Move.Choice != m.Choice }), err
}

// envelopeLike returns the message of a move, or else one of its kind on its link, or nil. Without
// some earlier move, a message often has another term or number.
func (r replayer) envelopeLike(at stepper.State, m model.Move) (similar *call.Envelope) {
	if signal, isSignal := m.Body.(connection.Signal); isSignal {
		return new(r.caller.Signal(m.From, m.To, signal))
	}
	onLink := slices.DeleteFunc(at.Envelopes(), func(e call.Envelope) bool { return e.From != m.From || e.To != m.To })
	if r.System().Network.Ordered() {
		onLink = onLink[:min(1, len(onLink))]
	}
	text := canonical.Format(m.Body)
	for _, e := range onLink {
		body := r.caller.Body(e.Body)
		if canonical.Format(body) == text {
			return &e
		}
		if model.MessageKind(body) == model.MessageKind(m.Body) {
			similar = &e
		}
	}
	return similar
}

// shorten removes ever smaller pieces of a path, as long as a prefix of the rest still fails. The
// function returns the length of that prefix. It stops early if no more nodes can run.
func (c *comparer) shorten(p path, fails func(path) (moves int, ok bool)) (path, error) {
	for size := max(1, len(p.moves)/2); size > 0; {
		before := len(p.moves)
		for at := before - size; at >= 0 && c.canRun(); at = min(at, len(p.moves)) - size {
			shorter, err := c.replayer.extend(p.prefix(at), p.moves[at+size:])
			if err != nil {
				return p, err
			}
			if moves, ok := fails(shorter); ok {
				p = shorter.prefix(moves)
			}
		}
		if len(p.moves) == before {
			size = size * 3 / 4
		}
	}
	return p, nil
}

// canRestartAfter reports whether the budgets and assumptions let an agent that may restart do so
// at the end of its sequence.
func (c *checker) canRestartAfter(s sequence) bool {
	left, isLimited := c.sys.Budgets[model.Restarts]
	for _, m := range s.moves {
		if m.Kind == model.Restart || isInterruption(m.Kind) {
			left--
		}
	}
	hasBudget := !isLimited || left > 0
	if !hasBudget || len(c.sys.Assumptions) == 0 {
		return hasBudget
	}
	p, err := c.replayer.repeat(s.run)
	if err != nil || p.end().IsZero() {
		return false
	}
	restarts, _ := c.replayer.Make(p.end(), model.Restart, s.agent, nil) // an error leaves none
	return len(restarts) > 0
}

var errNoRun = errors.New("a node differs on a walk that the model does not repeat: search the model, which finds handlers that are not pure")
