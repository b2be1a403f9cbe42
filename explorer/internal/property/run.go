package property

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/fair"
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Lasso is a fair infinite run that violates a property.
type Lasso struct {
	global.Path
	From *int // the index from which the moves repeat; nil: the run stays in the last state
	Due  int  // the number of moves after which a leads-to property is due; 0 for other properties

	Growth int // what each round of the loop adds to the counters; see package shift

	kind   model.PropertyKind
	custom bool        // the system defines its own fairness
	cuts   []model.Cut // in the last state

	hasRefusal bool // the loop never delivers a message that its receiver does not always accept
}

// Reason describes the violation in a sentence.
func (l *Lasso) Reason() string {
	what := trace.Unmet(l.kind, l.From != nil)
	if l.kind == model.KindLeadsTo {
		what = fmt.Sprintf("it is due after move %d, but never happens", l.Due)
	}
	if len(l.cuts) > 0 {
		what += ", while " + lasting(l.cuts)
	}
	if l.From == nil {
		return what + ": the system can stay in this state for ever, because no message in flight changes it"
	}
	why := "although no message is delayed for ever"
	if len(l.cuts) > 0 {
		why = "although the other links delay no message for ever"
	}
	if l.hasRefusal && l.Growth == 0 { // with growth, the next round can take the same message with other counters
		why = "while a message waits for ever, because its receiver does not always accept it"
	}
	if l.custom {
		why = "which its fairness allows"
	}
	how := ""
	if l.Growth > 0 {
		how = fmt.Sprintf(" with counters that grow by %d each time", l.Growth)
	}
	return fmt.Sprintf("%s: moves %d to %d can repeat for ever%s, %s", what, *l.From+1, len(l.Moves), how, why)
}

// lasting says that partitions do not heal.
func lasting(cuts []model.Cut) string {
	if len(cuts) == 1 {
		return fmt.Sprintf("the partition %s lasts", cuts[0])
	}
	var names []string
	for _, c := range cuts {
		names = append(names, c.String())
	}
	return "the partitions " + printable.Enumerate(names, "and") + " last"
}

// Stall is a path after which long fair runs have not reached the goal of a property, although no loop was found.
type Stall struct {
	global.Path

	// Of the longest run.
	Moves  int
	Later  []global.State // some of its states, in order
	Recent []global.Move  // its last moves
}

// Graph is the graph of the known states.
type Graph interface {
	fair.Graph
	State(i uint32) global.State
	Answer(property int, i uint32) Answer
	IsHalted(i uint32) bool

	// Made returns the moves of the system for the result of Moves, except for postponed classes, which come last.
	Made(i uint32) []global.Move

	// Path converts steps from a start state to moves.
	Path(start uint32, steps []fair.Step) (global.Path, error)
}

// CheckRuns evaluates the properties of infinite runs that are not yet violated. If there are too
// many states, the properties remain undecided, and note says so.
func (c *Checker) CheckRuns(ctx context.Context, graph func(*global.Fairness) Graph) (note string, err error) {
	var g Graph
	for i := range c.Properties {
		p := &c.Properties[i]
		if !p.Kind.Liveness() || p.Violated() {
			continue
		}
		if g == nil {
			fairness, err := global.NewFairness(c.sys)
			if err != nil {
				return "", err
			}
			g = graph(fairness)
		}
		if g.States() > fair.MaxStates || (p.Stop != nil && g.States() > fair.MaxStates/2-1) {
			return fmt.Sprintf("properties of infinite runs are not evaluated: the limit is %d states", fair.MaxStates), nil
		}
		if err := c.checkRun(ctx, i, g); err != nil {
			return "", err
		}
	}
	return "", nil
}

// checkRun evaluates one property. A halt ends the run of all agents only because the model has no rule for what follows, so
// it can neither violate the property nor prove it. The first check takes each halt for a success. If the property then fails
// without that, only a halt can be the cause.
func (c *Checker) checkRun(ctx context.Context, i int, g Graph) error {
	p := &c.Properties[i]
	mayHalt := c.sys.AnyHalted
	isMet := func(n uint32) bool { return p.Meets(g.Answer(i, n)) }
	r, err := c.judgeRuns(ctx, i, g, func(n uint32) bool { return isMet(n) || (mayHalt && g.IsHalted(n)) })
	if err != nil {
		return err
	}
	if r.Verdict == fair.Violated {
		p.Undecided = false
		p.Lasso, err = lassoOf(c.sys, p, g, r.Lasso)
		return err
	}
	if mayHalt {
		if r, err = c.judgeRuns(ctx, i, g, isMet); err != nil {
			return err
		}
	}
	p.AwaitsAtHalt = r.Verdict == fair.Violated
	p.Undecided = r.Verdict != fair.Holds
	if p.Undecided {
		return nil
	}
	return c.checkStopCanHold(ctx, i, g)
}

// judgeRuns checks a property on a graph, as if its goal were met in just the states for which goal returns true.
func (c *Checker) judgeRuns(ctx context.Context, i int, g Graph, goal func(n uint32) bool) (r fair.Result, err error) {
	p := &c.Properties[i]
	var runs fair.Graph = g
	from := func(n uint32) bool { a := g.Answer(i, n); return a == Holds || a == Fails }
	if p.Stop != nil {
		stopping := c.stopping(i, g)
		runs, goal, from = stopping, stopping.Lift(goal, true), stopping.Lift(from, false)
		defer func() { r.Lasso = stopping.Lower(r.Lasso) }()
	}
	err = c.sys.Caller.Watched(func() (err error) {
		switch p.Kind {
		case model.KindEventually:
			r, err = fair.Eventually(ctx, runs, goal)
		case model.KindEventuallyAlways:
			r, err = fair.EventuallyAlways(ctx, runs, goal)
		default:
			r, err = fair.LeadsTo(ctx, runs, from, goal)
		}
		return err
	})
	return r, cmp.Or(err, c.Err)
}

// Meets reports whether an answer means that a state satisfies the goal of a property of infinite runs.
func (p *Property) Meets(a Answer) bool {
	if p.Kind == model.KindLeadsTo {
		return a == Holds || a == MetElsewhere
	}
	return a != Fails
}

// lassoOf converts a lasso of package fair.
func lassoOf(sys global.System, p *Property, g Graph, found fair.Lasso) (*Lasso, error) {
	steps := slices.Concat(found.Prefix, found.Loop)
	path, err := g.Path(found.Start, steps)
	if err != nil {
		return nil, err
	}
	if p.Stop != nil {
		path = exactPath(g, found.Start, steps)
	}
	var from *int
	if len(found.Loop) > 0 {
		from = new(len(found.Prefix))
	}
	return NewLasso(sys, p, path, from, found.Due), nil
}

// NewLasso returns the lasso of a property, with the arguments as its fields.
func NewLasso(sys global.System, p *Property, path global.Path, from *int, due int) *Lasso {
	l := &Lasso{Path: path, From: from, Due: due, kind: p.Kind, custom: len(sys.Model.Fairness) > 0}
	l.cuts = global.EnvironmentOf(sys).ActiveCuts(sys.End(path)) // a loop has no partition, whose budget would not return, and so no healing
	l.hasRefusal = from != nil && hasRefusal(sys, path, *from)
	return l
}

// hasRefusal reports whether, in a state of the loop of a path, an agent that has not crashed cannot
// receive a message that no move of the loop takes. It calls no handler.
func hasRefusal(sys global.System, path global.Path, from int) bool {
	at, loop := sys.End(global.Path{Start: path.Start, Moves: path.Moves[:from]}), path.Moves[from:]
	isTaken := map[uint32]bool{}
	for _, m := range loop {
		if m.Message >= 0 {
			isTaken[uint32(m.Message)] = true
		}
	}
	for _, m := range loop {
		for _, message := range sys.Deliverable(nil, at) {
			receiver := sys.Receivers[message]
			state := at.Agents[receiver]
			moves, isKnown := sys.Known(state, message)
			isRefused := isKnown && !sys.IsSignal(message) && !slices.ContainsFunc(moves, func(tr local.Transition) bool { return tr.Arrives() })
			if isRefused && !isTaken[message] && !sys.Agents[receiver].States[state].Crashed {
				return true
			}
		}
		at = sys.After(at, m)
	}
	return false
}
