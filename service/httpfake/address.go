package httpfake

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"syscall"
	"testing"

	"github.com/caulk-go/caulk/service"
)

// URL returns "http://" and an address of the server, for a service that takes only a base URL. Every http.Transport, such as
// http.DefaultTransport, passes requests for it to RoundTrip. Other clients can dial it, and speak HTTP/1.1.
// Test.New calls URL with its t, and the test needs caulk check: see service.Address.
func (s *Server[D]) URL(t testing.TB) string {
	t.Helper()
	return "http://" + service.Address(t, s, s.dial)
}

func (s *Server[D]) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	err := service.Connect(ctx, s.Fake)
	if err != nil {
		return nil, err
	}
	return service.NewConn(s.serveConn, nil), nil
}

// serveConn answers the first request of a connection's buffer, if it is complete.
func (s *Server[D]) serveConn(ctx context.Context, in, out *bytes.Buffer) error {
	r, length, err := firstRequest(in.Bytes())
	if r == nil {
		return err
	}
	answer, err := s.send(ctx, request{wire: string(in.Next(length))})
	status, isStatus := errors.AsType[Status](err)
	switch {
	case isStatus:
		answer = response{wire: status.wire()}
	case errors.Is(err, errBreaksOff):
		out.WriteString(breakOff(answer.wire))
		return io.EOF
	case errors.Is(err, errRefused):
		return socketError("read", "read", syscall.ECONNRESET)
	case err != nil:
		return err
	}
	out.WriteString(answer.wire)
	sent, err := decode(answer.wire, r)
	if err != nil || answer.aborted || sent.Close || r.Close {
		return io.EOF
	}
	return nil
}

// firstRequest returns the request with which some bytes start, and its length. It returns neither a request nor an error if
// more must come.
func firstRequest(wire []byte) (r *http.Request, length int, err error) {
	source := &endReader{rest: bytes.NewReader(wire)}
	in := bufio.NewReader(source)
	r, err = http.ReadRequest(in)
	if err == nil {
		_, err = io.Copy(io.Discard, r.Body)
	}
	switch {
	case err == nil:
		return r, len(wire) - source.rest.Len() - in.Buffered(), nil
	case source.hasEnded:
		return nil, 0, nil
	}
	return nil, 0, err
}

// endReader notes whether more was wanted than it has.
type endReader struct {
	rest     *bytes.Reader
	hasEnded bool
}

func (r *endReader) Read(p []byte) (int, error) {
	n, err := r.rest.Read(p)
	r.hasEnded = err != nil
	return n, err
}
