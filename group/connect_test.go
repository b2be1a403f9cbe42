package group

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/caulk-go/caulk/internal/sys/authority"
	"github.com/caulk-go/caulk/internal/sys/natstest"
)

// outside returns an address that does not count as loopback, but leads to the same port of this machine.
func outside(address string) string { return strings.Replace(address, "127.0.0.1", "0.0.0.0", 1) }

// tap forwards connections to a server, and records both directions.
type tap struct {
	address string

	mu          sync.Mutex
	connections int
	traffic     []*bytes.Buffer // one for each direction of each connection
}

func newTap(t *testing.T, server string) *tap {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	p := &tap{address: l.Addr().String()}
	go func() {
		for {
			client, err := l.Accept()
			if err != nil {
				return
			}
			p.mu.Lock()
			p.connections++
			p.mu.Unlock()
			to, err := net.Dial("tcp", server)
			if err != nil {
				client.Close()
				continue
			}
			go p.forward(to, client)
			go p.forward(client, to)
		}
	}()
	return p
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(b []byte) (int, error) { return f(b) }

func (p *tap) forward(to, from net.Conn) {
	defer to.Close()
	var record bytes.Buffer
	p.mu.Lock()
	p.traffic = append(p.traffic, &record)
	p.mu.Unlock()
	io.Copy(to, io.TeeReader(from, writerFunc(func(b []byte) (int, error) {
		p.mu.Lock()
		defer p.mu.Unlock()
		return record.Write(b)
	})))
}

func (p *tap) isUsed() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.connections > 0
}

func (p *tap) hasSeen(text string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, record := range p.traffic {
		if bytes.Contains(record.Bytes(), []byte(text)) {
			return true
		}
	}
	return false
}

// certificate returns the file of a new authority, and the configuration of a server with a certificate from it.
func certificate(t *testing.T) (ca, config string) {
	dir := t.TempDir()
	write := func(name string, text []byte) string {
		name = filepath.Join(dir, name)
		if err := os.WriteFile(name, text, 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	a := authority.New()
	pair := a.Issue("localhost", time.Hour)
	return write("ca.pem", a.PEM), fmt.Sprintf("tls {cert_file: %q, key_file: %q}", write("cert.pem", pair.Cert), write("key.pem", pair.Key))
}

// proveWithTwo makes a whole search with two processes.
func proveWithTwo(t *testing.T, o Options) {
	t.Helper()
	h := listen(t, 2, o)
	joined := startJoins(t, 1, o, systemOf)
	err := prove(t, h)
	h.Close()
	if err := errors.Join(err, <-joined); err != nil {
		t.Fatal(err)
	}
}

// The test only applies the option, so it resolves no name and opens no connection.
func TestWherePlainTextIsAllowed(t *testing.T) {
	ca, _ := certificate(t)
	const refused, loopback, encrypted, anywhere = "refused", "only on loopback", "TLS", "anywhere"
	for _, c := range []struct {
		o    Options
		want string
	}{
		{Options{Server: "127.0.0.1"}, loopback},
		{Options{Server: "nats://ann:p@localhost:4222,[::1]:4222"}, loopback},
		{Options{Server: "ws://127.0.0.1:80"}, loopback},
		{Options{Server: "nats.example"}, refused},
		{Options{Server: "nats://10.0.0.1:4222"}, refused},
		{Options{Server: "nats://:4222"}, refused},
		{Options{Server: "ws://nats.example"}, refused},
		{Options{Server: "https://nats.example"}, refused}, // the client takes an unknown scheme for nats
		{Options{Server: "nats://localhost@nats.example"}, refused},
		{Options{Server: "nats://localhost.example"}, refused},
		{Options{Server: "127.0.0.1,nats.example"}, refused},
		{Options{Server: "nats.example,127.0.0.1"}, refused},
		{Options{Server: "tls://nats.example"}, encrypted},
		{Options{Server: "WSS://nats.example"}, encrypted},
		{Options{Server: "tls://a.example,nats://b.example"}, encrypted},
		{Options{Server: "ws://a.example,wss://b.example"}, encrypted},
		{Options{Server: "nats.example", CA: ca}, encrypted},
		{Options{Server: "tls://nats.example", PrivateNetwork: true}, encrypted},
		{Options{Server: "nats.example", PrivateNetwork: true}, anywhere},
		{Options{Server: "127.0.0.1", PrivateNetwork: true}, anywhere},
	} {
		client := nats.Options{Servers: strings.Split(c.o.Server, ",")}
		got := anywhere
		switch err := protect(c.o)(&client); {
		case errors.Is(err, errPlainText):
			got = refused
		case err != nil:
			got = err.Error()
		case client.Secure:
			got = encrypted
		case client.CustomDialer != nil:
			got = loopback
		}
		if got != c.want {
			t.Errorf("%+v: got %q, want %q", c.o, got, c.want)
		}
	}
}

func TestServerIsRequired(t *testing.T) {
	for _, server := range []string{"", " , "} {
		if _, err := Listen(2, Options{Server: server}); err == nil || !strings.Contains(err.Error(), "is missing") {
			t.Errorf("%q: the error is %v", server, err)
		}
	}
}

func TestPlainTextNeedsAPrivateNetwork(t *testing.T) {
	p := newTap(t, natstest.Start(t, "").Address)
	o := Options{Secret: "sesame"}
	for _, o.Server = range []string{
		"nats://ann:hidden@" + outside(p.address), "ws://" + outside(p.address), p.address + ", " + outside(p.address),
	} {
		_, err := Listen(2, o)
		for _, err := range []error{err, Join(t.Context(), o, systemOf)} {
			if !errors.Is(err, errPlainText) || strings.Contains(err.Error(), "hidden") {
				t.Errorf("%s: the error is %v", o.Server, err)
			}
		}
	}
	if p.isUsed() {
		t.Error("there was a connection before the refusal")
	}
	proveWithTwo(t, Options{Server: outside(p.address), Secret: "sesame", PrivateNetwork: true})
}

func TestTLS(t *testing.T) {
	ca, tls := certificate(t)
	s := natstest.Start(t, tls+"\nauthorization {token: hidden}\nwebsocket {listen: \"127.0.0.1:-1\", "+tls+"}")
	for scheme, address := range map[string]string{"tls": s.Address, "wss": strings.TrimPrefix(s.WebSocket[0], "wss://")} {
		p := newTap(t, address)
		o := Options{Server: scheme + "://hidden@" + p.address, Secret: "sesame", CA: ca}
		proveWithTwo(t, o)
		otherCA, _ := certificate(t)
		for _, o.CA = range []string{"", otherCA} {
			if _, err := Listen(2, o); err == nil || !strings.Contains(err.Error(), "certificate") {
				t.Errorf("%s with the authority %q: the error is %v", scheme, o.CA, err)
			}
		}
		if p.hasSeen("hidden") || p.hasSeen("caulk.") {
			t.Errorf("%s: the token or a subject is readable", scheme)
		}
	}
}

// If the options ask for TLS, a server without it gets no credentials.
func TestServerWithoutTLS(t *testing.T) {
	ca, _ := certificate(t)
	s := natstest.Start(t, `websocket {listen: "127.0.0.1:-1", no_tls: true}`)
	p := newTap(t, s.Address)
	for _, o := range []Options{
		{Server: "tls://hidden@" + p.address, PrivateNetwork: true},
		{Server: "nats://hidden@" + outside(p.address), CA: ca},
		{Server: "nats://hidden@" + outside(p.address) + ",tls://" + p.address},
	} {
		if _, err := Listen(2, o); err == nil || !strings.Contains(err.Error(), "does not offer TLS") {
			t.Errorf("%+v: the error is %v", o, err)
		}
	}
	ws := newTap(t, strings.TrimPrefix(s.WebSocket[0], "ws://"))
	if _, err := Listen(2, Options{Server: "ws://hidden@" + outside(ws.address) + ",wss://" + ws.address}); err == nil {
		t.Error("a WebSocket connects without TLS")
	}
	if p.hasSeen("hidden") || p.hasSeen("CONNECT") || ws.hasSeen("GET ") {
		t.Error("the client has sent plain text")
	}
}

// After the loss of its server, a process tries those that the cluster has advertised. The same rules hold for them.
func TestAdvertisedServers(t *testing.T) {
	ca, tls := certificate(t)
	for _, c := range []struct {
		name      string
		o         Options
		config    string // of the first server; the advertised one has no TLS
		isOutside bool   // the advertised address
		want      error  // nil: the process reconnects
	}{
		{name: "on loopback"},
		{name: "outside", isOutside: true, want: errPlainText},
		{name: "on a private network", o: Options{PrivateNetwork: true}, isOutside: true},
		{name: "without TLS", o: Options{CA: ca}, config: tls, want: nats.ErrSecureConnWanted},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			p := newTap(t, natstest.Start(t, "").Address)
			advertised := p.address
			if c.isOutside {
				advertised = outside(advertised)
			}
			const cluster = "\ncluster {name: c, listen: \"127.0.0.1:-1\"}"
			first := natstest.Start(t, c.config+cluster)
			c.o.Server = "nats://hidden@" + first.Address
			conn, err := dial(c.o)
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			ctx, finish := context.WithTimeout(t.Context(), time.Minute)
			defer finish()
			conn.Opts.ReconnectErrCB = func(_ *nats.Conn, err error) {
				if errors.Is(err, c.want) {
					finish()
				}
			}
			conn.SetReconnectHandler(func(*nats.Conn) { finish() })
			conn.SetDiscoveredServersHandler(func(*nats.Conn) { first.Stop() })
			natstest.Start(t, cluster, "--routes", first.Cluster[0], "--client_advertise", advertised)
			<-ctx.Done()
			if ctx.Err() == context.DeadlineExceeded {
				t.Fatalf("the process has not tried %s: it knows %s", advertised, conn.Servers())
			}
			if hasSent := p.hasSeen("hidden"); hasSent != (c.want == nil) {
				t.Errorf("the advertised server has got the token: %t", hasSent)
			}
		})
	}
}

func TestSecretIsNeverSent(t *testing.T) {
	p := newTap(t, natstest.Start(t, "").Address)
	secret := NewSecret()
	proveWithTwo(t, Options{Server: p.address, Secret: secret})
	if !p.hasSeen("PUB caulk.") || !p.hasSeen("twophase") {
		t.Fatal("the search is not recorded")
	}
	// Base64 depends on the offset of the secret, so each of three offsets has its own text.
	for offset := range 3 {
		part := []byte(secret[offset:][:9])
		for _, text := range []string{string(part), hex.EncodeToString(part), base64.StdEncoding.EncodeToString(part), base64.URLEncoding.EncodeToString(part)} {
			if p.hasSeen(text) {
				t.Errorf("the traffic contains %s, a part of the secret %s", text, secret)
			}
		}
	}
}

func TestErrorsHidePasswords(t *testing.T) {
	address := natstest.Start(t, "authorization {user: ann, password: other}").Address
	for _, credentials := range []string{"ann:sesame", "sesame", "ann:sesame%zz", "ann:sesame/x"} {
		_, err := dial(Options{Server: "nats://" + credentials + "@" + address})
		if err == nil || strings.Contains(err.Error(), "sesame") || !strings.Contains(err.Error(), address) {
			t.Errorf("the error is %v", err)
		}
	}
}
