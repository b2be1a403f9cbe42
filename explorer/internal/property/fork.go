package property

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// Fork evaluates properties of states on another goroutine, while the checker and its table do not change. It gives only the answers
// that need nothing but to be stored. For the others, such as one that adds to the evidence or must be probed, it returns Unknown, and
// the checker must evaluate the property again.
type Fork struct {
	checker *Checker
	sys     global.System
	e       *evaluation
}

// CanFork reports whether forks can evaluate a property.
func (c *Checker) CanFork(i int) bool {
	return c.orbits == nil && call.IsConcurrent(c.sys.Model, &c.Properties[i].Property)
}

// Fork returns a fork, which is valid until the table changes.
func (c *Checker) Fork() *Fork {
	sys := global.System{Table: c.sys.Table.Fork()}
	return &Fork{c, sys, newEvaluation(sys)}
}

// Watched runs f, which calls the other methods; see call.Watched.
func (f *Fork) Watched(run func()) error {
	return f.sys.Caller.Watched(func() error {
		run()
		return nil
	})
}

// Join adds the work of a fork to that of the search.
func (c *Checker) Join(f *Fork) { c.sys.Caller.Usage.Add(f.sys.Caller.Usage) }

// Evaluate is Checker.EvaluateGiven for a state.
func (f *Fork) Evaluate(i int, isCleared bool, state *global.State) (Answer, *global.Reads) {
	c, e := f.checker, f.e
	p := &c.Properties[i]
	projection := c.projections[i]
	e.given(nil)
	switch {
	case isCleared:
		e.given(c.Parts.of[i])
	case projection != nil:
		if holds, _ := projection.recall(state.Agents); !holds {
			return Unknown, nil
		}
		if projection.alone != Unknown {
			e.before.Reset(state)
			projection.addReads(&e.before.Reads)
			return projection.alone, &e.before.Reads
		}
		e.given(projection.projector)
	}
	usage := f.sys.Caller.Usage
	a, err := e.unprobed(&p.Property, state, nil)
	isNewFinding := func(x finding) bool { return !slices.Contains(p.findings, x) }
	hasEvidence := e.addTo(p.Looks) != p.Looks || slices.ContainsFunc(e.findings, isNewFinding) || slices.ContainsFunc(e.loops, p.lacksLoop)
	hasNews := hasEvidence || (e.before.Network && !p.ReadsNetwork) || c.offersPart(i, e) || c.offersProjection(i, e)
	if err != nil || hasNews || e.before.HasReadCopies() {
		f.sys.Caller.Usage = usage // the evaluation of the checker counts
		return Unknown, nil
	}
	if projection != nil && !isCleared {
		projection.addReads(&e.before.Reads)
	}
	return a, &e.before.Reads
}

// CanForkAt reports whether forks can evaluate the parts at a site.
func (c *Checker) CanForkAt(s *Site) bool {
	isSerial := func(i int) bool { return !c.CanFork(i) }
	prober := c.sys.Caller.Prober
	return !slices.ContainsFunc(s.properties, isSerial) && !prober.CanTellAgent(model.ID(s.A+1))
}

// Examine is Parts.Examine, but stores nothing. CanForkAt must be true.
func (f *Fork) Examine(s *Site, l Locals) Doubts {
	doubts, _ := call.Within(f.sys.Caller, func(w *call.Watch) (Doubts, error) { // only a probe has an error
		return f.checker.Parts.examine(f.sys, w, located{s, uint32(l[0] >> 32), uint32(l[0])})
	})
	return doubts
}
