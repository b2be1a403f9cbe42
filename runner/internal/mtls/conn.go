package mtls

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"

	"github.com/caulk-go/caulk/model"
)

// Role says who connects to a port.
type Role int

// The roles.
const (
	Peers   Role = iota // must show a certificate of Files.CA
	Clients             // can show one of Files.ClientCA: see [Incoming.Certified]
)

func (v *version) trusted(role Role) authorities {
	if role == Clients {
		return v.clients
	}
	return v.peers
}

// errOutdated ends a connection. A new one shows whether the other side has a renewed certificate.
var errOutdated = errors.New("a certificate of the connection is no longer valid")

// Listen returns a listener whose connections are of type [*Incoming]. They call refused with
// the reason if their handshake fails because of TLS, and not because of the network.
func (c *Credentials) Listen(l net.Listener, role Role, refused func(from net.Addr, reason string)) net.Listener {
	return &listener{l, c, role, refused}
}

type listener struct {
	net.Listener
	credentials *Credentials
	role        Role
	refused     func(from net.Addr, reason string)
}

// Accept implements net.Listener.
func (l *listener) Accept() (net.Conn, error) {
	raw, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	v := l.credentials.current.Load()
	config := &tls.Config{
		Certificates: []tls.Certificate{v.own}, ClientCAs: v.trusted(l.role).pool, ClientAuth: tls.RequireAndVerifyClientCert,
		MinVersion: tls.VersionTLS13, SessionTicketsDisabled: true, Time: l.credentials.now,
	}
	if l.role == Clients {
		config.ClientAuth, config.MinVersion = tls.VerifyClientCertIfGiven, tls.VersionTLS12
	}
	secure := tls.Server(raw, config)
	return &Incoming{Conn: secure, secure: secure, listener: l}, nil
}

// Incoming is an accepted connection. Its first Read makes the handshake, so the deadline of that
// limits both.
type Incoming struct {
	net.Conn // hides the type of secure, or http.Server would make the handshake, and log each failure
	secure   *tls.Conn
	listener *listener

	once   sync.Once
	failed bool
	chains [][]*x509.Certificate // of the other side, verified
}

// Read returns no data that has arrived after the other side's certificate has become invalid.
func (c *Incoming) Read(b []byte) (int, error) {
	c.once.Do(c.handshake)
	if c.failed {
		return 0, io.EOF
	}
	n, err := c.secure.Read(b)
	credentials := c.listener.credentials
	if c.Certified() && credentials.now().After(credentials.current.Load().trusted(c.listener.role).until(c.chains)) {
		c.Close()
		return 0, errOutdated
	}
	return n, err
}

// plainAnswer is for an HTTP client without TLS. A node logs its body.
const plainAnswer = "HTTP/1.0 400 Bad Request\r\nContent-Length: 22\r\n\r\nthis port requires TLS"

func (c *Incoming) handshake() {
	err := c.secure.Handshake()
	if err == nil {
		c.chains = c.secure.ConnectionState().VerifiedChains
		return
	}
	c.failed = true
	reason := explain(err, c.listener.credentials.current.Load().trusted(c.listener.role).file)
	if reason != "" {
		c.listener.refused(c.RemoteAddr(), reason)
	}
	if plain, ok := errors.AsType[tls.RecordHeaderError](err); ok && plain.Conn != nil {
		_, _ = io.WriteString(plain.Conn, plainAnswer) // an error means that the client is gone
	}
}

// Close does not block. That of tls.Conn waits for seconds if the other side does not read.
func (c *Incoming) Close() error { return c.secure.NetConn().Close() }

// Certified reports whether the other side has shown a valid certificate. Call it after a Read.
func (c *Incoming) Certified() bool { return len(c.chains) > 0 }

// Names returns an error unless the certificate of a Certified connection names an agent.
func (c *Incoming) Names(agent model.ID) error {
	if err := names(c.chains[0][0], agent); err != nil {
		return fmt.Errorf("it is sent as agent %d, but the certificate %w", agent, err)
	}
	return nil
}

// Refusal is an error of TLS on a connection to a peer. Repetitions have the same text.
type Refusal string

func (r Refusal) Error() string { return string(r) }

// Dial connects to the node of an agent. If either node does not accept the other, the error of Dial
// or of a Read is a [Refusal].
func (c *Credentials) Dial(ctx context.Context, address string, to model.ID) (net.Conn, error) {
	raw, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	v := c.current.Load()
	secure := tls.Client(raw, &tls.Config{
		ServerName: Name(to), RootCAs: v.peers.pool, MinVersion: tls.VersionTLS13, Time: c.now,
		// With Certificates, a peer that trusts other authorities would get none, and log the wrong reason.
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &v.own, nil },
	})
	conn := &outgoing{Conn: secure, raw: raw, credentials: c, version: v}
	if err := secure.HandshakeContext(ctx); err != nil {
		raw.Close()
		return nil, conn.refusal(err)
	}
	conn.chains = secure.ConnectionState().VerifiedChains
	return conn, nil
}

// outgoing is a connection to a peer.
type outgoing struct {
	net.Conn
	raw         net.Conn
	credentials *Credentials
	version     *version // of the handshake
	chains      [][]*x509.Certificate
}

// Write fails if the files have changed, or the peer's certificate has expired. If a request has not
// begun, http.Transport repeats it on a new connection. So a renewal loses no message.
func (c *outgoing) Write(b []byte) (int, error) {
	if c.credentials.current.Load() != c.version || c.credentials.now().After(c.version.peers.until(c.chains)) {
		return 0, errOutdated
	}
	return c.Conn.Write(b)
}

// Read can return the peer's refusal, because in TLS 1.3 the client ends its handshake first.
func (c *outgoing) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if err != nil {
		err = c.refusal(err)
	}
	return n, err
}

// Close does not block.
func (c *outgoing) Close() error { return c.raw.Close() }

func (c *outgoing) refusal(err error) error {
	if reason := explain(err, c.version.peers.file); reason != "" {
		return Refusal(reason)
	}
	return err
}

// remoteAlert is the Op of the net.OpError in which crypto/tls returns the other side's alert.
const remoteAlert = "remote error"

// explain returns what is wrong with the other side, without ports and times. It returns "" for
// errors of the network, such as those of a health check that only connects.
func explain(err error, authorities string) string {
	op, isOp := errors.AsType[*net.OpError](err)
	switch {
	case errors.As(err, new(*tls.CertificateVerificationError)):
		return "its certificate " + defect(err, authorities)
	case errors.As(err, new(tls.RecordHeaderError)):
		return "it does not use TLS"
	case isOp && op.Op == remoteAlert:
		return fmt.Sprintf("it does not accept this node (%v)", op.Err)
	case isOp, errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return ""
	}
	return err.Error()
}
