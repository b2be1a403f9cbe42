package runner

import (
	"errors"
	"fmt"
	"regexp"

	"github.com/caulk-go/caulk/internal/sys/hostname"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/mtls"
)

// TLS contains the names of PEM files for mutual TLS. The zero value means no TLS; otherwise, only
// ClientCA can be empty. Several names can be the same.
//
// The node notices changed files within about a second. It uses them when they are valid together;
// until then, it keeps the previous ones, and logs why. A connection ends when the certificate of
// the other side expires, or its authority is removed.
type TLS struct {
	// Cert is the node's certificate, followed by any intermediate ones. That of agent 2 must have
	// the DNS name agent-2, be usable by servers and clients, and be signed by an authority in CA.
	Cert string
	Key  string // of Cert, without a passphrase

	// CA contains the authorities of the nodes. A packet is accepted only with a certificate that
	// names its sender, and is sent only to one that names its receiver.
	CA string

	// ClientCA contains the authorities of the clients. If it is set, the port Config.Clients uses
	// TLS, and every request except /healthz and /readyz needs a certificate.
	// Otherwise, that port has no TLS.
	ClientCA string
}

// load returns nil if there is no TLS.
func (t TLS) load(self model.ID) (*mtls.Credentials, error) {
	if t == (TLS{}) {
		return nil, nil
	}
	return mtls.Load(mtls.Files(t), self)
}

var clusterName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,59}$`)

// checkAccess checks the fields that say whom a node lets in.
func checkAccess(c *Config) error {
	for _, name := range []string{c.Cluster, c.FormerCluster} {
		if name != "" && !clusterName.MatchString(name) {
			return fmt.Errorf("%.100q cannot be the name of a cluster: use up to 60 ASCII letters, digits, dots, hyphens and underscores, and start with a letter or digit", name)
		}
	}
	for _, host := range c.AllowHosts {
		if !hostname.Valid(host) {
			return fmt.Errorf("%.100q cannot be allowed as a host: use one name, such as store.example.org", host)
		}
	}
	switch t := c.TLS; {
	case c.MaxState < 0:
		return fmt.Errorf("the limit of the state must be positive, not %d", c.MaxState)
	case t == TLS{}:
		return nil
	case t.Cert == "" || t.Key == "" || t.CA == "":
		return errors.New("TLS needs Cert, Key and CA")
	case c.Transport != nil && t.ClientCA == "":
		return errors.New("TLS does not protect a Transport of your own: with one, it is only for the client port, and needs ClientCA")
	}
	return nil
}
