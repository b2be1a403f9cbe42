package group

import (
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/caulk-go/caulk/internal/longtest"
)

// On an existing server, a message counts only if it is signed with the secret, for its subject.
func TestUnsignedMessagesAreIgnored(t *testing.T) {
	l, err := connect("", "", StartServer(t), &Options{Secret: "sesame"})
	if err != nil {
		t.Fatal(err)
	}
	defer l.close()
	received := make(chan string, 10)
	if err := l.subscribe("host", func(data []byte) { received <- string(data) }); err != nil {
		t.Fatal(err)
	}
	for _, data := range [][]byte{
		[]byte("unsigned"),
		newSigner("barley").sign("host", []byte("another secret")),
		l.signer.sign("order", []byte("another subject")),
		append(l.signer.sign("host", []byte("changed")), '!'),
		l.signer.sign("host", []byte("signed")),
	} {
		if err := l.conn.Publish(l.prefix+"host", data); err != nil {
			t.Fatal(err)
		}
	}
	if first := <-received; first != "signed" {
		t.Errorf("%q is accepted", first)
	}
}

func TestErrorsHidePasswords(t *testing.T) {
	longtest.RequireOrRace(t)
	s := startServer(t, &server.Options{Host: "127.0.0.1", Port: server.RANDOM_PORT, Username: "ann", Password: "other", NoSigs: true}, nil)
	for _, credentials := range []string{"ann:sesame", "sesame", "ann:sesame%zz", "ann:sesame/x"} {
		_, err := connect("", "", "nats://"+credentials+"@"+s.Addr().String(), &Options{})
		if err == nil || strings.Contains(err.Error(), "sesame") || !strings.Contains(err.Error(), s.Addr().String()) {
			t.Errorf("the error is %v", err)
		}
	}
}

// failures is the log of a server. It calls a function if a route cannot be connected.
type failures func()

func (failures) Noticef(string, ...any) {}
func (failures) Warnf(string, ...any)   {}
func (failures) Fatalf(string, ...any)  {}
func (failures) Debugf(string, ...any)  {}
func (failures) Tracef(string, ...any)  {}
func (f failures) Errorf(format string, _ ...any) {
	if strings.Contains(format, "trying to connect to route") {
		f()
	}
}

// Two machines that know each other only through the host connect after an outage between them.
func TestDiscoveredRouteIsRetried(t *testing.T) {
	longtest.Require(t)
	options := func(name, join string) *server.Options {
		return embedded(name, "127.0.0.1", server.RANDOM_PORT, join, "sesame")
	}
	routes := func(s *server.Server, want int) {
		t.Helper()
		deadline := time.Now().Add(30 * time.Second)
		for tick := time.Tick(10 * time.Millisecond); s.NumRoutes() != want; <-tick {
			if time.Now().After(deadline) {
				t.Fatalf("%s has %d routes, want %d", s.Name(), s.NumRoutes(), want)
			}
		}
	}
	host := startServer(t, options("host", ""), nil)
	failed := make(chan struct{})
	second := startServer(t, options("second", host.ClusterAddr().String()), failures(sync.OnceFunc(func() { close(failed) })))
	routes(host, 1)

	proxy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	proxy.Close() // the outage
	o := options("third", host.ClusterAddr().String())
	o.Cluster.Advertise = proxy.Addr().String()
	third := startServer(t, o, nil)
	<-failed
	proxy, err = net.Listen("tcp", proxy.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer proxy.Close()
	go func() {
		from, err := proxy.Accept()
		if err != nil {
			return
		}
		defer from.Close()
		to, err := net.Dial("tcp", third.ClusterAddr().String())
		if err != nil {
			return
		}
		defer to.Close()
		go io.Copy(from, to)
		io.Copy(to, from)
	}()
	routes(second, 2)
}
