package sqldb

import (
	"database/sql"
	"errors"
	"sync"

	"github.com/caulk-go/caulk/service"
)

const overlapWarning = "transactions can overlap, but ran with SQLite's single write lock and without MySQL's snapshots, " +
	"so bugs of other databases can be missed"

// overlaps notices when a search can depend on how this fake isolates transactions. Other databases differ in two cases: a statement
// waits for the write lock, or a transaction reads again after others have committed.
//
// The data does not record transactions that have only read, because that would multiply the states. So the second case is
// suspected if a transaction reads again in any execution, and anything else writes in any execution, even if that can only happen
// before or after it.
type overlaps struct {
	warn func() // is called with the mutex, and only once

	mu        sync.Mutex
	hasWarned bool

	// These are sets of the IDs of transactions.
	writers   map[string]bool // "" stands for statements outside of transactions
	unlocked  map[string]bool // read committed, and without the write lock after some statement, so others could commit
	rereaders map[string]bool // with a query that is not their first statement
}

func newOverlaps(warn func()) *overlaps {
	return &overlaps{warn: warn, writers: map[string]bool{}, unlocked: map[string]bool{}, rereaders: map[string]bool{}}
}

// noteEffect records a statement that has just been executed. writes says that it has committed a change, or that its transaction
// holds the write lock.
func (o *overlaps) noteEffect(s statement, writes bool, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	switch {
	case errors.Is(err, service.ErrWait):
		o.warnOnce()
	case writes:
		o.add(o.writers, s.tx)
	case s.tx != "" && s.level != sql.LevelSerializable && err == nil:
		o.add(o.unlocked, s.tx)
	}
}

// noteLaterQuery records a query that follows another statement of its transaction.
func (o *overlaps) noteLaterQuery(s statement) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.add(o.rereaders, s.tx)
}

// add adds a transaction to one of the sets, and warns if one can now read again after another's commit.
func (o *overlaps) add(set map[string]bool, id string) {
	if set[id] || o.hasWarned {
		return
	}
	set[id] = true
	for reader := range o.rereaders { //tidy:unordered any one is enough
		others := len(o.writers)
		if o.writers[reader] {
			others--
		}
		if o.unlocked[reader] && others > 0 {
			o.warnOnce()
		}
	}
}

func (o *overlaps) warnOnce() {
	if !o.hasWarned {
		o.hasWarned = true
		o.warn()
	}
}
