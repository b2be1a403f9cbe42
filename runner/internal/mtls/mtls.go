// Package mtls gives a node mutual TLS, with files that can be renewed while it runs.
//
// crypto/tls verifies the certificates in each handshake. This package adds what a handshake cannot
// know: a connection ends when its certificate expires, or its authority is no longer trusted.
package mtls

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/caulk-go/caulk/model"
)

// Files contains the names of PEM files, as described at runner.TLS. ClientCA can be empty.
type Files struct{ Cert, Key, CA, ClientCA string }

// Credentials are the last valid content of the files. They are safe for concurrent use, but only
// one goroutine may call Watch or Poll.
type Credentials struct {
	files Files
	self  model.ID
	now   func() time.Time

	current atomic.Pointer[version]
	failing atomic.Bool // the last Poll that has used the files has returned an error
	seen    contents    // by the last Poll
}

// version is one valid content of all files. It is immutable.
type version struct {
	contents       contents
	own            tls.Certificate
	expires        time.Time // of own, or of an authority above it
	peers, clients authorities
}

// Load reads the files of an agent. It returns a one-line error unless the agent's peers would
// accept them, if they trust the same authorities.
func Load(files Files, self model.ID) (*Credentials, error) {
	c := &Credentials{files: files, self: self, now: time.Now}
	found, err := files.read()
	if err != nil {
		return nil, err
	}
	v, err := c.parse(found)
	if err != nil {
		return nil, err
	}
	c.current.Store(v)
	return c, nil
}

// pollInterval is half the time after which a renewal takes effect.
const pollInterval = 500 * time.Millisecond

// Watch polls the files until the context is done, and logs the results. It repeats errors.
func (c *Credentials) Watch(ctx context.Context, log func(format string, args ...any)) {
	ticks := time.Tick(pollInterval)
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticks:
		}
		switch renewed, err := c.Poll(); {
		case err != nil:
			log("%v; the node keeps the TLS files that it has read before", err)
		case renewed:
			log("the TLS files have changed at %s: the certificate is valid until %s", stamp(c.now()), stamp(c.Expires()))
		}
	}
}

// Poll reads the files, and uses them if they are new and valid together. It waits until two calls
// have read the same, because a file that is being written can be valid, but lack an authority.
func (c *Credentials) Poll() (renewed bool, err error) {
	found, err := c.files.read()
	settled := found == c.seen
	c.seen = found
	old := c.current.Load()
	switch {
	case found == old.contents && !c.now().After(old.expires):
		c.failing.Store(false)
		return false, nil
	case !settled:
		return false, nil
	}
	var v *version
	if err == nil {
		v, err = c.parse(found)
	}
	c.failing.Store(err != nil)
	if err != nil {
		return false, err
	}
	c.current.Store(v)
	return true, nil
}

// Expires returns when the certificate in use expires, or an authority above it.
func (c *Credentials) Expires() time.Time { return c.current.Load().expires }

// Failing reports whether the files are invalid now.
func (c *Credentials) Failing() bool { return c.failing.Load() }

func (c *Credentials) parse(found contents) (*version, error) {
	v := &version{contents: found}
	chain, err := certificates(c.files.Cert, found.cert)
	if err != nil {
		return nil, err
	}
	v.own, err = keyPair(c.files, found)
	if err != nil {
		return nil, err
	}
	v.peers, err = parseAuthorities(c.files.CA, found.ca)
	if err == nil && c.files.ClientCA != "" {
		v.clients, err = parseAuthorities(c.files.ClientCA, found.clientCA)
	}
	if err != nil {
		return nil, err
	}
	v.expires, err = c.verifyOwn(chain, v.peers)
	if err != nil {
		return nil, fmt.Errorf("the certificate in %s %w", c.files.Cert, err)
	}
	return v, nil
}

// verifyOwn checks the node's certificate as its peers will, and returns when it expires.
func (c *Credentials) verifyOwn(chain []*x509.Certificate, trusted authorities) (time.Time, error) {
	if err := names(chain[0], c.self); err != nil {
		return time.Time{}, err
	}
	var chains [][]*x509.Certificate
	for _, usage := range []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth} { // a list would mean either
		var err error
		chains, err = chain[0].Verify(x509.VerifyOptions{Roots: trusted.pool, Intermediates: poolOf(chain[1:]), CurrentTime: c.now(), KeyUsages: []x509.ExtKeyUsage{usage}})
		if err != nil {
			return time.Time{}, errors.New(defect(err, trusted.file))
		}
	}
	return trusted.until(chains), nil
}

// Name returns the DNS name that the certificate of an agent must contain.
func Name(agent model.ID) string { return fmt.Sprint("agent-", int(agent)) }

// names returns an error unless a certificate names an agent. The text continues "the certificate".
func names(certificate *x509.Certificate, agent model.ID) error {
	if slices.ContainsFunc(certificate.DNSNames, func(name string) bool { return strings.EqualFold(name, Name(agent)) }) {
		return nil
	}
	return errors.New(wrongName(certificate, Name(agent)))
}

func wrongName(certificate *x509.Certificate, wanted string) string {
	return fmt.Sprintf("is for %.100s, and lacks the subjectAltName DNS:%s", cmp.Or(strings.Join(certificate.DNSNames, ", "), "no DNS name"), wanted)
}

// defect says why a certificate is invalid. The text continues "the certificate". Unlike that of
// the error, it does not contain the current time, so that the log recognizes a repetition.
func defect(err error, authorities string) string {
	invalid, isInvalid := errors.AsType[x509.CertificateInvalidError](err)
	host, isWrongHost := errors.AsType[x509.HostnameError](err)
	switch {
	case isInvalid && invalid.Reason == x509.Expired:
		return fmt.Sprintf("has expired, or is not valid yet: %.100q is valid from %s to %s", invalid.Cert.Subject, stamp(invalid.Cert.NotBefore), stamp(invalid.Cert.NotAfter))
	case isInvalid && invalid.Reason == x509.IncompatibleUsage:
		return "is not for this use: a node needs the extendedKeyUsage serverAuth and clientAuth, and a client the latter"
	case isWrongHost:
		return wrongName(host.Certificate, host.Host)
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return "is not signed by a valid authority in " + authorities
	}
	return "is invalid: " + err.Error()
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// authorities are the trusted certificates in one file.
type authorities struct {
	file string
	list []*x509.Certificate
	pool *x509.CertPool
}

func parseAuthorities(file, text string) (authorities, error) {
	list, err := certificates(file, text)
	return authorities{file, list, poolOf(list)}, err
}

func poolOf(list []*x509.Certificate) *x509.CertPool {
	pool := x509.NewCertPool()
	for _, certificate := range list {
		pool.AddCert(certificate)
	}
	return pool
}

// until returns the last moment at which one of some verified chains is valid. It is the zero time
// if none ends in one of the authorities.
func (a authorities) until(chains [][]*x509.Certificate) (last time.Time) {
	for _, chain := range chains {
		end := slices.MinFunc(chain, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }).NotAfter
		if end.After(last) && slices.ContainsFunc(a.list, chain[len(chain)-1].Equal) {
			last = end
		}
	}
	return last
}
