package effort

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/symbolic"
	"github.com/caulk-go/caulk/model"
)

// SimplerProof is a complete search of a simpler system. simpler.go says why it is a proof for the system.
type SimplerProof struct {
	Search    *search.Search
	Holds     []string       // the properties of safety that carry over
	Unlimited []model.Budget // the faults with any number of which they hold

	Symbolic *symbolic.Result // nil after a search breadth first
}

// attempt is the search of one simpler system.
type attempt struct {
	Task
	with  liberties
	until search.Work // the work of the effort at which its step ends

	// The results.
	search      *search.Search // nil if there was none, or if it has failed
	proof       *SimplerProof  // or nil
	unreachable []string       // sometimes properties
}

// tryLadder searches simpler systems with a function, each closer to the system than the last, until all is decided that they can decide.
func (e *effort) tryLadder(work search.Work, try func(a *attempt) error) error {
	if e.Shift || e.Widest.Starts == nil { // shifts must be tested in the states of the system itself
		return nil
	}
	until := e.Spent + work
	e.keep.crashes = e.keep.crashes || e.judgesCrashes()
	rungs := ladder(e.System, e.Evidence.Permitted != 0)
	if e.StableCounts {
		rungs = slices.DeleteFunc(rungs, func(l liberties) bool { return l != liberties{onSet: true} || len(e.System.AllCuts()) > 0 })
		e.keep = noticed{crashes: true, cuts: true}
	}
	for len(rungs) > 0 && e.Spent < until && slices.ContainsFunc(e.Properties, e.isOpen) {
		a := e.newAttempt(rungs[0], until)
		if err := try(a); err != nil {
			return err
		}
		if a.search != nil && e.lacksFault(a.search) {
			e.keep = e.keep.and(a.search)
			continue
		}
		e.adopt(a)
		if e.IsProved {
			return errDone
		}
		// Without added faults, the next rung can be finite where this one is not. Without the set, it has still more states.
		isUnfinished := a.search != nil && a.search.Cut != nil
		if isUnfinished && !a.with.addsFaults() {
			break
		}
		rungs = rungs[1:]
	}
	return nil
}

// judgesCrashes reports whether a property is evaluated for a crash, although that changes no state that an EachChange compares.
func (e *effort) judgesCrashes() bool {
	checker := e.Widest.Checker
	for i := range checker.Properties {
		if checker.Properties[i].ByMove() && !checker.IsEachChange(i, &e.Widest.Starts[0]) {
			return true
		}
	}
	return false
}

// and adds the faults that user code has asked about in a search.
func (n noticed) and(s *search.Search) noticed {
	return noticed{crashes: n.crashes || s.Sys.Asked.Crashed.Load(), cuts: n.cuts || s.Sys.Asked.Cuts.Load()}
}

// lacksFault reports whether user code has asked about a fault that a simpler system has left out. That search then shows nothing.
func (e *effort) lacksFault(s *search.Search) bool {
	simple, asked := s.Sys.Model, noticed{}.and(s)
	lacksCrashes := len(simple.Crash) < len(e.System.Crash)
	lacksCuts := simple.Budgets[model.Partitions] < e.System.Budgets[model.Partitions]
	return (asked.crashes && lacksCrashes) || (asked.cuts && lacksCuts)
}

// canCarryOver reports whether the search of a simpler system can show anything about a property.
func (e *effort) canCarryOver(p model.Property) bool {
	readsNetwork := e.Widest.Checker.Any(func(q *property.Property) bool { return q.Name == p.Name && q.ReadsNetwork })
	isUnreached := p.Kind == model.KindSometimes && e.Witnesses[p.Name] == nil && !e.Refuted[p.Name]
	return isUnreached || (isSafety(p) && !readsNetwork)
}

// isOpen reports whether that is still to be shown.
func (e *effort) isOpen(p model.Property) bool {
	hasProof := e.Simpler != nil && slices.Contains(e.Simpler.Holds, p.Name)
	return e.canCarryOver(p) && !hasProof
}

func isSafety(p model.Property) bool { return p.Kind == model.KindAlways || p.Kind == model.KindStep }

func (e *effort) newAttempt(with liberties, until search.Work) *attempt {
	a := &attempt{with: with, until: until}
	a.System = simpler(*e.System, with, e.keep)
	a.Properties = slices.DeleteFunc(slices.Clone(e.Properties), func(p model.Property) bool { return !e.canCarryOver(p) })
	return a
}

// proveSymbolically is the step Symbolically.
func (e *effort) proveSymbolically(work search.Work) error {
	if e.StableCounts {
		return nil
	}
	return e.tryLadder(work, e.searchSymbolically)
}

func (e *effort) searchSymbolically(a *attempt) error {
	var r symbolic.Result
	t := a.Task
	t.Work = a.until - e.Spent
	t.GivesUp = e.lacksFault
	t.Hunt = func(s *search.Search) error {
		if _, err := s.Begin(); err != nil || !symbolic.Covers(s) {
			return s.Finish(err)
		}
		isFinite, err := settles(s)
		if isFinite {
			r, err = symbolic.Explore(s, symbolic.Options{})
		}
		return err
	}
	s, err := e.run(t)
	if s == nil {
		e.noteFailure(err)
		return nil
	}
	a.search = s
	for i := 0; i < len(r.Hints) && err == nil; i++ {
		err = e.confirm(hunt.ScriptOfMoves(s, r.Hints[i]))
	}
	if err != nil || e.lacksFault(s) {
		return err
	}
	if r.Ending == symbolic.Violated && a.with == (liberties{}) {
		e.note(fmt.Sprintf("a symbolic search has met a violation of %q, but no path to it was found: raise the effort", cmp.Or(r.Property, "no panic")))
	}
	if r.Ending != symbolic.Proved {
		e.isTooLarge = e.isTooLarge || s.Cut != nil
		e.failed[a.with] = r.Ending == symbolic.Violated || s.Cut != nil
		return nil
	}
	a.proof = &SimplerProof{Search: s, Symbolic: &r}
	for _, p := range a.Properties {
		if isSafety(p) {
			a.proof.Holds = append(a.proof.Holds, p.Name)
		}
	}
	a.unreachable = r.Unreachable
	return nil
}

// proveOnSet is the step OnSet.
func (e *effort) proveOnSet(work search.Work) error {
	return e.tryLadder(work, func(a *attempt) error {
		isSystem := a.with == liberties{} && isSame(e.System, a.System)
		if isSystem { // that is the step Completely
			return nil
		}
		if a.System.Network != model.Set {
			e.step = "fewer faults"
		}
		return e.searchExplicitly(a)
	})
}

// searchExplicitly searches a simpler system breadth first.
func (e *effort) searchExplicitly(a *attempt) error {
	if a.with.addsFaults() && e.failed[a.with] {
		return nil
	}
	if a.with.anyRestarts {
		if isFinite, err := e.seemsFinite(a.Task); !isFinite {
			return err
		}
	}
	t := e.forecasted(a.Task, a.until-e.Spent)
	if a.with.addsFaults() { // they are a bonus, which must not cost the proof
		t.Work = max(1, (a.until-e.Spent)/4)
	}
	cannotEnd := t.GivesUp
	t.GivesUp = func(s *search.Search) bool { return e.lacksFault(s) || cannotEnd(s) }
	s, err := e.searchEach(t, func(_ *search.Search, _ string, script hunt.Script) error {
		err := e.confirm(script)
		if err == nil && a.with.addsFaults() { // the next rung may prove the other properties together with this one
			return errEnough
		}
		return err
	})
	a.search = s
	if s == nil || err == errEnough {
		return nil
	}
	if err != nil || !s.IsComplete() || isViolated(s) || s.Checker.AssumptionReadsNetwork {
		return err
	}
	a.proof = &SimplerProof{Search: s}
	for i := range s.Checker.Properties {
		p := &s.Checker.Properties[i]
		switch {
		case p.Reached() && err == nil:
			err = e.confirm(hunt.ScriptOf(s, i))
		case p.Reached() || p.ReadsNetwork:
		case p.Kind == model.KindSometimes:
			a.unreachable = append(a.unreachable, p.Name)
		case holds(s, p) && s.Halted == 0: // a halt is no violation, but the report names it, and it is not known whether the system has one
			a.proof.Holds = append(a.proof.Holds, p.Name)
		}
	}
	return err
}

// adopt makes the results of an attempt those of the effort. The report tells of one proof, so that of the most properties stays.
func (e *effort) adopt(a *attempt) {
	if a.proof == nil {
		return
	}
	for _, name := range a.unreachable {
		e.Refuted[name] = true
	}
	if e.Simpler == nil || len(a.proof.Holds) > len(e.Simpler.Holds) {
		a.proof.Unlimited = unlimitedFaults(a.System, e.keep.and(a.search))
		e.Simpler = a.proof
	}
	e.conclude()
}

// conclude updates Proved and IsProved.
func (e *effort) conclude() {
	if e.Simpler == nil || !e.hasDelivered {
		return
	}
	clear(e.Proved)
	for _, name := range e.Simpler.Holds {
		if e.Tested[name] > 0 && !e.Evidence.Properties[name].IsMistaken() {
			e.Proved[name] = true
		}
	}
	// A fault that is possible only deep in the system can be excluded there, although no search of the system has met it.
	faults := property.Evidence{Permitted: e.Evidence.Permitted, Excluded: e.Evidence.Excluded | e.Simpler.Search.Checker.Evidence().Excluded}
	isDecided := func(p model.Property) bool { return e.Proved[p.Name] || e.Witnesses[p.Name] != nil }
	e.IsProved = e.Simpler.Search.Halted == 0 && all(e.Properties, isDecided) && !faults.PreventsAll()
	if e.IsProved {
		e.Evidence.Excluded = faults.Excluded
	}
}

// awaited returns the sometimes properties without a witness, if a proof lacks nothing else; otherwise nil.
func (e *effort) awaited() (names []string) {
	if e.Simpler == nil || !e.hasDelivered || e.Simpler.Search.Halted > 0 || e.Evidence.PreventsAll() {
		return nil
	}
	for _, p := range e.Properties {
		switch {
		case e.Proved[p.Name] || e.Witnesses[p.Name] != nil:
		case p.Kind == model.KindSometimes && !e.Refuted[p.Name]:
			names = append(names, p.Name)
		default:
			return nil
		}
	}
	return names
}
