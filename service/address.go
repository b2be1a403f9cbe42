package service

import (
	"context"
	"net"
	"testing"

	"github.com/caulk-go/caulk/service/internal/process"
)

// Address returns a host and a port for a fake, for a client that takes no dialer. In the service, net.Dial and
// net.Dialer then call dial for this address, and open no socket. dial calls Connect, and returns a NewConn.
// If the fake is an http.RoundTripper, an http.Transport does not dial, but gives it each request for the address.
//
// Test.New calls Address with its t. It needs caulk check, and fails the test otherwise. For dials of other
// addresses, see Test.Dials.
func Address(t testing.TB, f AnyFake, dial func(ctx context.Context, network, address string) (net.Conn, error)) string {
	t.Helper()
	return process.Listen(t, &f.any().Fake, f, dial)
}
