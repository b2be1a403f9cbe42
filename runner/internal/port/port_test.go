package port

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
)

// server is a running port.
type server struct {
	*Port
	t *testing.T
}

func answerAtOnce(w http.ResponseWriter, _ *http.Request) { Reply(w, http.StatusOK, struct{}{}) }

// serve starts a port with a limit of connections. It must log nothing.
func serve(t *testing.T, role Role, limit int, handler http.HandlerFunc) server {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	p := New(role, l, nil, nil, nodelog.New(func(line string) { t.Errorf("the port logs: %s", line) }, nil))
	p.conns.limit = limit
	p.Handler = handler
	p.Start()
	t.Cleanup(p.Close)
	return server{p, t}
}

// dial connects to the port, and sends a text.
func (s server) dial(text string) net.Conn {
	s.t.Helper()
	conn, err := net.Dial("tcp", s.listener.Addr().String())
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { conn.Close() })
	if _, err := io.WriteString(conn, text); err != nil {
		s.t.Fatal(err)
	}
	return conn
}

// expect posts a body of a size on a new connection, and checks the status. It gives up before an
// incomplete request would time out.
func (s server) expect(size, status int) {
	s.t.Helper()
	client := http.Client{Timeout: 2 * AnswerTimeout, Transport: &http.Transport{DisableKeepAlives: true}}
	answer, err := client.Post("http://"+s.listener.Addr().String(), "", bytes.NewReader(make([]byte, size)))
	if err != nil {
		s.t.Error(err)
		return
	}
	answer.Body.Close()
	if answer.StatusCode != status {
		s.t.Errorf("a request of %d bytes is answered by %s, want %d", size, answer.Status, status)
	}
}

func (s server) until(what string, isDone func() bool) {
	s.t.Helper()
	for began := time.Now(); !isDone(); <-time.After(time.Millisecond) {
		if time.Since(began) > 20*time.Second {
			s.t.Fatalf("after 20 s, not yet: %s", what)
		}
	}
}

// Incomplete and missing requests do not block others.
func TestHalfRequests(t *testing.T) {
	halves := []string{"", "GET /status HTTP/1.1\r\nHost: ", "POST /put HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 100\r\n\r\n{"}
	for _, role := range []Role{Peers(), Clients()} {
		s := serve(t, role, 8, answerAtOnce)
		for i := range 40 {
			s.dial(halves[i%len(halves)])
		}
		s.expect(0, http.StatusOK)
		if open := s.Counts().Open; open > 8 {
			t.Errorf("%d connections are open", open)
		}
	}
}

// A connection that waits for an answer is not closed to accept others.
func TestWhoeverWaitsForAnAnswerStays(t *testing.T) {
	turn := make(chan struct{})
	s := serve(t, Clients(), 2, func(http.ResponseWriter, *http.Request) {
		turn <- struct{}{}
		<-turn
	})
	var client sync.WaitGroup
	client.Go(func() { s.expect(0, http.StatusOK) })
	<-turn
	for range 10 {
		s.dial("")
	}
	s.until("the others are closed", func() bool { return s.Counts().Evicted == 9 })
	close(turn)
	client.Wait()
}

// Connections that were closed after their request do not count towards the limit.
func TestManyShortConnections(t *testing.T) {
	s := serve(t, Clients(), 8, answerAtOnce)
	for range 40 {
		s.expect(0, http.StatusOK)
	}
}

// Connections that send nothing displace each other, and not that of a client.
func TestAFloodOfConnections(t *testing.T) {
	s := serve(t, Clients(), 8, answerAtOnce)
	client := s.dial("")
	ask := func() {
		_, _ = io.WriteString(client, "GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n") // the read fails, too
		answer, err := http.ReadResponse(bufio.NewReader(client), nil)
		if err != nil {
			t.Fatal(err)
		}
		answer.Body.Close()
	}
	ask()
	for range 50 {
		s.dial("")
	}
	s.until("the flood has displaced itself", func() bool { return s.Counts().Evicted >= 43 })
	ask()
}

// Clients that do not read their answers cannot take all connections.
func TestClientsThatDoNotRead(t *testing.T) {
	var writing atomic.Int64
	s := serve(t, Clients(), 2, func(w http.ResponseWriter, r *http.Request) {
		_, err := io.WriteString(w, "{}")
		writing.Add(1)
		for err == nil && r.URL.Path == "/endless" {
			_, err = w.Write(make([]byte, 1<<16))
		}
	})
	for i := range int64(2) {
		s.dial("GET /endless HTTP/1.1\r\nHost: localhost\r\n\r\n")
		s.until("the answer begins", func() bool { return writing.Load() > i })
	}
	s.expect(0, http.StatusOK)
}

// Only some large bodies are read at once. Small requests do not wait for them.
func TestLargeAndSlowBodies(t *testing.T) {
	s := serve(t, Clients(), maxConns, answerAtOnce)
	for range cap(s.large) - 1 {
		s.large.Take(t.Context())
	}
	slow := s.dial(fmt.Sprintf("POST /put HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s", MaxBody, strings.Repeat(" ", 2*smallBody)))
	s.until("it has the last slot", func() bool { return len(s.large) == cap(s.large) })
	s.expect(smallBody, http.StatusOK)
	if longtest.Enabled() {
		s.expect(2*smallBody, http.StatusServiceUnavailable)
	}
	slow.Close()
	s.until("the slot is free", func() bool { return len(s.large) < cap(s.large) })
	s.expect(2*smallBody, http.StatusOK)
}

// endless is a connection whose header never ends.
type endless struct{ net.Conn }

func (endless) Read(b []byte) (int, error) { return len(b), nil }

func (endless) Close() error { return nil }

func TestLargeHeadersAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		large, buffer := make(Slots, 1), make([]byte, SmallHeader)
		first, second := &headerConn{Conn: endless{}, large: large}, &headerConn{Conn: endless{}, large: large}
		for i, c := range []struct {
			conn *headerConn
			want error
		}{{first, nil}, {first, nil}, {second, nil}, {second, ErrBusy}} {
			if _, err := c.conn.Read(buffer); !errors.Is(err, c.want) {
				t.Errorf("read %d gives %v", i, err)
			}
		}
		first.Close()
		if _, err := second.Read(buffer); err != nil {
			t.Errorf("after the first connection has ended, a read gives %v", err)
		}
	})
}

func TestAHandlerCanRenewItsDeadline(t *testing.T) {
	renewed := make(chan error, 1)
	s := serve(t, Peers(), 1, func(w http.ResponseWriter, r *http.Request) {
		renewed <- http.NewResponseController(w).SetWriteDeadline(time.Now().Add(time.Minute))
		answerAtOnce(w, r)
	})
	s.dial("POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n")
	if err := <-renewed; err != nil {
		t.Error(err)
	}
}
