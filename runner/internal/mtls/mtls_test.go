package mtls

import (
	"crypto/tls"
	"encoding/pem"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/caulk-go/caulk/internal/sys/authority"
	"github.com/caulk-go/caulk/model"
)

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func write(t testing.TB, name string, parts ...[]byte) {
	t.Helper()
	check(t, os.WriteFile(name, slices.Concat(parts...), 0o600))
}

// issue writes the files of an agent, whose certificate is valid for an hour.
func issue(t testing.TB, a *authority.Authority, id model.ID) (Files, authority.Pair) {
	dir := t.TempDir()
	f := Files{Cert: filepath.Join(dir, "cert"), Key: filepath.Join(dir, "key"), CA: filepath.Join(dir, "ca")}
	pair := a.Issue(Name(id), time.Hour)
	write(t, f.Cert, pair.Cert)
	write(t, f.Key, pair.Key)
	write(t, f.CA, a.PEM)
	return f, pair
}

func load(t *testing.T, a *authority.Authority, id model.ID) *Credentials {
	f, _ := issue(t, a, id)
	c, err := Load(f, id)
	check(t, err)
	return c
}

// settle polls twice. The first poll after a change must do nothing.
func settle(t *testing.T, c *Credentials) (renewed bool, err error) {
	t.Helper()
	if renewed, err := c.Poll(); renewed || err != nil {
		t.Fatalf("a file is used while it can still be written: %v", err)
	}
	return c.Poll()
}

// renew replaces the certificate and the key.
func renew(t *testing.T, c *Credentials, pair authority.Pair) {
	t.Helper()
	write(t, c.files.Cert, pair.Cert)
	write(t, c.files.Key, pair.Key)
	_, err := settle(t, c)
	check(t, err)
}

func TestInvalidFiles(t *testing.T) {
	a := authority.New()
	f, good := issue(t, a, 1)
	locked := pem.EncodeToMemory(&pem.Block{Type: "ENCRYPTED PRIVATE KEY", Bytes: []byte("x")})
	for says, pair := range map[string]authority.Pair{
		"cert is for agent-10, and lacks the subjectAltName DNS:agent-1": a.Issue("agent-10", time.Hour),
		"cert is for *, and lacks":                                       a.Issue("*", time.Hour),
		"cert has expired":                                               a.Issue("agent-1", -time.Hour),
		"cert is not signed by a valid authority in":                     authority.New().Issue("agent-1", time.Hour),
		"key is not the key of the first certificate in":                 {Cert: good.Cert, Key: a.Issue("agent-1", time.Hour).Key},
		"cert contains no certificate":                                   {Cert: good.Key, Key: good.Cert},
		"key contains no private key":                                    {Cert: good.Cert, Key: good.Cert},
		"key has a passphrase":                                           {Cert: good.Cert, Key: locked},
		"key is incomplete":                                              {Cert: good.Cert, Key: good.Key[:100]},
		"openssl converts DER":                                           {Cert: good.TLS.Certificate[0], Key: good.Key},
	} {
		write(t, f.Cert, pair.Cert)
		write(t, f.Key, pair.Key)
		if _, err := Load(f, 1); err == nil || !strings.Contains(err.Error(), says) || strings.Contains(err.Error(), "\n") {
			t.Errorf("the error is %v, and not: %s", err, says)
		}
	}
}

func TestFilesAsPeopleSaveThem(t *testing.T) {
	const mark = "\uFEFF"
	a, other := authority.New(), authority.New()
	f, pair := issue(t, a, 1)
	join := func(change func(string) string) func(...[]byte) []byte {
		return func(parts ...[]byte) (text []byte) {
			for _, part := range parts {
				text = append(text, change(string(part))...)
			}
			return text
		}
	}
	for name, save := range map[string]func(...[]byte) []byte{
		"Notepad":          join(func(s string) string { return mark + strings.ReplaceAll(s, "\n", "\r\n") }),
		"carriage returns": join(func(s string) string { return strings.ReplaceAll(s, "\n", "\r") }),
		"no last line end": join(strings.TrimSpace),
		"indented":         join(func(s string) string { return "  " + strings.ReplaceAll(s, "\n", " \n\t") }),
		"with comments":    join(func(s string) string { return "Bag Attributes\n subject=CN = x\n" + s + "# the end\n" }),
		"PowerShell": func(parts ...[]byte) (text []byte) {
			for _, unit := range utf16.Encode([]rune(mark + strings.ReplaceAll(string(slices.Concat(parts...)), "\n", "\r\n"))) {
				text = append(text, byte(unit), byte(unit>>8))
			}
			return text
		},
	} {
		write(t, f.Cert, save(pair.Key, pair.Cert))
		write(t, f.CA, save(other.PEM, a.PEM))
		c, err := Load(Files{Cert: f.Cert, Key: f.Cert, CA: f.CA}, 1)
		if err != nil || len(c.current.Load().peers.list) != 2 {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// Wherever a file is cut, it is refused, or has whole certificates and nothing else.
func TestHalfWrittenAuthorities(t *testing.T) {
	first := string(authority.New().PEM)
	text := first + string(authority.New().PEM)
	for end := range len(text) {
		_, err := certificates("ca", text[:end]+"\n")
		if whole := end == len(first)-1 || end == len(first) || end == len(text)-1; whole != (err == nil) {
			t.Errorf("after %d of %d bytes: %v", end, len(text), err)
		}
	}
}

func TestRenewal(t *testing.T) {
	a := authority.New()
	c := load(t, a, 1)
	before := c.current.Load()
	next := a.Issue("agent-1", 48*time.Hour)
	for _, step := range []struct {
		do   func()
		says string
	}{
		{func() { write(t, c.files.Cert) }, "contains no certificate"},
		{func() { write(t, c.files.Cert, next.Cert[:300]) }, "is incomplete"},
		{func() { write(t, c.files.Cert, next.Cert) }, "is not the key"},
		{func() { check(t, os.Remove(c.files.Key)) }, "cannot read"},
	} {
		step.do()
		_, err := settle(t, c)
		if err == nil || !strings.Contains(err.Error(), step.says) || c.current.Load() != before || !c.Failing() {
			t.Fatalf("the old files are not kept, or the error is %v, and not: %s", err, step.says)
		}
	}
	write(t, c.files.Key, next.Key)
	renewed, err := settle(t, c)
	if !renewed || err != nil || c.Failing() || time.Until(c.Expires()) < 47*time.Hour {
		t.Fatalf("the certificate expires at %s: %v", c.Expires(), err)
	}
	if renewed, err := c.Poll(); renewed || err != nil {
		t.Errorf("without a change: %t, %v", renewed, err)
	}
	c.now = func() time.Time { return time.Now().Add(49 * time.Hour) }
	if _, err := c.Poll(); err == nil || !strings.Contains(err.Error(), "has expired") {
		t.Errorf("after the expiry: %v", err)
	}
}

// connect returns both ends of a connection to agent 1, which has passed a byte.
func connect(t *testing.T, from, to *Credentials) (out, in net.Conn) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	defer l.Close()
	accepted := make(chan net.Conn)
	go func() {
		defer close(accepted)
		conn, err := to.Listen(l, Peers, func(_ net.Addr, reason string) { t.Error(reason) }).Accept()
		if err == nil {
			_, _ = conn.Read(make([]byte, 1)) // later reads fail, too
			accepted <- conn
		}
	}()
	out, err = from.Dial(t.Context(), l.Addr().String(), 1)
	check(t, err)
	_, err = io.WriteString(out, "x")
	check(t, err)
	in = <-accepted
	t.Cleanup(func() {
		out.Close()
		in.Close()
	})
	return out, in
}

// clock replaces the clock of credentials, and returns a function that sets it forward.
func clock(c *Credentials) (advance func(time.Duration)) {
	var ahead atomic.Int64
	c.now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	return func(d time.Duration) { ahead.Add(int64(d)) }
}

// passes sends a byte, and reports whether it is written and read.
func passes(out, in net.Conn) (written, read bool) {
	if _, err := io.WriteString(out, "x"); err != nil {
		return false, false
	}
	n, _ := in.Read(make([]byte, 1))
	return true, n == 1
}

func TestConnectionsEndWithTheirCertificates(t *testing.T) {
	old, next := authority.New(), authority.New()
	trust := func(t *testing.T, c *Credentials, authorities ...[]byte) {
		write(t, c.files.CA, authorities...)
		_, err := settle(t, c)
		check(t, err)
	}
	for _, c := range []struct {
		name          string
		happens       func(t *testing.T, from, to *Credentials)
		written, read bool
	}{
		{"the receiver renews", func(t *testing.T, _, to *Credentials) { renew(t, to, old.Issue("agent-1", time.Hour)) }, true, true},
		{"the sender renews", func(t *testing.T, from, _ *Credentials) { renew(t, from, old.Issue("agent-2", time.Hour)) }, false, false},
		{"the receiver's has expired", func(_ *testing.T, from, _ *Credentials) { clock(from)(2 * time.Hour) }, false, false},
		{"the sender's has expired", func(_ *testing.T, _, to *Credentials) { clock(to)(2 * time.Hour) }, true, false},
		{"an authority is added", func(t *testing.T, _, to *Credentials) { trust(t, to, next.PEM, old.PEM) }, true, true},
		{"the sender's authority is removed", func(t *testing.T, _, to *Credentials) {
			write(t, to.files.CA, next.PEM)
			renew(t, to, next.Issue("agent-1", time.Hour))
		}, true, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			from, to := load(t, old, 2), load(t, old, 1)
			out, in := connect(t, from, to)
			if _, read := passes(out, in); !read {
				t.Fatal("the connection does not work")
			}
			c.happens(t, from, to)
			if written, read := passes(out, in); written != c.written || read != c.read {
				t.Errorf("written: %t, read: %t", written, read)
			}
		})
	}
}

// A file is accepted only if crypto/tls finds the same certificates in it.
func FuzzCertificates(f *testing.F) {
	a := authority.New()
	pair := a.Issue("agent-1", time.Hour)
	f.Add(string(a.PEM))
	f.Add(string(a.PEM) + string(a.PEM[:200]))
	f.Fuzz(func(t *testing.T, more string) {
		text := string(pair.Cert) + more
		list, err := certificates("file", text)
		if err != nil {
			return
		}
		loaded, err := tls.X509KeyPair([]byte(text), pair.Key)
		if err != nil || len(loaded.Certificate) != len(list) {
			t.Errorf("%d certificates, and %d for crypto/tls: %v", len(list), len(loaded.Certificate), err)
		}
	})
}
