package property

import (
	"context"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// sample contains evaluations of one property, which are spread evenly over all that there were.
type sample struct {
	kept   []earlier
	count  int  // of all evaluations
	halved uint // one evaluation in 1<<halved is kept
}

// earlier is an evaluation that can be repeated.
type earlier struct {
	answer Answer
	again  func() (Answer, error)
	locals []uint32 // of its state; nil if it was the check of a part or of a projection
}

const mostKept = 256

// takesNext counts an evaluation, and reports whether it belongs in the sample.
func (s *sample) takesNext() bool {
	if len(s.kept) == mostKept {
		for i := range mostKept / 2 {
			s.kept[i] = s.kept[2*i]
		}
		s.kept = s.kept[:mostKept/2]
		s.halved++
	}
	s.count++
	return (s.count-1)&(1<<s.halved-1) == 0
}

// keepEvaluation adds a call of evaluateWith to the sample.
func (c *Checker) keepEvaluation(i int, cleared any, answer Answer, f, g *global.State) {
	f = new(f.Clone())
	if g != nil {
		g = new(g.Clone())
	}
	again := func() (Answer, error) {
		e := newEvaluation(c.sys)
		e.given(cleared)
		return e.unprobed(&c.Properties[i].Property, f, g)
	}
	c.samples[i].kept = append(c.samples[i].kept, earlier{answer, again, f.Agents})
}

// keepCheck adds the check of a part or of a projection that has held to a sample.
func (c *Checker) keepCheck(s *sample, p *model.Property, check func() bool) {
	again := func() (Answer, error) {
		return call.Within(c.sys.Caller, func(w *call.Watch) (Answer, error) {
			var holds bool
			w.Call(func() call.Site { return siteOf(p) }, func() { holds = check() })
			if holds {
				return Holds, nil
			}
			return Fails, nil
		})
	}
	s.kept = append(s.kept, earlier{answer: Holds, again: again})
}

// RepeatEvaluations repeats a sample of the evaluations of each property, until the context ends. It
// returns a *call.ImpureError if an answer differs. This does not count as work.
func (c *Checker) RepeatEvaluations(ctx context.Context, names *global.Labels) error {
	usage := c.sys.Caller.Usage
	defer func() { c.sys.Caller.Usage = usage }()
	return c.sys.Caller.Watched(func() error {
		for i := range c.Properties {
			if err := c.repeat(ctx, i, names); err != nil {
				return err
			}
		}
		return nil
	})
}

// repeat goes backwards, because a property that remembers only its last state would give the same
// answers in the same order.
func (c *Checker) repeat(ctx context.Context, i int, names *global.Labels) error {
	for _, e := range slices.Backward(c.samples[i].kept) {
		if ctx.Err() != nil {
			return nil
		}
		answer, err := e.again()
		if err != nil {
			return err
		}
		if answer == e.answer {
			continue
		}
		site := siteOf(&c.Properties[i].Property)
		if e.locals != nil && !slices.Contains(e.locals, global.Unset) {
			site.State = names.State(e.locals)
		}
		return &call.ImpureError{
			Site:   site,
			Why:    fmt.Sprintf("it %s during the search, and %s after it; to compare two states, use EveryStep or an observer", e.answer.verb(), answer.verb()),
			Advice: "Let no result of a property depend on a variable that outlives its call.",
		}
	}
	return nil
}

func (a Answer) verb() string {
	switch a {
	case Holds:
		return "holds"
	case Fails:
		return "fails"
	case Panics:
		return "panics"
	}
	return "does not apply"
}
