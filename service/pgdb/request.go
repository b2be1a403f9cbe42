package pgdb

import (
	"slices"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb/internal/oracle"
)

// request is what a client sends before it waits: a statement, or a batch.
type request struct {
	settings      oracle.Settings
	begin         string      // a BEGIN that the client has issued before, and the server has not got yet
	began         oracle.Time // when the client's transaction began, if there is one and a statement can read the clock
	needsTime     bool        // a transaction that has no time yet gets one
	holds         bool        // as in the last answer
	statements    []statement
	writes        []int          // the indexes of the statements that a read-only server would reject
	limited       []int          // of those that can have a statement_timeout
	isListen      bool           // it has only LISTEN and UNLISTEN, outside of a transaction
	subscriptions []subscription // of its transaction so far, and its own
	goesOn        bool           // it has been sent before; see timeouts.go
	expired       oracle.Kind    // the timeout that has passed since, or 0
	fixed         oracle.Fixed   // what they get in place of values that nobody reads
	refusal       refusal        // if the connection has found one
}

// has reports whether one of the statements has a quality.
func (r *request) has(e *engine, is func(*oracle.Analysis) bool) bool {
	return slices.ContainsFunc(r.statements, func(s statement) bool { return is(e.Analyze(s.SQL)) })
}

// answer is the answer to a request. It ends with the first error.
type answer struct {
	results []oracle.Result
	status  oracle.Status
	holds   bool          // the server keeps something for the connection
	began   oracle.Time   // of a transaction that has got its time in the request, and is still open
	limits  oracle.Limits // if they are not zero, the request is not complete; see timeouts.go

	listens       bool          // the session has a channel
	notifications notifications // for the session
}

// refusal says why a request cannot be checked.
type refusal string

func (r refusal) Error() string { return string(r) }

// conflict is service.ErrConflict in the words of the server.
type conflict string

func (c conflict) Error() string { return string(c) }
func (c conflict) Unwrap() error { return service.ErrConflict }
