package group

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"
	"syscall"

	"github.com/nats-io/nats.go"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/knob"
	"github.com/caulk-go/caulk/internal/sys/hostname"
)

var errPlainText = fmt.Errorf("outside loopback, the connection would be plain text: use TLS with a tls:// URL, or %s if you trust the network", knob.PrivateNetwork)

// dial connects to a NATS server. Its errors do not show the credentials in the URLs.
func dial(o Options) (*nats.Conn, error) {
	if strings.Trim(o.Server, ", ") == "" { // the client would choose a server
		return nil, errors.New("the URL of the NATS server is missing")
	}
	// The default handler prints each error. link.failure returns the errors that matter.
	ignore := func(*nats.Conn, *nats.Subscription, error) {}
	options := []nats.Option{nats.Name("caulk"), nats.MaxReconnects(-1), nats.ErrorHandler(ignore), protect(o)}
	if o.Credentials != "" {
		options = append(options, nats.UserCredentials(o.Credentials))
	}
	conn, err := nats.Connect(o.Server, options...)
	switch {
	case err == nil:
		return conn, nil
	case errors.As(err, new(*url.Error)): // it quotes the URL
		err = errors.New("it is not a valid URL: percent-encode special characters in a password")
	case errors.Is(err, nats.ErrSecureConnWanted): // it names options of the client
		err = errors.New("the server does not offer TLS: start it with a certificate")
	}
	return nil, fmt.Errorf("cannot connect to %s: %w", printable.URLs(o.Server), err)
}

// protect returns the option that keeps plain text on loopback, unless the network is private. The client applies
// it before it resolves a name or opens a connection.
//
// Only the options can ask for TLS. A server can ask for it too, but does so in plain text, which others can change.
func protect(o Options) nats.Option {
	return func(client *nats.Options) error {
		usesTLS, isLoopback := false, true
		for _, server := range client.Servers {
			if !strings.Contains(server, "://") {
				server = "nats://" + server
			}
			u, err := url.Parse(server)
			if err != nil {
				return err
			}
			usesTLS = usesTLS || u.Scheme == "tls" || u.Scheme == "wss"
			isLoopback = isLoopback && hostname.IsLoopback(u.Host)
		}
		switch {
		case o.CA != "":
			return nats.RootCAs(o.CA)(client) // it also sets Secure
		case usesTLS:
			client.Secure = true // for all servers, including those that the cluster advertises
		case o.PrivateNetwork:
		case isLoopback:
			// The cluster can advertise other servers for a reconnect, and localhost can resolve to any address.
			client.CustomDialer = &net.Dialer{Timeout: client.Timeout, Control: requireLoopback}
		default:
			return errPlainText
		}
		return nil
	}
}

func requireLoopback(_, address string, _ syscall.RawConn) error {
	if !hostname.IsLoopback(address) {
		return errPlainText
	}
	return nil
}
