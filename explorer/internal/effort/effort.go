// Package effort gets the best answer about a system that an amount of work can buy. It only calls other searches, in the
// order of a Schedule.
//
// The system is violated only by a path in the system itself, or in one that its author has declared to be a smaller size
// of it. It holds only after a complete search: of the system, or of a simpler one with the same agents.
package effort

import (
	"errors"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/model"
)

// Unit is the work of an effort of 1.
const Unit search.Work = 12_000_000_000

// Question is a system with the means to search it.
type Question struct {
	System     *model.System
	Properties []model.Property // to check
	Space      *smaller.Space
	Work       search.Work
	Schedule   []Turn
	Seed       uint64
	Symmetry   bool // the user has asked for it
	Shift      bool // likewise

	// StableCounts permits only the proofs whose counts are the same in every release: of the system, and of its agents on a set.
	StableCounts bool

	// Hints are paths that can lead to a violation. They are followed after the search AsAsked.
	Hints []hunt.Script

	// Search runs a task with the user's other options. It returns the search when it is over.
	Search func(Task) (*search.Search, error)

	// Start is Search in the background, for at most Spare hunts in System at a time.
	Start func(Task) Running
	Spare int

	// MostInHunt limits the work of one hunt, because its table of local transitions grows with it; 0: a Unit.
	MostInHunt search.Work
}

// Task is one search.
type Task struct {
	Step       string // what it is a part of, for the progress
	System     *model.System
	Properties []model.Property
	Work       search.Work // 0: no limit
	Symmetry   bool
	Seed       uint64

	// Hunt is a search that stores no single states, such as a function of package hunt; nil: search breadth first.
	Hunt func(*search.Search) error

	GivesUp func(*search.Search) bool // see search.Options
}

// Answer is what the work has shown.
type Answer struct {
	// Decisive is the search that has found a violation, or has explored the whole system; or nil.
	Decisive *search.Search
	FoundBy  string          // the step or the order that has found the violation
	Lowered  smaller.Setting // not empty if Decisive has searched a smaller size

	// Widest is the last search breadth first of the system.
	Widest *search.Search

	// Simpler is nil unless a simpler system was searched completely. Proved contains the properties that hold in the system because of
	// it. If IsProved is set, it and the witnesses decide all properties.
	Simpler  *SimplerProof
	Proved   map[string]bool
	IsProved bool
	Refuted  map[string]bool // the sometimes properties that the system cannot reach, because a simpler one does not

	// Witnesses contains, by the name of a sometimes property, a search of the system that has reached it.
	Witnesses map[string]*search.Search
	Tested    map[string]int64 // by property, the most states of the system to which it has applied in one search
	Evidence  search.Evidence  // of all searches of the system

	// By property of infinite runs: the fair runs of all hunts, a hunt that suspects a stall, and whether it was pending at a halt.
	SampledRuns  map[string]int64
	Stalls       map[string]*search.Search
	AwaitsAtHalt map[string]bool

	Sample  Sample
	Smaller []Smaller // in the order of their searches
	Notes   []string
	Spent   search.Work
	Cut     *search.Cut // if a limit or an interrupt has ended the work
}

// AllEvidence returns the evidence on which the answer rests.
func (a *Answer) AllEvidence() search.Evidence {
	if a.Decisive != nil {
		return a.Decisive.Evidence()
	}
	return a.Evidence
}

// Sample describes the hunts in the system.
type Sample struct {
	Moves   int64
	Deepest int

	// Walks is the number of walks that have begun at a start. Reaching contains, by sometimes property, how many have reached it.
	Walks    int64
	Reaching map[string]int64
}

// add adds a hunt.
func (sample *Sample) add(s *search.Search) {
	sample.Moves += s.Transitions
	sample.Deepest = max(sample.Deepest, s.Deepest)
	sample.Walks += s.SurveyedWalks
	for _, p := range s.Checker.Properties {
		if p.Kind == model.KindSometimes {
			sample.Reaching[p.Name] += p.ReachingWalks
		}
	}
}

// Step is a way to spend work.
type Step int

// The steps.
const (
	AsAsked      Step = iota // search breadth first; it must come first
	Hunt                     // look for a violation in the orders of package hunt
	Symbolically             // search a simpler system with package symbolic
	OnSet                    // search a simpler system breadth first; its network is a set, if that is possible
	Completely               // search breadth first, with symmetry if the system declares it
	Shrink                   // search smaller settings
)

var steps = [...]struct {
	name string
	run  func(e *effort, work search.Work) error
}{
	AsAsked:      {"breadth first", (*effort).searchAsAsked},
	Hunt:         {"hunting", (*effort).hunt},
	Symbolically: {"symbolic search", (*effort).proveSymbolically},
	OnSet:        {"on a set", (*effort).proveOnSet},
	Completely:   {"breadth first", (*effort).searchAgain},
	Shrink:       {"smaller settings", (*effort).searchSmaller},
}

// Turn is a step with its share of the remaining work. A step that does not apply, or ends early, leaves its work to the later ones.
// OnSet and Completely can also take more; see forecast.go.
type Turn struct {
	Step  Step
	Share float64
}

// Schedule returns the turns of an effort. Most bugs show in a short hunt, so one comes before the attempts at a proof. Smaller
// settings are of use only without a proof, so they come after these.
func Schedule() []Turn {
	return []Turn{{AsAsked, 1.0 / 15}, {Hunt, 1.0 / 7}, {Symbolically, 3.0 / 8}, {OnSet, 1.0 / 4}, {Completely, 1.0 / 3}, {Shrink, 1.0 / 3}, {Hunt, 1}}
}

// effort is a question that is being answered.
type effort struct {
	Question
	Answer
	step       string
	isLastTurn bool
	hunts      uint64 // the number so far

	keep       noticed
	failed     map[liberties]bool // with which a symbolic search has had a false alarm, or too little work
	isTooLarge bool               // for a symbolic search

	outOfMemory    *search.Cut // of any search
	hasFailed      bool        // the search of another system has returned an error
	canUseSymmetry bool
	hasDelivered   bool // a delivery has had an effect in the system

	hasLoweredTimeouts bool // in a smaller setting
}

// errDone ends the steps early.
var errDone = errors.New("the effort has its answer, or no time left")

func newEffort(q Question) *effort {
	e := &effort{Question: q, canUseSymmetry: canUseSymmetry(&q)}
	e.Witnesses, e.Tested, e.Proved = map[string]*search.Search{}, map[string]int64{}, map[string]bool{}
	e.Refuted = map[string]bool{}
	e.Sample.Reaching = map[string]int64{}
	e.failed = map[liberties]bool{}
	e.SampledRuns, e.Stalls, e.AwaitsAtHalt = map[string]int64{}, map[string]*search.Search{}, map[string]bool{}
	return e
}

// Spend answers a question. It returns an error if a search of the system itself does.
func Spend(q Question) (*Answer, error) {
	e := newEffort(q)
	for i, turn := range q.Schedule {
		e.step = steps[turn.Step].name
		e.isLastTurn = i == len(q.Schedule)-1
		err := steps[turn.Step].run(e, max(1, search.Work(turn.Share*float64(e.Work-e.Spent))))
		if err == errDone {
			break
		}
		if err != nil {
			return nil, err
		}
	}
	if e.Cut == nil && e.Spent < e.Work {
		e.Cut = e.outOfMemory
	}
	return &e.Answer, nil
}

// run runs a task, and counts its work. If the time is over, it returns errDone with the search.
func (e *effort) run(t Task) (*search.Search, error) {
	t.Step = e.step
	s, err := e.Search(t)
	return e.count(t, s, err)
}

// count is the part of run that follows the search.
func (e *effort) count(t Task, s *search.Search, err error) (*search.Search, error) {
	if err != nil {
		e.Spent += t.Work
		return nil, err
	}
	e.Spent += s.Work()
	switch {
	case s.Cut == nil:
	case s.Cut.Name == search.OutOfTime || s.Cut.Name == search.Interrupt:
		e.Cut = s.Cut
		return s, errDone
	case s.Cut.Name == search.OutOfMemory:
		e.outOfMemory = s.Cut
		e.note("the memory limit has ended a search before its share of the effort, so another machine can get further")
	}
	return s, nil
}

func (e *effort) searchAsAsked(work search.Work) error {
	s, err := e.run(Task{System: e.System, Properties: e.Properties, Work: work, Symmetry: e.Symmetry})
	err = e.learnBreadthFirst(s, err)
	for i := 0; i < len(e.Hints) && err == nil; i++ {
		e.step = "a path of the other twin"
		err = e.confirm(e.Hints[i])
	}
	return err
}

func (e *effort) searchAgain(work search.Work) error {
	repeatsFirst := e.Symmetry || !e.usesSymmetry(e.System, e.Properties)
	isHopeless := e.isTooLarge && needOf(e.Widest) > float64(e.mostFor(work))
	if repeatsFirst && isHopeless && !e.isLastTurn {
		return nil
	}
	s, err := e.searchCompletely(e.forecasted(Task{System: e.System, Properties: e.Properties}, work))
	return e.learnBreadthFirst(s, err)
}

func (e *effort) learnBreadthFirst(s *search.Search, err error) error {
	if s == nil {
		return err
	}
	if e.Widest == nil || s.Deepest >= e.Widest.Deepest {
		e.Widest = s
	}
	if hasEnded(s) {
		e.Decisive, e.FoundBy, e.Cut = s, e.step, nil
		return errDone
	}
	return e.learn(s, e.step, err)
}

// learn records what a search of the system has found. ended is the error with which it was returned.
func (e *effort) learn(s *search.Search, finder string, ended error) error {
	if isViolated(s) {
		e.Decisive, e.FoundBy = s, finder
		return errDone
	}
	e.hasDelivered = e.hasDelivered || s.Sys.HasEffectiveDelivery()
	e.Evidence.Add(s.Evidence())
	for i, p := range s.Checker.Properties {
		e.Tested[p.Name] = max(e.Tested[p.Name], p.Tested)
		e.AwaitsAtHalt[p.Name] = e.AwaitsAtHalt[p.Name] || p.AwaitsAtHalt
		if p.SampledRuns > 0 {
			e.SampledRuns[p.Name] += p.SampledRuns
		}
		if p.Stall != nil {
			e.Stalls[p.Name] = s
		}
		if p.Reached() && p.IsTested() && e.Witnesses[p.Name] == nil && ended == nil {
			// A search that only follows the path takes no memory. The entry ends the recursion.
			e.Witnesses[p.Name] = s
			ended = e.replaceWitness(p.Name, hunt.ScriptOf(s, i))
		}
	}
	e.conclude()
	if e.IsProved {
		return errDone
	}
	return ended
}

func (e *effort) replaceWitness(name string, script hunt.Script) error {
	s, err := e.follow(e.System, script)
	if err == nil && hasReached(s, name) {
		e.Witnesses[name] = s
	}
	return err
}

// follow makes the moves of a script in a system.
func (e *effort) follow(sys *model.System, script hunt.Script) (*search.Search, error) {
	const most = Unit / 100 // a system can have very many starts
	return e.run(Task{System: sys, Properties: sameIn(sys, e.Properties), Work: most, Hunt: func(s *search.Search) error { return hunt.Follow(s, script, e.Shift) }})
}

// confirm makes the moves of a script in the system, and learns from that.
func (e *effort) confirm(script hunt.Script) error {
	s, err := e.follow(e.System, script)
	if s == nil {
		return err
	}
	return e.learn(s, e.step, err)
}

// sameIn returns the properties of another system with the same names. It can have others, such as one for each agent.
func sameIn(sys *model.System, properties []model.Property) []model.Property {
	return slices.DeleteFunc(slices.Clone(sys.Properties), func(p model.Property) bool {
		return !slices.ContainsFunc(properties, func(q model.Property) bool { return q.Name == p.Name })
	})
}

func (e *effort) note(text string) {
	if !slices.Contains(e.Notes, text) {
		e.Notes = append(e.Notes, text)
	}
}
