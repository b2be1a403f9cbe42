package pgdb

import (
	"bytes"
	"context"
	"strings"

	"github.com/caulk-go/caulk/service/pgdb/internal/oracle"
	"github.com/jackc/pgx/v5/pgproto3"
)

// isPrivate reports whether no other connection can notice a statement. PostgreSQL gets a BEGIN only with the statement after it.
func (c *conn) isPrivate(s statement) bool {
	if s.OnlyDescribe {
		return false
	}
	switch c.engine.Analyze(s.SQL).Verb {
	case oracle.Begin:
		return c.status == oracle.Idle
	case oracle.Commit, oracle.Rollback:
		return c.begin != ""
	case oracle.Deallocate:
		return true
	}
	return false
}

// executePrivate makes a call all the same, except for DEALLOCATE. It can fail, and meanwhile other goroutines find the
// connection taken.
func (c *conn) executePrivate(ctx context.Context, sql string) (results []oracle.Result, err error) {
	a := c.engine.Analyze(sql)
	switch a.Verb {
	case oracle.Begin:
		c.status = oracle.InTransaction
		c.begin = sql
		c.began, err = c.link.visit(ctx, a.Text, c.engine.timesBegin())
	case oracle.Commit, oracle.Rollback:
		c.status = oracle.Idle
		c.transaction = transaction{}
		_, err = c.link.visit(ctx, a.Text, false)
	}
	return []oracle.Result{tagged(a)}, err
}

var tags = map[oracle.Verb]string{
	oracle.Begin: "BEGIN", oracle.Commit: "COMMIT", oracle.Rollback: "ROLLBACK", oracle.Deallocate: "DEALLOCATE", oracle.Listen: "LISTEN", oracle.Unlisten: "UNLISTEN",
}

// tagged returns the result of a statement that PostgreSQL does not get.
func tagged(a *oracle.Analysis) oracle.Result {
	tag := tags[a.Verb]
	if strings.HasPrefix(strings.ToLower(a.Text), "start") {
		tag = "START TRANSACTION"
	}
	var wire bytes.Buffer
	write(&wire, &pgproto3.NoData{}, &pgproto3.CommandComplete{CommandTag: []byte(tag)})
	return oracle.Result{Wire: wire.String()}
}
