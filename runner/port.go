package runner

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/caulk-go/caulk/internal/hostname"
)

// port is an HTTP server of the node. Anybody can connect, and send nothing or incomplete requests.
// If there are too many connections, the one that has been without a complete request for the
// longest time is closed.
type port struct {
	name    string
	log     *logger
	server  *http.Server
	serving sync.WaitGroup
	handler http.Handler
	maxBody int64
	private bool // it listens at a loopback address

	mu       sync.Mutex
	maxConns int
	conns    map[net.Conn]bool // the open connections
	idle     []net.Conn        // those that do not wait for an answer, in the order in which they became idle
}

// maxConns is less than a third of the files that a process can usually open.
const maxConns = 300

// newPort starts a server, which runs until close.
func newPort(l net.Listener, name string, maxBody int64, handler http.Handler, logger *logger) *port {
	tcp, _ := l.Addr().(*net.TCPAddr)
	p := &port{name: name, log: logger, handler: handler, maxBody: maxBody, private: tcp != nil && tcp.IP.IsLoopback(), maxConns: maxConns, conns: map[net.Conn]bool{}}
	p.server = &http.Server{
		Handler: p, ConnState: p.connStateChanged,
		ConnContext:       func(ctx context.Context, conn net.Conn) context.Context { return context.WithValue(ctx, p, conn) },
		ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 10 * time.Second, WriteTimeout: answerTimeout + 10*time.Second,
		IdleTimeout: time.Hour, MaxHeaderBytes: 1 << 14, ErrorLog: log.New(p, "", 0),
	}
	p.serving.Go(func() {
		if err := p.server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
			p.log.printf("%s is closed: %v", name, err)
		}
	})
	return p
}

// Write writes an error of the server to the log of the node.
func (p *port) Write(b []byte) (int, error) {
	p.log.printOnce(p.name, "%s: %s", p.name, bytes.TrimSpace(b))
	return len(b), nil
}

func (p *port) close() {
	grace, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if p.server.Shutdown(grace) != nil {
		p.server.Close()
	}
	p.serving.Wait()
}

// connStateChanged implements http.Server.ConnState.
func (p *port) connStateChanged(conn net.Conn, state http.ConnState) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch state {
	case http.StateNew:
		p.conns[conn], p.idle = true, append(p.idle, conn)
		if len(p.conns) > p.maxConns {
			p.idle[0].Close() // the new one, if all others wait for answers
			delete(p.conns, p.idle[0])
			p.idle = p.idle[1:]
		}
	case http.StateClosed:
		delete(p.conns, conn)
		p.idle = slices.DeleteFunc(p.idle, func(c net.Conn) bool { return c == conn })
	}
}

// setIdle records that a request has been answered, or is complete and waits for its answer.
func (p *port) setIdle(conn net.Conn, idle bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = slices.DeleteFunc(p.idle, func(c net.Conn) bool { return c == conn })
	if idle && p.conns[conn] {
		p.idle = append(p.idle, conn)
	}
}

// ServeHTTP reads the complete request, and passes it to the handler. It rejects requests from web
// pages of other sites, including sites whose name resolves to this machine (DNS rebinding).
func (p *port) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Header.Get("Origin") != "" || p.private && !hostname.Own(r.Host) {
		fail(w, http.StatusForbidden, errors.New("requests from web pages are rejected: use another client, and 127.0.0.1 as the host"))
		return
	}
	switch text, err := io.ReadAll(http.MaxBytesReader(w, r.Body, p.maxBody)); {
	case errors.As(err, new(*http.MaxBytesError)):
		fail(w, http.StatusRequestEntityTooLarge, fmt.Errorf("the body is larger than %d bytes", p.maxBody))
	case err != nil:
		fail(w, http.StatusBadRequest, errors.New("the body is incomplete"))
	default:
		r.Body = io.NopCloser(bytes.NewReader(text))
		conn := r.Context().Value(p).(net.Conn)
		p.setIdle(conn, false)
		defer p.setIdle(conn, true)
		p.handler.ServeHTTP(w, r)
	}
}
