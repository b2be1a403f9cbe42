package oracle

import (
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5/pgproto3"
)

// outcome is what a backend has answered to an event.
type outcome struct {
	Result
	waits     bool
	status    Status
	level     string // of isolation, for a Query
	writes    []int  // the tables that it has tried to write
	isDryRun  bool   // see Event
	redefines bool   // it has replaced rows of the catalog by equal ones

	notifications []Notification

	lockTimeout, statementTimeout string // as SHOW returns them; empty if the session cannot have any

	prologue []*string // for each statement before the client's own that is not complete yet: what gets its value, or nil
	wire     []byte
	refusal  error
}

func (o *outcome) digest() digest {
	if o.waits {
		return digest{}
	}
	return digestOf(o.Wire, fmt.Sprintf("%q", o.notifications))
}

func (o *outcome) limits() Limits {
	if !o.waits {
		return Limits{}
	}
	return Limits{durationOf(o.lockTimeout), durationOf(o.statementTimeout)}
}

// interruptions are the errors for which the server's "canceling statement due to user request" stands.
var interruptions = map[Kind]pgproto3.ErrorResponse{
	Abort:            {Code: "40P01", Message: "deadlock detected"},
	LockTimeout:      {Code: "55P03", Message: "canceling statement due to lock timeout"},
	StatementTimeout: {Code: "57014", Message: "canceling statement due to statement timeout"},
}

// handle adds a message to an outcome, without the parts that differ between two runs.
func (m *machine) handle(out *outcome, message pgproto3.BackendMessage, kind Kind) {
	switch message := message.(type) {
	case *pgproto3.ParseComplete, *pgproto3.BindComplete, *pgproto3.CloseComplete, *pgproto3.CopyInResponse:
		return
	case *pgproto3.ReadyForQuery:
		out.status = Status(message.TxStatus)
		return
	case *pgproto3.NoticeResponse:
		if message.Code == "CK000" {
			m.report(out, message)
			return
		}
	case *pgproto3.RowDescription:
		for i := range message.Fields {
			message.Fields[i].Name = []byte(ownNames(string(message.Fields[i].Name)))
			message.Fields[i].TableOID = 0
		}
	case *pgproto3.DataRow:
		if len(out.prologue) > 0 {
			*out.prologue[0] = string(message.Values[0])
			return
		}
	case *pgproto3.CommandComplete:
		if len(out.prologue) > 0 {
			out.prologue = out.prologue[1:]
			return
		}
		out.Tag = string(message.CommandTag)
	case *pgproto3.ErrorResponse:
		if other, ok := interruptions[kind]; ok {
			*message = pgproto3.ErrorResponse{Severity: "ERROR", SeverityUnlocalized: "ERROR", Code: other.Code, Message: other.Message}
		}
		if len(out.prologue) > 0 {
			out.refuse(errors.New("the BEGIN before it fails: " + message.Message))
		}
		out.Code = message.Code
		message.Message = ownNames(message.Message)
		message.Where = "" // has the addresses of rows
		// These depend on whether the statement was prepared before.
		message.File, message.Line, message.Routine = "", 0, ""
		if out.IsConflict() {
			message.Detail = "" // has transaction IDs
		}
		out.refuse(checkFailure(message.Code, message.Message))
	}
	wire, err := message.Encode(out.wire)
	out.wire = wire
	out.refuse(err)
}

// report handles a message of shadows.sql.
func (m *machine) report(out *outcome, notice *pgproto3.NoticeResponse) {
	switch notice.Message {
	case "write":
		out.writes = union(out.writes, m.byOID[notice.Detail])
		for _, i := range m.byOID[notice.Detail] {
			m.stored[i] = nil
		}
	case "same ddl":
		out.redefines = true
	case "equal ddl": // it has built an index or a constraint again, which the oracle knows by its OID
		out.redefines = true
		if !out.isDryRun {
			out.refuse(errSchemaChange)
		}
	case "ddl":
		out.refuse(errSchemaChange)
	case "clock":
		out.refuse(errors.New("it reads the clock in a way that its text does not show: mention now() in the statement"))
	}
}

func (o *outcome) refuse(err error) {
	if o.refusal == nil {
		o.refusal = err
	}
}
