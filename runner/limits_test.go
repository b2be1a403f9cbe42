package runner

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// dial connects to the client port, and sends a text.
func (s *shop) dial(text string) net.Conn {
	s.t.Helper()
	conn, err := net.Dial("tcp", strings.TrimPrefix(s.clients, "http://"))
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { conn.Close() })
	if _, err := io.WriteString(conn, text); err != nil {
		s.t.Fatal(err)
	}
	return conn
}

// Connections that send nothing displace each other, and not that of a client.
func TestAFloodOfConnections(t *testing.T) {
	s := newShop(t, nil)
	p := s.ports[1]
	p.limit(8)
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
	until(t, "the flood has displaced itself", func() bool { return p.conns.evicted.Load() >= 43 })
	ask()
	if n := s.logged(""); n > 0 {
		t.Errorf("%d lines are logged", n)
	}
}

// Clients that do not read their answers cannot take all connections.
func TestClientsThatDoNotRead(t *testing.T) {
	s := newShop(t, nil)
	var writing atomic.Int64
	l := listener(t)
	s.clients = "http://" + l.Addr().String()
	p := newPort(s.Node, clientRole(), l, nil)
	p.limit(2)
	p.handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, err := io.WriteString(w, "{}")
		writing.Add(1)
		for err == nil && r.URL.Path == "/endless" {
			_, err = w.Write(make([]byte, 1<<16))
		}
	})
	p.start()
	t.Cleanup(p.close)
	for i := range int64(2) {
		s.dial("GET /endless HTTP/1.1\r\nHost: localhost\r\n\r\n")
		until(t, "the answer begins", func() bool { return writing.Load() > i })
	}
	if status, answer := send(t, &http.Transport{}, s.clients, "", nil); status != http.StatusOK {
		t.Errorf("another client is answered by %d %s", status, answer)
	}
}

// Only some large bodies are read at once. Small requests do not wait for them.
func TestLargeAndSlowBodies(t *testing.T) {
	longtest.RequireOrRace(t)
	t.Parallel()
	s := newShop(t, nil)
	p := s.ports[1]
	for range cap(p.large) - 1 {
		p.large.take(t.Context())
	}
	slow := s.dial(fmt.Sprintf("POST /put HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s", maxBody, strings.Repeat(" ", 2*smallBody)))
	until(t, "it has the last slot", func() bool { return len(p.large) == cap(p.large) })
	if status := s.dropIn(); status != http.StatusOK {
		t.Errorf("a small request is answered by %d", status)
	}
	large := map[string]any{"value": strings.Repeat("x", 2*smallBody)}
	if longtest.Enabled() {
		if status, answer := s.ask("POST", "/propose", large); status != http.StatusServiceUnavailable {
			t.Errorf("a further large request is answered by %d %v", status, answer)
		}
	}
	slow.Close()
	until(t, "the slot is free", func() bool { return len(p.large) < cap(p.large) })
	if status, answer := s.ask("POST", "/propose", large); status != http.StatusOK {
		t.Errorf("afterwards, a large request is answered by %d %v", status, answer)
	}
}

func TestAdmission(t *testing.T) { synctest.Test(t, testAdmission) }

func testAdmission(t *testing.T) {
	a := newAdmission(100, new(atomic.Int64))
	var leaves []func()
	isGet := false
	enter := func(times int, size int64, want error) {
		t.Helper()
		for range times {
			leave, err := a.enter(size, isGet)
			if !errors.Is(err, want) {
				t.Fatalf("a request of %d bytes, with %d others: %v", size, len(a.requests), err)
			}
			leaves = append(leaves, leave)
		}
	}
	enter(2, maxBody, nil)
	enter(1, smallRequest+1, ErrBusy)
	time.AfterFunc(answerTimeout/2, leaves[0])
	enter(1, maxBody, nil)
	enter(maxUnanswered-2, 0, nil)
	enter(1, 0, ErrBusy)
	leaves[1]()
	a.stateBytes.Store(101)
	enter(1, smallRequest+1, errFull)
	enter(1, smallRequest, nil)

	a = newAdmission(Config{}.MaxState, new(atomic.Int64))
	a.stateBytes.Store(1 << 40)
	enter(1, maxBody, nil)

	// Large answers limit the gets, but not the puts. Any key can be read, also from a full store.
	a = newAdmission(100, a.stateBytes)
	a.answered(maxBody)
	isGet = true
	enter(maxReadingBytes/maxBody, 5, nil)
	enter(1, 5, ErrBusy)
	enter(1, maxHeader, nil)
	isGet = false
	enter(1, 5, nil)
}

// Large requests whose clients have hung up count towards the limits.
func TestAbandonedRequests(t *testing.T) {
	gone, hangUp := context.WithCancel(t.Context())
	hangUp()
	api := clientAPI{admission: newAdmission(0, new(atomic.Int64))}
	for size, want := range map[int]error{smallRequest: context.Canceled, maxBody: nil} {
		r := httptest.NewRequestWithContext(gone, "POST", "/put", strings.NewReader(strings.Repeat(" ", size)))
		if _, err := api.await(r, func(r *http.Request) (any, error) { return nil, r.Context().Err() }); !errors.Is(err, want) {
			t.Errorf("the wait for a request of %d bytes ends with %v", size, err)
		}
	}
	sys := tills(t)
	queue := newInbox(&sys)
	large := event{step: tracelog.Step{Value: new(strings.Repeat(" ", maxBody))}}
	queued := 0
	for queue.request(large) {
		queued++
	}
	if queued != maxWaitingBytes/maxBody+1 {
		t.Errorf("%d large requests are queued", queued)
	}
}

func TestMaxState(t *testing.T) {
	s := newShop(t, func(c *Config) { c.MaxState = 1 })
	s.shows("Total: 0,")
	for range 2 {
		if status, answer := s.ask("POST", "/propose", map[string]any{"value": strings.Repeat("x", smallRequest)}); status != http.StatusInsufficientStorage {
			t.Errorf("a large request is answered by %d %v", status, answer)
		}
	}
	if status := s.dropIn(); status != http.StatusOK || s.logged("--max-state") != 1 {
		t.Errorf("a small request is answered by %d, and the limit is logged %d times", status, s.logged("--max-state"))
	}
}
