package pgdb_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// checkClient checks a job that sets the first cell to 2: with faults, with a deadline, and twice in one process.
func checkClient[S any](t *testing.T, name string, open func(*pgdb.DB, testing.TB) S, do func(context.Context, S) error) {
	withDeadline := func(ctx context.Context, s S) error {
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		return do(ctx, s)
	}
	for i, test := range []service.Test[S]{
		{Jobs: []service.Job[S]{{Name: "job", Do: do}}},
		{Jobs: []service.Job[S]{{Name: "job", Do: withDeadline}}, Faults: &service.Faults{Timeouts: 1}},
		{Jobs: []service.Job[S]{{Name: "job", Do: do, Times: 2}}, Faults: &service.Faults{}, OneProcess: true},
	} {
		t.Run(fmt.Sprint(name, i), func(t *testing.T) {
			db := pgdb.New("db", schema)
			test.New = func(t testing.TB) S { return open(db, t) }
			if got := outcomes(t, db, cells, test); got != "2 1" {
				t.Error(got)
			}
		})
	}
}

func TestClients(t *testing.T) {
	const read, write = "SELECT v FROM cells WHERE k = $1 FOR UPDATE", "UPDATE cells SET v = $1 WHERE k = 1"
	checkClient(t, "batch", (*pgdb.DB).Pool, func(ctx context.Context, p pool) error {
		var b pgx.Batch
		b.Queue(read, 1)
		b.Queue(write, 2)
		return p.SendBatch(ctx, &b).Close()
	})
	checkClient(t, "sql", (*pgdb.DB).Open, func(ctx context.Context, db *sql.DB) error {
		begun, err := db.BeginTx(ctx, nil)
		if err != nil {
			return err
		}
		defer begun.Rollback()
		t := &tx{Tx: begun, ctx: ctx}
		t.ask(read, 1)
		t.change(write, 2)
		if t.err != nil {
			return t.err
		}
		return t.Commit()
	})
}

// Outside of a search, the database is an ordinary one.
func TestProtocol(t *testing.T) {
	for _, mode := range []pgx.QueryExecMode{
		pgx.QueryExecModeCacheStatement, pgx.QueryExecModeCacheDescribe, pgx.QueryExecModeDescribeExec, pgx.QueryExecModeExec, pgx.QueryExecModeSimpleProtocol,
	} {
		ctx, config := t.Context(), pgdb.New("db", schema).Serializable().Config().ConnConfig
		config.DefaultQueryExecMode = mode
		config.RuntimeParams["search_path"] = "other"
		c, err := pgx.ConnectConfig(ctx, config)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		ask := func(query string, args ...any) {
			var text *string
			err := c.QueryRow(ctx, query, args...).Scan(&text)
			if failure, ok := errors.AsType[*pgconn.PgError](err); ok {
				got = append(got, failure.Code)
			} else if err != nil || text == nil {
				got = append(got, fmt.Sprint(errors.Is(err, pgx.ErrNoRows)))
			} else {
				got = append(got, "'"+*text+"'")
			}
		}
		const insert = "INSERT INTO cells VALUES ($1, $2) RETURNING v"
		ask(insert, 1, "")
		ask(insert, 2, nil)
		ask(insert, 1, "again")
		ask("INSERT INTO public.links VALUES (9) RETURNING 'fails at the commit'")
		ask("SHOW transaction_isolation")
		c.Exec(ctx, "BEGIN")
		ask(insert, 3, "rolled back")
		ask("SELEC")
		ask("SELECT 'aborted'")
		tag, _ := c.Exec(ctx, "COMMIT")
		ask("SELECT v FROM cells WHERE k = 3")
		ask("")
		const want = "['' false 23505 23503 'serializable' 'rolled back' 42601 25P02 true true] ROLLBACK <nil> <nil>"
		if text := fmt.Sprint(got, tag, c.Ping(ctx), c.Close(ctx)); text != want {
			t.Errorf("%v: got %s", mode, text)
		}
	}
}

// Values must survive a dump and a restore, and random ones must be the same in every run.
func TestValues(t *testing.T) {
	db := pgdb.New("db", traps)
	got := outcomes(t, db, "SELECT string_agg(p::text, ' ' ORDER BY k) || (SELECT string_agg(note, '') FROM notes) FROM parts p", service.Test[pool]{
		New: db.Pool, Faults: &service.Faults{},
		Jobs: []job{
			alone("a", `INSERT INTO parts (k, a, b) VALUES (1, ARRAY['', NULL, '"(,\'], '\x00ff'), (2, NULL, '')`, "INSERT INTO notes DEFAULT VALUES"),
			alone("b", "INSERT INTO parts (k, a, b) VALUES (3, ARRAY[gen_random_uuid(), uuid_generate_v4()], gen_random_bytes(2))"),
		},
	})
	const want = `(1,"1""\\","{"""",NULL,""\\""(,\\\\""}","\\x00ff") (2,"2""\\",,"\\x") ` +
		`(3,"3""\\","{cd266215-4e6d-46b2-b2b9-2e70c0cac3cc,cd04a475-4498-406d-b5a1-3c5f371f1f04}","\\xd568")2000-01-01`
	if got != want {
		t.Error(got)
	}
}

// A lease excludes a second worker, until a pause lets it expire.
func TestLeaseExpires(t *testing.T) {
	const acquire = `INSERT INTO leases VALUES ('a') ON CONFLICT (name) DO UPDATE SET until = DEFAULT WHERE leases.until < now() RETURNING until`
	for _, c := range []struct {
		faults service.Faults
		want   string
	}{
		{service.Faults{}, ""},
		{service.Faults{Timeouts: 1}, "two have written"},
	} {
		db := pgdb.New("db", schema)
		r, story := service.Explore(t, service.Test[pool]{
			New: db.Pool, Fakes: []service.AnyFake{db}, Faults: &c.faults,
			Jobs: []job{{Name: "worker", Times: 2, NoRetry: true, Do: func(ctx context.Context, p pool) error {
				var until time.Time
				if err := p.QueryRow(ctx, acquire).Scan(&until); err != nil {
					return err
				}
				_, err := p.Exec(ctx, "UPDATE cells SET v = v + 1 WHERE k = 1")
				return err
			}}},
			Properties: []model.Property{model.Always("one writes", func(v model.View) error {
				if db.QueryRow(v, "SELECT 1 FROM cells WHERE v > $1", 2).Scan(new(int)) != sql.ErrNoRows {
					return errors.New("two have written")
				}
				return nil
			})},
		})
		expect(t, r, story, c.want)
	}
}

// now() is the time of BEGIN, however late the transaction reads it.
func TestTransactionTime(t *testing.T) {
	db := pgdb.New("db", schema)
	got := outcomes(t, db, notes, service.Test[pool]{New: db.Pool, Faults: &service.Faults{}, Jobs: []job{{Name: "job",
		Do: func(ctx context.Context, p pool) error {
			time.Sleep(time.Hour)
			return pgx.BeginFunc(ctx, p, func(tx pgx.Tx) error {
				tx.Exec(ctx, set(1, 2))
				time.Sleep(time.Minute)
				_, err := tx.Exec(ctx, "INSERT INTO notes (note) VALUES (to_char(now(), 'YYYY HH24:MI ') || to_char(clock_timestamp(), 'HH24:MI'))")
				return err
			})
		}}}})
	if got != "1:2000 01:00 01:01" {
		t.Error(got)
	}
}

func TestStory(t *testing.T) {
	db := pgdb.New("db", ledger)
	r, story := service.Explore(t, deposits(db, 2, service.Faults{}, ""))
	t.Log(story)
	expect(t, r, story, "it is 10",
		"db.begin: ok",
		"db.INSERT INTO deposits (key) VALUES ($1) ON CONFLICT DO NOTHING ['d1']: 1 row",
		"db.SELECT balance FROM accounts WHERE id = $1 [1]: (balance=0)",
		"db.UPDATE accounts SET balance = $1 WHERE id = $2 [10, 1]")

	db = pgdb.New("db", schema)
	r, story = service.Explore(t, service.Test[pool]{New: db.Pool, Fakes: []service.AnyFake{db}, Jobs: []job{{Name: "job",
		Do: func(ctx context.Context, p pool) error {
			p.Exec(ctx, "-- name: Echo :one\nSELECT $1::timestamptz AS at, $2::uuid, $3::int[], $4::bool, $5::text, $6::numeric, $7::jsonb",
				time.Unix(1e9, 0), [16]byte{1}, []int{1, 2}, true, nil, 1.5, map[string]int{"a": 1})
			return service.Reject("the end")
		}}}})
	expect(t, r, story, `db.Echo ['2001-09-09 01:46:40', '01000000-0000-0000-0000-000000000000', '{1,2}', true, NULL, 1.5, '{"a":1}']: (at='2001-09-09 01:46:40', uuid=`)
}

func TestVerdictNamesAssumptions(t *testing.T) {
	db := pgdb.New("db", ledger)
	merged, story := service.Explore(t, deposits(db, 2, service.Faults{}, " FOR UPDATE"))
	expect(t, merged, story, "", "one query plan", "atomic", "states with equal content are merged")

	db = pgdb.New("db", ledger).NoMerging()
	plain, story := service.Explore(t, deposits(db, 2, service.Faults{}, " FOR UPDATE"))
	expect(t, plain, story, "", "one query plan")
	if plain.States <= merged.States || strings.Contains(story, "merged") {
		t.Errorf("%d states with merging, %d without:\n%s", merged.States, plain.States, story)
	}
}

func TestStoryTellsTheTruth(t *testing.T) {
	rejects := func(j job) job {
		return job{Name: j.Name, Do: func(ctx context.Context, p pool) error {
			if j.Do(ctx, p) != nil {
				return service.Reject("it fails")
			}
			return nil
		}}
	}
	tell := func(jobs ...job) string {
		db := pgdb.New("db", schema)
		_, story := service.Explore(t, service.Test[pool]{New: db.Pool, Fakes: []service.AnyFake{db}, Faults: &service.Faults{}, Jobs: jobs})
		return story
	}
	deadlock := tell(rejects(inTx("a", set(1, 2), set(2, 2))), rejects(inTx("b", set(2, 3), set(1, 3))))
	if !strings.Contains(deadlock, "40P01: deadlock detected") || strings.Contains(deadlock, "serialize") {
		t.Error(deadlock)
	}
	conditions := " WHERE k = 1" + strings.Repeat(" AND v IN (1, 2, 3, 4, 5, 6, 7)", 15)
	long := tell(rejects(alone("a", set(2, 2), "SELECT k, v"+strings.Repeat(", cells.v", 20)+", 1 / (k - 1) FROM cells"+conditions)))
	if strings.Count(long, "UPDATE cells") != 1 || !strings.Contains(long, "db.SELECT k, v, …, 1 / (k - 1) FROM cells"+conditions) {
		t.Error(long)
	}
}
