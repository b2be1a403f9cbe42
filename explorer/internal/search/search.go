// Package search contains what all searches have in common: options, limits, the result, and the
// exchange with other processes. Packages bfs and pathsearch explore the states.
//
// A search calls Begin, fills in the Result, and returns what Finish makes of its error. If it leaves
// anything unexplored, it must set Left: with Left == 0, the report says that the search is complete.
// The exception is a random search, which package explorer never reports as complete.
package search

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// Search is one search of a system. It can be used only once.
type Search struct {
	Ctx     context.Context
	Sys     global.System
	Checker *property.Checker
	Options
	Result
	Peers

	Earlier time.Duration // the duration of the searches that were resumed
	counts  [tasks]int64  // see Charge
	limits  limits
	made    map[step]bool     // see NoteMove
	acted   map[Activity]bool // likewise
	forest  *forest           // see StandFor
}

// Result is the result of a search. The results for properties are in its Checker.
type Result struct {
	Starts []global.State // in order of the system's AllStarts; nil if a panic or a limit ends the start
	Counts
	Cut            *Cut   // why the search ended early, or nil
	Panic          *Panic // a move for which a handler panicked, or nil
	Left           int64  // number of states that were not expanded, but can have moves
	Walks          int64  // number of random walks
	Reduced        bool   // states that differ only in dead messages are counted once, or leaves are made on demand
	HasEndlessPile bool   // messages to a crashed agent can pile up for ever, so only a reduced search can end
	WhyKept        string // likewise
	Pile           *Pile  // a reason why the search does not end, or nil

	StoredBytes int64 // about what the states take

	// SurveyedWalks is the number of a hunt's walks that have begun at a start.
	SurveyedWalks int64

	// Detours reports that the lassos were found without messages that a run must deliver, so others can be shorter.
	Detours bool

	WrongGuesses int // how often this process has started again, because a removed message was not dead
	Notes        []string

	// Found contains all states that were found. It is nil if the search did not store them, or did
	// not start.
	Found Found

	Paths   []global.Path // by property: the path to Nearest, if the search has stored it
	Current global.Path   // the current path at the end of a search without Found
	Unsaved error         // of the last checkpoint, or nil
}

// Counts contains the counts of a search.
type Counts struct {
	States       int64 `json:"states"`
	Transitions  int64 `json:"transitions"`
	Terminal     int64 `json:"terminal_states"`
	Halted       int64 `json:"halted_states"`
	Inconsistent int64 `json:"inconsistent_states"`
	Beyond       int64 `json:"beyond"`        // states outside the boundary
	Deepest      int   `json:"depth"`         // the greatest distance of a state
	ShortestHalt int   `json:"shortest_halt"` // the distance of the nearest halted state, or -1

	// Discarded is the part of Transitions that a reduced search has made before it started again. It counts as work, and is not reported.
	Discarded int64 `json:"discarded,omitempty"`
}

// Panic is a move for which a handler panicked, with the state before it and its depth.
type Panic struct {
	Err   *call.PanicError
	At    global.State
	Depth int
	Move  global.Move
}

// Found provides access to the states that a search has found.
type Found interface {
	// Expanded calls f for each expanded state, with its depth and whether it is inconsistent.
	// Unexpanded does this for all other states. The state is valid until f returns.
	Expanded(f func(state *global.State, depth int, inconsistent bool))
	Unexpanded(f func(state *global.State, depth int, inconsistent bool))

	// Level calls f for the first states at a depth, up to a number. Unless all is set, it only includes
	// the states of this process, and can be called at any time.
	Level(depth, most int, all bool, f func(state *global.State))

	// LevelSizes returns the number of states at each depth, in all processes.
	LevelSizes() []int64

	// Any reports whether f returns true for any state. It tries the deepest states first.
	Any(f func(state *global.State) bool) bool

	// LocalsAt returns, by agent and local state, whether it occurs at a depth. all is as in Level.
	LocalsAt(depth int, all bool) [][]bool

	// FindPile looks for a Pile on the way to the last complete level. It returns nil if it finds none.
	FindPile() *Pile

	// PathTo returns a shortest path to a state at a depth.
	PathTo(to global.State, depth int) global.Path

	// Extend adds to the path to a state a step from there to another state: the last in the order of CompareMoves.
	Extend(path global.Path, from, to global.State) global.Path
}

// ErrCut ends a search early, because of a limit or a violation. The Result contains the reason.
var ErrCut = errors.New("the search is cut short")

// UserError is an error of user code that ends the search, with the move that caused it.
type UserError struct {
	Err  error
	Path global.Path // to the state before the move
	Move global.Move

	At    global.State // the state before the move
	Depth int          // of this state
}

func (m *UserError) Error() string { return m.Err.Error() }
func (m *UserError) Unwrap() error { return m.Err }

// New returns a new search.
func New(ctx context.Context, sys global.System, checker *property.Checker, o Options) *Search {
	s := &Search{Sys: sys, Checker: checker, Options: o, Peers: newPeers(o.Group), Ctx: ctx}
	s.ShortestHalt, s.Paths = -1, make([]global.Path, len(checker.Properties))
	s.limits = newLimits(&s.Options)
	s.Charge(Setup, 1)
	checker.IsOverdue = func() bool { return isOverdue(s) }
	return s
}

// Elapsed returns the duration of the search, including the searches that it has resumed.
func (s *Search) Elapsed() time.Duration { return s.Earlier + time.Since(s.limits.started) }

// PathOf returns the path to the nearest state in which a property is violated or reached.
func (s *Search) PathOf(i int) global.Path {
	p := &s.Checker.Properties[i]
	if p.Lasso != nil {
		return p.Lasso.Path
	}
	if s.Paths[i].Start.Agents != nil {
		return s.Paths[i]
	}
	path := s.Found.PathTo(p.Nearest.At, p.Depth)
	if p.Nearest.To != nil {
		path = s.Found.Extend(path, p.Nearest.At, *p.Nearest.To)
	}
	return path
}

// PathToPanic returns the path to the state in which a handler panicked.
func (s *Search) PathToPanic() global.Path {
	return s.pathTo(s.Panic.At, s.Panic.Depth, s.Panic.Move)
}

// pathTo returns the path after which a move of a state is possible.
func (s *Search) pathTo(at global.State, depth int, next global.Move) global.Path {
	if s.Found == nil {
		return s.Current
	}
	return s.Sys.Before(s.Found.PathTo(at, depth), next)
}

// Begin starts the agents if necessary, and returns the start states without duplicates.
func (s *Search) Begin() ([]global.State, error) {
	if s.Starts != nil {
		return global.Distinct(s.Starts), nil
	}
	starts, err := s.start()
	if p := new(call.PanicError); errors.As(err, &p) {
		s.Panic = &Panic{Err: p}
		return nil, ErrCut
	}
	if err != nil {
		return nil, err
	}
	s.Starts = starts
	s.checkStarts()
	return global.Distinct(starts), s.Checker.Err
}

// checkStarts records the refinements that a start state violates, and what the start states mean for other properties. No order of search has to know about that.
func (s *Search) checkStarts() {
	for i := range s.Checker.Properties {
		if hit := s.Checker.CheckStarts(i, s.Starts); hit != nil {
			s.Paths[i] = global.Path{Start: hit.At}
		}
		s.Checker.NoteStarts(i, s.Starts)
	}
}

// start starts the agents. Limits apply only if that is much work, and nothing depends on its completion.
func (s *Search) start() (starts []global.State, err error) {
	if s.Members > 1 || s.Checkpoint.Resume != "" {
		return s.Sys.Starts()
	}
	err = s.WithinLimits(16*local.Portion, func() error {
		starts, err = s.Sys.Starts()
		return err
	})
	if err == ErrCut {
		s.Left = 1
		if s.Checkpoint.Write != "" {
			s.Unsaved = errors.New("not all agents have started")
		}
	}
	return starts, err
}

// ShareEvidence gives each process the evidence of all.
func (s *Search) ShareEvidence() {
	for _, e := range Gather(s.Peers, s.Checker.Evidence()) {
		s.Checker.AddEvidence(e)
	}
	if slices.Contains(Gather(s.Peers, s.Sys.Connections.HasGivenUp()), true) {
		s.Sys.Connections.GaveUp.Store(true)
	}
}

// IsComplete reports whether a search that is not random has explored all states.
func (s *Search) IsComplete() bool {
	return s.Starts != nil && s.Left == 0 && s.Beyond == 0 && s.Panic == nil && !s.LacksRunsOf(s.System())
}

// LacksRunsOf reports whether the search lacks runs of a system because of a limit on late ends that the user has not set.
// The search is one of that system, or of an over-approximation.
func (s *Search) LacksRunsOf(sys *model.System) bool {
	if sys.MaxBehind != nil || !s.Sys.Connections.HasGivenUp() {
		return false
	}
	_, isBinding := sys.Behind()
	return isBinding
}

// IsOver reports whether a violation ends the search.
func (s *Search) IsOver() bool {
	return !s.KeepGoing && s.Checker.Any((*property.Property).Violated)
}

// Blame adds the state and the move to an error of user code.
func (s *Search) Blame(err error, f global.State, depth int) error {
	if err == nil || err == ErrCut {
		return err
	}
	move := s.Sys.Last.Move()
	move.Action = cmp.Or(call.ActionOf(err), move.Action)
	if p := new(call.PanicError); errors.As(err, &p) {
		s.Panic = &Panic{p, f.Clone(), depth, move}
		return ErrCut
	}
	return &UserError{Err: err, Move: move, At: f.Clone(), Depth: depth}
}

// Finish converts the error that ended the search to the error for the caller.
func (s *Search) Finish(err error) error {
	s.Sys.Pause = nil // it remains set if user code does not return
	if s.Checker.Abandoned {
		s.Left = max(s.Left, 1)
	}
	if err == nil || err == ErrCut {
		err = s.Checker.Err
	}
	if m := new(UserError); errors.As(err, &m) {
		m.Path = s.pathTo(m.At, m.Depth, m.Move)
	}
	return err
}

// Restart resets the counts and results.
func (s *Search) Restart() {
	s.Counts, s.Left = Counts{ShortestHalt: -1}, 0
	s.Checker.Forget()
	clear(s.Paths)
	s.checkStarts()
	if s.Shift != nil {
		s.Shift.Forget()
	}
}
