package httpfake

import (
	"context"
	"crypto/tls"
	"io"
	"log"
	"net"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"time"
)

// response is what the server has sent.
type response struct {
	wire    string
	isHead  bool // it answers a HEAD, so it ends with its header
	aborted bool
}

// exchange is a call of the server's handler.
type exchange struct {
	w      http.ResponseWriter
	r      *http.Request
	aborts chan bool
}

// serve lets an http.Server answer one request, on a connection in memory. The handler runs in the caller's goroutine, so
// that its panics are the caller's, and caulk check takes it for one step.
func serve(handler http.Handler, q request) response {
	exchanges := make(chan exchange)
	server := http.Server{
		Protocols: new(http.Protocols),
		ErrorLog:  log.New(io.Discard, "", 0),
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			e := exchange{w, r, make(chan bool, 1)}
			exchanges <- e
			if <-e.aborts {
				panic(http.ErrAbortHandler)
			}
		}),
		ConnState: func(c net.Conn, state http.ConnState) {
			if state == http.StateHijacked { // the server no longer closes it; the handler can still write
				c.Close()
			}
		},
	}
	server.Protocols.SetHTTP1(true)
	c := newConn(q.wire)
	server.Serve(&listener{c}) // it returns when it has accepted the connection
	answer := response{isHead: q.method() == http.MethodHead}
	select {
	case e := <-exchanges:
		answer.aborted = e.handle(handler, q.isTLS)
	case <-c.closed: // the server has rejected the request
	}
	<-c.closed
	answer.wire = c.out.String()
	return answer
}

// handle calls a handler, and reports whether it has aborted.
func (e exchange) handle(handler http.Handler, isTLS bool) (aborted bool) {
	aborted = true
	defer func() {
		e.aborts <- aborted
		p := recover()
		if p != nil && p != http.ErrAbortHandler {
			panic(p)
		}
	}()
	r := e.r.WithContext(context.WithoutCancel(e.r.Context())) // the server takes the end of the input for a client that has left
	if isTLS {
		r.TLS = connectionState(r.Host)
	}
	e.w.Header()["Date"] = nil // see receive
	handler.ServeHTTP(e.w, r)
	return false
}

func connectionState(host string) *tls.ConnectionState {
	return &tls.ConnectionState{Version: tls.VersionTLS13, HandshakeComplete: true, ServerName: host}
}

// listener has one connection.
type listener struct{ waiting *conn }

func (l *listener) Accept() (net.Conn, error) {
	c := l.waiting
	if c == nil {
		return nil, net.ErrClosed
	}
	l.waiting = nil
	return c, nil
}

func (l *listener) Close() error   { return nil }
func (l *listener) Addr() net.Addr { return address }

// conn has all its input from the start, so it never blocks.
type conn struct {
	io.Reader
	out    strings.Builder
	closed chan struct{}
	close  func()
}

func newConn(input string) *conn {
	c := &conn{Reader: strings.NewReader(input), closed: make(chan struct{})}
	c.close = sync.OnceFunc(func() { close(c.closed) })
	return c
}

func (c *conn) Write(b []byte) (int, error) { return c.out.Write(b) }

func (c *conn) Close() error {
	c.close()
	return nil
}

// CloseWrite is called by a server that leaves a long request unread. It would then sleep before it closes the connection.
func (c *conn) CloseWrite() error {
	c.close()
	runtime.Goexit()
	return nil
}

var address = &net.TCPAddr{IP: net.IPv4(192, 0, 2, 1), Port: 1234} // as in httptest.NewRequest

func (c *conn) LocalAddr() net.Addr              { return address }
func (c *conn) RemoteAddr() net.Addr             { return address }
func (c *conn) SetDeadline(time.Time) error      { return nil }
func (c *conn) SetReadDeadline(time.Time) error  { return nil }
func (c *conn) SetWriteDeadline(time.Time) error { return nil }
