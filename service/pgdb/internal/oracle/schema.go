package oracle

import (
	"errors"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/service/pgdb/internal/cluster"
)

// schema is what a script has created. It never changes.
type schema struct {
	tables    []table
	byOID     map[string][]int  // for a table, the indexes of those that a statement on it can write: itself, and its descendants
	tableOf   map[string]string // of an index, by OID
	sequences []sequence
	version   string   // of the server
	usesXIDs  bool     // it stores or reads transaction IDs
	logins    []string // the roles that can connect

	knowsLetters bool // beyond ASCII
	assumptions  []string
	analyzer
}

// table is a table that contains rows.
type table struct {
	oid, name    string
	columns      []string
	dump, insert string // statements
}

type sequence struct {
	oid   string
	start int64 // its last value after the script
}

const (
	unsupportedQuery = `
SELECT format('the sequence %s has a CACHE, whose values depend on the connection', seqrelid::regclass) FROM pg_sequence WHERE seqcache > 1
UNION ALL SELECT format('the trigger %s fires in replicas', tgname) FROM pg_trigger WHERE tgenabled IN ('A', 'R')
UNION ALL SELECT format('the rule %s fires in replicas', rulename) FROM pg_rewrite WHERE ev_enabled IN ('A', 'R')
UNION ALL SELECT format('%s is a foreign table', oid::regclass) FROM pg_class WHERE relkind = 'f'
UNION ALL SELECT format('the default %s uses the real clock', s) FROM pg_db_role_setting, unnest(setconfig) s WHERE s ~ '^(?!` + lockStandIn + `)\w+_timeout=[^0]'
	AND setrole IN (0, 10) AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))`

	// instrument makes the database report writes and changes of the schema.
	instrument = `
DO $$
DECLARE c record;
BEGIN
	FOR c IN SELECT oid::regclass AS name, relkind FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'p', 'S') AND relpersistence <> 't' LOOP
		EXECUTE format(CASE c.relkind WHEN 'S' THEN 'ALTER SEQUENCE %s SET UNLOGGED'
			ELSE 'CREATE TRIGGER caulk BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE ON %s EXECUTE FUNCTION caulk.report_write()' END, c.name);
	END LOOP;
END $$;
CREATE EVENT TRIGGER caulk_start ON ddl_command_start EXECUTE FUNCTION caulk.report_ddl();
CREATE EVENT TRIGGER caulk_ddl ON ddl_command_end EXECUTE FUNCTION caulk.report_ddl();
CREATE EVENT TRIGGER caulk_drop ON sql_drop EXECUTE FUNCTION caulk.report_ddl()`

	// A dump is sorted by the primary key, or else by the text of the rows.
	tablesQuery = `
SELECT c.oid, c.oid::regclass, string_agg(attname, E'\n' ORDER BY attnum),
	format('SELECT * FROM ONLY %s "caulk row" ORDER BY %s', c.oid::regclass, coalesce(
		(SELECT string_agg(quote_ident(attname), ',' ORDER BY array_position(conkey, attnum)) FROM pg_constraint
			JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY(conkey) WHERE conrelid = c.oid AND contype = 'p'),
		'"caulk row"::text')),
	format('INSERT INTO %s (%s) OVERRIDING SYSTEM VALUE SELECT %2$s FROM unnest($1::%s[])', c.oid::regclass,
		string_agg(quote_ident(attname), ',' ORDER BY attnum) FILTER (WHERE attgenerated = ''), c.reltype::regtype)
FROM pg_class c JOIN pg_attribute ON attrelid = c.oid AND attnum > 0 AND NOT attisdropped
WHERE relkind = 'r' AND c.oid >= 16384 AND relpersistence <> 't' GROUP BY c.oid, c.reltype ORDER BY c.oid`

	descendantsQuery = `
WITH RECURSIVE family(root, member) AS (
	SELECT oid, oid FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'p')
	UNION SELECT root, inhrelid FROM family JOIN pg_inherits ON inhparent = member)
SELECT * FROM family ORDER BY 1, 2`

	indexesQuery = `SELECT indexrelid, indrelid FROM pg_index WHERE indrelid >= 16384`

	sequencesQuery = `
SELECT oid, oid::regclass FROM pg_class WHERE relkind = 'S' AND relpersistence <> 't'
AND (relnamespace <> 'caulk'::regnamespace OR relname = 'draws') ORDER BY 1`

	factsQuery = `
SELECT split_part(current_setting('server_version'), ' ', 1),
	EXISTS (SELECT FROM pg_attribute WHERE attrelid >= 16384 AND atttypid = ANY('{xid8,pg_snapshot,txid_snapshot}'::regtype[])),
	lower('É') = 'é',
	EXISTS (SELECT FROM pg_depend JOIN pg_proc p ON refclassid = 'pg_proc'::regclass AND p.oid = refobjid JOIN pg_language l ON l.oid = prolang
		WHERE p.oid >= 16384 AND lanname NOT IN ('c', 'internal') AND (classid IN ('pg_operator'::regclass, 'pg_cast'::regclass)
			OR classid = 'pg_constraint'::regclass AND objid IN (SELECT oid FROM pg_constraint WHERE contypid <> 0)))`

	loginsQuery    = `SELECT rolname FROM pg_roles WHERE rolcanlogin`
	volatilesQuery = `SELECT DISTINCT proname FROM pg_proc WHERE provolatile = 'v'`
	nativesQuery   = `SELECT DISTINCT proname FROM pg_proc WHERE oid < 16384 OR probin IS NOT NULL`
	enumsQuery     = `SELECT typname FROM pg_type WHERE typtype = 'e'`

	// Code in another language than SQL and PL/pgSQL shows nothing of what it does, and does not call the functions of shadows.sql.
	// Only its volatility tells: if it is stable, it has no effect, but can read the time of the transaction.
	foreignCode      = ` FROM pg_proc p JOIN pg_language l ON l.oid = prolang WHERE p.oid >= 16384 AND lanname NOT IN ('sql', 'plpgsql')`
	unknowablesQuery = `SELECT DISTINCT proname` + foreignCode + ` AND provolatile = 'v'`

	assumptionsQuery = `
SELECT 'the STABLE functions of ' || string_agg(DISTINCT coalesce(replace(probin, '$libdir/', ''), lanname), ', ') || ' not reading the clock'` + foreignCode + `
	AND provolatile = 's' AND coalesce(probin, '') !~ '/(` + plainExtensions + `)$' HAVING count(*) > 0
UNION ALL SELECT 'no other database of this program creating or altering its roles' FROM pg_roles WHERE oid >= 16384 HAVING count(*) > 0`

	// plainExtensions read neither tables nor the clock, except in volatile functions.
	plainExtensions = `btree_gin|btree_gist|citext|hstore|ltree|pg_trgm|pgcrypto|unaccent|uuid-ossp`
)

// readSchema reads the catalog, and instruments the database.
func readSchema(conn *cluster.Conn) (*schema, error) {
	for _, query := range []string{unsupportedQuery, tablesQuery, descendantsQuery, sequencesQuery, factsQuery, definitionsQuery, indexesQuery,
		loginsQuery, nativesQuery, enumsQuery, volatilesQuery, unknowablesQuery, assumptionsQuery} {
		conn.Queue(query)
	}
	results, err := conn.Results()
	if err != nil {
		return nil, err
	}
	unsupported, tables, descendants, sequences := results[0], results[1], results[2], results[3]
	facts, definitions, indexRows := results[4][0], results[5], results[6]
	if len(unsupported) > 0 {
		return nil, errors.New(unsupported[0][0] + ", which is not supported")
	}
	s := &schema{byOID: map[string][]int{}, tableOf: map[string]string{}, version: facts[0], knowsLetters: facts[2] == "t"}
	s.logins = slices.Concat(results[7]...)
	s.natives = slices.Concat(results[8]...)
	s.enums = slices.Concat(results[9]...)
	s.volatiles = slices.Concat(results[10]...)
	s.unknowables = slices.Concat(results[11]...)
	s.assumptions = slices.Concat(results[12]...)
	s.hidesCalls = facts[3] == "t"
	s.define(definitions)
	s.usesXIDs = facts[1] == "t" || s.anyDefinitionHas(readsXIDs)
	indexes := map[string]int{}
	for i, row := range tables {
		indexes[row[0]] = i
		s.tables = append(s.tables, table{row[0], row[1], strings.Split(row[2], "\n"), row[3], row[4]})
	}
	for _, row := range indexRows {
		s.tableOf[row[0]] = row[1]
	}
	for _, row := range descendants {
		if i, hasRows := indexes[row[1]]; hasRows {
			s.byOID[row[0]] = append(s.byOID[row[0]], i)
		}
	}
	for _, row := range sequences {
		next, err := conn.Exec("SELECT last_value FROM " + row[1])
		if err != nil {
			return nil, err
		}
		s.sequences = append(s.sequences, sequence{row[0], atoi(next[0][0])})
	}
	if err := s.readColumns(conn); err != nil {
		return nil, err
	}
	_, err = conn.Exec(instrument)
	return s, err
}
