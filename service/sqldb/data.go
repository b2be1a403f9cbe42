package sqldb

import (
	"cmp"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/service"
)

// Data is the content of a database.
type Data struct {
	Tables Tables                 // the committed data
	Open   map[string]Transaction // by ID; without those that have only read committed data. For a crashed process, there is a broken transaction
}

// Tables contains the rows of each table as SQL literals, sorted.
type Tables map[string][]string

func (t Tables) equal(other Tables) bool { return maps.EqualFunc(t, other, slices.Equal) }

// Transaction is a transaction with its own view of the data.
type Transaction struct {
	Tables Tables // its view
	Writes bool   // it holds the write lock
	Stale  bool   // others have committed since it began
	Broken bool   // its connection is lost, but a statement can still arrive; also its COMMIT, while it is Dirty
	Dirty  bool   // it has written rows
}

var (
	errBroken = errors.New("the connection is broken")
	errStale  = fmt.Errorf("%w: others have committed since the transaction began", service.ErrConflict)
)

// execute executes a statement, in a transaction unless s.tx is empty.
func (d *Data) execute(e *engine, s statement) (Result, error) {
	tx, open := d.Open[s.tx]
	process, _, _ := strings.Cut(s.tx, "/")
	if tx.Broken || d.Open[process+"/"].Broken {
		return Result{}, errBroken
	}
	if !open {
		tx.Tables = d.Tables
	}
	o, err := e.execute(tx.Tables, s, time.Now())
	if !tx.Writes && (o.wrote || err == nil && e.translate(s.query).locks) {
		if err := d.lock(&tx); err != nil {
			return Result{}, err
		}
	}
	tx.Tables = o.after
	tx.Dirty = tx.Dirty || o.wrote
	switch {
	case s.tx == "":
		err = cmp.Or(d.commit(e, tx), err)
	case tx.Writes || s.level == sql.LevelSerializable:
		d.Open[s.tx] = tx
	}
	return o.Result, err
}

// lock gives a transaction the write lock.
func (d *Data) lock(tx *Transaction) error {
	if tx.Stale {
		return errStale
	}
	for _, other := range d.Open {
		if other.Writes {
			return service.ErrWait
		}
	}
	maps.DeleteFunc(d.Open, func(_ string, other Transaction) bool { return other.Broken && other.Dirty })
	tx.Writes = true
	return nil
}

// disconnect releases the lock of a transaction whose client has gone. A database notices that only
// after a while, so a COMMIT that was sent can still arrive, until somebody else needs the lock.
func (d *Data) disconnect(id string) {
	tx := d.Open[id]
	delete(d.Open, id)
	if tx.Dirty {
		d.Open[id] = Transaction{Tables: tx.Tables, Broken: true, Dirty: true}
	}
}

// crash disconnects the transactions of a process.
func (d *Data) crash(process string) {
	for _, id := range slices.Sorted(maps.Keys(d.Open)) {
		if strings.HasPrefix(id, process) {
			d.disconnect(id)
		}
	}
	d.Open[process] = Transaction{Broken: true}
}

// ending is how a transaction ends.
type ending string

const (
	commit     ending = "COMMIT"
	rollback   ending = "ROLLBACK"
	disconnect ending = "DISCONNECT"
)

// end ends a transaction. If it is broken, one of its statements can still arrive.
func (d *Data) end(e *engine, s statement, how ending) error {
	switch tx := d.Open[s.tx]; {
	case s.broken:
		d.Open[s.tx] = Transaction{Broken: true}
	case how == disconnect:
		d.disconnect(s.tx)
	case how == rollback:
		delete(d.Open, s.tx)
	default:
		delete(d.Open, s.tx)
		return d.commit(e, tx)
	}
	return nil
}

func (d *Data) commit(e *engine, tx Transaction) error {
	if !tx.Dirty {
		return nil
	}
	if err := e.checkDeferred(tx.Tables); err != nil {
		return err
	}
	d.Tables = tx.Tables
	for id, other := range d.Open {
		other.Stale = !other.Broken
		d.Open[id] = other
	}
	return nil
}
