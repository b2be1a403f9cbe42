package bubble

import (
	"context"
	"net"
)

// Network takes the place of the real one for those who connect. Unlike TakeSyscalls, this seam lies above the sockets: a dial
// keeps its context, and returns any net.Conn, on every system.
type Network = interface {
	// Dial replaces net.Dialer.DialContext. The context includes the dialer's timeout.
	Dial(ctx context.Context, network, address string) (net.Conn, error)

	// Refuse returns the error of any other function of package net that would connect a socket, such as DialTCP.
	Refuse(network, address string) error

	// Fake returns what is at an address, or nil. If it is an http.RoundTripper, every http.Transport gives it the requests
	// for that address.
	Fake(address string) any

	// Route reports whether a real socket may connect to an address, and returns the address to use. If not, Dial or Refuse is
	// called. A dial calls Route before and after it resolves a name. The address is empty for a socket of datagrams that does
	// not connect, which is opened in any case.
	Route(network, address string) (to string, isPermitted bool)
}

// interceptor is what cli/internal/overlay/added/net.go.txt adds.
type interceptor interface{ CaulkIntercept(*func() Network) }

var intercepts, _ = any((*net.Dialer)(nil)).(interceptor)

// Intercept makes package net ask a function for the Network of its caller, which is nil for the real one. A nil function ends
// that. Intercept does nothing without caulk check.
func Intercept(networkOf func() Network) {
	switch {
	case intercepts == nil:
	case networkOf == nil:
		intercepts.CaulkIntercept(nil)
	default:
		intercepts.CaulkIntercept(&networkOf)
	}
}
