package pgdb_test

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"runtime"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/jackc/pgx/v5/pgxpool"
)

// A worker that looks first and listens then can miss the notification between the two.
func TestLostNotification(t *testing.T) {
	waiter := func(listensFirst bool) job {
		return job{Name: "wait", Do: func(ctx context.Context, p pool) error {
			return p.AcquireFunc(ctx, func(c *pgxpool.Conn) error {
				if listensFirst {
					if _, err := c.Exec(ctx, "LISTEN done"); err != nil {
						return err
					}
				}
				var v int
				if err := c.QueryRow(ctx, "SELECT v FROM cells WHERE k = 1").Scan(&v); err != nil || v > 1 {
					return err
				}
				if _, err := c.Exec(ctx, "LISTEN done"); err != nil {
					return err
				}
				_, err := c.Conn().WaitForNotification(ctx)
				return err
			})
		}}
	}
	for _, c := range []struct {
		listensFirst bool
		faults       service.Faults
		want         string
	}{
		{false, service.Faults{}, "waits for ever"},
		{true, service.Faults{Timeouts: 1}, ""},
		{true, service.Faults{Crashes: 1}, ""},
	} {
		db := pgdb.New("db", schema)
		r, story := service.Explore(t, service.Test[pool]{New: db.Pool, Fakes: []service.AnyFake{db}, Faults: &c.faults,
			Jobs: []job{alone("finish", "UPDATE cells SET v = 2 WHERE k = 1 RETURNING pg_notify('done', '')"), waiter(c.listensFirst)}})
		expect(t, r, story, c.want)
	}
}

// A listener in the background copies the first payload, which depends on when it was computed. After an error, that is lost.
func TestListenerInBackground(t *testing.T) {
	const notify = "SELECT pg_notify('changes', v::text) FROM cells WHERE k = 1"
	for _, c := range []struct {
		faults service.Faults
		jobs   []job
		want   string
	}{
		{service.Faults{}, []job{inTx("notify", notify), alone("change", set(1, 2))}, "1:1 / 1:12"},
		{service.Faults{Timeouts: 1}, []job{alone("notify", notify)}, " / 1:1"},
	} {
		db := pgdb.New("db", schema)
		listen := job{Name: "listen", Do: func(ctx context.Context, p pool) error {
			conn, err := p.Acquire(ctx)
			if err != nil {
				return err
			}
			if _, err := conn.Exec(ctx, "LISTEN changes"); err != nil {
				conn.Release()
				return err
			}
			go func() {
				defer conn.Release()
				n, err := conn.Conn().WaitForNotification(context.Background())
				if err == nil {
					conn.Exec(context.Background(), "INSERT INTO notes VALUES (1, $1)", n.Payload)
				}
			}()
			return nil
		}}
		c.jobs[0].After = []string{"listen"}
		if got := outcomes(t, db, notes, service.Test[pool]{New: db.Pool, Faults: &c.faults, Jobs: append([]job{once(listen)}, c.jobs...)}); got != c.want {
			t.Errorf("%+v: got %q, want %q", c.faults, got, c.want)
		}
	}
}

// The story gives the steps of a listener in the background to that, and not to the only job, and its wait has its own line.
func TestTheStoryOfAListener(t *testing.T) {
	db := pgdb.New("db", schema)
	line := 0
	r, story := service.Explore(t, service.Test[pool]{
		New: func(t testing.TB) pool {
			p := db.Pool(t)
			go p.AcquireFunc(t.Context(), func(c *pgxpool.Conn) error {
				if _, err := c.Exec(t.Context(), "LISTEN changes"); err != nil {
					return err
				}
				_, _, line, _ = runtime.Caller(0)
				if _, err := c.Conn().WaitForNotification(t.Context()); err != nil && t.Context().Err() == nil {
					c.Conn().Close(t.Context())
					p.Exec(t.Context(), "INSERT INTO notes VALUES (1, 'lost')")
				}
				return nil
			})
			return p
		},
		Fakes: []service.AnyFake{db}, Faults: &service.Faults{Timeouts: 1}, Jobs: []job{alone("change", set(1, 2))},
		Properties: []model.Property{model.AtEnd("it listens", db.Returns("SELECT count(*) FROM notes", 0))},
	})
	wait := regexp.MustCompile(fmt.Sprintf(`process .*waits for a notification.* listen_test.go:%d\n`, line+1))
	if r.Violation == nil || !wait.MatchString(story) || !regexp.MustCompile(`process .*disconnect`).MatchString(story) {
		t.Errorf("the story is\n%s", story)
	}
}

// A LISTEN in a transaction takes effect at the commit. So the look that follows it must come after that.
func TestListenInTransaction(t *testing.T) {
	const look = "SELECT v FROM cells WHERE k = 1 AND v > 1"
	for _, c := range []struct {
		statements []string
		want       string
	}{
		{[]string{"BEGIN", "LISTEN done", "COMMIT", look}, ""},
		{[]string{"BEGIN", "LISTEN done", look, "COMMIT"}, "waits for ever"},
		{[]string{"BEGIN", "LISTEN done", "ROLLBACK", look}, "has no open call"},
	} {
		wait := job{Name: "wait", Do: func(ctx context.Context, p pool) error {
			return p.AcquireFunc(ctx, func(conn *pgxpool.Conn) error {
				for _, s := range c.statements {
					if tag, err := conn.Exec(ctx, s); err != nil || tag.RowsAffected() > 0 {
						return err
					}
				}
				_, err := conn.Conn().WaitForNotification(ctx)
				return err
			})
		}}
		db := pgdb.New("db", schema)
		r, story := service.Explore(t, service.Test[pool]{New: db.Pool, Fakes: []service.AnyFake{db}, Faults: &service.Faults{},
			Jobs: []job{alone("finish", "UPDATE cells SET v = 2 WHERE k = 1 RETURNING pg_notify('done', '')"), wait}})
		expect(t, r, story, c.want)
	}
}

// The text of these statements has no NOTIFY at the start of a statement.
func TestHiddenNotifications(t *testing.T) {
	p := pgdb.New("db", "CREATE TABLE t (n int); CREATE RULE r AS ON INSERT TO t DO ALSO NOTIFY c").Pool(t)
	for _, sql := range []string{"INSERT INTO t VALUES (1)", `SELECT "pg_notify"('c', '')`, "DO $$ BEGIN EXECUTE 'NOT' || 'IFY c'; END $$"} {
		err := p.AcquireFunc(t.Context(), func(c *pgxpool.Conn) error {
			_, err1 := c.Exec(t.Context(), "LISTEN c")
			_, err2 := c.Exec(t.Context(), sql)
			ended, cancel := context.WithCancel(t.Context())
			cancel() // a session gets its own notifications with the answer
			_, err3 := c.Conn().WaitForNotification(ended)
			return errors.Join(err1, err2, err3)
		})
		if err != nil {
			t.Errorf("%s: %v", sql, err)
		}
	}
}
