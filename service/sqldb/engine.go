package sqldb

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"modernc.org/sqlite"
)

// Result is the result of a statement.
type Result struct {
	Columns        []string
	Rows           [][]any
	LastID, Number int64 // Number counts the inserted or changed rows
	Reads          bool
}

func (r Result) String() string {
	if !r.Reads {
		return fmt.Sprintf("%d changed", r.Number)
	}
	rows := make([]string, len(r.Rows))
	for i, row := range r.Rows {
		rows[i] = strings.ReplaceAll(strings.Trim(fmt.Sprint(row), "[]"), "<nil>", "NULL")
	}
	if len(rows) == 0 {
		return "no rows"
	}
	return strings.Join(rows, "; ")
}

// engine is an SQLite database in memory. It executes one statement at a time, each on the given
// content.
type engine struct {
	mu     sync.Mutex
	conn   connection
	schema any               // its initial version
	dumps  map[string]string // for each table, a query that returns its rows as literals
}

type connection interface {
	driver.ExecerContext
	driver.QueryerContext
}

// The clock of the database always shows the time at which the clocks of all processes start.
var (
	currentTime = regexp.MustCompile(`(?i)\bCURRENT_TIMESTAMP\b|\bnow\(\)|'now'`)
	randomCall  = regexp.MustCompile(`(?i)\brandom(blob)?\s*\(`)
)

func translate(query string) string {
	return currentTime.ReplaceAllString(query, "'2000-01-01 00:00:00'")
}

func newEngine(script string) (*engine, Tables, error) {
	conn, err := (&sqlite.Driver{}).Open(":memory:")
	if err != nil {
		return nil, nil, err
	}
	e := &engine{conn: conn.(connection), dumps: map[string]string{}}
	if _, err := e.conn.ExecContext(context.Background(), translate(script), nil); err != nil {
		return nil, nil, err
	}
	schema, err := e.query("SELECT type, name FROM sqlite_schema")
	if err != nil {
		return nil, nil, err
	}
	for _, part := range schema.Rows {
		switch kind, name := part[0], fmt.Sprint(part[1]); kind {
		case "trigger":
			return nil, nil, fmt.Errorf("triggers are not supported: remove %s", name)
		case "table":
			columns, err := e.query("SELECT group_concat('quote(' || quote(name) || ')', ' || '','' || ') FROM pragma_table_info(" + quote(name) + ")")
			if err != nil {
				return nil, nil, err
			}
			e.dumps[name] = fmt.Sprintf("SELECT %s FROM %s", strings.ReplaceAll(fmt.Sprint(columns.Rows[0][0]), "'", `"`), quote(name))
		}
	}
	e.schema = e.version()
	return e, e.dump(), nil
}

func quote(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }

// execute executes a statement on a content, and returns the new content.
func (e *engine) execute(content Tables, s statement) (after Tables, r Result, err error) {
	if randomCall.MatchString(s.query) {
		return content, r, errors.New("sqldb: random() differs in each replay: create random numbers in the service, with crypto/rand")
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.load(content)
	query := forUpdate.ReplaceAllString(translate(s.query), "")
	if s.reads {
		r, err = e.query(query, s.args...)
	} else {
		var result driver.Result
		if result, err = e.conn.ExecContext(context.Background(), query, s.args); err == nil {
			r.LastID, _ = result.LastInsertId()
			r.Number, _ = result.RowsAffected()
		}
	}
	if e.version() != e.schema {
		panic("sqldb: a statement changes the schema: do this in the script passed to New: " + s.query)
	}
	return e.dump(), r, err
}

func (e *engine) load(content Tables) {
	var b strings.Builder
	b.WriteString("BEGIN;")
	for _, table := range slices.Sorted(maps.Keys(e.dumps)) {
		b.WriteString("DELETE FROM " + quote(table) + ";")
		if rows := content[table]; len(rows) > 0 {
			b.WriteString("INSERT INTO " + quote(table) + " VALUES (" + strings.Join(rows, "),(") + ");")
		}
	}
	b.WriteString("COMMIT")
	if _, err := e.conn.ExecContext(context.Background(), b.String(), nil); err != nil {
		panic("sqldb: " + err.Error())
	}
}

func (e *engine) dump() Tables {
	tables := Tables{}
	for name, query := range e.dumps {
		r := e.must(query)
		for _, row := range r.Rows {
			tables[name] = append(tables[name], fmt.Sprint(row[0]))
		}
		slices.Sort(tables[name])
	}
	return tables
}

// version returns a value that changes with the schema.
func (e *engine) version() any { return e.must("PRAGMA schema_version").Rows[0][0] }

func (e *engine) must(query string) Result {
	r, err := e.query(query)
	if err != nil {
		panic("sqldb: " + err.Error())
	}
	return r
}

func (e *engine) query(query string, args ...driver.NamedValue) (r Result, err error) {
	r.Reads = true
	rows, err := e.conn.QueryContext(context.Background(), query, args)
	if err != nil {
		return r, err
	}
	defer rows.Close()
	r.Columns = rows.Columns()
	for {
		row := make([]driver.Value, len(r.Columns))
		if err := rows.Next(row); err == io.EOF {
			return r, nil
		} else if err != nil {
			return r, err
		}
		values := make([]any, len(row))
		for i, v := range row {
			values[i] = v
			if t, ok := v.(time.Time); ok {
				values[i] = t.UTC()
			}
		}
		r.Rows = append(r.Rows, values)
	}
}
