package link

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/mtls"
	"github.com/caulk-go/caulk/runner/internal/port"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// Port returns the port that receives the packets of other nodes.
func (n *Net) Port(l net.Listener, allowHosts []string) *port.Port {
	p := port.New(port.Peers(), l, n.c.Credentials, allowHosts, n.c.Log)
	p.Recognize = func(r *http.Request, start []byte) bool {
		h, err := n.codec.ReadHead(start, authenticator(r))
		if err == nil {
			n.hearPart(h.From)
		}
		return err == nil
	}
	p.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var got receipt
		packet, err := io.ReadAll(r.Body)
		if string(packet) == probe { // to refuse it would vouch for the empty 200 of a proxy
			return
		}
		if err == nil {
			got, err = n.receive(packet, authenticator(r))
		}
		if err == nil {
			err = n.awaitUnsealed(r.Context(), got.held)
		}
		switch {
		case errors.Is(err, n.c.ErrStopped), errors.Is(err, wire.ErrMissingPiece), errors.Is(err, errUnconfirmed):
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		case err != nil:
			p.Refuse(r.RemoteAddr, "a packet", err.Error())
			http.Error(w, err.Error(), http.StatusBadRequest)
		default:
			stamps := n.ownLinkHead().Append(n.c.Roster.Tell(got.from))
			_, _ = w.Write(append([]byte(stampsPrefix), stamps...)) // after an error, the sender repeats the packet
		}
	})
	return p
}

// authenticator returns the check of the sender of a request.
func authenticator(r *http.Request) func(model.ID) error {
	if secure, ok := port.ConnOf(r).(*mtls.Incoming); ok {
		return secure.Names
	}
	return anySender
}

// errUnconfirmed makes the sender repeat a packet that the node can have accepted.
var errUnconfirmed = errors.New("the node cannot confirm the packet now")

// awaitUnsealed waits until a kill can no longer lose the messages of a packet unnoticed.
func (n *Net) awaitUnsealed(ctx context.Context, held <-chan struct{}) error {
	if held == nil {
		return nil
	}
	select {
	case <-held:
		return nil
	case <-n.c.Killed.Done():
	case <-ctx.Done():
	}
	return errUnconfirmed
}
