package pgdb

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/service/pgdb/internal/oracle"
	"github.com/caulk-go/caulk/service/pgdb/internal/sqltext"
	"github.com/jackc/pgx/v5/pgproto3"
)

// batch is a request as the protocol has it.
type batch struct {
	statements []statement
	replies    []reply
}

// reply is what the client expects for one of its messages.
type reply struct {
	message   pgproto3.BackendMessage // if it is not nil, it is the reply
	statement int                     // otherwise, the result of this statement is
	describes bool                    // with the description of its columns
	isSimple  bool                    // it answers a Query, so there is no description without columns
	prepared  *statement              // gets the types of the arguments
}

func (r reply) includes(kind byte) bool {
	switch kind {
	case rowDescription:
		return r.describes
	case noData:
		return r.describes && !r.isSimple
	}
	return true
}

// readBatch turns named statements into unnamed ones. So they are no state of the server.
func (c *conn) readBatch(messages []pgproto3.FrontendMessage) (*batch, error) {
	b := &batch{}
	add := func(s statement, r reply) {
		r.statement = len(b.statements)
		b.statements = append(b.statements, s)
		b.replies = append(b.replies, r)
	}
	say := func(m pgproto3.BackendMessage) { b.replies = append(b.replies, reply{message: m}) }
	var portal statement
	var describes bool
	for _, message := range messages {
		switch m := message.(type) {
		case *pgproto3.Query:
			for _, sql := range sqltext.Split(m.String) {
				add(statement{SQL: sql}, reply{describes: true, isSimple: true})
			}
			if b.statements == nil {
				say(&pgproto3.EmptyQueryResponse{})
			}
		case *pgproto3.Parse:
			c.prepared[m.Name] = &statement{SQL: m.Query, Types: m.ParameterOIDs}
			say(&pgproto3.ParseComplete{})
		case *pgproto3.Bind:
			if c.prepared[m.PreparedStatement] == nil {
				return nil, fmt.Errorf("pgdb: the statement %q is not prepared", m.PreparedStatement)
			}
			portal = *c.prepared[m.PreparedStatement]
			portal.Arguments, portal.Formats, portal.ResultFormats = m.Parameters, m.ParameterFormatCodes, m.ResultFormatCodes
			describes = false
			say(&pgproto3.BindComplete{})
		case *pgproto3.Describe:
			describes = true
			if s := c.prepared[m.Name]; m.ObjectType == 'S' && s != nil {
				add(statement{SQL: s.SQL, Types: s.Types, OnlyDescribe: true}, reply{describes: true, prepared: s})
			}
		case *pgproto3.Execute:
			if m.MaxRows != 0 {
				return nil, refusal("a limit on the rows of Execute is not supported: use LIMIT")
			}
			add(portal, reply{describes: describes})
		case *pgproto3.Close:
			say(&pgproto3.CloseComplete{})
		case *pgproto3.Terminate:
			return nil, io.EOF
		case *pgproto3.Flush:
			return nil, refusal("Flush in a pipeline is not supported: use Sync")
		}
	}
	return b, nil
}

func (b *batch) respond(out *bytes.Buffer, results []oracle.Result) {
	commitFails := len(results) > len(b.statements)
	for i, r := range b.replies {
		if r.message != nil {
			write(out, r.message)
			continue
		}
		result := results[r.statement]
		isTagless := commitFails && r.isSimple && i == len(b.replies)-1 // a Query commits before its last tag
		for kind, frame := range frames(result.Wire) {
			if kind == parameterDescription && r.prepared != nil {
				r.prepared.Types = decode[pgproto3.ParameterDescription](frame).ParameterOIDs
			}
			if r.includes(kind) && !(isTagless && kind == commandComplete) {
				out.WriteString(frame)
			}
		}
		if result.Code != "" {
			return
		}
	}
	if commitFails {
		out.WriteString(only(results[len(b.statements)].Wire, noticeResponse, errorResponse, parameterStatus))
	}
}

// awaitsInput reports whether the batch is a COPY FROM STDIN, whose client sends the rows after it has been asked.
func (b *batch) awaitsInput(e *engine) (bool, error) {
	copies := slices.ContainsFunc(b.statements, func(s statement) bool { return e.Analyze(s.SQL).CopiesIn && !s.OnlyDescribe })
	if copies && (len(b.replies) > 1 || !b.replies[0].isSimple) {
		return false, refusal("COPY FROM STDIN is supported only as a simple query of its own")
	}
	return copies, nil
}

// addInput completes such a batch.
func (b *batch) addInput(messages []pgproto3.FrontendMessage) error {
	var input strings.Builder
	for _, message := range messages {
		switch m := message.(type) {
		case *pgproto3.CopyData:
			input.Write(m.Data)
		case *pgproto3.CopyFail:
			b.statements[0].InputError = cmp.Or(m.Message, "no reason")
		case *pgproto3.CopyDone:
		default:
			return io.EOF // as the server ends a connection that breaks the protocol
		}
	}
	b.statements[0].Input = input.String()
	return nil
}
