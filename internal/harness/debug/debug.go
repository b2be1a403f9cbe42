// Package debug follows a path for a user who watches its handlers, with prints or breakpoints. A
// replay tries all moves of each state, and calls each handler twice. This package finds the move of
// a step by its label alone, and calls only the handler of that move.
package debug

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/values/clone"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// Result is how a path has ended. It never means that a bug is fixed: the properties of ends and of
// whole runs depend on the moves that were not made.
type Result struct {
	Text     string
	Fails    bool
	Diverges bool
}

// Follow makes the moves of a path until its property fails. It writes a line before each move, and
// has no limit of time.
func Follow(sys model.System, p trace.Path, out io.Writer) (Result, error) {
	sys.Properties = sys.AllProperties()
	sys.TimersLast = false // that tries all deliveries before each timer
	isBareReconnect := func(s trace.Step) bool { return s.Move == "" && strings.HasPrefix(s.Label, "Reconnect {") }
	if !slices.ContainsFunc(p.Steps, isBareReconnect) { // a list of labels has no limit of its own
		sys.MaxBehind = new(p.MaxBehind())
	}
	p.Steps = slices.DeleteFunc(slices.Clone(p.Steps), func(s trace.Step) bool { // only TimersLast has and needs these moves
		return s.Label == model.Move{Kind: model.Reconnect, From: s.From, To: s.To, Body: connection.Drain}.Label()
	})
	f := &follower{path: p, out: out}
	c, err := call.NewSingle(&sys, &f.next)
	if err != nil {
		return Result{}, err
	}
	if !slices.ContainsFunc(p.Steps, func(s trace.Step) bool { return s.AsPlainGo }) {
		c.PlainForms = clone.NormalForms
	}
	f.stepper = stepper.With(c, &sys, call.NoLimit).AsPlainGo()
	f.signals = c.Signals()
	failures, err := f.follow()
	_, isAmbiguous := errors.AsType[*stepper.AmbiguousError](err)
	panicked, isPanic := errors.AsType[*call.PanicError](err)
	where := fmt.Sprintf("at move %d of %d: ", f.number, len(p.Steps))
	r := Result{Text: "no move has failed, which is no verdict: to judge the whole path, replay it without debugging"}
	switch {
	case isPanic:
		r = Result{Text: "still fails " + where + panicked.Sentence() + "\n" + panicked.Stack, Fails: true}
	case isAmbiguous || errors.Is(err, stepper.ErrNotPossible):
		r = Result{Text: "diverged " + where + f.next.Label + ": " + err.Error(), Diverges: true}
	case err != nil:
		return Result{}, err
	case len(failures) > 0:
		r = Result{Text: "still fails " + where + failures[0].String(), Fails: true}
	}
	r.Text = printable.Lines(strings.TrimSpace(r.Text))
	return r, nil
}

type follower struct {
	path    trace.Path
	out     io.Writer
	stepper *stepper.Stepper
	signals []call.Envelope
	next    call.Single
	number  int // of the current move; 0 is the start
}

func (f *follower) follow() ([]stepper.Failure, error) {
	s := f.stepper
	fmt.Fprintln(f.out, "the start")
	var before stepper.State
	at, err := s.Start()
	for err == nil {
		failures := append(s.Failures(at), s.StepFailures(before, at)...)
		if slices.ContainsFunc(failures, f.ends) || f.number == len(f.path.Steps) {
			first := max(slices.IndexFunc(failures, f.ends), 0)
			return failures[first:], nil
		}
		f.number++
		before = at
		at, err = f.move(at, f.path.Steps[f.number-1])
	}
	return nil, err
}

// ends reports whether a failure ends the path. Its search can have left out the other properties.
func (f *follower) ends(failure stepper.Failure) bool {
	return f.path.Property == "" || failure.Property == f.path.Property
}

// move returns the state after a step.
func (f *follower) move(at stepper.State, step trace.Step) (stepper.State, error) {
	s := f.stepper
	f.next.Label = step.Label
	var fitting []stepper.Choice
	for _, c := range f.candidates(at) {
		if _, fits := restOf(step.Label, c.Move); fits {
			c.Label = step.Label
			fitting = append(fitting, c)
		}
	}
	c, err := stepper.Find(fitting, step.Label, step.Body)
	if err != nil {
		return at, err
	}
	f.next.Action = c.Move.Action
	rest, _ := restOf(step.Label, c.Move)
	var message *call.Envelope
	if c.Move.Kind.OfMessage() {
		message = &c.Envelope
		c.Move.From = at.Sender(c.Envelope)
	}
	told := walk.WordsOf(s.System()).StepOf(withFault(c.Move))
	fmt.Fprintf(f.out, "move %d: %s: %s%s\n", f.number, told.Who, told.What, printable.Line(rest))
	made, err := s.Make(at, c.Move.Kind, c.Move.To, message)
	if err != nil {
		return at, err
	}
	if len(made) == 1 && made[0].Panic != nil {
		return at, made[0].Panic
	}
	c, err = stepper.Find(made, step.Label, step.Body)
	return c.Next, err
}

// candidates returns the moves that may be possible in a state, without their results.
func (f *follower) candidates(at stepper.State) (all []stepper.Choice) {
	s, sys := f.stepper, f.stepper.System()
	next := slices.CompactFunc(at.Envelopes(), func(a, b call.Envelope) bool {
		isSameQueue := sys.Network.Ordered() && a.From == b.From && a.To == b.To
		return a == b || isSameQueue
	})
	next = append(next, f.signals...)
	for _, kind := range model.MoveKinds() {
		for _, id := range sys.Population() {
			move := model.Move{Kind: kind, From: id, To: id}
			switch {
			case kind.Global(): // it calls no handler, and an error comes again when the move is made
				possible, _ := s.Make(at, kind, id, nil)
				all = append(all, possible...)
			case !kind.Concerns(sys, id):
			case kind.OfMessage():
				all = append(all, f.withMessages(move, next)...)
			case kind.IsAction():
				for _, a := range sys.Node(id).Actions() {
					move.Action = a.Name
					all = append(all, stepper.Choice{Move: move})
				}
			default:
				all = append(all, stepper.Choice{Move: move})
			}
		}
	}
	return all
}

// withMessages returns a move once for each of some messages that is for its agent.
func (f *follower) withMessages(move model.Move, envelopes []call.Envelope) (all []stepper.Choice) {
	for _, e := range envelopes {
		if e.To != move.To {
			continue
		}
		move.From, move.Body = e.From, f.stepper.Messages([]call.Envelope{e})[0].Body
		if move.Kind == model.Notice && move.Body != any(connection.Notice) { // its label does not name its body
			continue
		}
		all = append(all, stepper.Choice{Move: move, Envelope: e, Body: canonical.Format(move.Body)})
	}
	return all
}

// withFault returns a candidate with the first words that a fault adds to its action.
func withFault(m model.Move) model.Move {
	if m.Kind.Fault() && !m.Kind.Global() {
		m.Action = strings.TrimSpace(m.Action + " " + model.Move{Kind: m.Kind}.Does())
	}
	return m
}

// restOf reports whether a candidate can have a label. It also returns the end of the label, which
// depends on the handler: what that chooses, and after which write a fault happens.
func restOf(label string, m model.Move) (rest string, fits bool) {
	defer func() { _ = recover() }() // Kind and Detail of a message are user code
	rest, isPrefix := strings.CutPrefix(label, withFault(m).Label())
	isOfFault := m.Kind.Fault() && !m.Kind.Global() && strings.HasPrefix(rest, " ")
	isRest := rest == "" || isOfFault || strings.HasPrefix(rest, " chooses ")
	return rest, isPrefix && isRest
}
