package oracle

import (
	"strings"
	"testing"
)

const lookupSchema = `
CREATE TABLE cells (k int PRIMARY KEY, v int);
INSERT INTO cells VALUES (1, 1), (2, 1);
CREATE TABLE beats (n int);
CREATE SEQUENCE tickets;
CREATE VIEW total AS SELECT sum(v) FROM cells;
CREATE FUNCTION hidden_sum() RETURNS text LANGUAGE plpgsql AS $$
BEGIN RAISE '%', (SELECT sum(v) FROM cells); EXCEPTION WHEN OTHERS THEN RETURN SQLERRM; END $$`

// perform runs lines such as "a: SELECT 1" from the start, and returns the last transition. A session begins with its first line.
func perform(t *testing.T, o *Oracle, lines ...string) (last *Transition) {
	t.Helper()
	state, names := o.Start(), ""
	for _, line := range lines {
		name, sql, _ := strings.Cut(line, ": ")
		e := Event{Statement: Statement{SQL: sql}}
		index := strings.Index(names+name, name)
		if index == len(names) && !strings.HasPrefix(sql, "BEGIN") {
			e.Begin = "BEGIN"
		}
		var err error
		last, err = o.Step(state, index, e)
		if err != nil {
			t.Fatal(line, ": ", err)
		}
		before := names + name
		state, names = last.To, ""
		for _, i := range last.Origins {
			names += before[i : i+1]
		}
	}
	return last
}

// Each statement runs after two prefixes. The second time, it must have the result that an oracle without merging computes.
func TestLookups(t *testing.T) {
	const (
		sum        = "SELECT sum(v) FROM cells"
		skip       = "SELECT k FROM cells WHERE k = 1 FOR UPDATE SKIP LOCKED"
		lock       = "a: SELECT FROM cells WHERE k = 1 FOR UPDATE"
		increment  = "a: UPDATE cells SET v = v + 1"
		beat       = "a: INSERT INTO beats VALUES (1)"
		move       = "a: UPDATE cells SET v = 2 WHERE k = 1"
		commit     = "a: COMMIT"
		repeatable = "z: BEGIN ISOLATION LEVEL REPEATABLE READ"
		other      = "b: SELECT 1" // keeps a history going
	)
	type lines = []string
	for _, c := range []struct {
		name, sql     string
		first, second lines
		isReused      bool
	}{
		{"another table changes", sum, nil, lines{beat, commit}, true},
		{"a write is not committed", sum, nil, lines{increment}, true},
		{"a write finds no rows", "DELETE FROM beats", nil, lines{increment}, true},
		{"its table changes", sum, nil, lines{increment, commit}, false},
		{"the table of its view changes", "TABLE total", nil, lines{increment, commit}, false},
		{"its rows move", "TABLE cells", lines{move, commit}, lines{other, move, commit}, false},
		{"its rows had moved", "TABLE cells", lines{other, move, commit}, lines{move, commit}, false},
		{"its sequence changes", "SELECT is_called FROM tickets", nil, lines{"a: SELECT nextval('tickets')"}, false},
		{"a subtransaction hides its read", "SELECT hidden_sum()", nil, lines{increment, commit}, false},
		{"its table is locked", sum, nil, lines{"a: LOCK cells"}, false},
		{"its row is being deleted", "INSERT INTO cells VALUES (1, 1) ON CONFLICT DO NOTHING", nil, lines{"a: DELETE FROM cells"}, false},
		{"it had skipped a row", skip, lines{lock}, nil, false},
		{"it had found a lock taken", "SELECT pg_try_advisory_xact_lock(1)", lines{"a: SELECT pg_advisory_xact_lock(1)"}, nil, false},
		{"its snapshot is old", "TABLE beats", lines{beat, commit, repeatable, "z: SELECT 1"}, lines{repeatable, "z: SELECT 1", beat, commit}, false},
		{"it sees a lock on a row", "SELECT xmax = 0 FROM cells WHERE k = 1", nil, lines{lock}, false},
		{"it sees the place of a row", "SELECT ctid FROM beats", lines{beat, commit}, lines{other, "a: INSERT INTO beats VALUES (2)", "a: UPDATE beats SET n = 1", commit}, false},
		{"it has a setting", "SELECT 1::float8 / 3", lines{"z: SELECT 1"}, lines{"z: SET LOCAL extra_float_digits = -5"}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := mustNew(t, lookupSchema)
			last := "z: " + c.sql
			perform(t, o, append(c.first, last)...)
			perform(t, o, append(c.second, "y: SELECT 2")...)
			computed := o.Computed
			got := perform(t, o, append(c.second, last)...)
			if isReused := o.Computed == computed; isReused != c.isReused {
				t.Errorf("reused: %v", isReused)
			}
			if want := perform(t, o.WithoutMerging(), append(c.second, last)...); got.Result != want.Result {
				t.Errorf("got %q, want %q", got.Result, want.Result)
			}
		})
	}
}

func TestLookupWithCallThatNoTextShows(t *testing.T) {
	const operand = "CREATE FUNCTION operand(int) RETURNS text RETURN hidden_sum();"
	for _, c := range []struct{ name, script, query string }{
		{"operator", operand + "CREATE OPERATOR ### (RIGHTARG = int, FUNCTION = operand)", "SELECT ### 1"},
		{"cast", "CREATE TYPE box1 AS (s text); CREATE FUNCTION pack(int) RETURNS box1 RETURN ROW(hidden_sum())::box1;" +
			"CREATE CAST (int AS box1) WITH FUNCTION pack", "SELECT 1::box1"},
		{"domain", "CREATE DOMAIN the_sum AS text CHECK (VALUE = hidden_sum())", "SELECT '2'::the_sum"},
		{"aggregate, whose language is internal", "CREATE FUNCTION step(text, int) RETURNS text RETURN hidden_sum();" +
			"CREATE AGGREGATE fold(int) (SFUNC = step, STYPE = text)", "SELECT fold(1)"},
		{"name in a string", "CREATE VIEW hidden AS SELECT hidden_sum()", "SELECT table_to_xml('hidden', true, true, '')"},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := mustNew(t, lookupSchema+";"+c.script)
			before, after := perform(t, o, "z: "+c.query), perform(t, o, "a: UPDATE cells SET v = v + 1", "a: COMMIT", "z: "+c.query)
			if before.Result == after.Result {
				t.Errorf("the result is still %q", after.Result.Wire)
			}
		})
	}
}

// A join has another plan, and so another order of rows, if its empty table has a page.
func TestLookupWithAnotherPlan(t *testing.T) {
	const (
		script = "CREATE TABLE l (k int PRIMARY KEY, v int); INSERT INTO l VALUES (1, 2), (2, 1), (3, 0); CREATE TABLE r (k int PRIMARY KEY, v int)"
		join   = "z: SELECT l.k FROM l LEFT JOIN r USING (v) WHERE l.v < 5"
		insert = "a: INSERT INTO r VALUES (1, 1)"
	)
	for name, prefix := range map[string][]string{
		"an open insert":     {insert},
		"a failed insert":    {insert + ", (1, 1)"},
		"a committed delete": {insert, "a: COMMIT", "b: SELECT 1", "a: DELETE FROM r", "a: COMMIT"},
	} {
		t.Run(name, func(t *testing.T) {
			o := mustNew(t, script)
			if first, second := perform(t, o, join), perform(t, o, append(prefix, join)...); first.Result == second.Result {
				t.Errorf("the result is still %q", second.Result.Wire)
			}
			perform(t, o, append(prefix, join, "z: DELETE FROM l")...) // repeats the history, which checks the answer
		})
	}
}

func TestPresets(t *testing.T) {
	o := mustNew(t, lookupSchema)
	for _, c := range []struct {
		presets []string
		want    string
	}{
		{[]string{"SET timezone = 'Asia/Tokyo'"}, "12:00:00+09"},
		{nil, "12:00:00+00"},
		{[]string{"SET timezone = 'Asia/Tokyo'", "SET timezone = 'Asia/Dubai' -- for good"}, "12:00:00+04"},
		{[]string{"SET timezone = 'Asia/Tokyo'", "RESET ALL"}, "12:00:00+00"},
	} {
		// A prepared statement has the constant as it was parsed, so the backend must not reuse it.
		e := Event{Presets: c.presets, Begin: "BEGIN", Statement: Statement{SQL: "SELECT '2000-01-01 12:00'::timestamptz"}}
		next, err := o.Step(o.Start(), 0, e)
		if err != nil || !strings.Contains(next.Result.Wire, c.want) {
			t.Errorf("after %q: %#v, %v", c.presets, next, err)
		}
	}
}
