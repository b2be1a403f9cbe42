package bubble

import (
	"context"
	"errors"
	"net"
	_ "unsafe" // for go:linkname
)

// A channel or timer that one bubble has made is a fatal error in the next. The functions here keep them out of
// the package-level variables that real clients use.

//go:linkname poolCleanup sync.poolCleanup
func poolCleanup()

//go:linkname procPin runtime.procPin
func procPin() int

//go:linkname procUnpin runtime.procUnpin
func procUnpin()

// emptyPools empties every sync.Pool, as two garbage collections do. go-redis, for one, keeps timers there. With one
// processor, pinning it stops the world as far as pools are concerned.
func emptyPools() {
	procPin()
	poolCleanup()
	poolCleanup()
	procUnpin()
}

// StubResolver makes every query for a host name call a function and fail, until Close. Names in the hosts file
// need no query.
func (rt *Runtime) StubResolver(onQuery func()) {
	rt.resolver = net.DefaultResolver
	setResolver(&net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		if Inside() {
			onQuery()
		}
		return nil, errors.New("there is no DNS in a search")
	}})
	net.DefaultResolver.LookupHost(context.Background(), "caulk.invalid.") // package net makes its channels at the first use
}

func setResolver(r *net.Resolver) {
	net.DefaultResolver = r //tidy:unordered clients use this variable, and Close restores it
}
