package oracle

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/caulk-go/caulk/service/pgdb/internal/cluster"
	"github.com/caulk-go/caulk/service/pgdb/internal/sqltext"
)

// Verb is what a statement does to its transaction.
type Verb int

// The verbs.
const (
	Query      Verb = iota // runs in a transaction, of its own if there is none
	Utility                // reads and writes no rows, and needs no transaction or fails without one
	Savepoint              // SAVEPOINT, RELEASE and ROLLBACK TO
	Begin                  // also START TRANSACTION
	Commit                 // also END
	Rollback               // also ABORT
	Deallocate             // concerns only the client's prepared statements
	Listen
	Unlisten
)

// Analysis is what the text of a statement tells.
type Analysis struct {
	Verb     Verb
	Text     string // in one line
	Channel  string // of Listen and Unlisten; empty for all
	CopiesIn bool   // it is COPY FROM STDIN

	sql     string // for the server
	traits  traits
	refusal error
	doubts  []doubt

	canBeConstant bool // see Oracle.AskCatalog
	defines       bool // see Oracle.Repeat

	// These are indexes of the analyzer's columns.
	reads   []int
	stamps  []int // it can store the time in them
	serials []int // it can give them their next number
}

// ReadsClock reports whether the statement can read the clock.
func (a *Analysis) ReadsClock() bool { return a.has(readsClock) }

// ReadsLaterClock reports whether it can read another time than that of its transaction.
func (a *Analysis) ReadsLaterClock() bool { return a.has(readsLaterClock) }

// Writes reports whether the statement can change rows.
func (a *Analysis) Writes() bool { return a.has(writes) }

// ReturnsRows reports whether the statement looks like one with rows in its result.
func (a *Analysis) ReturnsRows() bool { return a.has(returnsRows) }

// IsAboutChannels reports whether the statement is LISTEN or UNLISTEN.
func (a *Analysis) IsAboutChannels() bool { return a.Verb == Listen || a.Verb == Unlisten }

// Peeks reports whether the statement can find a lock taken, or a transaction open, without waiting for it.
func (a *Analysis) Peeks() bool { return a.has(peeks | readsXIDs) }

// Notifies reports whether the statement can send a notification.
func (a *Analysis) Notifies() bool { return a.has(notifies) }

// LimitsStatements reports whether the statement can set statement_timeout.
func (a *Analysis) LimitsStatements() bool {
	return a.has(setsTimeout) && strings.Contains(a.sql, statementStandIn)
}

// Configures reports whether the statement can change a setting.
func (a *Analysis) Configures() bool { return a.has(configures) }

// IsPreset reports whether the statement is a SET or RESET that Event.Presets can stand for. For a connection without a session, it has
// the same result in every state, and the connection needs no session to keep its effect.
func (a *Analysis) IsPreset() bool { return a.Verb == Utility && a.has(sticks) && !a.has(definesValue) }

func (a *Analysis) has(t traits) bool { return a.traits&t != 0 }

// use is how far a statement uses the objects that it names. Each value includes those before it.
type use int

const (
	reading use = iota
	writing
	inserting // or anything else that evaluates defaults
)

// definition is code that can run when a statement names an object.
type definition struct {
	name   string
	needs  use
	tokens sqltext.Tokens
	target string // the column whose value it is; can be empty
}

// definitionsQuery lists name, use, code and target. A name as code leads to the definitions of that name.
const definitionsQuery = `
WITH tables AS (SELECT oid, relname::text FROM pg_class WHERE oid >= 16384)
SELECT *, '' FROM (SELECT proname::text, 0, concat_ws(' ', prosrc, pg_get_function_sqlbody(oid), pg_get_function_arguments(oid),
	(SELECT string_agg('set local ' || c, '; ') FROM unnest(proconfig) c WHERE c ~ '^\w+_timeout='))
	FROM pg_proc WHERE oid >= 16384 AND probin IS NULL AND pronamespace NOT IN ('caulk'::regnamespace, 'pg_catalog'::regnamespace)
UNION ALL SELECT relname, 0, pg_get_ruledef(r.oid) FROM pg_rewrite r JOIN tables t ON t.oid = ev_class
UNION ALL SELECT relname, 0, concat_ws(' ', pg_get_expr(polqual, polrelid), pg_get_expr(polwithcheck, polrelid)) FROM pg_policy JOIN tables t ON t.oid = polrelid
UNION ALL SELECT t.relname, 0, quote_ident(child.relname) FROM pg_inherits JOIN tables t ON t.oid = inhparent JOIN tables child ON child.oid = inhrelid
UNION ALL SELECT relname, 1, pg_get_constraintdef(c.oid) FROM pg_constraint c JOIN tables t ON t.oid = conrelid WHERE contype = 'c'
UNION ALL SELECT t.relname, 1, quote_ident(child.relname) FROM pg_constraint JOIN tables t ON t.oid = confrelid JOIN tables child ON child.oid = conrelid
	WHERE confupdtype NOT IN ('a', 'r') OR confdeltype NOT IN ('a', 'r')
UNION ALL SELECT word, 0, tgfoid::regproc::text FROM pg_trigger, unnest('{commit,constraints}'::text[]) word WHERE tgdeferrable AND NOT tgisinternal
UNION ALL SELECT relname, 1, pg_get_constraintdef(c.oid) FROM pg_attribute JOIN tables t ON t.oid = attrelid JOIN pg_constraint c ON contypid = atttypid
UNION ALL SELECT relname, 2, typdefault FROM pg_attribute JOIN tables t ON t.oid = attrelid JOIN pg_type y ON y.oid = atttypid WHERE typdefault IS NOT NULL) code
UNION ALL SELECT relname, 1, CASE WHEN stamped IS NOT NULL THEN stamp || '()'
	ELSE tgfoid::regproc::text || '() ' || coalesce(substring(pg_get_triggerdef(g.oid) FROM ' WHEN .*'), '') END, coalesce(stamped, '')
	FROM pg_trigger g JOIN tables t ON t.oid = tgrelid LEFT JOIN (` + stampTriggers + `) s ON s.oid = g.oid WHERE NOT tgisinternal
UNION ALL SELECT relname, CASE attgenerated WHEN '' THEN 2 ELSE 1 END, coalesce(pg_get_expr(adbin, adrelid), ''), attname FROM pg_attribute JOIN tables t ON t.oid = attrelid
	LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum WHERE atthasdef OR attidentity <> ''`

// analyzer analyzes statements for a schema. It is safe for concurrent use after define.
type analyzer struct {
	definitions []definition
	columns     []column // those that can be unread, table by table
	opaque      []string // functions that can read any of them
	natives     []string // the functions of the server and its extensions
	volatiles   []string // those of them whose results can change at any time
	unknowables []string // the volatile functions of the script and its extensions that are not written in SQL or PL/pgSQL
	enums       []string
	hidesCalls  bool     // an operator, a cast or a domain calls a function of the script, which no text names then
	known       sync.Map // SQL → *Analysis
}

func (z *analyzer) define(rows cluster.Rows) {
	for _, row := range rows {
		z.definitions = append(z.definitions, definition{row[0], use(row[1][0] - '0'), sqltext.Scan(row[2]), row[3]})
	}
}

func (z *analyzer) anyDefinitionHas(t traits) bool {
	return slices.ContainsFunc(z.definitions, func(d definition) bool {
		w := walk{analyzer: &analyzer{}, Analysis: &Analysis{}}
		w.visit(d.tokens, reading, "")
		return w.has(t)
	})
}

// Analyze analyzes one statement.
func (z *analyzer) Analyze(sql string) *Analysis {
	if a, ok := z.known.Load(sql); ok {
		return a.(*Analysis)
	}
	a := &Analysis{Text: sqltext.Compact(sql), sql: renameTimeouts(sqltext.CallTimeKeywords(sql))}
	tokens := sqltext.Scan(a.sql)
	a.Verb, a.refusal = verbOf(tokens)
	a.CopiesIn = copyDirection(tokens) == "stdin"
	if a.IsAboutChannels() && isIdentifier(tokens[1]) {
		a.Channel = tokens[1].Text
	}
	a.doubts = doubtsOf(a.sql, tokens)
	if isAny(tokens.At(0), "select", "with", "values", "table", "(") || hasName(tokens, "returning") {
		a.traits |= returnsRows
	}
	w := walk{z, a, map[visit]bool{}}
	w.visit(tokens, reading, "")
	if a.Verb == Commit {
		w.follow("commit", reading)
	}
	a.canBeConstant = a.traits&^returnsRows == namesCatalog && len(w.seen) == 0 && (a.has(returnsRows) || tokens.At(0).Is("show"))
	a.defines = isAny(tokens.At(0), "create", "alter", "drop", "comment")
	if z.hidesCalls {
		a.traits |= hidesReads
	}
	z.known.Store(sql, a)
	return a
}

// walk collects the traits of a statement, and of all definitions that it can reach.
type walk struct {
	*analyzer
	*Analysis
	seen map[visit]bool
}

type visit struct {
	definition int
	use        use
}

// visitCode is visit for code within a statement or a definition, about whose constants the server cannot be asked.
func (w walk) visitCode(tokens sqltext.Tokens, u use, owner string) {
	w.refuse(checkConstantsOfCode(tokens, w.enums), owner)
	w.visit(tokens, u, owner)
}

// visit looks at a text. owner is the name of the object that it belongs to, if any.
func (w walk) visit(tokens sqltext.Tokens, u use, owner string) {
	u = max(u, useOf(tokens))
	if u >= writing {
		w.traits |= writes
	}
	isDynamic := slices.ContainsFunc(tokens, func(t sqltext.Token) bool { return t.Is("execute") })
	stamps := w.findReads(tokens)
	for i, t := range tokens {
		switch {
		case isIdentifier(t):
			found, err := w.traitsAt(tokens, i)
			if column, isStored := stamps[i]; isStored {
				w.stamps = union(w.stamps, []int{column})
			} else if found&readsClock != 0 {
				found |= usesClock
			}
			if isName(t, w.opaque...) { // it can run any code
				found |= hidesReads
			}
			w.traits |= found
			w.refuse(err, owner)
			w.follow(t.Text, u)
		case tokens.IsCode(i), t.Kind != sqltext.Other && isDynamic:
			w.visitCode(sqltext.Scan(t.Text), u, owner)
		}
	}
}

func (w walk) follow(name string, u use) {
	for i, d := range w.definitions {
		if d.name == name && d.needs <= u && !w.seen[visit{i, u}] {
			w.seen[visit{i, u}] = true
			w.enter(d, u)
		}
	}
}

func (w walk) enter(d definition, u use) {
	column := w.columnIndex(d.name, d.target)
	isSerial := column >= 0 && w.columns[column].isSerial()
	switch {
	case isSerial && d.needs == inserting:
		w.serials = union(w.serials, []int{column})
	case column >= 0 && !isSerial && isStamp(d.tokens):
		w.traits |= readsClock
		if hasName(d.tokens, "clock_timestamp") || hasName(d.tokens, "statement_timestamp") {
			w.traits |= readsLaterClock
		}
		w.stamps = union(w.stamps, []int{column})
	case d.target != "" && isNextval(d.tokens): // the sequence of a column that can be unread is in no other default
	default:
		w.visitCode(d.tokens, u, d.name)
	}
}

// isNextval reports whether code is just nextval('name'::regclass).
func isNextval(tokens sqltext.Tokens) bool {
	return len(tokens) == 7 && tokens[0].Is("nextval") && tokens[2].Kind == sqltext.String && tokens[5].Is("regclass")
}

func (w walk) refuse(err error, owner string) {
	switch {
	case err == nil || w.refusal != nil:
	case owner == "":
		w.refusal = err
	default:
		w.refusal = fmt.Errorf("in the definition of %s, %w", owner, err)
	}
}

func useOf(tokens sqltext.Tokens) use {
	u := reading
	for i, t := range tokens {
		switch {
		case t.Is("insert"), t.Is("merge"), t.Is("copy") && i == 0, t.Is("default"):
			return inserting
		case t.Is("delete"), t.Is("truncate"), t.Is("update") && !tokens.At(i-1).Is("for") && !tokens.At(i-1).Is("key"):
			u = writing
		}
	}
	return u
}
