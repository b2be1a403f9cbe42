package pgdb

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"regexp"
	"slices"

	"github.com/jackc/pgx/v5/pgproto3"
)

// processID is that of every backend, as its own client sees it; the next one is that of all others. Distinct ones would multiply
// the states. It is a number that a service is unlikely to have from elsewhere.
const processID = 3_918_467

var (
	processIDs     = regexp.MustCompile(fmt.Sprintf(`\b(%d|%d)\b`, processID, processID+1))
	processIDStart = fmt.Append(nil, processID/10) // a search for it is much faster
)

// hasProcessID reports whether a statement takes one of the two to the database, where those of several connections meet.
func hasProcessID(s statement) bool {
	has := func(value []byte) bool {
		if len(value) == 4 || len(value) == 8 && binary.BigEndian.Uint32(value) == 0 { // an integer in binary format
			value = fmt.Append(nil, binary.BigEndian.Uint32(value[len(value)-4:]))
		}
		return bytes.Contains(value, processIDStart) && processIDs.Match(value)
	}
	return has([]byte(s.SQL)) || slices.ContainsFunc(s.Arguments, has)
}

// greet answers the first message of a connection, if it is complete.
func (c *conn) greet(ctx context.Context, in, out *bytes.Buffer) error {
	const lengthSize = 4
	if in.Len() < lengthSize || in.Len() < int(binary.BigEndian.Uint32(in.Bytes())) {
		return nil
	}
	message, err := pgproto3.NewBackend(in, nil).ReceiveStartupMessage()
	if err != nil {
		return err
	}
	switch m := message.(type) {
	case *pgproto3.StartupMessage:
		return c.start(m.Parameters, out)
	case *pgproto3.CancelRequest:
		return c.engine.cancel(ctx, m.SecretKey)
	}
	out.WriteByte('N') // there is no encryption
	return nil
}

func (c *conn) start(parameters map[string]string, out *bytes.Buffer) error {
	if c.engine.isSerializable {
		parameters["options"] = "-c default_transaction_isolation=serializable " + parameters["options"]
	}
	c.settings = c.engine.SettingsOf(parameters)
	g, err := c.engine.Greet(c.settings)
	if err != nil {
		return err
	}
	if g.Rejection != nil {
		write(out, errorOf("FATAL", g.Rejection.Code, g.Rejection.Message))
		return io.EOF
	}
	c.hasStarted = true
	c.hasTimeout = g.Limits.Statement > 0
	write(out, &pgproto3.AuthenticationOk{})
	for i := range g.Reports {
		write(out, &g.Reports[i])
	}
	write(out, &pgproto3.BackendKeyData{ProcessID: processID, SecretKey: binary.BigEndian.AppendUint32(nil, c.key)},
		&pgproto3.ReadyForQuery{TxStatus: byte(c.status)})
	return nil
}

func errorOf(severity, code, message string) *pgproto3.ErrorResponse {
	return &pgproto3.ErrorResponse{Severity: severity, SeverityUnlocalized: severity, Code: code, Message: message}
}

// cancel serves a connection whose only purpose is to cancel the statement of another one, and ends it.
//
// lib/pq then waits for the outcome. pgx has given up before, and closes the connection, which ends the statement as well. So its
// request comes too late, and needs no call.
func (e *engine) cancel(ctx context.Context, key []byte) error {
	found, _ := e.running.Load(binary.BigEndian.Uint32(key))
	if target, ok := found.(*conn); ok && target.readers.Load() > 0 {
		if err := target.link.cancel(ctx); err != nil {
			return err
		}
	}
	return io.EOF
}
