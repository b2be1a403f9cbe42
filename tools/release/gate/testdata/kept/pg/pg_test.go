// Package pg has broken services that use pgx. Kept paths belong to these tests: do not change them.
package pg

import (
	"context"
	"database/sql"
	"fmt"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

type (
	pool = *pgxpool.Pool
	job  = service.Job[pool]
)

const schema = `
CREATE TABLE cells (k int PRIMARY KEY, v int);
INSERT INTO cells VALUES (1, 0), (2, 0);
CREATE TABLE charges (id serial PRIMARY KEY, amount int);
CREATE TABLE leases (until timestamptz);
INSERT INTO leases VALUES ('1999-01-01');`

const (
	charge      = "INSERT INTO charges (amount) VALUES (10)"
	chargedOnce = "SELECT count(*) <= 1 FROM charges"
)

// holds returns the property that a query returns true.
func holds(db *pgdb.DB, query string) func(model.View) error {
	return func(v model.View) error {
		var ok bool
		if err := db.QueryRow(v, query).Scan(&ok); err != nil || ok {
			return err
		}
		return fmt.Errorf("false: %s", query)
	}
}

func check(t *testing.T, faults service.Faults, invariant string, jobs ...job) {
	db := pgdb.New("db", schema)
	service.Check(t, service.Test[pool]{
		New: db.Pool, Fakes: []service.AnyFake{db}, Jobs: jobs, Faults: &faults,
		Properties: []model.Property{model.Always("invariant", holds(db, invariant))},
	})
}

func inTx(statements ...string) func(context.Context, pool) error {
	return func(ctx context.Context, p pool) error {
		return pgx.BeginFunc(ctx, p, func(tx pgx.Tx) error {
			for _, s := range statements {
				if _, err := tx.Exec(ctx, s); err != nil {
					return err
				}
			}
			return nil
		})
	}
}

// increment can lose an update. It then counts its success in the second cell.
func increment(ctx context.Context, p pool) error {
	var v int
	if err := p.QueryRow(ctx, "SELECT v FROM cells WHERE k = 1").Scan(&v); err != nil {
		return err
	}
	_, err := p.Exec(ctx, "UPDATE cells SET v = CASE k WHEN 1 THEN $1 ELSE v + 1 END", v+1)
	return err
}

const noUpdateIsLost = "SELECT min(v) = max(v) FROM cells"

func TestLostUpdate(t *testing.T) {
	check(t, service.Faults{}, noUpdateIsLost, job{Name: "count", Times: 2, Do: increment})
}

func TestCrashAfterCommit(t *testing.T) {
	check(t, service.Faults{Crashes: 1}, chargedOnce, job{Name: "pay", Do: inTx(charge)})
}

func TestTimeoutOfCommit(t *testing.T) {
	check(t, service.Faults{Timeouts: 1}, chargedOnce, job{Name: "pay", NoRetry: true, Do: func(ctx context.Context, p pool) error {
		limited, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		if inTx(charge)(limited, p) == nil || limited.Err() == nil {
			return nil
		}
		return inTx(charge)(ctx, p)
	}})
}

func payUnlessPaid(ctx context.Context, p pool) error {
	var n int
	if err := p.QueryRow(ctx, "SELECT count(*) FROM charges").Scan(&n); err != nil || n > 0 {
		return err
	}
	_, err := p.Exec(ctx, charge)
	return err
}

func TestStrayOfCrash(t *testing.T) {
	check(t, service.Faults{Crashes: 1}, chargedOnce, job{Name: "pay", Do: payUnlessPaid})
}

func TestStrayOfFailedCall(t *testing.T) {
	check(t, service.Faults{Timeouts: 1}, chargedOnce, job{Name: "pay", Do: payUnlessPaid})
}

func TestCancel(t *testing.T) {
	check(t, service.Faults{Cancels: 1}, chargedOnce, job{Name: "pay", Do: inTx(charge)})
}

func TestDeadlock(t *testing.T) {
	transfer := func(from, to int) job {
		update := "UPDATE cells SET v = v + 1 WHERE k = %d"
		return job{Name: fmt.Sprint("from ", from), NoRetry: true, Do: func(ctx context.Context, p pool) error {
			if err := inTx(fmt.Sprintf(update, from), fmt.Sprintf(update, to))(ctx, p); err != nil {
				return service.Reject("%v", err)
			}
			return nil
		}}
	}
	check(t, service.Faults{}, "SELECT true", transfer(1, 2), transfer(2, 1))
}

// The repeat finds the row locked by the session of the crashed process, and skips it for good.
func TestDeadSessionHoldsLock(t *testing.T) {
	db := pgdb.New("db", schema)
	work := inTx("UPDATE cells SET v = 1 WHERE k IN (SELECT k FROM cells WHERE k = 1 FOR UPDATE SKIP LOCKED)")
	service.Check(t, service.Test[pool]{
		New: db.Pool, Fakes: []service.AnyFake{db}, Jobs: []job{{Name: "work", Do: work}}, Faults: &service.Faults{Crashes: 1},
		Properties: []model.Property{model.AtEnd("the work is done", holds(db, "SELECT v = 1 FROM cells WHERE k = 1"))},
	})
}

// The server ends the session that holds an advisory lock, and its client goes on with other connections.
func TestLostSession(t *testing.T) {
	check(t, service.Faults{Timeouts: 1}, "SELECT true", job{Name: "hold", NoRetry: true, Do: func(ctx context.Context, p pool) error {
		return p.AcquireFunc(ctx, func(holder *pgxpool.Conn) error {
			if _, err := holder.Exec(ctx, "SELECT pg_advisory_lock(1)"); err != nil {
				return err
			}
			var isFree bool
			if err := p.QueryRow(ctx, "SELECT pg_try_advisory_xact_lock(1)").Scan(&isFree); err != nil || !isFree {
				return err
			}
			if holder.Ping(ctx) != nil {
				return service.Reject("the lock was free, and its connection is gone")
			}
			return nil
		})
	}})
}

// takeLease returns an error if the lease has not expired by the clock of the server.
func takeLease(ctx context.Context, p pool) error {
	return p.QueryRow(ctx, "UPDATE leases SET until = now() + interval '30 seconds' WHERE until < now() RETURNING true").Scan(new(bool))
}

func TestStall(t *testing.T) {
	count := func(ctx context.Context, p pool) error {
		if err := takeLease(ctx, p); err != nil {
			return err
		}
		return increment(ctx, p)
	}
	db := pgdb.New("db", schema)
	service.Check(t, service.Test[pool]{
		New: db.Pool, Fakes: []service.AnyFake{db}, Jobs: []job{{Name: "count", Times: 2, NoRetry: true, Do: count}}, Faults: &service.Faults{Timeouts: 1},
		Properties: []model.Property{model.Always("no update is lost", func(v model.View) error {
			if !service.ResultOf(v, "count #1").OK() || !service.ResultOf(v, "count #2").OK() {
				return nil
			}
			return holds(db, noUpdateIsLost)(v)
		})},
	})
}

// The job that has found the lease taken charges in its last try.
func TestLastTry(t *testing.T) {
	pay := func(id int) func(context.Context, pool) error {
		return func(ctx context.Context, p pool) error {
			if err := takeLease(ctx, p); err != nil {
				return err
			}
			_, err := p.Exec(ctx, "INSERT INTO charges VALUES ($1, 10) ON CONFLICT DO NOTHING", id)
			return err
		}
	}
	check(t, service.Faults{Crashes: 1}, chargedOnce, job{Name: "web", NoRetry: true, Do: pay(1)}, job{Name: "cron", Do: pay(2)})
}

// A serialization failure repeats the job, and what it has done outside its transaction.
func TestSerializationFailure(t *testing.T) {
	db := pgdb.New("db", schema).Serializable()
	bank := service.NewExternal[int]("bank")
	pay := func(ctx context.Context, p *sql.DB) error {
		tx, err := p.BeginTx(ctx, nil)
		if err != nil {
			return err
		}
		defer tx.Rollback()
		if _, err := bank.Request(ctx, "Charge", "", 10); err != nil {
			return err
		}
		if _, err := tx.ExecContext(ctx, "UPDATE cells SET v = v + 1 WHERE k = 1"); err != nil {
			return err
		}
		return tx.Commit()
	}
	service.Check(t, service.Test[*sql.DB]{
		New: db.Open, Fakes: []service.AnyFake{db, bank}, Jobs: []service.Job[*sql.DB]{{Name: "pay", Times: 2, Do: pay}}, Faults: &service.Faults{},
		Properties: []model.Property{model.Always("a charge for each job", func(v model.View) error {
			if n := len(bank.In(v).Done); n > 2 {
				return fmt.Errorf("%d charges", n)
			}
			return nil
		})},
	})
}

func TestCatalog(t *testing.T) {
	do := inTx(charge)
	check(t, service.Faults{Crashes: 1}, chargedOnce, job{Name: "pay", Do: func(ctx context.Context, p pool) error {
		if _, err := p.Exec(ctx, "CREATE TABLE IF NOT EXISTS charges ()"); err != nil {
			return err
		}
		if _, err := p.Exec(ctx, "SELECT FROM pg_class WHERE relname = 'charges'"); err != nil {
			return err
		}
		return do(ctx, p)
	}})
}
