package property

import (
	"context"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/internal/fair"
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

// Graph is the graph of the known states.
type Graph interface {
	fair.Graph
	State(i uint32) global.State
	Answer(property int, i uint32) Answer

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
		if g.States() > fair.MaxStates {
			return fmt.Sprintf("properties of infinite runs are not evaluated: the limit is %d states", fair.MaxStates), nil
		}
		if err := c.checkRun(ctx, i, g); err != nil {
			return "", err
		}
	}
	return "", nil
}

func (c *Checker) checkRun(ctx context.Context, i int, g Graph) error {
	p := &c.Properties[i]
	var r fair.Result
	err := c.sys.Caller.Watched(func() (err error) {
		holds := func(n uint32) bool { return g.Answer(i, n) != Fails }
		switch p.Kind {
		case model.KindEventually:
			r, err = fair.Eventually(ctx, g, holds)
			return err
		case model.KindEventuallyAlways:
			r, err = fair.EventuallyAlways(ctx, g, holds)
			return err
		}
		from := func(n uint32) bool { a := g.Answer(i, n); return a == Holds || a == Fails }
		met := func(n uint32) bool { a := g.Answer(i, n); return a == Holds || a == MetElsewhere }
		r, err = fair.LeadsTo(ctx, g, from, met)
		return err
	})
	if err != nil {
		return err
	}
	p.Undecided = r.Verdict == fair.Undecided
	if r.Verdict == fair.Violated {
		p.Lasso, err = newLasso(c.sys, p, g, r.Lasso)
	}
	return err
}

// newLasso converts a lasso of package fair.
func newLasso(sys global.System, p *Property, g Graph, found fair.Lasso) (*Lasso, error) {
	path, err := g.Path(found.Start, slices.Concat(found.Prefix, found.Loop))
	if err != nil {
		return nil, err
	}
	l := &Lasso{Path: path, kind: p.Kind, Due: found.Due, custom: len(sys.Model.Fairness) > 0}
	if len(found.Loop) > 0 {
		l.From = new(len(found.Prefix))
	}
	l.cuts = global.EnvironmentOf(sys).ActiveCuts(sys.End(path)) // a loop has no partition, whose budget would not return, and so no healing
	return l, nil
}
