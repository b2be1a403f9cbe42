package sqldb

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/caulk-go/caulk/service"
)

// connector creates the connections of a pool.
type connector struct {
	db      *DB
	content Tables // if set, all statements read this content, and are not calls of the fake

	mu           sync.Mutex
	transactions map[string]int // number of transactions of each caller
}

func (c *connector) Connect(context.Context) (driver.Conn, error) { return &conn{connector: c}, nil }
func (c *connector) Driver() driver.Driver                        { return nil }

type conn struct {
	*connector
	tx *transaction // nil: each statement commits immediately
}

type transaction struct {
	c      *conn
	ctx    context.Context // of BeginTx
	id     string
	number int // for people
	level  sql.IsolationLevel
	broken bool // a statement timed out
}

func (c *conn) Close() error              { return nil }
func (c *conn) Begin() (driver.Tx, error) { return c.BeginTx(context.Background(), driver.TxOptions{}) }

// BeginTx makes no call, because a transaction starts with its first statement.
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
	c.mu.Lock()
	defer c.mu.Unlock()
	c.transactions[caller]++
	number := c.transactions[caller]
	c.tx = &transaction{c: c, ctx: context.WithoutCancel(ctx), id: fmt.Sprint(caller, " ", number), number: number, level: level}
	return c.tx, nil
}

func (t *transaction) Commit() error   { return t.end(true) }
func (t *transaction) Rollback() error { return t.end(false) }

// end commits a transaction, or rolls it back. A broken transaction is always rolled back.
func (t *transaction) end(commit bool) error {
	t.c.tx = nil
	name := "ROLLBACK"
	if commit && !t.broken {
		name = "COMMIT"
	}
	_, err := service.CallExact(t.ctx, t.c.db.Fake, t.callName(name), func(d *Data) (struct{}, error) {
		d.end(t.id, name == "COMMIT", t.broken)
		return struct{}{}, nil
	}, statement{tx: t.id, broken: t.broken})
	if commit && t.broken {
		err = errors.Join(driver.ErrBadConn, err)
	}
	return err
}

func (t *transaction) callName(what string) string { return fmt.Sprintf("tx%d.%s", t.number, what) }

func (c *conn) call(ctx context.Context, query string, args []driver.NamedValue, reads bool) (Result, error) {
	for i, a := range args {
		if t, ok := a.Value.(time.Time); ok {
			args[i].Value = t.Round(0).UTC() // without the monotonic clock
		}
	}
	s := statement{query: query, args: args, reads: reads, level: c.db.level}
	if c.content != nil {
		_, r, err := c.db.engine.execute(c.content, s)
		return r, err
	}
	name := s.name()
	if t := c.tx; t != nil {
		if t.broken {
			return Result{}, driver.ErrBadConn
		}
		if s.tx, name, s.level = t.id, t.callName(name), t.level; c.db.Caller(ctx) == "" || ctx.Done() == nil {
			ctx = t.ctx // the statement has no context of its own
		}
	}
	r, err := service.CallExact(ctx, c.db.Fake, name, func(d *Data) (Result, error) { return d.execute(c.db.engine, s) }, s)
	if c.tx != nil && (errors.Is(err, context.DeadlineExceeded) || ctx.Err() != nil) {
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
	if err != nil {
		return nil, err
	}
	return &rows{r}, nil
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

type rows struct{ r Result }

func (r *rows) Columns() []string { return r.r.Columns }
func (r *rows) Close() error      { return nil }
func (r *rows) Next(to []driver.Value) error {
	if len(r.r.Rows) == 0 {
		return io.EOF
	}
	for i, v := range r.r.Rows[0] {
		to[i] = v
	}
	r.r.Rows = r.r.Rows[1:]
	return nil
}
