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
	"os"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
)

// link is the connection of a process to the others. Subjects begin with a digest of the secret, so
// several searches can use the same NATS servers.
type link struct {
	id      string // of this process
	conn    *nats.Conn
	prefix  string
	signer  signer
	program string // see programDigest

	member atomic.Pointer[member] // of the current search; or nil
	failed atomic.Uint32          // the epoch of the last search that has ended with an error
}

func connect(o Options) (*link, error) {
	program, err := programDigest()
	if err != nil {
		return nil, err
	}
	conn, err := dial(o)
	if err != nil {
		return nil, err
	}
	digest := sha256.Sum256([]byte("caulk" + o.Secret))
	prefix := "caulk." + hex.EncodeToString(digest[:8]) + "."
	l := &link{id: rand.Text(), conn: conn, prefix: prefix, signer: newSigner(o.Secret), program: program}
	if err := l.subscribe(l.id, l.receive); err != nil {
		l.close()
		return nil, err
	}
	return l, nil
}

func (l *link) close() {
	_ = l.conn.FlushTimeout(time.Second) // the others notice if it fails
	l.conn.Close()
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
func (l *link) maxData() int { return int(l.conn.MaxPayload()) - signatureSize }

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
