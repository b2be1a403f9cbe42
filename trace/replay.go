package trace

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/internal/agent/renamed"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// Verdict is the result of a replay.
type Verdict int

// The verdicts.
const (
	Fixed      Verdict = iota // nothing fails; see Outcome.Doubt
	StillFails                // the path leads to a halted agent, a violation or a panic
	Diverged                  // a move is not possible
)

func (v Verdict) String() string { return [...]string{"fixed", "still fails", "diverged"}[v] }

// Outcome is the result of a replay, with the moves that were made.
type Outcome struct {
	Verdict Verdict
	Length  int // number of moves of the path

	// The start and the moves made. Start is zero if an agent's Fresh or Start panics.
	// Next of the last move is zero if its handler panics.
	Stepper *stepper.Stepper
	Start   stepper.State
	Made    []stepper.Choice

	// If the path is Fixed: why the error can still exist, because the replay has not repeated what
	// led to it. It is empty if there is no such doubt. Only a search can remove it.
	Doubt string

	// If the path StillFails: what fails after the moves made, or the panic.
	Failures []stepper.Failure
	Panic    *call.PanicError

	// If the path Diverged: the step that is not possible, and the labels of all
	// possible moves, in the stepper's order and without duplicates. Bodies is set if
	// several messages have the step's label, but not exactly one has its body.
	Want     Step
	Possible []string
	Bodies   []string
}

// Replay makes the moves of a path, from the system's first start. It stops at the
// first failure. The property that the path names can also fail at the end of the path
// if it is about whole runs: if the run can continue for ever without what is due. The
// run then repeats the path's loop, or stays in the last state if there is none.
//
// If a step is marked AsPlainGo, the whole path is replayed as plain Go. A path without steps is tried in both ways.
//
// On tcp, the steps also say how far an end can be behind its peer. If none does, a connection breaks
// at both ends at once. A list of labels gets the limit of the system if it needs that to fail, or to
// be possible.
//
// Replay finds the move of a step by its label, and by its body if several messages have
// that label. It ignores the step's remaining fields, and the path's setting. It returns an
// error if the system is invalid, if a handler is not pure or does not return, or if
// nothing fails but the system does not have the path's property.
func Replay(sys *model.System, p Path) (Outcome, error) { return Replayer{}.Replay(sys, p) }

// ReplayPossible replays a path of an algorithm that has changed since: a fix often
// makes a move impossible. It skips impossible moves and returns their labels in order.
// The path diverges only if none of its moves is possible, or if a step can mean several
// moves. A loop without possible moves is dropped. If moves were skipped and nothing
// fails, the outcome has a Doubt.
func ReplayPossible(sys *model.System, p Path) (o Outcome, skipped []string, err error) {
	return Replayer{}.ReplayPossible(sys, p)
}

// Replayer replays paths with options. The zero value has none.
type Replayer struct {
	Progress func(done int) // is called before each step with the number of earlier steps; can be nil
}

// Replay is like the function of this name.
func (r Replayer) Replay(sys *model.System, p Path) (Outcome, error) { return r.replay(sys, p, nil) }

// ReplayPossible is like the function of this name.
func (r Replayer) ReplayPossible(sys *model.System, p Path) (o Outcome, skipped []string, err error) {
	o, err = r.replay(sys, p, &skipped)
	if err == nil && o.Verdict == Fixed && len(o.Made) == 0 && len(skipped) > 0 {
		skipped = nil
		o, err = r.Replay(sys, p)
	}
	if o.Verdict == Fixed && len(skipped) > 0 {
		o.Doubt = printable.Plural(int64(len(skipped)), "move") + " had to be left out"
	}
	return o, skipped, err
}

func (r Replayer) replay(sys *model.System, p Path, skipped *[]string) (Outcome, error) {
	if !call.HasLateEnds(sys) && sys.MaxBehind == nil {
		return r.replayIn(sys, p, skipped)
	}
	limited := *sys
	limited.MaxBehind = new(p.MaxBehind())
	hasOnlyLabels := !slices.ContainsFunc(p.Steps, func(step Step) bool { return step.Move != "" })
	if hasOnlyLabels && weightIn(sys, p) > weightIn(&limited, p) {
		return r.replayIn(sys, p, skipped)
	}
	return r.replayIn(&limited, p, skipped)
}

// weightIn is highest if a path fails in a system, and lowest if it is not possible there.
func weightIn(sys *model.System, p Path) int {
	o, err := Replayer{}.replayIn(sys, p, nil)
	if err != nil {
		return 0
	}
	return slices.Index([]Verdict{Diverged, Fixed, StillFails}, o.Verdict)
}

func (r Replayer) replayIn(sys *model.System, p Path, skipped *[]string) (Outcome, error) {
	whole := *sys
	whole.Properties = sys.AllProperties()
	s, err := stepper.New(&whole, 0)
	if err != nil {
		return Outcome{}, err
	}
	if slices.ContainsFunc(p.Steps, func(step Step) bool { return step.AsPlainGo }) {
		s = s.AsPlainGo()
	}
	o, err := r.replayWith(s, p, skipped)
	if err != nil || len(p.Steps) > 0 || o.Verdict != Fixed {
		return o, err
	}
	if plain, err := r.replayWith(s.AsPlainGo(), p, skipped); err == nil && plain.Verdict == StillFails {
		return plain, nil
	}
	return o, nil
}

func (r Replayer) replayWith(s *stepper.Stepper, p Path, skipped *[]string) (Outcome, error) {
	o := Outcome{Stepper: s, Length: len(p.Steps)}
	if err := o.replay(p, skipped, r.Progress); err != nil && !errors.As(err, &o.Panic) {
		return o, err
	}
	if len(o.Failures) > 0 || o.Panic != nil {
		o.Verdict = StillFails
	}
	if o.Verdict != Fixed {
		o.Doubt = ""
	}
	return o, nil
}

// replay makes the moves. It adds the labels of impossible ones to skipped or, if that is nil, stops
// at the first. A panic of the user's code is an error.
func (o *Outcome) replay(p Path, skipped *[]string, progress func(int)) (err error) {
	if o.Start, err = o.Stepper.Start(); err != nil {
		return err
	}
	if err := o.Check(); err != nil {
		return err
	}
	loop := -1 // the number of moves before the loop
	for i, step := range p.Steps {
		if len(o.Failures) > 0 {
			return nil
		}
		if progress != nil {
			progress(i)
		}
		if p.LoopFrom != nil && *p.LoopFrom == i {
			loop = len(o.Made)
		}
		choices, err := o.Stepper.Moves(o.State(len(o.Made)))
		if err != nil {
			return err
		}
		choice, err := renamed.Find(o.Stepper.System(), choices, step.Label, step.Body)
		if errors.Is(err, stepper.ErrNotPossible) && skipped != nil { // an ambiguous move can be the one that matters
			*skipped = append(*skipped, step.Label)
			o.Length--
			continue
		}
		if err != nil {
			o.diverged(step, choices, err)
			return nil
		}
		o.Made = append(o.Made, choice)
		if isAnotherMessage(step, choice) {
			o.Doubt = cmp.Or(o.Doubt, fmt.Sprintf("move %d has another message than in the path", i+1))
		}
		if choice.Panic != nil {
			return choice.Panic
		}
		if err := o.Check(); err != nil {
			return err
		}
	}
	if len(o.Failures) > 0 {
		return nil
	}
	if loop < 0 {
		loop = len(o.Made) // it stays in the last state
	}
	return o.conclude(p.Property, loop)
}

// isAnotherMessage reports whether a move has the label of a step only because all bodies of its type have: the
// label of a string or a number does not show what it means. A struct can have gained a field.
func isAnotherMessage(step Step, c stepper.Choice) bool {
	body := reflect.Indirect(reflect.ValueOf(c.Move.Body))
	_, named := c.Move.Body.(model.Kinder)
	return step.Body != "" && step.Body != c.Body && !named && body.Kind() != reflect.Struct
}

// noPanic is the property that a panicking handler violates. No system lists it.
const noPanic = audit.NoPanic

// conclude checks the path's property after all moves were made without a failure. loop is the number
// of moves before those that repeat.
func (o *Outcome) conclude(property string, loop int) error {
	sys := o.Stepper.System()
	property = renamed.Property(sys, property)
	i := slices.IndexFunc(sys.Properties, func(q model.Property) bool { return q.Name == property })
	switch {
	case property == "" || property == noPanic:
	case i < 0:
		return fmt.Errorf(`%s no longer has the property %q, which the path violates: if it was renamed, change "property" in the path`, cmp.Or(sys.Name, "the system"), property)
	case sys.Properties[i].Kind.Liveness():
		return o.checkRun(sys.Properties[i], loop)
	case sys.Properties[i].Kind == model.KindAtEnd:
		last := o.State(len(o.Made))
		choices, err := o.Stepper.Moves(last)
		if slices.ContainsFunc(choices, func(c stepper.Choice) bool { return !c.Move.Kind.Fault() && !c.Next.Equal(last) }) {
			o.Doubt = "the path no longer leads to an end"
		}
		return err
	}
	return nil
}

// Check sets Failures to those of the last state, and of the move that led there.
func (o *Outcome) Check() error {
	n := len(o.Made)
	at := o.State(n)
	o.Failures = o.Stepper.Failures(at)
	consistent := len(o.Failures) == 0
	var before stepper.State
	if n > 0 {
		before = o.State(n - 1)
	}
	o.Failures = append(o.Failures, o.Stepper.StepFailures(before, at)...)
	if !consistent {
		return nil // a search does not continue there, so it is not an end either
	}
	ends, err := o.Stepper.EndFailures(at)
	o.Failures = append(o.Failures, ends...)
	return err
}

// State returns the state after the first n moves.
func (o *Outcome) State(n int) stepper.State {
	if n == 0 {
		return o.Start
	}
	return o.Made[n-1].Next
}

func (o *Outcome) diverged(step Step, choices []stepper.Choice, err error) {
	o.Verdict, o.Want = Diverged, step
	for _, c := range choices {
		if !slices.Contains(o.Possible, c.Label) {
			o.Possible = append(o.Possible, c.Label)
		}
	}
	if ambiguous, ok := errors.AsType[*stepper.AmbiguousError](err); ok {
		o.Bodies = ambiguous.Bodies
	}
}

// Steps returns the moves made as steps of a path.
func (o Outcome) Steps() []Step {
	steps := make([]Step, len(o.Made))
	for i, c := range o.Made {
		steps[i] = StepOf(o.Stepper, c)
	}
	return steps
}

// Labels returns the labels of the states from the start on.
func (o Outcome) Labels() []string {
	var labels []string
	for n := range len(o.Made) + 1 {
		if at := o.State(n); !at.IsZero() {
			labels = append(labels, o.Stepper.Label(at))
		}
	}
	return labels
}

// String describes the outcome in one line.
func (o Outcome) String() string {
	made := len(o.Made)
	text := fmt.Sprintf("fixed: nothing fails (moves: %d)", o.Length)
	switch o.Verdict {
	case Fixed:
		if o.Doubt != "" {
			text = fmt.Sprintf("nothing fails (moves: %d), which proves nothing: %s", o.Length, o.Doubt)
		}
	case StillFails:
		where := "at the start"
		if made > 0 {
			where = fmt.Sprintf("at move %d of %d, %s", made, o.Length, Step{Label: o.Made[made-1].Label, From: o.Made[made-1].Move.From}.Text())
		}
		if o.Stepper != nil && o.Stepper.IsPlainGo() {
			where = "as plain Go " + where
		}
		text = fmt.Sprintf("still fails %s: %s", where, o.reason())
	case Diverged:
		text = fmt.Sprintf("diverged at move %d of %d: %s %s", made+1, o.Length, o.Want.Label, o.divergence())
	}
	return printable.Line(printable.Squeeze(text))
}

func (o Outcome) reason() string {
	if o.Panic != nil {
		return o.Panic.Sentence()
	}
	reasons := make([]string, len(o.Failures))
	for i, f := range o.Failures {
		reasons[i] = f.String()
	}
	return strings.Join(reasons, "; ")
}

func (o Outcome) divergence() string {
	switch {
	case len(o.Bodies) > 0:
		return fmt.Sprintf("stands for %d messages there, and the path does not say which: %s", len(o.Bodies), strings.Join(o.Bodies, ", "))
	case len(o.Possible) == 0:
		return "is not possible there; nothing is"
	}
	return "is not possible there; possible are " + strings.Join(o.Possible, ", ")
}
