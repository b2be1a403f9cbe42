// Package relay lets any client of PostgreSQL reach a server that listens only on a Unix socket, for the time of one function.
package relay

import (
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"

	"github.com/jackc/pgx/v5/pgproto3"
)

// Target is a database, and what happens to the statements for it.
type Target struct {
	Socket, User, Database string
	Rewrite                func(sql string) string
}

// Run calls use with a URL that leads to the target. Its port is on the loopback interface, where other users of the machine can
// connect, so it has a random password. When Run returns, all connections are closed.
func (t Target) Run(use func(url string) error) error {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	password := rand.Text()
	var accepting, serving sync.WaitGroup
	var clients []net.Conn
	accepting.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			clients = append(clients, client)
			serving.Go(func() { t.serve(client, password) })
		}
	})
	defer func() {
		listener.Close()
		accepting.Wait()
		for _, client := range clients {
			client.Close()
		}
		serving.Wait()
	}()
	return use(fmt.Sprintf("postgres://%s:%s@%s/%s?sslmode=disable", t.User, password, listener.Addr(), t.Database))
}

// serve relays one connection. After any error, its client finds it closed.
func (t Target) serve(client net.Conn, password string) {
	defer client.Close()
	messages := pgproto3.NewBackend(client, client)
	startup, err := authenticate(client, messages, password)
	if err != nil {
		return
	}
	server, err := net.Dial("unix", t.Socket)
	if err != nil {
		return
	}
	var replies sync.WaitGroup
	defer replies.Wait()
	defer server.Close()
	replies.Go(func() {
		io.Copy(client, server)
		client.Close()
	})
	startup.Parameters["database"] = t.Database
	requests := pgproto3.NewFrontend(server, server)
	for message := pgproto3.FrontendMessage(startup); err == nil; message, err = messages.Receive() {
		switch m := message.(type) {
		case *pgproto3.Query:
			m.String = t.Rewrite(m.String)
		case *pgproto3.Parse:
			m.Query = t.Rewrite(m.Query)
		}
		requests.Send(message)
		if requests.Flush() != nil {
			return
		}
	}
}

var errRejected = errors.New("the client has no password")

func authenticate(client net.Conn, messages *pgproto3.Backend, password string) (*pgproto3.StartupMessage, error) {
	first, err := messages.ReceiveStartupMessage()
	if _, asksForTLS := first.(*pgproto3.SSLRequest); asksForTLS {
		client.Write([]byte("N")) // if this fails, so does the next read
		first, err = messages.ReceiveStartupMessage()
	}
	startup, ok := first.(*pgproto3.StartupMessage)
	if !ok {
		return nil, errors.Join(errRejected, err)
	}
	messages.Send(&pgproto3.AuthenticationCleartextPassword{})
	if err := errors.Join(messages.SetAuthType(pgproto3.AuthTypeCleartextPassword), messages.Flush()); err != nil {
		return nil, err
	}
	reply, err := messages.Receive()
	if given, ok := reply.(*pgproto3.PasswordMessage); ok && subtle.ConstantTimeCompare([]byte(given.Password), []byte(password)) == 1 {
		return startup, nil
	}
	messages.Send(&pgproto3.ErrorResponse{Severity: "FATAL", Code: "28P01", Message: "password authentication failed"})
	return nil, errors.Join(errRejected, err, messages.Flush())
}
