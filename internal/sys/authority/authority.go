// Package authority makes certificates for a cluster that runs on this machine: in caulk run, in
// tests and in benchmarks. The authority's own key is never stored.
package authority

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"time"
)

// Authority signs certificates. It is safe for concurrent use.
type Authority struct {
	PEM []byte // its certificate

	certificate *x509.Certificate
	key         *ecdsa.PrivateKey
}

// Pair is a certificate and its key.
type Pair struct {
	Cert, Key []byte // as PEM
	TLS       tls.Certificate
}

// Lifetime is longer than any run.
const Lifetime = 10 * 365 * 24 * time.Hour

// New returns an authority with a new key.
func New() *Authority {
	key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: "caulk " + rand.Text()}, NotBefore: time.Now().Add(-Lifetime), NotAfter: time.Now().Add(Lifetime),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	der := must(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))
	return &Authority{encode("CERTIFICATE", der), must(x509.ParseCertificate(der)), key}
}

// Issue returns a certificate for a DNS name and 127.0.0.1, which servers and clients can use. It
// expires after a duration, which can be negative.
func (a *Authority) Issue(name string, lifetime time.Duration) Pair {
	key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, DNSNames: []string{name}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		NotBefore: a.certificate.NotBefore, NotAfter: time.Now().Add(lifetime),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	der := must(x509.CreateCertificate(rand.Reader, template, a.certificate, key.Public(), a.key))
	return Pair{
		Cert: encode("CERTIFICATE", der),
		Key:  encode("PRIVATE KEY", must(x509.MarshalPKCS8PrivateKey(key))),
		TLS:  tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key},
	}
}

// Client returns the configuration of a client that trusts the authority. It shows its certificate
// whoever has signed it, and none for the zero Pair.
func (a *Authority) Client(p Pair) *tls.Config {
	roots := x509.NewCertPool()
	roots.AddCert(a.certificate)
	return &tls.Config{RootCAs: roots, GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &p.TLS, nil }}
}

func encode(kind string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
}

// must panics on an error. The keys and templates are fixed, so that is a bug.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
