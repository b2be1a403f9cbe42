package oracle

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/service/pgdb/internal/cluster"
	"github.com/jackc/pgx/v5/pgconn"
)

// dump is all that remains when every transaction has ended. It is never modified.
type dump struct {
	tables    []*content
	sequences []string // the state of each; see sequences.go
	nextXID   int64    // as the service sees it; 0 unless it can see it

	rowsKey, key digest
}

// content is the rows of a table.
type content struct {
	rows    cluster.Rows
	literal string // an array of the rows, in text format
	key     digest
}

var quoter = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

func quote(s string) string { return `"` + quoter.Replace(s) + `"` }

// intern returns the same content for equal rows.
func (m *machine) intern(rows cluster.Rows) *content {
	records := make([]string, len(rows))
	for i, row := range rows {
		fields := make([]string, len(row))
		for j, value := range row {
			if value != cluster.Null {
				fields[j] = quote(value)
			}
		}
		records[i] = quote("(" + strings.Join(fields, ",") + ")")
	}
	literal := "{" + strings.Join(records, ",") + "}"
	if m.contents[literal] == nil {
		m.contents[literal] = &content{rows, literal, digestOf(literal)}
	}
	return m.contents[literal]
}

func newDump(tables []*content, sequences []string, nextXID int64) *dump {
	d := &dump{tables: tables, sequences: sequences, nextXID: nextXID}
	var keys []any
	for _, c := range tables {
		keys = append(keys, c.key)
	}
	d.rowsKey = digestOf(keys...)
	d.key = digestOf(d.rowsKey, sequences, int(nextXID))
	return d
}

// readTables returns the committed rows of all tables, after some can have changed. Those that nobody has written since the last
// restore are not read.
func (m *machine) readTables(before []*content, changed []int) ([]*content, error) {
	var dirty []int
	for i, c := range before {
		if c == nil || m.stored[i] == nil && slices.Contains(changed, i) {
			dirty = append(dirty, i)
			m.admin.Queue(m.tables[i].dump)
		}
	}
	results, err := m.admin.Results()
	if err != nil {
		return nil, err
	}
	tables := slices.Clone(before)
	for k, i := range dirty {
		tables[i] = m.intern(results[k])
	}
	return tables, nil
}

// restore ends all sessions, and makes the database equal to a dump. It leaves no dead rows, so the place of each
// later row, and with it the order of a scan, depends only on what follows.
func (m *machine) restore(d *dump) error {
	m.endSessions()
	var changed []int
	var names []string
	for i, t := range m.tables {
		if m.stored[i] != d.tables[i] {
			m.stored[i] = nil
			changed = append(changed, i)
			names = append(names, t.name)
			m.admin.Queue("DELETE FROM ONLY " + t.name)
		}
	}
	if len(changed) > 0 {
		if _, err := m.admin.Results(); err != nil {
			return err
		}
		if _, err := m.admin.Exec("VACUUM (INDEX_CLEANUP ON, PROCESS_TOAST OFF) " + strings.Join(names, ",")); err != nil {
			return err
		}
	}
	filled := slices.DeleteFunc(changed, func(i int) bool { return len(d.tables[i].rows) == 0 })
	for _, i := range filled {
		if t := m.tables[i]; m.unchecked[i] {
			m.admin.Queue("SELECT caulk.insert_unchecked($1, $2, $3)", t.oid, t.insert, d.tables[i].literal)
		} else {
			m.admin.Queue(t.insert, d.tables[i].literal)
		}
	}
	m.queueCounters(d)
	results, err := m.admin.Results()
	if _, hasFailed := errors.AsType[*pgconn.PgError](err); hasFailed && len(results) < len(filled) {
		return m.restoreUnchecked(d, filled[len(results)], err)
	}
	if err != nil {
		return err
	}
	copy(m.stored, d.tables)
	return nil
}

// restoreUnchecked starts again after the rows of a table were rejected. A constraint need not hold for them now: it can be NOT
// VALID, or depend on the time, on settings or on other tables. Turning it off is slow, so only such tables pay for that.
func (m *machine) restoreUnchecked(d *dump, table int, cause error) error {
	if m.unchecked[table] {
		return fmt.Errorf("the rows of %s cannot be stored a second time, so an index or a generated column must depend on more than its row: %w",
			m.tables[table].name, cause)
	}
	m.unchecked[table] = true
	m.lastValues = nil
	return m.restore(d)
}

// queueCounters restores the sequences and the transaction IDs.
func (m *machine) queueCounters(d *dump) {
	for i, value := range d.sequences {
		if m.lastValues == nil || m.lastValues[i] != value {
			m.queueSetval(m.sequences[i], value)
		}
	}
	m.lastValues = d.sequences
	if d.nextXID != 0 {
		m.admin.Queue("SELECT setval('caulk.xid_shift', real_txid_current() + 1 - $1)", itoa(d.nextXID))
	}
}
