package httpfake_test

import (
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/caulk-go/caulk/service/httpfake"
)

func body(r *http.Response, err error) string {
	if err != nil {
		return fmt.Sprintf("error (EOF %v, reset %v)", errors.Is(err, io.EOF), errors.Is(err, syscall.ECONNRESET))
	}
	defer r.Body.Close()
	b, err := io.ReadAll(r.Body)
	return fmt.Sprintf("%d %.12q %v", r.StatusCode, b, err)
}

func framing(r *http.Response, err error) string {
	return body(r, err) + fmt.Sprint(r.ContentLength, r.TransferEncoding, r.Status, r.Proto, r.Close)
}

func header(name string) func(*http.Response, error) string {
	return func(r *http.Response, err error) string {
		if err != nil {
			return "error"
		}
		defer r.Body.Close()
		if name == "Date" {
			return fmt.Sprint(r.Header.Get(name) != "")
		}
		return fmt.Sprintf("%q", r.Header.Get(name))
	}
}

// TestSameAsTransport sends the same request to the fake and to a real server on loopback.
//
//tidy:long a table
func TestSameAsTransport(t *testing.T) {
	type w = http.ResponseWriter
	type r = *http.Request
	hello := func(w w, _ r) { io.WriteString(w, "hello") }
	var wrote bool
	for _, c := range []struct {
		name    string
		serve   http.HandlerFunc
		prepare func(r) r
		see     func(*http.Response, error) string
	}{
		{"plain", hello, nil, body},
		{"abort", func(w, r) { panic(http.ErrAbortHandler) }, nil, body},
		{"newline in a header", hello, func(q r) r { q.Header.Set("Authorization", "Bearer x\n"); return q }, body},
		{"space in a header name", hello, func(q r) r { q.Header.Set("Idempotency Key", "k"); return q }, body},
		{"response header not canonical", func(w w, _ r) { w.Header()["ETag"] = []string{"v1"} }, nil, header("ETag")},
		{"Content-Type after WriteHeader", func(w w, _ r) { w.WriteHeader(201); io.WriteString(w, "hello") }, nil, header("Content-Type")},
		{"Content-Length", hello, nil, header("Content-Length")},
		{"Date", hello, nil, header("Date")},
		{"short body", func(w w, _ r) { w.Header().Set("Content-Length", "100"); io.WriteString(w, "hello") }, nil, body},
		{"gzip", func(w w, _ r) {
			w.Header().Set("Content-Encoding", "gzip")
			z := gzip.NewWriter(w)
			io.WriteString(z, "hello")
			z.Close()
		}, nil, body},
		{"204 with a body", func(w w, _ r) { w.WriteHeader(204); io.WriteString(w, "x") }, nil, body},
		{"HEAD", hello, func(q r) r { q.Method = "HEAD"; return q }, body},
		{"redirect", func(w w, q r) {
			if q.URL.Path != "/b" {
				http.Redirect(w, q, "/b", http.StatusTemporaryRedirect)
				return
			}
			io.Copy(w, q.Body)
		}, nil, body},
		{"trailer", func(w w, _ r) { w.Header().Set("Trailer", "X"); io.WriteString(w, "a"); w.Header().Set("X", "1") }, nil,
			func(r *http.Response, err error) string { return body(r, err) + r.Trailer.Get("X") }},
		{"write deadline", func(w w, _ r) { fmt.Fprint(w, http.NewResponseController(w).SetWriteDeadline(time.Time{})) }, nil, body},
		{"wrong request length", hello, func(q r) r { q.ContentLength = 99; return q }, func(_ *http.Response, err error) string { return fmt.Sprint(err != nil) }},
		{"bad method", hello, func(q r) r { q.Method = "GE T"; return q }, body},
		{"cancelled", hello, func(q r) r { ctx, stop := context.WithCancel(q.Context()); stop(); return q.WithContext(ctx) }, body},
		{"httptrace GotConn", hello, func(q r) r {
			wrote = false
			return q.WithContext(httptrace.WithClientTrace(q.Context(), &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { wrote = true }}))
		}, func(r *http.Response, err error) string { return body(r, err) + fmt.Sprint(" ", wrote) }},
		{"abort after a part", func(w w, q r) {
			hello(w, q)
			http.NewResponseController(w).Flush()
			panic(http.ErrAbortHandler)
		}, nil, body},
		{"too long a body", func(w w, q r) { w.Header().Set("Content-Length", "2"); hello(w, q) }, nil, body},
		{"long body", func(w w, _ r) { w.Write(make([]byte, 9000)) }, nil, framing},
		{"short body's framing", hello, nil, framing},
		{"hijack", func(w w, _ r) {
			conn, _, _ := http.NewResponseController(w).Hijack()
			io.WriteString(conn, "HTTP/1.0 200 OK\r\n\r\nraw")
			conn.Close()
		}, nil, body},
		{"gzip that the client has asked for", func(w w, q r) { w.Header().Set("Content-Encoding", "gzip"); hello(w, q) },
			func(q r) r { q.Header.Set("Accept-Encoding", "gzip"); return q }, body},
		{"bad gzip", func(w w, q r) { w.Header().Set("Content-Encoding", "gzip"); hello(w, q) }, nil, body},
		{"header of the request", func(w w, q r) { w.Header().Set("X", fmt.Sprint(q.Header, q.Proto, q.Close)) }, nil, header("X")},
		{"context of the request", func(w w, q r) { io.Copy(w, q.Body); runtime.Gosched(); fmt.Fprint(w, q.Context().Err()) }, nil, body},
		{"100 Continue", func(w w, q r) { io.Copy(w, q.Body) }, func(q r) r { q.Header.Set("Expect", "100-continue"); return q }, body},
		{"unknown expectation", hello, func(q r) r { q.Header.Set("Expect", "more"); return q }, body},
		{"request too long", func(w w, q r) {
			_, err := io.ReadAll(http.MaxBytesReader(w, q.Body, 2))
			http.Error(w, fmt.Sprint(err), http.StatusRequestEntityTooLarge)
		}, nil, body},
		{"unknown scheme", hello, func(q r) r { q.URL.Scheme = "ftp"; return q }, body},
		{"no host", hello, func(q r) r { q.URL.Host = ""; return q }, body},
		{"trailer before the body", func(w w, q r) { w.Header().Set("Trailer", "X"); hello(w, q); w.Header().Set("X", "1") }, nil,
			func(r *http.Response, err error) string { return r.Trailer.Get("X") + body(r, err) }},
	} {
		server := httptest.NewServer(c.serve)
		fake := httpfake.New("api", 0, func(*int) http.Handler { return c.serve })
		ask := func(client *http.Client) string {
			q, _ := http.NewRequest("POST", server.URL+"/a", strings.NewReader("data"))
			if c.prepare != nil {
				q = c.prepare(q)
			}
			return c.see(client.Do(q))
		}
		if want, got := ask(server.Client()), ask(&http.Client{Transport: fake}); got != want {
			t.Errorf("%s: httpfake %s; net/http %s", c.name, got, want)
		}
		server.Close()
	}
}
