package sqldb

import (
	"bytes"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/internal/fake"
)

// connector creates the connections of a pool.
type connector struct {
	db      *DB
	content Tables // if set, all statements read this content, and are not calls of the fake
	counter *counter
}

// counter numbers the transactions of each caller, in all pools of a process.
type counter struct {
	mu   sync.Mutex
	last map[string]int
}

func (c *counter) next(caller string) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last[caller]++
	return c.last[caller]
}

func (c *connector) Connect(context.Context) (driver.Conn, error) { return &conn{connector: c}, nil }
func (c *connector) Driver() driver.Driver                        { return nil }

type conn struct {
	*connector
	tx *transaction // nil: each statement commits immediately
}

type transaction struct {
	c        *conn
	ctx      context.Context // of BeginTx
	id       string
	number   int // for people
	level    sql.IsolationLevel
	readOnly bool
	broken   bool // a statement got no answer
	hasBegun bool // it has sent a statement
}

func (c *conn) Close() error              { return nil }
func (c *conn) Begin() (driver.Tx, error) { return c.BeginTx(context.Background(), driver.TxOptions{}) }

// BeginTx makes a call that changes nothing, because a transaction starts with its first statement. But it can fail, and
// meanwhile other goroutines find the connection taken.
func (c *conn) BeginTx(ctx context.Context, o driver.TxOptions) (driver.Tx, error) {
	level := sql.IsolationLevel(o.Isolation)
	switch level {
	case sql.LevelDefault:
		level = c.db.level
	case sql.LevelReadCommitted, sql.LevelSerializable:
	default:
		return nil, fmt.Errorf("sqldb: unsupported isolation level %v: use %v or %v", level, sql.LevelReadCommitted, sql.LevelSerializable)
	}
	caller := c.db.Caller(ctx)
	number := c.counter.next(caller)
	t := &transaction{c: c, ctx: context.WithoutCancel(ctx), id: fmt.Sprint(caller, " ", number), number: number, level: level, readOnly: o.ReadOnly}
	accept := func(*Data, service.Clock) (struct{}, error) { return struct{}{}, nil }
	_, err := service.Command[Data, struct{}]{Name: t.callName("begin"), Private: true, ReadOnly: true, Do: accept}.Send(ctx, c.db.Fake)
	if err != nil {
		return nil, err
	}
	c.tx = t
	return t, nil
}

func (t *transaction) Commit() error {
	if t.broken {
		return errors.Join(driver.ErrBadConn, t.end(rollback))
	}
	return t.end(commit)
}

func (t *transaction) Rollback() error { return t.end(rollback) }

// end ends a transaction. Without an answer, it closes the connection, which a fault can only delay.
func (t *transaction) end(how ending) error {
	t.c.tx = nil
	lost, err := t.send(how)
	for lost && t.c.db.Caller(t.ctx) != "" { // outside of a process, calls fail for ever
		lost, _ = t.send(disconnect)
	}
	return err
}

// send makes a call that ends the transaction.
func (t *transaction) send(how ending) (lost bool, err error) {
	s := statement{tx: t.id, broken: t.broken}
	_, err = service.CallExact(t.ctx, t.c.db.Fake, t.callName(string(how)), func(d *Data) (struct{}, error) {
		return struct{}{}, markAnswer(d.end(t.c.db.engine, s, how))
	}, s)
	return unmarkAnswer(err)
}

// answerError is an error of the database. Any other error of a call means that the connection is lost.
type answerError struct{ error }

func (e answerError) Unwrap() error { return e.error }

func markAnswer(err error) error {
	if err == nil {
		return nil
	}
	return answerError{err}
}

func unmarkAnswer(err error) (lost bool, cause error) {
	if answer, ok := errors.AsType[answerError](err); ok {
		return false, answer.error
	}
	return err != nil, err
}

func (t *transaction) callName(what string) string { return fmt.Sprintf("tx%d.%s", t.number, what) }

func (c *conn) call(ctx context.Context, query string, args []driver.NamedValue, reads bool) (Result, error) {
	for i, a := range args {
		switch v := a.Value.(type) {
		case time.Time:
			args[i].Value = v.Round(0).UTC() // without the monotonic clock
		case []byte:
			args[i].Value = bytes.Clone(v)
		}
	}
	s := statement{query: query, args: args, reads: reads, level: c.db.level}
	if c.content != nil {
		o, err := c.db.engine.execute(c.content, s, time.Time{})
		return o.Result, err
	}
	name := s.name()
	if t := c.tx; t != nil {
		if t.broken {
			return Result{}, driver.ErrBadConn
		}
		name = t.callName(name)
		s.tx = t.id
		s.level = t.level
		s.readOnly = t.readOnly
		if reads && t.hasBegun {
			c.db.overlaps.noteLaterQuery(s)
		}
		t.hasBegun = true
		if c.db.Caller(ctx) == "" || ctx.Done() == nil {
			ctx = t.ctx // the statement has no context of its own
		}
	}
	call := service.CallExact[Data, Result]
	if c.db.engine.canReadClock(query) {
		call = service.Call
	}
	r, err := call(ctx, c.db.Fake, name, func(d *Data) (Result, error) {
		committed := d.Tables
		r, err := d.execute(c.db.engine, s)
		writes := d.Open[s.tx].Writes || !d.Tables.equal(committed)
		c.db.overlaps.noteEffect(s, writes, err)
		return r, markAnswer(err)
	}, s)
	lost, err := unmarkAnswer(err)
	if c.tx != nil && lost {
		c.tx.broken = true
	}
	return r, err
}

func (c *conn) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	r, err := c.call(ctx, query, args, false)
	return result(r), err
}

func (c *conn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	r, err := c.call(ctx, query, args, true)
	if errors.Is(err, fake.ErrReset) { // a real connection can also break while the rows arrive
		r.Rows = r.Rows[:max(len(r.Rows)-1, 0)]
		return &rows{r, err}, nil
	}
	if err != nil {
		return nil, err
	}
	return &rows{r, io.EOF}, nil
}

func (c *conn) Prepare(query string) (driver.Stmt, error) { return &stmt{c, query}, nil }

type stmt struct {
	c     *conn
	query string
}

func (s *stmt) Close() error  { return nil }
func (s *stmt) NumInput() int { return -1 }

// database/sql calls ExecContext and QueryContext instead of Exec and Query.
func (s *stmt) Exec([]driver.Value) (driver.Result, error) { panic("sqldb: not used") }
func (s *stmt) Query([]driver.Value) (driver.Rows, error)  { panic("sqldb: not used") }

func (s *stmt) ExecContext(ctx context.Context, args []driver.NamedValue) (driver.Result, error) {
	return s.c.ExecContext(ctx, s.query, args)
}
func (s *stmt) QueryContext(ctx context.Context, args []driver.NamedValue) (driver.Rows, error) {
	return s.c.QueryContext(ctx, s.query, args)
}

type result Result

func (r result) LastInsertId() (int64, error) { return r.LastID, nil }
func (r result) RowsAffected() (int64, error) { return r.Number, nil }

type rows struct {
	r   Result
	end error // after the last row
}

func (r *rows) Columns() []string { return r.r.Columns }
func (r *rows) Close() error      { return nil }
func (r *rows) Next(to []driver.Value) error {
	if len(r.r.Rows) == 0 {
		return r.end
	}
	for i, v := range r.r.Rows[0] {
		to[i] = v
	}
	r.r.Rows = r.r.Rows[1:]
	return nil
}
