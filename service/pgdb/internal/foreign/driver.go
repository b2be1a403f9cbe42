package foreign

import (
	"context"
	"database/sql/driver"

	"github.com/jackc/pgx/v5/stdlib"
)

// These types are pgx's, except that each method which can return an error of the server wraps it.

type connector struct {
	driver.Connector
	errors *Errors
}

func (c connector) Connect(ctx context.Context) (driver.Conn, error) {
	ofPgx, err := c.Connector.Connect(ctx)
	if err != nil {
		return nil, c.errors.wrap(err)
	}
	return &conn{ofPgx.(*pgxConn), c.errors}, nil
}

// pgxConn has this name so that its field does not hide the method Conn.
type pgxConn = stdlib.Conn

type conn struct {
	*pgxConn
	errors *Errors
}

func (c *conn) PrepareContext(ctx context.Context, query string) (driver.Stmt, error) {
	ofPgx, err := c.pgxConn.PrepareContext(ctx, query)
	if err != nil {
		return nil, c.errors.wrap(err)
	}
	return &stmt{ofPgx.(*stdlib.Stmt), c.errors}, nil
}

func (c *conn) BeginTx(ctx context.Context, options driver.TxOptions) (driver.Tx, error) {
	ofPgx, err := c.pgxConn.BeginTx(ctx, options)
	if err != nil {
		return nil, c.errors.wrap(err)
	}
	return &tx{ofPgx, c.errors}, nil
}

func (c *conn) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	result, err := c.pgxConn.ExecContext(ctx, query, args)
	return result, c.errors.wrap(err)
}

func (c *conn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	return c.errors.wrapRows(c.pgxConn.QueryContext(ctx, query, args))
}

type stmt struct {
	*stdlib.Stmt
	errors *Errors
}

func (s *stmt) ExecContext(ctx context.Context, args []driver.NamedValue) (driver.Result, error) {
	result, err := s.Stmt.ExecContext(ctx, args)
	return result, s.errors.wrap(err)
}

func (s *stmt) QueryContext(ctx context.Context, args []driver.NamedValue) (driver.Rows, error) {
	return s.errors.wrapRows(s.Stmt.QueryContext(ctx, args))
}

type tx struct {
	driver.Tx
	errors *Errors
}

func (t *tx) Commit() error   { return t.errors.wrap(t.Tx.Commit()) }
func (t *tx) Rollback() error { return t.errors.wrap(t.Tx.Rollback()) }

type rows struct {
	*stdlib.Rows
	errors *Errors
}

func (e *Errors) wrapRows(ofPgx driver.Rows, err error) (driver.Rows, error) {
	if err != nil {
		return nil, e.wrap(err)
	}
	return &rows{ofPgx.(*stdlib.Rows), e}, nil
}

func (r *rows) Next(row []driver.Value) error { return r.errors.wrap(r.Rows.Next(row)) }
func (r *rows) Close() error                  { return r.errors.wrap(r.Rows.Close()) }

// NextRow is what package database/sql calls in place of Next, because pgx has a driver.RowsColumnScanner.
func (r *rows) NextRow() error { return r.errors.wrap(r.Rows.NextRow()) }
