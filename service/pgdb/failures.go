package pgdb

import (
	"bytes"
	"context"
	"errors"
	"io"
	"strings"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb/internal/oracle"
)

// serverError is an error that the state of the server causes, not the data.
type serverError struct{ severity, code, message string }

func (e serverError) Error() string { return e.severity + " " + e.code + ": " + e.message }

var (
	errShutdown = serverError{"FATAL", "57P01", "terminating connection due to administrator command"}
	errReadOnly = serverError{"ERROR", "25006", "cannot execute a write in a read-only transaction"} // as from the former primary after a failover
	errTooSlow  = serverError{"ERROR", "57014", "canceling statement due to statement timeout"}
	errBrokeOff = errors.New("the connection ends before the last row")
)

// unexplored are the failures that a verdict has to name.
const unexplored = "a failover that loses commits, or leaves open connections read-only for good; replicas that lag; a pooler; " +
	"too many connections, a full disk and other errors of the server besides 57P01, 25006 and timeouts; a dial that fails outside of an outage; " +
	"timeouts of idle sessions, other than as lost sessions; " +
	"failures and locks of statements that only read or repeat the schema"

func (e *engine) failures() []service.Failure {
	of := func(applies func(r request) bool) func(string, []any) bool {
		return func(_ string, args []any) bool {
			if len(args) == 0 {
				return false
			}
			r, ok := args[0].(request)
			return ok && applies(r)
		}
	}
	return []service.Failure{
		{Err: errShutdown, Before: true, After: true},
		{Err: errReadOnly, Before: true, Lasts: true, Applies: of(func(r request) bool { return r.isFirstWrite })},
		{Err: errTooSlow, Before: true, Applies: of(func(r request) bool { return r.canTimeOut })},
		{Err: errBrokeOff, After: true, Applies: of(func(r request) bool { return r.has(e, (*oracle.Analysis).ReturnsRows) })},
	}
}

// reject answers the first statement of a request with an error. The connection stays, and its transaction is aborted.
func (c *conn) reject(ctx context.Context, r request, e serverError) (a answer, err error) {
	a = answer{status: c.status, holds: c.holds, listens: c.listens}
	if c.status != oracle.Idle {
		a, err = c.link.send(ctx, request{settings: r.settings, begin: r.begin, holds: r.holds, statements: []statement{{SQL: oracle.AbortSQL}}})
	}
	var wire bytes.Buffer
	verb, _, _ := strings.Cut(c.engine.Analyze(r.statements[0].SQL).Text, " ")
	write(&wire, errorOf(e.severity, e.code, strings.Replace(e.message, "a write", strings.ToUpper(verb), 1)))
	a.results = []oracle.Result{{Wire: wire.String(), Code: e.code}}
	return a, err
}

// hangUp writes what the client reads last of a connection that has failed, and returns the error that it gets then.
func hangUp(out *bytes.Buffer, b *batch, results []oracle.Result, cause error) error {
	switch {
	case errors.Is(cause, errShutdown):
		write(out, errorOf(errShutdown.severity, errShutdown.code, errShutdown.message))
	case errors.Is(cause, errBrokeOff) && results == nil:
	case errors.Is(cause, errBrokeOff):
		var whole bytes.Buffer
		b.respond(&whole, results)
		out.Write(whole.Bytes()[:lastRowAt(whole.String())])
	default:
		return cause
	}
	return io.EOF
}

// lastRowAt returns the offset of the last row, or 0.
func lastRowAt(wire string) (last int) {
	offset := 0
	for kind, frame := range frames(wire) {
		if kind == dataRow {
			last = offset
		}
		offset += len(frame)
	}
	return last
}
