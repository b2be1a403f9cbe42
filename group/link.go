package group

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/caulk-go/caulk/internal/printable"
)

// link is the connection of a process to the others. Subjects begin with a digest of the secret, so
// several searches can use the same NATS servers.
type link struct {
	id      string // of this process
	conn    *nats.Conn
	server  *server.Server // embedded; or nil
	prefix  string
	signer  signer
	program string // see programDigest

	member atomic.Pointer[member] // of the current search; or nil
	failed atomic.Uint32          // the epoch of the last search that has ended with an error
}

// connect starts an embedded server, which accepts other servers at the address listen, and connects to
// the one at the address join, if they are not empty. If url is not empty, it connects to an existing
// server instead.
func connect(listen, join, url string, o *Options) (*link, error) {
	program, err := programDigest()
	if err != nil {
		return nil, err
	}
	digest := sha256.Sum256([]byte("caulk" + o.Secret))
	l := &link{id: rand.Text(), program: program, prefix: "caulk." + hex.EncodeToString(digest[:8]) + "."}
	// The default handler prints each error. link.failure returns the errors that matter.
	ignore := func(*nats.Conn, *nats.Subscription, error) {}
	options := []nats.Option{nats.Name("caulk"), nats.MaxReconnects(-1), nats.ErrorHandler(ignore)}
	if url == "" {
		if err := l.serve(listen, join, o.Secret); err != nil {
			l.close()
			return nil, err
		}
		options = append(options, nats.InProcessServer(l.server), nats.UserInfo(user, o.Secret))
	} else {
		l.signer = newSigner(o.Secret)
	}
	if o.Credentials != "" {
		options = append(options, nats.UserCredentials(o.Credentials))
	}
	if l.conn, err = nats.Connect(url, options...); err != nil {
		l.close()
		return nil, cannotConnect(url, err)
	}
	if err := l.subscribe(l.id, l.receive); err != nil {
		l.close()
		return nil, err
	}
	return l, nil
}

// cannotConnect returns an error without the credentials in the URLs of the servers.
func cannotConnect(servers string, err error) error {
	if errors.As(err, new(*url.Error)) { // it quotes the URL
		err = errors.New("it is not a valid URL: percent-encode special characters in a password")
	}
	return fmt.Errorf("cannot connect to %s: %w", printable.URLs(servers), err)
}

const user = "caulk" // of the embedded servers

// serve starts the embedded server. It accepts other servers with the same secret. Clients could only
// connect on this machine, and also need the secret.
func (l *link) serve(listen, join, secret string) error {
	// The server does not say why it cannot use an address.
	free, err := net.Listen("tcp", listen)
	if err != nil {
		return err
	}
	address := free.Addr().(*net.TCPAddr)
	if err := free.Close(); err != nil {
		return err
	}
	host, port, _ := net.SplitHostPort(listen)
	if port == "0" || port == "" { // another socket can have taken the port that was free, even one of this server
		address.Port = server.RANDOM_PORT
	}
	l.server, err = server.NewServer(embedded(l.id, host, address.Port, join, secret))
	if err != nil {
		return err
	}
	l.server.Start()
	if !l.server.ReadyForConnections(10 * time.Second) {
		return errors.New("its NATS server does not start")
	}
	return nil
}

// routeRetries is how often a server tries again, once a second, to reach one that it has discovered
// through the host. By default, NATS retries only the routes that are configured.
const routeRetries = int(maxOutage / time.Second)

// embedded returns the options of an embedded server, which listens for others at a host and port.
func embedded(name, host string, port int, join, secret string) *server.Options {
	o := &server.Options{
		ServerName: name, Host: "127.0.0.1", Port: server.RANDOM_PORT, Username: user, Password: secret,
		NoLog: true, NoSigs: true, MaxPending: 1 << 30,
		Cluster: server.ClusterOpts{Name: "caulk", Host: host, Port: port, Username: user, Password: secret, PoolSize: -1, ConnectRetries: routeRetries},
	}
	if join != "" {
		o.Routes = []*url.URL{{Scheme: "nats", User: url.UserPassword(user, secret), Host: join}}
	}
	return o
}

func (l *link) close() {
	if l.conn != nil {
		_ = l.conn.FlushTimeout(time.Second) // the others notice if it fails
		l.conn.Close()
	}
	if l.server != nil {
		l.server.Shutdown()
	}
}

func (l *link) subscribe(subject string, f func(data []byte)) error {
	s, err := l.conn.Subscribe(l.prefix+subject, func(m *nats.Msg) {
		if data, ok := l.signer.verify(subject, m.Data); ok {
			f(data)
		}
	})
	if err != nil {
		return err
	}
	err = errors.Join(s.SetPendingLimits(-1, -1), l.conn.Flush())
	return cmp.Or(l.failure(), err)
}

// failure returns an error if waiting cannot help: the server has refused a subject, or the client no
// longer reconnects. NATS reports neither to the call that has caused it.
func (l *link) failure() error {
	switch err := l.conn.LastError(); {
	case errors.Is(err, nats.ErrPermissionViolation):
		return fmt.Errorf("%w: allow this user of the NATS server to publish and subscribe to caulk.>", err)
	case errors.Is(err, nats.ErrMaxSubscriptionsExceeded):
		return fmt.Errorf("%w: allow each connection to the NATS server two subscriptions", err)
	case l.conn.IsClosed():
		return fmt.Errorf("the connection to the NATS server has ended (%w): check the credentials, and the log of the server", cmp.Or(err, nats.ErrConnectionClosed))
	}
	return nil
}

// maxData returns the number of bytes that send accepts. It can change with each new connection.
func (l *link) maxData() int { return int(l.conn.MaxPayload()) - l.signer.size() }

func (l *link) send(subject string, data []byte) error {
	return l.conn.Publish(l.prefix+subject, l.signer.sign(subject, data))
}

func (l *link) sendJSON(subject string, v any) error {
	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return l.send(subject, text)
}

// receive handles a message from a member of a search.
func (l *link) receive(data []byte) {
	x, ok := decode(data)
	switch m := l.member.Load(); {
	case !ok:
	case m != nil && m.epoch == x.epoch:
		m.receive(x)
	case x.kind == ping && l.hasFailed(x.epoch): // a member of a successful search needs no answer: it has all data
		_ = l.send(string(x.data), message{epoch: x.epoch, kind: lost, data: []byte("the search has ended")}.encode()) // it asks again
	}
}

// hasFailed reports whether a search is the last one that has failed, or an earlier search of the same
// host. Each host counts its epochs from a random number, so the epochs of other hosts are far away.
func (l *link) hasFailed(epoch uint32) bool {
	const near = 1 << 10
	return l.failed.Load()-epoch < near
}

// programDigest returns a digest of the running program, which must be the same in all processes.
func programDigest() (string, error) {
	name, err := os.Executable()
	if err != nil {
		return "", err
	}
	f, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer f.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, f); err != nil {
		return "", err
	}
	return hex.EncodeToString(sum.Sum(nil)), nil
}
