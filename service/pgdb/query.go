package pgdb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net"

	"github.com/caulk-go/caulk/model"
	"github.com/jackc/pgx/v5/stdlib"
)

// Row is the result of QueryRow.
type Row struct {
	engine *engine
	data   Data
	query  string
	args   []any
}

// QueryRow queries the committed data in a state of a search, for properties. The query must not read the clock.
func (db *DB) QueryRow(v model.View, query string, args ...any) Row {
	return Row{db.engine, db.In(v), query, args}
}

// Scan copies the columns of the first row, like sql.Row.Scan.
func (r Row) Scan(to ...any) error {
	pool, err := r.open()
	if err != nil {
		return err
	}
	defer pool.Close()
	return pool.QueryRowContext(context.Background(), r.query, r.args...).Scan(to...)
}

// Returns returns the function of a property: a query, as for QueryRow, has exactly one row with one value, which fmt prints as it
// prints want. Bytes count as text, and only nil matches NULL.
func (db *DB) Returns(query string, want any) func(model.View) error {
	return func(v model.View) error {
		values, err := db.QueryRow(v, query).column()
		switch {
		case err != nil:
			return err
		case len(values) != 1:
			return fmt.Errorf("%s returns %d rows, not one with %s", query, len(values), textOf(want))
		case textOf(values[0]) != textOf(want) || (values[0] == nil) != (want == nil):
			return fmt.Errorf("%s returns %s, not %s", query, textOf(values[0]), textOf(want))
		}
		return nil
	}
}

func textOf(value any) string {
	if bytes, ok := value.([]byte); ok {
		return string(bytes)
	}
	return fmt.Sprint(value)
}

// column returns the only value of each row of the query.
func (r Row) column() (values []any, err error) {
	pool, err := r.open()
	if err != nil {
		return nil, err
	}
	defer pool.Close()
	rows, err := pool.QueryContext(context.Background(), r.query, r.args...)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var value any
		if err := rows.Scan(&value); err != nil {
			return nil, err
		}
		values = append(values, value)
	}
	return values, rows.Err()
}

// open connects to the committed data.
func (r Row) open() (*sql.DB, error) {
	if r.engine.Analyze(r.query).ReadsClock() {
		return nil, errors.New("pgdb: the query of a property must not read the clock")
	}
	committed := Data{state: r.engine.Committed(r.engine.stateOf(&r.data)).ID}
	config := newConfig(func(context.Context, string, string) (net.Conn, error) {
		return r.engine.connect(readLink{r.engine, committed}), nil
	}).ConnConfig
	config.RuntimeParams["default_transaction_read_only"] = "on"
	return stdlib.OpenDB(*config), nil
}
