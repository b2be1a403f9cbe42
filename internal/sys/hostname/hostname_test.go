package hostname_test

import (
	"testing"

	"github.com/caulk-go/caulk/internal/sys/hostname"
)

func TestOwn(t *testing.T) {
	for host, want := range map[string]bool{
		"127.0.0.1": true, "127.0.0.1:80": true, "[::1]:80": true, "[::1]": true, "localhost": true, "LocalHost:80": true,
		"": false, "evil.example": false, "evil.example:80": false, "localhost.evil.example": false,
	} {
		if got := hostname.Own(host); got != want {
			t.Errorf("%q: %v", host, got)
		}
	}
}

func TestIsLoopback(t *testing.T) {
	for host, want := range map[string]bool{
		"127.0.0.1": true, "127.1.2.3:80": true, "::1": true, "[::1]:80": true, "[::ffff:127.0.0.1]": true, "localhost": true, "LocalHost:80": true,
		"": false, ":80": false, "0.0.0.0:80": false, "[::]:80": false, "10.0.0.1": false, "localhost.example": false, "127.0.0.1.example:80": false,
	} {
		if got := hostname.IsLoopback(host); got != want {
			t.Errorf("%q: %v", host, got)
		}
	}
}

func TestSame(t *testing.T) {
	for host, want := range map[string]bool{
		"store.example": true, "Store.Example:443": true, "store.example.": true,
		"": false, "store": false, "a.store.example": false, "store.example.org": false,
	} {
		if got := hostname.Same("store.example:80", host); got != want {
			t.Errorf("%q: %v", host, got)
		}
	}
}

func TestValid(t *testing.T) {
	for host, want := range map[string]bool{
		"store.example": true, "node_1:8080": true, "[::1]:80": true,
		"": false, ".example": false, "*": false, "*.example": false, "a,b": false, "http://store.example": false, "store.example/": false,
	} {
		if got := hostname.Valid(host); got != want {
			t.Errorf("%q: %v", host, got)
		}
	}
}
