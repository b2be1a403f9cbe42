package pgdb

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"sync/atomic"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb/internal/oracle"
	"github.com/jackc/pgx/v5/pgproto3"
)

// conn is the server's end of a connection. It lives in the client's process, and answers there what does not depend on the
// data: the greeting, most pings, and the statements of constant.go. As calls, these would multiply the states.
type conn struct {
	engine *engine
	link   link

	key     uint32       // with which its client can cancel a statement
	readers atomic.Int32 // of the client's end

	hasStarted   bool
	settings     oracle.Settings
	isConfigured bool // the session can have other settings, too
	prepared     map[string]*statement
	copying      *batch // the COPY whose rows come next, or nil
	status       oracle.Status
	holds        bool          // see answer
	listens      bool          // see answer
	received     notifications // with the last answer
	hasTimeout   bool          // its settings have a statement_timeout
	setsTimeout  bool          // one of its statements can have set one
	transaction
}

// transaction is what a connection knows of its open transaction.
type transaction struct {
	begin         string      // see request
	began         oracle.Time // 0 if it has no time yet
	savepoints    []string    // see renameSavepoint
	hasWritten    bool
	subscriptions []subscription
}

type statement = oracle.Statement

func newConn(e *engine, l link) *conn {
	return &conn{engine: e, link: l, key: e.keys.Add(1), prepared: map[string]*statement{}, status: oracle.Idle}
}

// serve answers the first request, if it is complete.
func (c *conn) serve(ctx context.Context, in, out *bytes.Buffer) error {
	if !c.hasStarted {
		return c.greet(ctx, in, out)
	}
	messages := nextRequest(in)
	if messages == nil {
		return nil
	}
	err := c.answer(ctx, messages, out)
	if err == nil && c.listens && c.status == oracle.Idle && c.copying == nil && in.Len() == 0 {
		return c.push(ctx, out)
	}
	if errors.Is(err, service.ErrWait) {
		err = refusal("the statement has to wait for a lock, which it can only in a search")
	}
	if r, ok := errors.AsType[refusal](err); ok { // outside of a search; pgx can hide other errors
		write(out, errorOf("FATAL", "0A000", "pgdb: "+r.Error()))
	}
	return err
}

func (c *conn) answer(ctx context.Context, messages []pgproto3.FrontendMessage, out *bytes.Buffer) error {
	b, err := c.nextBatch(messages)
	if r, ok := errors.AsType[refusal](err); ok {
		_, err = c.link.send(ctx, request{refusal: r})
	}
	if err != nil {
		return err
	}
	if c.copying != nil {
		write(out, &pgproto3.CopyInResponse{})
		return nil
	}
	results, err := c.execute(ctx, b.statements)
	if err != nil {
		return hangUp(out, b, results, err)
	}
	b.respond(out, results)
	c.received.writeTo(out)
	c.received = nil
	write(out, &pgproto3.ReadyForQuery{TxStatus: byte(c.status)})
	return nil
}

// nextBatch reads a batch, or the rows of one that has been waiting for them.
func (c *conn) nextBatch(messages []pgproto3.FrontendMessage) (*batch, error) {
	if b := c.copying; b != nil {
		c.copying = nil
		return b, b.addInput(messages)
	}
	b, err := c.readBatch(messages)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(b.statements, hasProcessID) {
		return nil, refusal("a statement has the PID of a connection, which is the same for all of them here: use an ID that the service creates")
	}
	awaits, err := b.awaitsInput(c.engine)
	if awaits {
		c.copying = b
	}
	return b, err
}

// execute returns the results of statements, up to the first error.
func (c *conn) execute(ctx context.Context, statements []statement) ([]oracle.Result, error) {
	if len(statements) == 0 && c.holds { // this is how the holder of a lock checks its connection
		_, err := c.link.visit(ctx, "ping", false)
		return nil, err
	}
	for i := range statements {
		statements[i].SQL = c.renameSavepoint(statements[i].SQL)
	}
	if results, ok := c.answerAlone(statements); ok {
		return results, nil
	}
	if len(statements) == 1 && c.isPrivate(statements[0]) {
		return c.executePrivate(ctx, statements[0].SQL)
	}
	statements, replaced := c.replaceRepetitions(statements)
	a, err := c.send(ctx, statements)
	if err != nil && a.limits.Any() { // the server has not sent anything yet
		return nil, err
	}
	if err != nil {
		return replaced.restore(a.results), err
	}
	c.engine.noteError(statements, a.results)
	c.update(statements, a)
	return replaced.restore(a.results), nil
}

func (c *conn) send(ctx context.Context, statements []statement) (answer, error) {
	e := c.engine
	r := c.requestFor(statements)
	if r.has(e, (*oracle.Analysis).Peeks) {
		e.noticesLocks.Store(true)
	}
	e.running.Store(c.key, c)
	defer e.running.Delete(c.key)
	a, err := c.link.send(ctx, r)
	if rejection, ok := errors.AsType[serverError](err); ok && rejection.severity == "ERROR" {
		return c.reject(ctx, r, rejection)
	}
	if err != nil {
		return a, err
	}
	return c.await(ctx, r, a)
}

func (c *conn) requestFor(statements []statement) request {
	e := c.engine
	r := request{settings: c.settings, begin: c.begin, holds: c.holds, statements: statements, fixed: e.fix(statements)}
	r.writes, r.limited = c.rejectable(statements)
	r.subscriptions = slices.Concat(c.subscriptions, e.subscriptionsOf(statements))
	r.isListen = c.status == oracle.Idle && len(r.subscriptions) == len(statements)
	e.addTime(&r, c.status, c.began)
	return r
}

// update remembers what an answer shows of the session.
func (c *conn) update(statements []statement, a answer) {
	sent := request{statements: statements}
	c.status = a.status
	c.holds = a.holds
	c.listens = a.listens
	c.subscriptions = slices.Concat(c.subscriptions, c.engine.subscriptionsOf(statements))
	c.isConfigured = c.holds && (c.isConfigured || sent.has(c.engine, (*oracle.Analysis).Configures))
	c.setsTimeout = c.holds && (c.setsTimeout || sent.has(c.engine, (*oracle.Analysis).LimitsStatements))
	c.received = a.notifications
	c.begin = ""
	c.began = cmp.Or(a.began, c.began)
	c.hasWritten = c.hasWritten || sent.has(c.engine, (*oracle.Analysis).Writes)
	if c.status == oracle.Idle {
		c.transaction = transaction{}
	}
}

// randomSavepoint matches the statements of GORM's nested transactions. Their names differ between replays.
var randomSavepoint = regexp.MustCompile(`^((?:ROLLBACK TO |RELEASE )?SAVEPOINT sp)(\d{6,})$`)

// renameSavepoint numbers random names in the order of their first use.
func (c *conn) renameSavepoint(sql string) string {
	match := randomSavepoint.FindStringSubmatch(sql)
	if match == nil {
		return sql
	}
	if !slices.Contains(c.savepoints, match[2]) {
		c.savepoints = append(c.savepoints, match[2])
	}
	return fmt.Sprint(match[1], "_", slices.Index(c.savepoints, match[2])+1)
}
