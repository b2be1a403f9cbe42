// Package symbolic proves properties of safety for sets of states at once. It computes all reachable states as a decision diagram,
// by saturation (Ciardo, Lüttgen and Siminiceanu, TACAS 2001), and learns the local transitions on the way, as LTSmin does.
// README.md explains it with an example.
//
// It only proves. A violation that it meets is a Hint, which another search must confirm.
package symbolic

import (
	"errors"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// Options are the options of a search. The last two are for tests.
type Options struct {
	// IsReached reports whether another search has reached a sometimes property by now, so that this one need not look for it. It can be nil.
	IsReached func(property string) bool

	// Goals asks for paths, and not for a proof. The result has a hint for the first move that
	// meets each goal, and the search ends, Unfinished, as soon as all are met.
	Goals []func(global.Move) bool

	// KeepsCovered also keeps the states that another covers with more messages or budget. The number of states is then that
	// of an explicit search.
	KeepsCovered bool

	// FirstCollection is the number of nodes at which those that are no longer needed are first freed; 0: some millions.
	FirstCollection int
}

// Ending says why a search has ended.
type Ending int

// The endings.
const (
	Unfinished Ending = iota // at a limit, which is the search's Cut
	Proved                   // no invariant and no EachChange is violated, no handler panics, and no agent halts
	Violated                 // a property is, or user code panics
	Halted                   // an agent halts
	Uncovered                // see Covers
)

// Result is the result of a search.
type Result struct {
	Ending   Ending
	Property string // the one that is Violated; empty for a panic of a handler or of the observer

	// Hints contains the path to the violation or, after a proof, those to the sometimes properties; as far as they were found.
	Hints [][]global.Move

	// After a proof: the sometimes properties that no state reaches, and whether the budget has ever kept a timer from expiring.
	Unreachable    []string
	DisablesTimers bool
}

// Covers reports whether Explore can decide a search, as far as is known. Its agents must have started.
func Covers(s *search.Search) bool { return Lacks(s) == "" }

// Lacks names the part of a search that Explore does not cover, or returns "".
func Lacks(s *search.Search) string {
	sys := s.Sys.Model
	switch {
	case sys.Network.Ordered(): // no queue covers another, so a diagram is hardly smaller than a list of the states
		return "the order of messages"
	case s.Sys.Env != nil: // in this case and the next, a move depends on other agents
		return "countdowns, or partitions that a property reads"
	case len(sys.Assumptions) > 0 || sys.Boundary != nil:
		return "assumptions or a boundary"
	}
	for i := range s.Checker.Properties {
		p := &s.Checker.Properties[i]
		isInvariant := p.Kind == model.KindAlways && !p.ReadsNetwork
		isOfChanges := p.Kind == model.KindStep && s.Checker.IsEachChange(i, &s.Starts[0])
		if !isInvariant && !isOfChanges && p.Kind != model.KindSometimes {
			return fmt.Sprintf("the property %q, unless that is written with model.EachChange or reads only the states of agents", p.Name)
		}
	}
	return ""
}

// Explore searches a system. Of the search's own result, it sets only the Cut, and the States that are reached and not covered.
// The error is one of user code, other than a panic.
func Explore(s *search.Search, o Options) (r Result, err error) {
	s.Left = 1 // no report of an explicit search is to be made from it
	starts, err := s.Begin()
	if s.Panic != nil {
		return Result{Ending: Violated}, nil
	}
	if err != nil {
		return r, s.Finish(err)
	}
	if !Covers(s) {
		return Result{Ending: Uncovered}, s.Checker.Err
	}
	err = s.Sys.Caller.Watched(func() error {
		return UntilStop(func() { explore(s, starts, o, &r) })
	})
	return r, s.Finish(err)
}

// explore sets the result step by step, so that a limit loses nothing that is known.
func explore(se *search.Search, starts []global.State, o Options, r *Result) {
	known := routes{se.Sys, map[route]bool{}}
	m := &meter{search: se}
	var s *space
	err := errNewRoute
	for err == errNewRoute { // the table keeps all local transitions
		s = newSpace(m, starts, known, o)
		err = UntilStop(s.reach)
	}
	r.Hints = s.goalPaths
	_, isPanic := errors.AsType[*call.PanicError](err)
	switch {
	case err == nil:
		r.DisablesTimers = s.disablesTimers()
		r.Ending = Proved
		s.decideSometimes(r)
	case err == errViolated:
		r.Ending, r.Property = Violated, s.suspect.property
		s.addHint(r, s.suspect)
	case isPanic: // at the start
		r.Ending = Violated
	case err == errGoalsMet:
	case err == errHalted:
		r.Ending = Halted
	case err == errReadsNetwork:
		r.Ending = Uncovered
	default:
		StopAt(err)
	}
}

// space is the search with one layout.
type space struct {
	*saturator
	options   Options
	starts    []global.State
	exhausted local.Needs

	moves [][]move
	root  node // the states of the last check; at the end, all that are reachable

	changes  []*move      // that have changed their agent since the last check
	panicked *failure     // or nil
	misseen  *observation // one in which the observer has panicked, or nil
	suspect  suspect

	goals     []func(global.Move) bool // those of the options that no move has met
	untraced  []move                   // they have met a goal since the last check
	goalPaths [][]global.Move

	unbegun   []uint32 // the start states of the first agent, from the first that has not had its turn
	nextCheck search.Work
}

func newSpace(m *meter, starts []global.State, known routes, o Options) *space {
	s := &space{saturator: newSaturator(m, known, o), options: o, starts: starts, exhausted: m.search.Sys.ZeroBudgets()}
	s.moves = make([][]move, firstMoves)
	s.goals = slices.Clone(o.Goals)
	s.makeMoves = s.expand
	s.afterTurn = s.checkIfDue
	s.observed = s.observeOrNote
	return s
}

// beginners reports, by agent, whether it sends a message at the start, or can do so without receiving one.
func beginners(sys global.System, start global.State) []bool {
	begins := make([]bool, len(sys.Agents))
	for _, m := range sys.InFlight(start) {
		if from := sys.Messages[m].From; from != 0 {
			begins[from-1] = true
		}
	}
	sends := func(tr local.Transition) bool { return !tr.Fault && len(tr.Sent) > 0 }
	for a, state := range start.Agents {
		own, err := sys.OwnMoves(a, state, sys.ZeroBudgets())
		if _, isPanic := errors.AsType[*call.PanicError](err); !isPanic { // the search meets that again
			StopAt(err)
		}
		begins[a] = begins[a] || slices.ContainsFunc(own, sends)
	}
	return begins
}

// reach computes all reachable states, and checks them.
func (s *space) reach() {
	var vectors [][]uint32
	for _, f := range s.starts {
		if s.Sys.Halted(f) {
			StopAt(errHalted)
		}
		vectors = append(vectors, s.vectorOf(f))
	}
	// The first level is that of an agent. Saturating it once for all starts lets them share the work.
	for _, vector := range vectors {
		s.push(vector[0], s.begin(1, vector))
		s.unbegun = append(s.unbegun, vector[0])
	}
	all := s.saturate(0, 0)
	s.check(all)
}

// decideSometimes looks for the sometimes properties in all states.
func (s *space) decideSometimes(r *Result) {
	c := checking{space: s, root: s.root}
	for i := range s.Checker.Properties {
		p := &s.Checker.Properties[i]
		if p.Kind != model.KindSometimes {
			continue
		}
		var reached *global.State
		err := UntilStop(func() { reached = c.find(i) })
		switch {
		case err == errReadsNetwork, err == errReached:
		case err != nil:
			StopAt(err)
		case reached == nil:
			r.Unreachable = append(r.Unreachable, p.Name)
		default:
			s.addHint(r, suspect{state: *reached, message: noMessage})
		}
	}
}

func (s *space) addHint(r *Result, goal suspect) {
	if moves, isFound := s.pathTo(goal); isFound {
		r.Hints = append(r.Hints, moves)
	}
}

// disablesTimers reports whether the budget keeps a timer from expiring in a state that is kept. If not, each timer can expire in
// a state that covers any other, so more timeouts would add nothing.
func (s *space) disablesTimers() bool {
	budget := slices.Index(s.Sys.Budgets, model.Timeouts)
	if budget < 0 {
		return false
	}
	budgetLevel := slices.Index(s.levels, level{kind: ofBudget, index: budget})
	for a, at := range s.agentLevel {
		isFree := s.combinations(s.root, selection{levels: []int{at, budgetLevel}}, func(values []uint32) bool {
			return values[1] > 0 || !s.HasTimer(a, values[0], search.AnyTimer)
		})
		if !isFree {
			return true
		}
	}
	return false
}
