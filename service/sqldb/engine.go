package sqldb

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/caulk-go/caulk/internal/textfile"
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
	script       *translation      // of New
	schema       any               // its initial version
	dumps        map[string]string // for each table, a query that returns its rows as literals
	translations sync.Map          // from a query to its *translation
	counters     sync.Map          // from the t.Context of Open to the *counter of its pools

	mu        sync.Mutex
	conn      connection
	loaded    Tables    // the content of conn between two statements
	now       time.Time // of the current statement; zero if it has no clock
	readClock bool      // the current statement has read now
}

type connection interface {
	driver.ExecerContext
	driver.QueryerContext
}

// epoch is the time at which every search starts.
var epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

var (
	errRandom     = errors.New("sqldb: random() differs in each replay: create random numbers in the service, with crypto/rand")
	errBoundNow   = errors.New(`sqldb: with the argument "now", a date function reads the real clock: write 'now' in the SQL`)
	errForeignKey = errors.New("FOREIGN KEY constraint failed")
	errReadOnly   = errors.New("cannot execute SELECT FOR UPDATE in a read-only transaction")
)

func newEngine(script string) (*engine, Tables, error) {
	script, err := textfile.Decode(script, textfile.Script)
	if err != nil {
		return nil, nil, err
	}
	if before, after, _ := strings.Cut(script, "\x00"); strings.Trim(after, "\x00 \t\r\n") != "" {
		return nil, nil, fmt.Errorf("line %d has a zero byte, at which SQLite stops reading: remove it", 1+strings.Count(before, "\n"))
	}
	e := &engine{dumps: map[string]string{}, now: epoch}
	conn, err := newDriver(func() time.Time {
		e.readClock = true
		return e.now
	}).Open(":memory:")
	if err != nil {
		return nil, nil, err
	}
	e.conn = conn.(connection)
	e.script = translate(endCommentsAtCR(script))
	if err := e.exec(e.script.sql); err != nil {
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

func (e *engine) translate(query string) *translation {
	t, known := e.translations.Load(query)
	if !known {
		t = translate(query)
		e.translations.Store(query, t)
	}
	return t.(*translation)
}

// canReadClock reports whether a query can read the clock: itself, or through the schema.
func (e *engine) canReadClock(query string) bool {
	t := e.translate(query)
	return t.readsClock || e.script.readsClock && (t.has("insert", "replace", "update", "delete") || e.script.has("view"))
}

// outcome is what a statement does.
type outcome struct {
	Result
	after Tables
	wrote bool // it has written rows, even if their values are the same
}

// execute executes a statement on a content at a time, which is zero for a property.
func (e *engine) execute(content Tables, s statement, now time.Time) (o outcome, err error) {
	o.after = content
	t := e.translate(s.query)
	switch {
	case t.isRandom:
		return o, errRandom
	case t.bindsDate && slices.ContainsFunc(s.args, isNow):
		return o, errBoundNow
	case t.locks && s.readOnly:
		return o, errReadOnly
	case slices.Contains([]string{"begin", "commit", "end", "rollback", "savepoint", "release"}, t.word(0)):
		panic("sqldb: use BeginTx and the methods of sql.Tx for transactions, without savepoints: " + s.query)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.load(content)
	e.now = now
	e.readClock = false
	if s.readOnly {
		e.must("PRAGMA query_only = ON")
		defer e.must("PRAGMA query_only = OFF")
	}
	if t.word(0) != "pragma" { // some have no effect in a transaction
		e.must("BEGIN")
		defer e.exec("ROLLBACK") // fails only if the statement has rolled back
	}
	changes := e.value("SELECT total_changes()")
	o.Result, err = e.run(t, s)
	switch {
	case e.version() != e.schema:
		panic("sqldb: a statement changes the schema: do this in the script passed to New: " + s.query)
	case e.readClock && now.IsZero():
		panic("sqldb: a property has no clock: compare stored times with each other, or with a constant: " + s.query)
	case e.value("SELECT total_changes()") == changes:
		o.Number = 0 // SQLite keeps that of an earlier statement
	default:
		o.after = e.dump()
		o.wrote = err == nil || !o.after.equal(content)
	}
	return o, err
}

func (e *engine) run(t *translation, s statement) (r Result, err error) {
	if s.reads {
		return e.query(t.sql, s.args...)
	}
	result, err := e.conn.ExecContext(context.Background(), t.sql, s.args)
	if err != nil {
		return r, err
	}
	r.LastID, _ = result.LastInsertId()
	r.Number, _ = result.RowsAffected()
	return r, nil
}

// checkDeferred checks the constraints that wait for a commit.
func (e *engine) checkDeferred(content Tables) error {
	if !e.script.has("deferred") {
		return nil
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.load(content)
	if e.value("PRAGMA foreign_keys") == int64(1) && len(e.must("PRAGMA foreign_key_check").Rows) > 0 {
		return errForeignKey
	}
	return nil
}

// load replaces all rows. Foreign keys must neither refuse nor cascade meanwhile.
func (e *engine) load(content Tables) {
	const sequence = "sqlite_sequence"
	var b strings.Builder
	if e.loaded == nil || !e.loaded.equal(content) {
		tables := slices.Sorted(maps.Keys(e.dumps))
		if e.dumps[sequence] != "" { // inserts into the others change it
			tables = append(tables, sequence)
		}
		b.WriteString("PRAGMA foreign_keys = OFF; BEGIN;")
		for _, table := range tables {
			b.WriteString("DELETE FROM " + quote(table) + ";")
			if rows := content[table]; len(rows) > 0 {
				b.WriteString("INSERT INTO " + quote(table) + " VALUES (" + strings.Join(rows, "),(") + ");")
			}
		}
		fmt.Fprintf(&b, "COMMIT; PRAGMA foreign_keys = %d;", e.value("PRAGMA foreign_keys"))
		e.loaded = maps.Clone(content)
	}
	// The ID of the last insert must not depend on what the search has tried before.
	b.WriteString("CREATE TEMP TABLE IF NOT EXISTS caulk_reset (id INTEGER PRIMARY KEY); REPLACE INTO caulk_reset VALUES (0)")
	if err := e.exec(b.String()); err != nil {
		panic("sqldb: " + err.Error())
	}
}

func (e *engine) exec(script string) error {
	_, err := e.conn.ExecContext(context.Background(), script, nil)
	return err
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
func (e *engine) version() any { return e.value("PRAGMA schema_version") }

func (e *engine) value(query string) any { return e.must(query).Rows[0][0] }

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
