package search

// Cut describes why a search ended early. See explorer.Bound.
type Cut struct {
	Name  string
	Limit any
}

// The names of cuts. Reports show them.
const (
	AtDepth     = "depth"  // Options.MaxDepth
	OutOfStates = "states" // Options.MaxStates
	OutOfWork   = "effort" // Options.MaxWork
	OutOfTime   = "time"
	OutOfMemory = "memory"
	Interrupt   = "interrupted"
	EndlessPile = "endless" // Options.EndsEndless
	IdleWalks   = "walks"   // many random walks in a row have found no new state
)

// IsAtDepth reports whether the search has ended at Options.MaxDepth, so that its last level is complete. c can be nil.
func (c *Cut) IsAtDepth() bool { return c != nil && c.Name == AtDepth }

// IsMidway reports whether any other limit has ended the search, so that its last level can be incomplete. c can be nil.
func (c *Cut) IsMidway() bool { return c != nil && c.Name != AtDepth }

// IsCounted reports whether the search has ended at a number of states or an amount of work, and so at the same point on every machine.
func (c *Cut) IsCounted() bool { return c.Name == OutOfStates || c.Name == OutOfWork }
