package cluster

import (
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
)

// ErrSilent means that the server has sent nothing in time. The connection is still usable.
var ErrSilent = errors.New("PostgreSQL does not answer")

// Patience is the longest wait for a backend that does not wait for a lock.
const Patience = time.Minute

// Conn is a connection to a backend. It is not safe for concurrent use.
type Conn struct {
	PID      int
	Greeting []pgproto3.ParameterStatus // the settings that the server has reported at the start

	// Notifications collects those that arrive, with whatever answer. The caller empties it.
	Notifications []pgproto3.NotificationResponse

	socket   *socket
	frontend *pgproto3.Frontend
	names    map[string]string // of prepared statements
	parsing  []parse           // sent, but not confirmed yet
	parses   int
}

type parse struct{ key, name string }

// Connect opens a connection to a database, as the superuser.
func (c *Cluster) Connect(database string) (*Conn, error) {
	return c.ConnectWith(map[string]string{"user": User, "database": database})
}

// ConnectWith opens a connection with the parameters of a startup message. If the server rejects them, the error is a *pgconn.PgError.
func (c *Cluster) ConnectWith(parameters map[string]string) (*Conn, error) {
	s, err := dial(c.Socket())
	if err != nil {
		return nil, fmt.Errorf("cannot connect to PostgreSQL: %w", err)
	}
	conn := &Conn{socket: s, frontend: pgproto3.NewFrontend(s, s), names: map[string]string{}}
	conn.Send(&pgproto3.StartupMessage{ProtocolVersion: pgproto3.ProtocolVersion30, Parameters: parameters})
	err = conn.Receive(Patience, func(m pgproto3.BackendMessage) {
		switch m := m.(type) {
		case *pgproto3.BackendKeyData:
			conn.PID = int(m.ProcessID)
		case *pgproto3.ParameterStatus:
			conn.Greeting = append(conn.Greeting, *m)
		}
	})
	if err != nil {
		conn.Close()
		return nil, err
	}
	fmt.Fprintln(c.lifeline, conn.PID)
	return conn, nil
}

// Socket returns the path of the server's socket.
func (c *Cluster) Socket() string { return filepath.Join(c.folder, ".s.PGSQL.5432") }

// Close closes the connection. The backend ends a little later.
func (c *Conn) Close() { c.socket.close() }

// Send queues a message until the next Receive.
func (c *Conn) Send(m pgproto3.FrontendMessage) { c.frontend.Send(m) }

// Prepare returns the name of a prepared statement, and queues its Parse message if it is new. Uses with an
// equal key share a statement. With an empty key, it is parsed each time.
func (c *Conn) Prepare(key, sql string, types []uint32) string {
	const maxPrepared = 1000
	name, known := c.names[key]
	if known {
		return name
	}
	if key == "" || len(c.names) >= maxPrepared {
		key = ""
	} else {
		c.parses++
		name = strconv.Itoa(c.parses)
	}
	c.parsing = append(c.parsing, parse{key, name})
	c.Send(&pgproto3.Parse{Name: name, Query: sql, ParameterOIDs: types})
	return name
}

// Queue queues the execution of a statement with arguments in text format.
func (c *Conn) Queue(sql string, args ...string) {
	bind := &pgproto3.Bind{PreparedStatement: c.Prepare(sql, sql, nil)}
	for _, a := range args {
		bind.Parameters = append(bind.Parameters, []byte(a))
	}
	c.Send(bind)
	c.Send(&pgproto3.Execute{})
}

// Receive sends what is queued, and passes messages to handle, up to and including ReadyForQuery. A message is valid only
// during that call. If the backend is silent for longer than patience, Receive returns ErrSilent, and can be called again.
func (c *Conn) Receive(patience time.Duration, handle func(pgproto3.BackendMessage)) error {
	if err := c.frontend.Flush(); err != nil {
		return fmt.Errorf("the connection to PostgreSQL is lost: %w", err)
	}
	c.socket.patience = patience
	for {
		m, err := c.frontend.Receive()
		if errors.Is(err, ErrSilent) {
			return ErrSilent
		}
		if err != nil {
			return fmt.Errorf("the connection to PostgreSQL is lost: %w", err)
		}
		handle(m)
		switch m := m.(type) {
		case *pgproto3.ParseComplete:
			if p := c.parsing[0]; p.key != "" {
				c.names[p.key] = p.name
			}
			c.parsing = c.parsing[1:]
		case *pgproto3.NotificationResponse:
			c.Notifications = append(c.Notifications, *m)
		case *pgproto3.ErrorResponse:
			if m.SeverityUnlocalized != "ERROR" {
				return pgconn.ErrorResponseToPgError(m)
			}
		case *pgproto3.ReadyForQuery:
			c.parsing = nil
			return nil
		}
	}
}

// Null is the value of a column that is NULL. No text contains a zero byte.
const Null = "\x00"

// Rows are the rows of a result, in text format.
type Rows [][]string

// Results ends the queued statements, and returns the rows of each. The error of a statement is a *pgconn.PgError,
// beside the rows of those before it.
func (c *Conn) Results() ([]Rows, error) {
	c.Send(&pgproto3.Sync{})
	return c.collect()
}

// Exec runs statements without preparing them, and returns the rows of the last.
func (c *Conn) Exec(sql string) (Rows, error) {
	c.Send(&pgproto3.Query{String: sql})
	results, err := c.collect()
	if err != nil || len(results) == 0 {
		return nil, err
	}
	return results[len(results)-1], nil
}

// Copy runs COPY FROM STDIN with its input.
func (c *Conn) Copy(sql, input string) error {
	c.Send(&pgproto3.Query{String: sql})
	c.Send(&pgproto3.CopyData{Data: []byte(input)})
	c.Send(&pgproto3.CopyDone{}) // after an error, the server ignores both, and also CopyFail
	_, err := c.collect()
	return err
}

func (c *Conn) collect() (results []Rows, failure error) {
	var rows Rows
	err := c.Receive(Patience, func(m pgproto3.BackendMessage) {
		switch m := m.(type) {
		case *pgproto3.DataRow:
			row := make([]string, len(m.Values))
			for i, v := range m.Values {
				row[i] = string(v)
				if v == nil {
					row[i] = Null
				}
			}
			rows = append(rows, row)
		case *pgproto3.CommandComplete:
			results = append(results, rows)
			rows = nil
		case *pgproto3.ErrorResponse:
			failure = pgconn.ErrorResponseToPgError(m)
		case *pgproto3.CopyInResponse:
			c.Send(&pgproto3.CopyFail{Message: "its rows must follow it, as pg_dump writes them"})
			c.frontend.Flush() // if this fails, so does the next read
		}
	})
	if err != nil {
		return nil, err
	}
	return results, failure
}
