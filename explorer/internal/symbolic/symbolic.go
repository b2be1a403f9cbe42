// Package symbolic proves properties for sets of states at once. It computes all reachable states as a decision diagram,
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

	// Skips lets a receiver take any message of a queue, and lose those before it. That adds paths,
	// but a queue then covers its subsequences. It has no effect if no state covers another, or if
	// Disconnected or an observer can see an idle connection break.
	Skips bool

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
	Proved                   // no property is violated, no handler panics, and no agent halts
	Violated                 // a property is, or user code panics
	Halted                   // an agent halts
	Uncovered                // see Lacks
)

// Result is the result of a search.
type Result struct {
	Ending   Ending
	Property string // the one that is Violated; empty for a panic of a handler or of the observer

	// Hints contains the path to the violation or, after a proof, those to the sometimes properties; as far as they were found.
	Hints [][]global.Move

	// EndsOnCycle reports that the last states of the hint have a fair cycle that violates the Property.
	EndsOnCycle bool

	// After a proof: the sometimes properties that no state reaches, and whether the budget has ever kept a timer from expiring.
	Unreachable    []string
	DisablesTimers bool

	// HasEffect reports that a move of a proof has had one; see local.Table.HasEffect.
	HasEffect bool
}

// IsPlain reports whether Explore covers a search in one round, and without queues. The agents must
// have started.
func IsPlain(s *search.Search) bool {
	return !s.Sys.Model.Network.Ordered() && s.Sys.Env == nil && !needsAllStates(s) && Lacks(s) == ""
}

// Lacks names the part of a search that Explore does not cover, as far as is known, or returns "".
// The agents must have started.
func Lacks(s *search.Search) string {
	if s.Sys.Model.Boundary != nil {
		return "a boundary"
	}
	for i := range s.Checker.Properties {
		p := &s.Checker.Properties[i]
		isCovered := false
		switch p.Kind {
		case model.KindSometimes:
			isCovered = true
		case model.KindStep:
			isCovered = s.Checker.IsEachChange(i, &s.Starts[0])
		case model.KindAlways, model.KindAtEnd, model.KindEventually, model.KindEventuallyAlways, model.KindLeadsTo:
			isCovered = !p.ReadsNetwork && p.Stop == nil
		}
		if !isCovered {
			return fmt.Sprintf("the property %q, unless that is written with model.EachChange or reads only the states of agents", p.Name)
		}
	}
	return ""
}

// Explore searches a system. Of the search's own result, it sets only the Cut, and the States that are reached and not covered.
// If no state covers another, it also counts those to which each property of states applies.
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
	if Lacks(s) != "" {
		return Result{Ending: Uncovered}, s.Checker.Err
	}
	err = s.Sys.Caller.Watched(func() error {
		return UntilStop(func() { explore(s, starts, o, &r) })
	})
	return r, s.Finish(err)
}

// explore sets the result step by step, so that a limit loses nothing that is known.
func explore(se *search.Search, starts []global.State, o Options, r *Result) {
	known := routes{sys: se.Sys, seen: map[route]bool{}, connections: connectionsOf(se.Sys)}
	m := &meter{search: se}
	if se.Sys.Model.Network.Ordered() || needsAllStates(se) {
		m.lookupWeight = 1
	}
	var s *space
	err := errNewRoute
	for err == errNewRoute { // the table keeps all local transitions
		s = newSpace(m, starts, known, o)
		err = UntilStop(s.prove)
	}
	r.Hints = s.goalPaths
	_, isPanic := errors.AsType[*call.PanicError](err)
	switch {
	case err == nil:
		r.DisablesTimers = s.disablesTimers()
		r.Ending, r.HasEffect = Proved, s.hasEffect
		s.decideSometimes(r)
	case err == errViolated:
		r.Ending, r.Property, r.EndsOnCycle = Violated, s.suspect.property, s.suspect.isOnCycle
		s.addHint(r, s.suspect)
	case s.suspect.isOnCycle: // a limit has ended the search for the cycle
		r.Ending, r.Property = Violated, s.suspect.property
		StopAt(err)
	case isPanic: // at the start
		r.Ending = Violated
	case err == errGoalsMet:
	case err == errHalted:
		r.Ending = Halted
	case err == errReadsNetwork, err == errTooManyLists, err == errTooManyMarks:
		r.Ending = Uncovered
	default:
		StopAt(err)
	}
}

// space is the search with one layout.
type space struct {
	*saturator
	options    Options
	starts     []global.State
	exhausted  local.Needs
	hasNotices bool // see call.CanNotice

	moves       [][]move
	hasOuter    [gates]bool // some move of an agent with this gate is not inner
	tick        *move
	environment []*move // the tick, and the partitions and healings for the knownCuts
	knownCuts   map[content]bool

	origins node   // the starts
	reached node   // in the rounds that are over
	rounds  []node // what was reached after each
	quiet   node   // with TimersLast, those of the reached states that no arrival of a message changes
	root    node   // the states of the last check; at the end, all that are reachable

	permitted, excluded node // the states after faults, by what the assumptions say about them
	isExcluded          map[model.MoveKind]bool

	changes   []*move      // that have changed their agent since the last check
	panicked  *move        // or nil
	misseen   *observation // one in which the observer has panicked, or nil
	suspect   suspect
	hasEffect bool // see Result

	goals     []func(global.Move) bool // those of the options that no move has met
	untraced  []move                   // they have met a goal since the last check
	goalPaths [][]global.Move

	unbegun   []uint32 // the states of the first agent in the seeds, from the first that has not had its turn
	nextCheck search.Work
}

func newSpace(m *meter, starts []global.State, known routes, o Options) *space {
	s := &space{saturator: newSaturator(m, known, o), options: o, starts: starts, exhausted: m.search.Sys.ZeroBudgets()}
	s.hasNotices = call.CanNotice(s.Sys.Model)
	s.moves = make([][]move, firstMoves)
	s.goals = slices.Clone(o.Goals)
	s.makeMoves = s.expand
	s.hasMoves = func(int) bool { return true }
	s.observed = s.observe
	s.tick = s.newTick()
	s.environment = []*move{s.tick}
	s.knownCuts, s.isExcluded = map[content]bool{}, map[model.MoveKind]bool{}
	s.hold(&s.origins, &s.quiet, &s.permitted, &s.excluded)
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

// prove returns only if no property is violated.
func (s *space) prove() {
	s.reach()
	s.checkEnds()
	s.checkRuns()
	if s.isExact {
		s.countTested()
	}
}

// decideSometimes looks for the sometimes properties in all states.
func (s *space) decideSometimes(r *Result) {
	c := checking{space: s, root: s.root}
	for i := range s.Checker.Properties {
		p := &s.Checker.Properties[i]
		if p.Kind != model.KindSometimes {
			continue
		}
		var reached []uint32
		err := UntilStop(func() { reached = c.find(i) })
		switch {
		case err == errReadsNetwork, err == errReached:
		case err != nil:
			StopAt(err)
		case reached == nil:
			r.Unreachable = append(r.Unreachable, p.Name)
		default:
			s.addHint(r, suspect{vector: reached})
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
