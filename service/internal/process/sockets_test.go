//go:build unix

package process

import (
	"net"
	"strings"
	"testing"
)

// This test dials nothing.
func TestFindOwnListener(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	address := l.Addr().String()
	_, port, _ := net.SplitHostPort(address)
	for _, c := range []struct{ network, host, want string }{
		{"tcp", "127.0.0.1", address},
		{"tcp", "::ffff:127.0.0.1", address},
		{"tcp4", "LocalHost", address},
		{"tcp", "0.0.0.0", address},
		{"tcp6", "localhost", ""},
		{"tcp", "127.0.0.2", ""},
		{"tcp", "::1", ""},
		{"tcp", "db", ""},
	} {
		if got, found := findOwnListener(c.network, net.JoinHostPort(c.host, port)); got != c.want || found != (c.want != "") {
			t.Errorf("%+v: %q, %t", c, got, found)
		}
	}
	l.Close()
	if _, found := findOwnListener("tcp", address); found {
		t.Error("a closed listener is found")
	}
}

func TestDialsWithBadPort(t *testing.T) {
	if _, err := resolveDials([]string{"127.0.0.1:70000"}); err == nil || !strings.Contains(err.Error(), "no valid port") {
		t.Error(err)
	}
}
