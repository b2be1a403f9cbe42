package service

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rows"
	"github.com/caulk-go/caulk/service/internal/value"
)

// Isolation is the isolation level of a transaction.
type Isolation int

// The isolation levels. A row is an entry of a map in the data.
//
// A serializable transaction counts as having read all rows, as after a sequential scan in PostgreSQL.
// So it can also conflict with a writer of other rows.
const (
	ReadCommitted Isolation = iota // each Read sees what others have committed; the last write to a row wins
	Snapshot                       // Commit fails if a row that it writes was written since Begin
	Serializable                   // Commit fails if it writes, and any row was written since Begin
)

// ErrConflict is the error of a transaction that must be tried again. If a job fails after an
// ErrConflict, it starts again.
var ErrConflict = fake.ErrConflict

var errTxDone = errors.New("the transaction has already been committed or rolled back")

// Tx is a transaction on a fake whose data is a map, or a struct of maps: a table, or a database
// with several tables. Commit applies all its writes atomically. Only one goroutine can use it at a
// time.
type Tx[D any] struct {
	Data D // what the transaction has read, with its own writes; read and modify it directly

	fake    *Fake[D]
	ctx     context.Context // of Begin
	level   Isolation
	seen    snapshot[D]
	written map[rows.ID]rows.Row // besides the rows in which Data differs from seen
	done    bool

	session string      // empty until the first Lock
	unwatch func() bool // stops the rollback at the end of ctx, and reports whether it was in time
}

// snapshot is the committed data at some moment.
type snapshot[D any] struct {
	data     D
	versions rows.Versions
}

func (s snapshot[D]) String() string { return value.Text(s.data, true) }

// isStale reports whether a row was written after the snapshot.
func (s snapshot[D]) isStale(now *state[D], r rows.Row) bool {
	return s.versions.Of(r.ID()) != now.Versions.Of(r.ID()) || !value.Equal(rows.Of(&s.data).Get(r), rows.Of(&now.Data).Get(r))
}

// statement is the argument of a call of a transaction: all that its function depends on.
type statement[D any] struct {
	text    string // for paths
	level   Isolation
	session string
	seen    snapshot[D] // zero if it cannot conflict
	rows    []rows.Content
}

func (s statement[D]) String() string { return s.text }

func (tx *Tx[D]) statement(text string, contents ...rows.Content) statement[D] {
	st := statement[D]{text: text, level: tx.level, session: tx.session, rows: contents}
	if tx.level != ReadCommitted && len(contents) > 0 {
		st.seen = tx.seen
	}
	return st
}

// admit returns nil if the statement can lock or write its rows. A conflict ends the transaction.
func (s statement[D]) admit(now *state[D]) error {
	var ids []rows.ID
	isStale := false
	for _, r := range s.rows {
		ids = append(ids, r.ID())
		isStale = isStale || s.level != ReadCommitted && s.seen.isStale(now, r.Row)
	}
	err := now.Locks.Await(s.session, ids...)
	if err == nil && isStale {
		err = ErrConflict
	}
	if errors.Is(err, ErrConflict) {
		now.Locks.Close(s.session)
	}
	return err
}

// Begin starts a transaction.
func Begin[D any](ctx context.Context, f *Fake[D], level Isolation) (*Tx[D], error) {
	tx := &Tx[D]{fake: f, ctx: ctx, level: level, written: map[rows.ID]rows.Row{}}
	var err error
	if level == ReadCommitted {
		tx.seen, err = read(ctx, f, "Begin", committed)
	} else {
		tx.seen, err = perform(ctx, f, "Begin", detached, func(s *state[D]) (snapshot[D], error) {
			s.Versions.Counting = true
			return snapshot[D]{s.Data, s.Versions}, nil
		})
	}
	tx.Data = value.Clone(tx.seen.data)
	tx.done = err != nil
	return tx, err
}

func committed[D any](data *D) (snapshot[D], error) { return snapshot[D]{data: *data}, nil }

// Read updates the data of a ReadCommitted transaction to what others have committed. Call it
// before each statement that reads. On other levels, it does nothing.
func (tx *Tx[D]) Read(ctx context.Context) error {
	switch {
	case tx.done:
		return errTxDone
	case tx.level != ReadCommitted:
		return nil
	}
	now, err := read(ctx, tx.fake, "Read", committed)
	return tx.refresh(now, err)
}

// refresh takes the result of a call that reads. An error ends the transaction.
func (tx *Tx[D]) refresh(now snapshot[D], err error) error {
	if err != nil {
		tx.abort(err)
		return err
	}
	if tx.level == ReadCommitted {
		writes := tx.writes()
		tx.seen = now
		tx.Data = value.Clone(now.data)
		rows.Of(&tx.Data).Set(writes)
	}
	return nil
}

// Touch states that the transaction writes a row, even if its value stays the same. Such a write
// overwrites, and conflicts with, those of others, but Commit cannot see it in Data. The table is
// tx.Data, or a field of it:
//
//	tx.Data.Users[id] = user
//	tx.Touch(tx.Data.Users, id)
func (tx *Tx[D]) Touch(table, key any) {
	r := tx.find("Touch", table, key)
	if rows.Of(&tx.Data).Get(r).Exists { // an UPDATE or DELETE that finds no row writes nothing
		tx.written[r.ID()] = r
	}
}

func (tx *Tx[D]) find(method string, table, key any) rows.Row {
	r, err := rows.Of(&tx.Data).Find(table, key)
	if err != nil {
		panic(process.Misuse("calls " + method + " with " + err.Error()))
	}
	return r
}

// writes returns copies of the rows that the transaction has written so far, and remembers them.
func (tx *Tx[D]) writes() (writes []rows.Content) {
	tables := rows.Of(&tx.Data)
	maps.Copy(tx.written, tables.Diff(rows.Of(&tx.seen.data)))
	for _, id := range slices.Sorted(maps.Keys(tx.written)) {
		writes = append(writes, tables.Get(tx.written[id]))
	}
	return writes
}

// Commit applies the writes, or returns ErrConflict. It waits while others have locked these rows.
// It ends the transaction, also if it fails.
func (tx *Tx[D]) Commit(ctx context.Context) error {
	if tx.done {
		return errTxDone
	}
	writes := tx.writes()
	var texts []string
	for _, w := range writes {
		texts = append(texts, w.String())
	}
	slices.Sort(texts)
	return tx.end(ctx, "Commit", tx.statement(strings.Join(texts, " "), writes...))
}

// Rollback ends the transaction without its writes, and releases its locks. It does nothing if the
// transaction has ended, so it can be deferred. A transaction without locks does not need it.
func (tx *Tx[D]) Rollback(ctx context.Context) error {
	if tx.done || tx.session == "" {
		tx.done = true
		return nil
	}
	return tx.end(ctx, "Rollback", tx.statement(""))
}

// end commits the rows of a statement.
func (tx *Tx[D]) end(ctx context.Context, name string, st statement[D]) error {
	tx.done = true
	if tx.session != "" {
		inTime := tx.unwatch()
		if !inTime {
			return tx.ctx.Err()
		}
	}
	_, err := execute(ctx, tx.fake, name, st, st.commit)
	tx.release(err)
	return err
}

func (s statement[D]) commit(now *state[D]) (ok struct{}, err error) {
	if err := s.admit(now); err != nil {
		return ok, err
	}
	now.Locks.Close(s.session)
	// Writers are serialized at their commits, so a transaction that only reads has its place at its Begin.
	if s.level == Serializable && len(s.rows) > 0 && !value.Equal(s.seen, snapshot[D]{now.Data, now.Versions}) {
		return ok, ErrConflict
	}
	rows.Of(&now.Data).Set(s.rows)
	for _, r := range s.rows {
		now.Versions.Add(r.ID())
	}
	return ok, nil
}

// execute makes the call of a statement, which can wait for locks.
func execute[D, A any](ctx context.Context, f *Fake[D], name string, st statement[D], do func(*state[D]) (A, error)) (A, error) {
	traits := detached
	if st.session == "" && len(st.rows) == 0 {
		traits |= fake.ReadOnly
	}
	result, err := perform(ctx, f, name, traits, do, st)
	if errors.Is(err, rows.ErrQueued) {
		return perform(ctx, f, name, traits, do, st)
	}
	return result, err
}
