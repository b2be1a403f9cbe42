// Package hostname tells which hosts are on loopback, and checks the host names of requests to a local
// server. Another web site can let its name resolve to this machine (DNS rebinding), but its requests
// then contain that name.
package hostname

import (
	"net"
	"regexp"
	"strings"
)

// Of returns the name in a Host header, without port and brackets.
func Of(host string) string {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	return strings.Trim(host, "[]")
}

// Own reports whether a Host header contains an IP address or localhost, which other sites cannot
// use as names.
func Own(host string) bool {
	name := Of(host)
	return net.ParseIP(name) != nil || strings.EqualFold(name, "localhost")
}

// IsLoopback reports whether a host, with or without a port, is localhost or a loopback address. It
// resolves no name. An empty host and 0.0.0.0 are not loopback, because a server there listens on all addresses.
func IsLoopback(host string) bool {
	name := Of(host)
	return net.ParseIP(name).IsLoopback() || strings.EqualFold(name, "localhost")
}

// Same reports whether two Host headers contain the same name, whatever their ports.
func Same(a, b string) bool {
	return strings.EqualFold(strings.TrimSuffix(Of(a), "."), strings.TrimSuffix(Of(b), "."))
}

var pattern = regexp.MustCompile(`^[\w-][\w.-]*(:\d+)?$`)

// Valid reports whether a Host header can have this value: one name or address, and perhaps a port.
func Valid(host string) bool { return pattern.MatchString(host) || net.ParseIP(Of(host)) != nil }
