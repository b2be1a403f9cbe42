package oracle

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const randomSchema = `
CREATE TABLE cells (k int PRIMARY KEY, v int);
INSERT INTO cells VALUES (1, 1), (2, 1);
CREATE TABLE links (id serial PRIMARY KEY, k int REFERENCES cells DEFERRABLE);
CREATE TABLE notes (v int);
CREATE FUNCTION try_insert(k int) RETURNS bool LANGUAGE plpgsql AS $$
BEGIN INSERT INTO cells VALUES (k, 7); RETURN true; EXCEPTION WHEN unique_violation THEN RETURN false; END $$`

// Their results do not depend on the order of a scan, which merging does not keep.
var randomStatements = []string{
	"SELECT v FROM cells WHERE k = 1",
	"SELECT sum(v) FROM cells",
	"SELECT count(*) FROM links",
	"DELETE FROM links WHERE k = 2",
	"SELECT k FROM cells WHERE v = 2 ORDER BY k FOR UPDATE SKIP LOCKED",
	"SELECT v FROM cells ORDER BY k FOR UPDATE",
	"SELECT v FROM cells WHERE k = 1 FOR SHARE",
	"SELECT v FROM cells WHERE k = 2 FOR UPDATE NOWAIT",
	"SELECT k FROM cells ORDER BY k LIMIT 1 FOR UPDATE SKIP LOCKED",
	"UPDATE cells SET v = v + 1 WHERE k = 1",
	"UPDATE cells SET v = 1 WHERE k = 2",
	"UPDATE cells SET v = (SELECT max(v) FROM cells) WHERE k = 2",
	"UPDATE cells SET v = (SELECT count(*) FROM links) WHERE k = 1",
	"UPDATE cells SET v = (SELECT k FROM cells ORDER BY k LIMIT 1 FOR UPDATE SKIP LOCKED) WHERE k = 2",
	"DELETE FROM cells WHERE k = 1 AND v = 1",
	"INSERT INTO cells VALUES (3, 1) ON CONFLICT (k) DO UPDATE SET v = cells.v + 1",
	"INSERT INTO cells VALUES (1, 1) ON CONFLICT DO NOTHING",
	"INSERT INTO links (k) VALUES (1) RETURNING id",
	"INSERT INTO links (k) SELECT 2 WHERE (SELECT sum(v) FROM cells) = 2",
	"SELECT try_insert(3)",
	"SET CONSTRAINTS ALL DEFERRED",
	"SELECT pg_advisory_xact_lock(1)",
	"SELECT pg_try_advisory_lock(1)",
	"SELECT pg_advisory_unlock(1)",
	"LOCK links IN SHARE MODE",
	"LOCK links",
}

// conflicting statements rarely wait, so that serializable transactions get far enough to doom each other.
var conflicting = []string{
	"SELECT v FROM cells WHERE k = 1",
	"SELECT v FROM cells WHERE k = 4",
	"SELECT count(*) FROM notes",
	"UPDATE cells SET v = 2 WHERE k = 1",
	"INSERT INTO cells VALUES (5, 1)",
	"INSERT INTO notes VALUES (1)",
	"INSERT INTO notes SELECT max(v) FROM cells",
	"UPDATE cells SET v = (SELECT count(*) FROM notes) WHERE k = 2",
}

// randomPrograms returns the events of three sessions.
func randomPrograms(rng *rand.Rand) (programs [3][]Event) {
	pick := func(choices ...string) string { return choices[rng.IntN(len(choices))] }
	levels := []string{"BEGIN", "BEGIN ISOLATION LEVEL REPEATABLE READ", "BEGIN ISOLATION LEVEL SERIALIZABLE"}
	pool := randomStatements
	if rng.IntN(3) == 0 {
		pool, levels = conflicting, levels[2:]
	}
	common := pick(levels...)
	for i := range programs {
		statements := []string{pick(pool...), pick(pool...)}
		if rng.IntN(6) == 0 {
			statements = []string{statements[0], "SAVEPOINT s", statements[1], "ROLLBACK TO s"}
		}
		for _, sql := range append(statements, pick("COMMIT", "COMMIT", "COMMIT", "ROLLBACK")) {
			programs[i] = append(programs[i], Event{Statement: Statement{SQL: sql}})
		}
		programs[i][0].Begin = pick(common, common, common, pick(levels...))
		programs[i] = append(programs[i], Event{Kind: Close})
	}
	return programs
}

// play makes a random schedule with an oracle. It returns the events, and what the oracle says of each.
func play(t *testing.T, o *Oracle, programs [3][]Event, rng *rand.Rand) (schedule []*placed, log []string) {
	state := o.Start()
	var players []int // of the sessions
	var hasBegun [3]bool
	for len(slices.Concat(programs[:]...)) > 0 {
		player := rng.IntN(len(programs))
		if len(programs[player]) == 0 {
			continue
		}
		e := programs[player][0]
		index := slices.Index(append(slices.Clip(players), player), player)
		switch waits := index < len(players) && state.Sessions[index].Waits; {
		case rng.IntN(30) == 0: // a crash
			e = Event{Kind: Close}
			programs[player] = programs[player][:1]
		case waits && state.Sessions[index].CanResume():
			e.Kind, e.Begin = Resume, ""
		case waits && state.IsDeadlocked(index):
			e.Kind, e.Begin = Abort, ""
		case waits:
			continue
		}
		next, err := o.Step(state, index, e)
		if err != nil {
			t.Fatal(err, "\n", strings.Join(log, "\n"))
		}
		before := append(players, player)
		state, players = next.To, nil
		var waiting [3][]int
		for _, i := range next.Origins {
			players = append(players, before[i])
		}
		for i, s := range state.Sessions {
			for _, slot := range s.blockers {
				waiting[players[i]] = append(waiting[players[i]], players[state.indexOf(slot)])
			}
		}
		if i := slices.Index(players, player); i < 0 || !state.Sessions[i].Waits {
			programs[player] = programs[player][1:]
		}
		schedule = append(schedule, &placed{e, player, !hasBegun[player]})
		hasBegun[player] = true
		log = append(log, logLine(schedule[len(schedule)-1], next.Result, waiting))
	}
	return schedule, append(log, fmt.Sprint(o.Tables(state)))
}

func logLine(e *placed, r Result, waiting [3][]int) string {
	for _, blockers := range waiting {
		slices.Sort(blockers)
	}
	return fmt.Sprintf("%d %d %s %s: %q %v", e.slot, e.Kind, e.Begin, e.Statement.SQL, r.Wire, waiting)
}

// playDirectly runs a schedule from start to end with a backend for each session: no states, no merging, no predictions.
func playDirectly(t *testing.T, o *Oracle, schedule []*placed) (log []string) {
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	check(o.server.use(o.machine))
	check(o.restore(o.start.committed))
	for _, e := range schedule {
		out, err := o.apply(e, false)
		check(err)
		var waiting [3][]int
		for slot, b := range o.backends[:3] {
			if b == nil || b.waiting == nil {
				continue
			}
			rows, err := o.admin.Exec(fmt.Sprintf("SELECT DISTINCT unnest(pg_blocking_pids(%d))", b.PID))
			check(err)
			for _, row := range rows {
				waiting[slot] = append(waiting[slot], o.slotOf(row[0]))
			}
		}
		log = append(log, logLine(e, out.Result, waiting))
	}
	tables := map[string]Table{}
	for _, table := range o.tables {
		rows, err := o.admin.Exec("SELECT * FROM " + table.name + " ORDER BY 1")
		check(err)
		tables[table.name] = Table{table.columns, rows}
	}
	return append(log, fmt.Sprint(tables))
}

// countReusedLookups counts the transitions that were neither predicted nor computed.
func countReusedLookups(o *Oracle) (n int) {
	for _, t := range o.transitions {
		if t.Cost.Work > 0 {
			n++
		}
	}
	return n - o.Computed
}

// With CAULK_LONG=n, it tries n times as many programs.
func TestMerging(t *testing.T) {
	const schedules = 25 // of each set of programs, so that many reach a known state in a new way
	scale, _ := strconv.Atoi(os.Getenv("CAULK_LONG"))
	answers, transitions, states, lookups := 0, 0, 0, 0
	for seed := range 12 * max(scale, 1) {
		o, err := New(randomSchema)
		if err != nil {
			t.Fatal(err)
		}
		if seed%12 == 11 {
			o = o.WithoutMerging()
		}
		rng := rand.New(rand.NewPCG(uint64(seed), 0))
		programs := randomPrograms(rng)
		for range schedules {
			schedule, got := play(t, o, programs, rng)
			if want := playDirectly(t, o, schedule); !slices.Equal(got, want) {
				i := 0
				for got[i] == want[i] {
					i++
				}
				t.Fatalf("seed %d: the oracle says\n%s\nand the server ends with\n%s", seed, strings.Join(got[:i+1], "\n"), want[i])
			}
			answers += len(got)
		}
		transitions += len(o.transitions)
		states += len(o.states)
		lookups += countReusedLookups(o)
	}
	t.Logf("%d answers agree; %d transitions lead to %d states, and %d reuse a lookup", answers, transitions, states, lookups)
	if states > transitions*3/4 || lookups == 0 {
		t.Error("few states were merged or no lookup was reused, so the test shows little")
	}
}
