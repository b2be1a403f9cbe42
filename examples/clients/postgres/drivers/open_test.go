package drivers

import (
	"context"
	"database/sql"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/lib/pq"
)

// withOpen returns the same service, with pgx v5 in place of its driver.
func (d driver) withOpen() driver { return driver{d.name, (*pgdb.DB).Open, d.code} }

func TestOpenConvertsErrors(t *testing.T) {
	for _, d := range []driver{libPQ, pgx4} {
		t.Run(d.name, func(t *testing.T) {
			r, story := service.Explore(t, d.withOpen().claims())
			if r.Violation == nil || r.Violation.Reason != "2 grants" || !strings.Contains(story, "errors.As converts those of pgx") {
				t.Errorf("%s\n%s", r.Verdict, story)
			}
			service.Check(t, d.withOpen().payments(service.Faults{}))
		})
	}
}

func TestOpenConvertsErrorsOfEachMethod(t *testing.T) {
	db := pgdb.New("db", "CREATE TABLE t (n int UNIQUE DEFERRABLE INITIALLY DEFERRED)")
	service.Check(t, service.Test[*sql.DB]{
		New:    db.Open,
		Fakes:  []service.AnyFake{db},
		Faults: &service.Faults{},
		Jobs: []service.Job[*sql.DB]{{Name: "job", Do: func(_ context.Context, pool *sql.DB) error {
			var codes []string
			note := func(_ any, err error) { codes = append(codes, libPQ.code(err)) }
			const failsFirst, failsSecond = "SELECT 1/n FROM generate_series(0, 1) n", "SELECT 1/n FROM generate_series(-1, 0) n"
			note(pool.Exec(failsFirst))
			note(pool.Query(failsFirst))
			note(nil, pool.QueryRow(failsSecond).Scan(new(int)))
			note(pool.Prepare("TABLE missing"))
			statement, _ := pool.Prepare(failsFirst)
			note(statement.Exec())
			note(statement.Query())
			rows, _ := pool.Query(failsSecond)
			for rows.Next() {
			}
			note(nil, rows.Err())
			tx, _ := pool.Begin()
			tx.Exec("INSERT INTO t VALUES (1), (1)")
			note(nil, tx.Commit())
			if got := strings.Join(codes, " "); got != "22012 22012 22012 42P01 22012 22012 22012 23505" {
				return service.Reject("the codes are %q", got)
			}
			return nil
		}}},
	})
}

func codeByAssertion[E error](code func(E) string) func(error) string {
	return func(err error) string {
		if e, ok := err.(E); ok {
			return code(e)
		}
		return ""
	}
}

// A service that is written for pgx v5 gets its very errors, whatever else the program links.
func TestOpenKeepsErrorsOfPgx(t *testing.T) {
	pgx5 := driver{code: codeByAssertion(func(e *pgconn.PgError) string { return e.Code })}.withOpen()
	if r, story := service.Explore(t, pgx5.claims()); r.Violation == nil || strings.Contains(story, "converts") {
		t.Errorf("%s\n%s", r.Verdict, story)
	}
	service.Check(t, pgx5.payments(service.Faults{}))
}

// Nothing can notice a type assertion. Such a service gets both verdicts wrong, so each says why that can be.
func TestOpenNamesOtherDrivers(t *testing.T) {
	d := driver{code: codeByAssertion(func(e *pq.Error) string { return string(e.Code) })}.withOpen()
	for want, test := range map[explorer.Verdict]service.Test[*sql.DB]{explorer.Holds: d.claims(), explorer.Violated: d.payments(service.Faults{})} {
		r, story := service.Explore(t, test)
		const warning = "warning: db: Open uses pgx v5, but this program also links github.com/uptrace/bun/driver/pgdriver, " +
			"github.com/jackc/pgx/v4/stdlib and github.com/lib/pq; if the service uses that, its values differ and its type assertions of errors fail"
		if r.Verdict != want || !strings.Contains(story, warning) {
			t.Errorf("%s, want %s with a warning\n%s", r.Verdict, want, story)
		}
	}
}

const childVariable = "CAULK_EXAMPLE_CHILD"

// failsInChild checks a test in another process, and returns its output. In that process, it ends the test.
func failsInChild(t *testing.T, test service.Test[*sql.DB], args ...string) string {
	if os.Getenv(childVariable) != "" {
		service.Check(t, test)
		t.SkipNow()
	}
	child := exec.CommandContext(t.Context(), os.Args[0], append(args, "-test.run=^"+t.Name()+"$")...)
	child.Env = append(os.Environ(), childVariable+"=1")
	out, err := child.CombinedOutput()
	if err == nil {
		t.Fatalf("it does not fail:\n%s", out)
	}
	return string(out)
}

// bun's errors have no exported fields.
func TestOpenRefusesWhatItCannotConvert(t *testing.T) {
	const want = "db: the service looks for errors of the type pgdriver.Error, but Open uses pgx v5, which never returns them: " +
		"give the driver of github.com/uptrace/bun/driver/pgdriver the Dialer or the DSN of the database"
	if out := failsInChild(t, bun.withOpen().claims()); !strings.Contains(out, want) {
		t.Error(out)
	}
}

func TestPathWithConvertedErrors(t *testing.T) {
	test := libPQ.withOpen().claims()
	flag := regexp.MustCompile(`-caulk.path=\S+`).FindString(failsInChild(t, test))
	if out := failsInChild(t, test, flag); !strings.Contains(out, "the path runs again") || !strings.Contains(out, "granted once: 2 grants") {
		t.Errorf("with %s:\n%s", flag, out)
	}
}

func TestKeptPathWithConvertedErrors(t *testing.T) {
	if os.Getenv(childVariable) == "" {
		t.Chdir(t.TempDir())
	}
	test := libPQ.withOpen().claims()
	failsInChild(t, test, "-caulk.keep")
	if out := failsInChild(t, test); !strings.Contains(out, "this is the kept path") || !strings.Contains(out, "granted once: 2 grants") {
		t.Error(out)
	}
}
