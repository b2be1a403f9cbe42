package runner

import (
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"
)

// limit sets the maximum number of connections of a port.
func (p *port) limit(n int) {
	p.conns.mu.Lock()
	defer p.conns.mu.Unlock()
	p.conns.limit = n
}

// Incomplete and missing requests do not block others.
func TestHalfRequests(t *testing.T) {
	s := newShop(t, nil)
	for _, p := range s.ports {
		p.limit(8)
	}
	for i := range 80 {
		conn, err := net.Dial("tcp", []string{s.at, strings.TrimPrefix(s.clients, "http://")}[i%2])
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		half := []string{"", "GET /status HTTP/1.1\r\nHost: ", "POST /put HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 100\r\n\r\n{"}[i%3]
		if _, err := io.WriteString(conn, half); err != nil {
			t.Fatal(err)
		}
	}
	client := http.Client{Timeout: 2 * time.Second} // an incomplete request can take five seconds
	defer client.CloseIdleConnections()
	for _, url := range []string{s.clients + "/status", "http://" + s.at} {
		answer, err := client.Get(url)
		if err != nil {
			t.Fatal(err)
		}
		answer.Body.Close()
	}
	for _, p := range s.ports {
		if n := p.conns.count(); n > 8 {
			t.Errorf("%d connections are open", n)
		}
	}
}

// A connection that waits for an answer is not closed to accept others.
func TestWhoeverWaitsForAnAnswerStays(t *testing.T) {
	s, d, _ := onSlowDisk(t)
	s.ports[0].limit(2)
	answer := make(chan int, 1)
	go func() { answer <- s.dropIn() }()
	<-d.saving
	for range 10 {
		conn, err := net.Dial("tcp", strings.TrimPrefix(s.clients, "http://"))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
	}
	d.let <- nil
	if status := <-answer; status != http.StatusOK {
		t.Errorf("it is answered by %d", status)
	}
}

// Invalid requests are rejected, and nothing is stored.
func TestBodies(t *testing.T) {
	s := newShop(t, nil)
	for _, c := range []struct {
		path, body, says string
		status           int
	}{
		{"/put", `{"key":"a","value":""}`, "", 200},
		{"/put", `{"key":"a"}`, `"key" or "value" is missing`, 400},
		{"/put", `{"value":"a"}`, `"key" or "value" is missing`, 400},
		{"/put", `null`, `"key" or "value" is missing`, 400},
		{"/put", `{"key":"a","value":"b"} more`, "there is data after the JSON value", 400},
		{"/put", `{"key":"a","value":"b"}{}`, "there is data after the JSON value", 400},
		{"/put", ``, "invalid body", 400},
		{"/propose", `null`, `"value" is missing`, 400},
		{"/input", `null`, "has no input", 404},
	} {
		answer, err := http.Post(s.clients+c.path, "application/json", strings.NewReader(c.body))
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(answer.Body)
		answer.Body.Close()
		if said := strings.ReplaceAll(string(text), `\"`, `"`); err != nil || answer.StatusCode != c.status || !strings.Contains(said, c.says) {
			t.Errorf("%s %s is answered by %s, %s", c.path, c.body, answer.Status, said)
		}
	}
	if status, _ := s.ask("GET", "/get", nil); status != 400 {
		t.Errorf("a get without a key is answered by %d", status)
	}
	s.shows("Total: 1,")
}

// Connections that were closed after their request do not count towards the limit.
func TestManyShortConnections(t *testing.T) {
	s := newShop(t, nil)
	s.ports[1].limit(8)
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	for i := range 40 {
		answer, err := client.Get(s.clients + "/status")
		if err != nil {
			t.Fatalf("connection %d: %v", i+1, err)
		}
		answer.Body.Close()
	}
}
