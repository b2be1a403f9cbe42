package sqldb

import (
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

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
	Broken bool   // it is rolled back, but one of its statements can still arrive
}

var errBroken = errors.New("the connection is broken")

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
	after, r, err := e.execute(tx.Tables, s)
	locks := s.tx != "" && forUpdate.MatchString(s.query)
	if !tx.Writes && (locks || !after.equal(tx.Tables)) {
		if tx.Stale {
			return Result{}, fmt.Errorf("%w: %s", service.ErrConflict, "others have committed since the transaction began")
		}
		for _, other := range d.Open {
			if other.Writes {
				return Result{}, service.ErrWait
			}
		}
		tx.Writes = true
	}
	tx.Tables = after
	switch {
	case s.tx == "" && tx.Writes:
		d.commit(after)
	case s.tx != "" && (tx.Writes || s.level == sql.LevelSerializable):
		d.Open[s.tx] = tx
	}
	return r, err
}

// end commits a transaction or rolls it back. If it is broken, one of its statements can still
// arrive.
func (d *Data) end(id string, commit, broken bool) {
	tx := d.Open[id]
	delete(d.Open, id)
	if commit && tx.Writes {
		d.commit(tx.Tables)
	}
	if broken {
		d.Open[id] = Transaction{Broken: true}
	}
}

func (d *Data) commit(tables Tables) {
	if tables.equal(d.Tables) {
		return
	}
	d.Tables = tables
	for id, tx := range d.Open {
		tx.Stale = !tx.Broken
		d.Open[id] = tx
	}
}
