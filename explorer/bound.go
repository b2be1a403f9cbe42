package explorer

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/search"
)

// Bound is a limit that ended the search, or left states unexplored.
type Bound struct {
	Name  string `json:"name"`  // BoundDepth, or another of these constants
	Limit any    `json:"limit"` // in moves, states, seconds, bytes or connections; nil for an interruption
	Cut   int64  `json:"cut"`   // number of unexplored states

	// OfMachine reports that a limit of memory is not Options.MaxMemory, but what the machine or container had left.
	OfMachine bool `json:"of_machine,omitempty"`

	// HasLateEnds reports that a search without an effort, which this bound has ended, would have fewer states with a
	// model.System.MaxBehind of 0.
	HasLateEnds bool `json:"late_ends,omitempty"`

	// IsDeadline reports that the context of a BoundInterrupted has ended at a deadline, such as that
	// of go test.
	IsDeadline bool `json:"deadline,omitempty"`
}

// The names of bounds. The value of each is its last word in lower case, such as "depth".
const (
	// These belong to the system. They leave some states unexplored, but end no search.
	BoundBoundary = "boundary" // System.Boundary is false in these states
	BoundHalt     = "halt"     // an agent halts while a property of infinite runs is pending, so the rest of this run is unknown
	BoundBehind   = "behind"   // on tcp, an end has given up a connection, because breaks have no budget, and System.MaxBehind is not set

	// These define what was to be searched.
	BoundDepth  = search.AtDepth   // Options.Depth
	BoundEffort = search.OutOfWork // Options.Effort

	// These end a search early.
	BoundStates      = search.OutOfStates // Options.MaxStates
	BoundTime        = search.OutOfTime   // Options.MaxTime
	BoundMemory      = search.OutOfMemory // Options.MaxMemory, or the memory of the machine
	BoundInterrupted = search.Interrupt   // the context has ended
	BoundEndless     = search.EndlessPile // the search could never be complete; see IfEndless
	BoundWalks       = search.IdleWalks   // a random search finds no new states
	BoundShards      = "shards"           // Merge lacks the reports of the shards of AimAtDeepBugs that Limit names
)

// EndedBy returns the bound that has ended the search. Its Name is empty if there is none: the search has
// then explored all states within the system's boundary, or has stopped at a violation.
func (r *Report) EndedBy() Bound {
	i := slices.IndexFunc(r.Bounds, Bound.IsEarly)
	if i < 0 {
		i = slices.IndexFunc(r.Bounds, func(b Bound) bool { return !b.isOfSystem() })
	}
	if i < 0 {
		return Bound{}
	}
	return r.Bounds[i]
}

// IsEarly reports whether the bound ends a search before it has tried what was asked for, as a limit of time
// does. It is false for a depth, an effort, the bounds of the system, and the zero Bound.
func (b Bound) IsEarly() bool {
	isAskedFor := b.Name == BoundDepth || b.Name == BoundEffort
	return b.Name != "" && !isAskedFor && !b.isOfSystem()
}

func (b Bound) isOfSystem() bool {
	return b.Name == BoundBoundary || b.Name == BoundHalt || b.Name == BoundBehind
}
