package pgdb

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
)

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
	reports, err := c.engine.Greet(c.settings)
	if rejection, ok := errors.AsType[*pgconn.PgError](err); ok {
		write(out, errorOf("FATAL", rejection.Code, rejection.Message))
		return io.EOF
	}
	if err != nil {
		return err
	}
	c.hasStarted = true
	write(out, &pgproto3.AuthenticationOk{})
	for i := range reports {
		write(out, &reports[i])
	}
	write(out, &pgproto3.BackendKeyData{ProcessID: 1, SecretKey: binary.BigEndian.AppendUint32(nil, c.key)},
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
