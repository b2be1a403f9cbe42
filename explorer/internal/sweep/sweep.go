// Package sweep proves properties of safety for a system whose network is a set, and forgets earlier rounds on its way. It first closes
// the table of local transitions, and reduces it. Then it makes the steps in phases, in the order of their dependencies, on the decision
// diagram of package symbolic. After each phase, it forgets all that no later step and no property can tell. README.md has an example,
// and the argument.
//
// It only proves, and finds no paths.
package sweep

import (
	"errors"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/explorer/internal/symbolic"
	"github.com/caulk-go/caulk/model"
)

// Options are the options of a sweep.
type Options struct {
	WantsActivities bool

	// Ready, if it is not nil, is called when the table is closed and its states are classified.
	Ready func()

	// These are for tests and benchmarks.
	NoFusing        bool
	NoMerging       bool
	FirstCollection int // see symbolic.Options
	MostBytes       int64
}

// Ending says why a sweep has ended.
type Ending int

// The endings.
const (
	Unfinished   Ending = iota // at a limit, which is the search's Cut
	Proved                     // no property is violated, no handler fails, and no agent halts
	Violated                   // a property is, or a handler fails
	Halted                     // an agent halts
	Uncovered                  // see Covers
	TooLarge                   // the table does not close within its limits
	Unclassified               // a property reads too many combinations of local states, or a limit has ended their evaluation
)

// Result is the result of a sweep.
type Result struct {
	Ending   Ending
	Property string // the one that is Violated or Unclassified; search.NoPanic for a handler that fails
	Phases   int

	// After a proof. They tell only of the steps and the states that were reached.
	Evidence   search.Evidence
	Activities map[search.Activity]bool // nil unless the options want them
}

// Covers reports whether Explore can decide a search, as far as is known. Its agents must have started.
func Covers(s *search.Search) bool {
	sys := s.Sys.Model
	// An observer sees the order of the steps. The state of a library is its history, so its table never closes.
	if sys.Network != model.Set || sys.Observer != nil || slices.ContainsFunc(sys.Population(), s.Sys.Caller.IsBound) {
		return false
	}
	return symbolic.IsPlain(s)
}

// Explore searches a system for violations of its invariants and its EachChange properties, and ignores its sometimes properties. Of the
// search's own result, it sets only the Cut, and as the States the reachable vectors of classes. The error is one of user code.
func Explore(s *search.Search, o Options) (r Result, err error) {
	s.Left = 1 // no report of an explicit search is to be made from it
	starts, err := s.Begin()
	if s.Panic != nil {
		return Result{Ending: Violated, Property: search.NoPanic}, nil
	}
	if err != nil {
		return r, s.Finish(err)
	}
	if !Covers(s) {
		return Result{Ending: Uncovered}, s.Checker.Err
	}
	w := &sweep{Search: s, options: o, result: &r, starts: starts, marks: newMarks(), costs: []local.Cost{{}}}
	w.table = newTable(len(s.Sys.Agents), w.poll)
	w.keepsStates = o.NoMerging
	err = s.Sys.Caller.Watched(func() error { return symbolic.UntilStop(w.run) })
	if err == errEnded {
		err = nil
	}
	return r, s.Finish(err)
}

// sweep is a call of Explore. Whatever ends it early does so with symbolic.StopAt.
type sweep struct {
	*search.Search
	*table
	options Options
	result  *Result
	starts  []global.State

	states [][]uint32 // by agent, the local states of the closed table
	marks  *marks
	sites  []*site
	costs  []local.Cost // the few different ones of all steps; the first is zero
}

// numberOf returns the index of a cost, which it adds if that is new.
func (w *sweep) numberOf(cost local.Cost) uint16 {
	if !slices.Contains(w.costs, cost) {
		w.costs = append(w.costs, cost)
	}
	return uint16(slices.Index(w.costs, cost))
}

// errEnded ends a sweep whose result is set.
var errEnded = errors.New("the sweep has ended")

func (w *sweep) end(how Ending, property string) {
	w.result.Ending, w.result.Property = how, property
	symbolic.StopAt(errEnded)
}

// poll charges some work on the table, checks the limits and shows the progress.
func (w *sweep) poll(steps int) {
	w.Charge(search.TableStep, steps)
	symbolic.StopAt(w.Checker.Err)
	symbolic.StopAt(w.CheckLimits(0, 0))
	w.StoredBytes = max(w.StoredBytes, w.table.bytes())
	symbolic.StopAt(w.CheckMemory(w.Sys.Need()))
}

func (w *sweep) run() {
	if slices.ContainsFunc(w.starts, w.Sys.Halted) {
		w.end(Halted, "")
	}
	w.findSites()
	w.closeTable()
	w.classify()
	if w.options.Ready != nil {
		w.options.Ready()
	}
	w.dropCertain()
	w.markSendings()
	w.markFirstChanges()
	vectors := w.begin()
	var nextCheck search.Work
	for {
		w.makePhase(vectors)
		isLast := w.size() == 0
		// An agent can stop at any time, so the last set has the classes of all earlier ones. An early check only ends a broken system sooner.
		if isLast || w.Work() >= nextCheck {
			w.check(vectors)
			nextCheck = 4 * w.Work()
		}
		if isLast {
			break
		}
	}
	w.result.Evidence = w.EvidenceSoFar()
	w.AddRemarks(&w.result.Evidence.Rollout)
	w.result.Evidence.HasEffect = false // that was read from the closed table
	w.result.Activities = w.activities()
	w.result.Ending = Proved
}

// begin reduces the table for the start states, and returns their set.
func (w *sweep) begin() *symbolic.Vectors {
	starts := make([]global.State, len(w.starts))
	for i, f := range w.starts {
		starts[i] = f.Clone()
	}
	w.reduceFor(starts)
	if !w.options.NoFusing {
		for a, isStart := range w.presenceOf(starts).states {
			w.fuse(a, isStart)
		}
		w.reduceFor(starts)
	}
	sent := make([][]uint32, len(w.steps))
	for a, steps := range w.steps {
		for _, s := range steps {
			sent[a] = append(sent[a], w.items[s.sends]...)
		}
	}
	return symbolic.NewVectors(w.Search, starts, sent, w.options.FirstCollection)
}

// reduceFor reduces the table for some states, and gives them the new names.
func (w *sweep) reduceFor(starts []global.State) {
	names := w.reduce(w.presenceOf(starts))
	for i := range starts {
		f := &starts[i]
		for a, state := range f.Agents {
			f.Agents[a] = names.states[a][state]
		}
		var net stateset.Network
		for _, m := range w.Sys.InFlight(*f) {
			if name := names.messages[m]; name != symbolic.Forgotten && net.Count(name) == 0 {
				net = net.Add(name)
			}
		}
		f.Net = net
	}
}

func (w *sweep) presenceOf(states []global.State) presence {
	p := w.nothing()
	for _, f := range states {
		for a, state := range f.Agents {
			p.states[a][state] = true
		}
		for _, m := range w.Sys.InFlight(f) {
			p.messages[m] = true
		}
	}
	return p
}

// makePhase makes the steps that depend on no others in all states, and then reduces the rest of the table, and the states with it.
func (w *sweep) makePhase(vectors *symbolic.Vectors) {
	phase := w.takePhase()
	moves := make([][]symbolic.Step, len(phase))
	for a, steps := range phase {
		for _, s := range steps {
			move := symbolic.Step{From: s.from, To: s.to, Clears: s.clears, Sends: w.items[s.sends], Cost: w.costs[s.cost]}
			for _, label := range w.items[s.needs] {
				move.Needs = append(move.Needs, w.items[label])
			}
			moves[a] = append(moves[a], move)
		}
	}
	vectors.Saturate(moves)
	w.result.Phases++
	for a, steps := range phase {
		for i, s := range steps {
			if moves[a][i].HasHappened {
				w.reach(s.marks)
			}
		}
	}
	w.dropReachedMarks()
	present := w.nothing()
	vectors.MarkPresent(present.states, present.messages)
	names := w.reduce(present)
	vectors.Rename(names.states, names.messages)
	w.States = vectors.Count()
}
