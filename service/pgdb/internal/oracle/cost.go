package oracle

import "sync"

// Cost is about what a transition takes if it is new. It follows from the content of the states and from the event, and not from what the
// server holds or the oracle knows. So a search counts the same work wherever it runs, and whatever has run before it.
type Cost struct {
	Key  ID    // transitions with the same key are computed only once
	Work int64 // in the unit of history.Work
}

// The prices are averages over searches in which the server goes on from where it is, and those in which it restores a state first.
const (
	computeWork = 2100 // any transition that needs the server
	markWork    = 150  // each mark before it, for its inspection, and for the statement that must be repeated to get there
	waitWork    = 800  // each session that waits before it, whose backend must be watched, stopped and interrupted
	idleWork    = 3000 // a session that keeps something between transactions, so that the history has no end
)

// cost returns the cost of a complete change.
func (c *change) cost(merges bool) Cost {
	if merges && c.isPredictable() {
		return Cost{}
	}
	cost := Cost{ID(transitionKey(c.from, c.index, &c.event.Event)), computeWork}
	if merges && c.isLookup() {
		cost.Key = ID(c.lookupKey(c.picture.sessions[c.session.slot].tables))
	}
	hasIdle := false
	for _, s := range c.from.Sessions {
		cost.Work += markWork * int64(len(s.marks))
		if s.Waits {
			cost.Work += waitWork
		}
		hasIdle = hasIdle || s.Status == Idle
	}
	if hasIdle {
		cost.Work += idleWork
	}
	return cost
}

// Account counts the work of the server for one search, which pays for each transition once. It is safe for concurrent use.
// It is the Accountant of service.Engine.
type Account struct {
	mu   sync.Mutex
	paid map[ID]bool // nil before the first search
	owed int64
}

// OpenAccount starts a search, which has not paid for anything yet.
func (a *Account) OpenAccount() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.paid = map[ID]bool{}
	a.owed = 0
}

// TakeWork returns the work since the last call.
func (a *Account) TakeWork() int64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	owed := a.owed
	a.owed = 0
	return owed
}

// Charge counts a transition that the search has used.
func (a *Account) Charge(c Cost) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.paid != nil && !a.paid[c.Key] {
		a.paid[c.Key] = true
		a.owed += c.Work
	}
}
