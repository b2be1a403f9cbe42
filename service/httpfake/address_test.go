package httpfake

import (
	"bufio"
	"io"
	"net/http"
	"testing"
)

func TestFirstRequestWaitsForAllOfIt(t *testing.T) {
	for _, wire := range []string{
		"GET / HTTP/1.1\r\nHost: a\r\n\r\n",
		"POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nab",
		"POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n0\r\nSum: 1\r\n\r\n",
	} {
		twice := wire + wire
		for n := range len(twice) + 1 {
			r, length, err := firstRequest([]byte(twice[:n]))
			if err != nil || (r != nil) != (n >= len(wire)) || r != nil && length != len(wire) {
				t.Errorf("%q: length %d, %v", twice[:n], length, err)
			}
		}
	}
	if _, _, err := firstRequest([]byte("HELLO\r\n")); err == nil {
		t.Error("a malformed request is no error")
	}
}

func TestConnectionLastsUntilEitherSideCloses(t *testing.T) {
	s := New("echo", 0, func(*int) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/last" {
				w.Header().Set("Connection", "close")
			}
			io.WriteString(w, r.URL.Path)
		})
	})
	for _, end := range []string{"/last HTTP/1.1", "/other HTTP/1.1\r\nConnection: close"} {
		conn, _ := s.dial(t.Context(), "tcp", "")
		io.WriteString(conn, "GET /first HTTP/1.1\r\nHost: a\r\n\r\nGET "+end+"\r\nHost: a\r\n\r\n")
		in := bufio.NewReader(conn)
		for range 2 {
			r, err := http.ReadResponse(in, nil)
			if err != nil {
				t.Fatal(err)
			}
			io.Copy(io.Discard, r.Body)
		}
		if _, err := in.ReadByte(); err != io.EOF {
			t.Errorf("after %q: %v, want EOF", end, err)
		}
	}
}
