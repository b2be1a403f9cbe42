package httpfake

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/textproto"
	"net/url"
	"slices"
	"strings"
	"time"
)

// The client's side. An http.Transport checks the request, and net/http writes it and reads the response. The transport does
// not do these itself, because its goroutines race with the caller's, and a replay must repeat exactly. What it adds is here,
// and compare_test.go compares that with a real one.

// request is a request as it is sent. So the handler gets what a server would, and shares no memory with the client.
type request struct {
	wire         string
	isTLS        bool
	isReplayable bool // http.Transport repeats it if a connection that it has used before breaks
}

func (q request) method() string { return q.wire[:strings.IndexByte(q.wire, ' ')] }

// encode closes the body.
func encode(r *http.Request) (request, error) {
	err := check(r)
	if err != nil {
		if r.Body != nil {
			r.Body.Close()
		}
		return request{}, err
	}
	sent := *r
	if asksForGzip(r) {
		sent.Header = r.Header.Clone()
		sent.Header.Set("Accept-Encoding", "gzip")
	}
	traceConnection(r)
	var wire strings.Builder
	err = sent.Write(&wire)
	isIdempotent := slices.Contains([]string{"", "GET", "HEAD", "OPTIONS", "TRACE"}, r.Method) ||
		r.Header["Idempotency-Key"] != nil || r.Header["X-Idempotency-Key"] != nil
	canRewind := r.Body == nil || r.Body == http.NoBody || r.GetBody != nil
	return request{wire.String(), r.URL.Scheme == "https", isIdempotent && canRewind && !r.Close}, err
}

var errChecked = errors.New("the request is valid")

// check returns the error of a transport for an invalid request. It asks for a proxy when it has found none.
func check(r *http.Request) error {
	transport := http.Transport{
		Proxy:        func(*http.Request) (*url.URL, error) { return nil, errChecked },
		TLSNextProto: map[string]func(string, *tls.Conn) http.RoundTripper{},
	}
	bare := r.WithContext(context.Background())
	bare.Body = nil
	if r.URL != nil && r.URL.Host != "" { // for the host of Server.URL, the transport would call the server again
		bare.URL = new(*r.URL)
		bare.URL.Host = "host.invalid"
	}
	_, err := transport.RoundTrip(bare)
	if errors.Is(err, errChecked) {
		return nil
	}
	return err
}

func asksForGzip(r *http.Request) bool {
	return r.Header.Get("Accept-Encoding") == "" && r.Header.Get("Range") == "" && r.Method != http.MethodHead
}

func traceConnection(r *http.Request) {
	trace := httptrace.ContextClientTrace(r.Context())
	if trace == nil {
		return
	}
	if trace.GetConn != nil {
		port := map[string]string{"http": "80", "https": "443"}[r.URL.Scheme]
		trace.GetConn(net.JoinHostPort(r.URL.Hostname(), cmp.Or(r.URL.Port(), port)))
	}
	if trace.GotConn != nil {
		trace.GotConn(httptrace.GotConnInfo{Conn: newConn("")})
	}
}

// breakOff returns a response up to the middle of its body; nothing if it has none.
func breakOff(wire string) string {
	const endOfHeader = "\r\n\r\n"
	start := 0
	for isInformational := true; isInformational; {
		isInformational = strings.HasPrefix(wire[start:], "HTTP/1.1 1")
		length := strings.Index(wire[start:], endOfHeader)
		start += length + len(endOfHeader)
		if length < 0 || start == len(wire) {
			return ""
		}
	}
	return wire[:(start+len(wire))/2]
}

// receive returns a response as the client of a request gets it.
func receive(wire string, r *http.Request) (*http.Response, error) {
	result, err := decode(wire, r)
	if err != nil {
		return nil, err
	}
	if _, ok := result.Header["Date"]; !ok { // in the answer of the call, it would make every service depend on the time
		result.Header.Set("Date", time.Now().UTC().Format(http.TimeFormat))
	}
	if r.URL.Scheme == "https" {
		result.TLS = connectionState(r.URL.Hostname())
	}
	return result, nil
}

func decode(wire string, r *http.Request) (*http.Response, error) {
	if wire == "" {
		return nil, io.EOF
	}
	trace := cmp.Or(httptrace.ContextClientTrace(r.Context()), &httptrace.ClientTrace{})
	if trace.GotFirstResponseByte != nil {
		trace.GotFirstResponseByte()
	}
	in := bufio.NewReaderSize(strings.NewReader(wire), len(wire))
	result, err := http.ReadResponse(in, r)
	for err == nil && result.StatusCode/100 == 1 && result.StatusCode != http.StatusSwitchingProtocols {
		if trace.Got1xxResponse != nil {
			err = trace.Got1xxResponse(result.StatusCode, textproto.MIMEHeader(result.Header))
		}
		if err == nil {
			result, err = http.ReadResponse(in, r)
		}
	}
	if err != nil || result.Body == http.NoBody {
		return result, err
	}
	b := &body{ctx: r.Context(), source: result.Body}
	if asksForGzip(r) && strings.EqualFold(result.Header.Get("Content-Encoding"), "gzip") {
		b.isCompressed = true
		result.Header.Del("Content-Encoding")
		result.Header.Del("Content-Length")
		result.ContentLength = -1
		result.Uncompressed = true
	}
	result.Body = b
	return result, nil
}

// body fails once it is closed, or the context of its request has ended. A real one does unless all of it has arrived.
type body struct {
	ctx          context.Context
	source       io.Reader
	isCompressed bool
	err          error // of all further reads
}

func (b *body) Read(p []byte) (n int, err error) {
	if b.err == nil && b.ctx.Err() != nil {
		b.err = context.Cause(b.ctx)
	}
	if b.err == nil && b.isCompressed {
		b.isCompressed = false
		b.source, b.err = gzip.NewReader(b.source)
	}
	if b.err == nil {
		n, b.err = b.source.Read(p)
	}
	return n, b.err
}

func (b *body) Close() error {
	b.err = errors.New("http: read on closed response body")
	return nil
}
