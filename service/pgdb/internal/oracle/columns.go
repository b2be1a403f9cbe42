package oracle

import (
	"slices"
	"strings"

	"github.com/caulk-go/caulk/service/pgdb/internal/cluster"
	"github.com/caulk-go/caulk/service/pgdb/internal/sqltext"
)

// A column counts as read, and so gets its real values, in these cases:
//
//   - It is a part of a key, constraint, index, view or generated column. So id bigserial PRIMARY KEY always gets real values.
//   - A statement, a function or an error can show its value, by name or as a part of the whole row, as SELECT * does.
//   - Its table has a policy, a rule, a parent or child table, or a trigger that does more than set the time.
//   - Its table has no primary key, and another time or serial column, which comes after it in the table's definition, is read.
//   - The database has code for which caulk cannot tell which columns it reads, such as dynamic SQL with EXECUTE, a DO block, and most
//     extensions.
//   - It is a serial column, and a statement calls nextval or a similar function.

// column is a time or a serial number that only a text which names its table can read. See unread.go.
type column struct {
	table        *plainTable
	name         string
	sequence     int    // an index of schema.sequences
	sequenceName string // empty for a time
}

func (c column) isSerial() bool { return c.sequenceName != "" }

// plainTable is a table with such columns.
type plainTable struct {
	oid     string
	name    string // no other relation has it
	columns []string
	hasKey  bool
}

const (
	// stampTriggers lists the triggers that do nothing but set a column to the time.
	stampTriggers = `
SELECT g.oid, lower(m[1]) AS stamped, m[2] AS stamp FROM pg_trigger g JOIN pg_proc p ON p.oid = tgfoid JOIN pg_language l ON l.oid = prolang, regexp_match(prosrc,
	'^\s*begin\s+new\.([a-z0-9_]+)\s*:?=\s*(now|"current_timestamp"|clock_timestamp)\(\)\s*;\s*return\s+new\s*;\s*end\s*;?\s*$', 'i') m
WHERE m IS NOT NULL AND lanname = 'plpgsql' AND tgqual IS NULL AND proconfig IS NULL`

	// columnsQuery lists table, its columns, whether it has a primary key, column, OID and name of the sequence, and OID of the table.
	//
	// A constraint, an index, a view or a generated column that names a column depends on it. One that refers to the whole row
	// has the attribute number 0 instead. A sequence must be too long to run out.
	columnsQuery = `
WITH tables AS (
	SELECT oid, relname FROM pg_class c WHERE oid >= 16384 AND relkind = 'r' AND relpersistence <> 't' AND NOT relhasrules
	AND NOT EXISTS (SELECT FROM pg_class WHERE relname = c.relname AND oid <> c.oid)
	AND NOT EXISTS (SELECT FROM pg_inherits WHERE c.oid IN (inhrelid, inhparent))
	AND NOT EXISTS (SELECT FROM pg_policy WHERE polrelid = c.oid)
	AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND NOT tgisinternal AND oid NOT IN (SELECT oid FROM (` + stampTriggers + `) s))
	AND NOT EXISTS (SELECT FROM pg_constraint WHERE conrelid = c.oid AND conbin::text ~ ':varattno 0 ')
	AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND concat(indexprs, indpred) ~ ':varattno 0 ')),
columns AS (
	SELECT t.oid, relname, attnum, attname, seqrelid, EXISTS (SELECT FROM pg_constraint WHERE conrelid = t.oid AND contype = 'p') AS has_key,
		attgenerated = '' AND (atttypid = ANY('{timestamptz,timestamp,date}'::regtype[]) OR seqrelid IS NOT NULL)
		AND NOT EXISTS (SELECT FROM pg_depend WHERE refclassid = 'pg_class'::regclass
			AND (refobjid = t.oid AND refobjsubid = attnum OR refobjid = seqrelid)
			AND NOT (classid = 'pg_attrdef'::regclass AND objid = coalesce(d.oid, 0))
			AND NOT (classid = 'pg_class'::regclass AND objid = coalesce(seqrelid, 0))
			AND NOT (classid = 'pg_constraint'::regclass AND objid IN (SELECT oid FROM pg_constraint WHERE contype = 'n'))) AS is_free
	FROM tables t JOIN pg_attribute ON attrelid = t.oid AND attnum > 0 AND NOT attisdropped
	LEFT JOIN pg_attrdef d ON adrelid = t.oid AND adnum = attnum
	LEFT JOIN pg_sequence ON seqrelid = pg_get_serial_sequence(t.oid::regclass::text, attname)::regclass
		AND (attidentity <> '' OR pg_get_expr(adbin, adrelid) = format('nextval(%L::regclass)', seqrelid::regclass))
		AND atttypid = ANY('{int4,int8}'::regtype[]) AND seqincrement = 1 AND seqmin > 0 AND seqmax >= 2e9)
SELECT relname, (SELECT string_agg(attname, E'\n' ORDER BY attnum) FROM columns WHERE oid = c.oid), has_key, attname,
	coalesce(seqrelid, 0), coalesce((SELECT relname FROM pg_class WHERE oid = seqrelid), ''), oid
FROM columns c WHERE is_free AND (has_key OR NOT EXISTS (SELECT FROM columns WHERE oid = c.oid AND attnum > c.attnum AND NOT is_free))
ORDER BY oid, attnum`

	// opaqueQuery lists the functions that can read a table which no text names.
	opaqueQuery = `
SELECT proname FROM pg_proc p JOIN pg_language l ON l.oid = prolang
WHERE proname ~ '_to_xml|^ts_(stat|rewrite)$|^pg_read_' OR p.oid >= 16384 AND lanname NOT IN ('sql', 'plpgsql') AND NOT EXISTS (
	SELECT FROM pg_depend JOIN pg_extension e ON e.oid = refobjid WHERE classid = 'pg_proc'::regclass AND objid = p.oid AND deptype = 'e'
	AND extname ~ '^(` + plainExtensions + `)$')`

	// implicitQuery returns calls of the functions that can run although neither a statement nor a definition names them:
	// those of operators, casts, aggregates, domains and indexes.
	implicitQuery = `
SELECT coalesce(string_agg(DISTINCT quote_ident(proname) || '()', ', '), '') FROM pg_proc p
JOIN pg_depend ON refclassid = 'pg_proc'::regclass AND refobjid = p.oid
WHERE p.oid >= 16384 AND classid <> ALL('{pg_trigger,pg_attrdef,pg_rewrite,pg_policy}'::regclass[])
AND NOT (classid = 'pg_proc'::regclass AND objid NOT IN (SELECT aggfnoid::oid FROM pg_aggregate))
AND NOT (classid = 'pg_constraint'::regclass AND objid IN (SELECT oid FROM pg_constraint WHERE conrelid <> 0 AND contype = 'c'))`
)

// readColumns finds the columns that can be unread. It needs the definitions and the sequences.
func (s *schema) readColumns(conn *cluster.Conn) error {
	for _, query := range []string{columnsQuery, opaqueQuery, implicitQuery} {
		conn.Queue(query)
	}
	results, err := conn.Results()
	if err != nil {
		return err
	}
	s.opaque = slices.Concat(results[1]...)
	var t *plainTable
	for _, row := range results[0] {
		if t == nil || t.name != row[0] {
			t = &plainTable{row[6], row[0], strings.Split(row[1], "\n"), row[2] == "t"}
		}
		index := slices.IndexFunc(s.sequences, func(q sequence) bool { return q.oid == row[4] })
		s.columns = append(s.columns, column{t, row[3], index, row[5]})
	}

	implicit := walk{&s.analyzer, &Analysis{}, map[visit]bool{}}
	implicit.visit(sqltext.Scan(results[2][0][0]), reading, "")
	const nearTheEnd = 1e9
	isLate := slices.ContainsFunc(s.columns, func(c column) bool { return c.isSerial() && s.sequences[c.sequence].start > nearTheEnd })
	if len(implicit.reads) > 0 || implicit.ReadsClock() || isLate {
		s.columns = nil
	}
	return nil
}

// selectColumns returns the indexes of the columns that meet a condition.
func selectColumns(columns []column, condition func(column) bool) (indexes []int) {
	for i, c := range columns {
		if condition(c) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// columnIndex returns the index of a column, or -1.
func (z *analyzer) columnIndex(table, name string) int {
	return slices.IndexFunc(z.columns, func(c column) bool { return c.table.name == table && c.name == name })
}
