package sqldb

import (
	"database/sql"
	"errors"
	"sync"

	"github.com/caulk-go/caulk/service"
)

const overlapWarning = "transactions can overlap, but ran with SQLite's single write lock and without MySQL's snapshots, " +
	"so bugs of other databases can be missed"

// overlaps notices when a search depends on how this fake isolates transactions. Other databases differ in two cases: a statement waits
// for the write lock, or a transaction reads again after others have committed.
//
// The data does not record transactions that have only read, because that would multiply the states. So the second case is
// suspected if a transaction reads again in any execution, and its statements meet different data in any executions. The search
// also tries calls on the data of other states, so jobs that only run one after the other can be suspected, too.
type overlaps struct {
	warn func() // is called with the mutex

	mu           sync.Mutex
	transactions map[string]*observations // by ID; only those that are read committed
}

// observations are what all executions have shown of a transaction.
type observations struct {
	committed    Tables // at the first statement that has been evaluated
	meetsChanges bool   // another statement has met other data
	wasUnlocked  bool   // after some statement, so others could commit
	readsAgain   bool   // it has a query that is not its first statement
}

// noteEffect records a statement that has just been executed on some committed tables.
func (o *overlaps) noteEffect(s statement, committed Tables, holdsLock bool, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if errors.Is(err, service.ErrWait) {
		o.warn()
		return
	}
	o.update(s, func(seen *observations) {
		if seen.committed == nil {
			seen.committed = committed
		}
		seen.meetsChanges = seen.meetsChanges || !committed.equal(seen.committed)
		seen.wasUnlocked = seen.wasUnlocked || !holdsLock
	})
}

// noteLaterQuery records a query that follows another statement of its transaction.
func (o *overlaps) noteLaterQuery(s statement) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.update(s, func(seen *observations) { seen.readsAgain = true })
}

func (o *overlaps) update(s statement, change func(*observations)) {
	if s.tx == "" || s.level == sql.LevelSerializable {
		return
	}
	seen := o.transactions[s.tx]
	if seen == nil {
		seen = &observations{}
		o.transactions[s.tx] = seen
	}
	change(seen)
	if seen.meetsChanges && seen.wasUnlocked && seen.readsAgain {
		o.warn()
	}
}
