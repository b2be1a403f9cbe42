package link

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/mtls"
	"github.com/caulk-go/caulk/runner/internal/port"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// peers is the default transport. It sends each packet as an HTTP request, and the other node
// answers with its stamps when it has accepted the packet.
type peers struct {
	n       *Net
	clients map[model.ID]*http.Client // one for each agent, because TLS binds a connection to it
}

const (
	packetTimeout = 5 * time.Second
	maxResponse   = maxOverhead

	// stampsPrefix begins a response. Any text is a valid stamp, so another server at a wrong address could end the node.
	stampsPrefix = "caulk stamps\n"
)

func newPeers(n *Net) *peers {
	p := &peers{n, map[model.ID]*http.Client{}}
	for _, id := range n.c.System.Population() {
		transport := &http.Transport{DisableCompression: true}
		if n.c.Credentials != nil {
			transport.DialContext = func(ctx context.Context, _, address string) (net.Conn, error) {
				ctx, cancel := context.WithTimeout(ctx, packetTimeout) // a dial outlives its request
				defer cancel()
				return n.c.Credentials.Dial(ctx, address, id)
			}
		}
		p.clients[id] = &http.Client{Timeout: packetTimeout, Transport: transport, CheckRedirect: keepPacket}
	}
	return p
}

func (p *peers) close() {
	for _, id := range p.n.c.System.Population() {
		p.clients[id].CloseIdleConnections()
	}
}

// Send implements Transport.
func (p *peers) Send(ctx context.Context, to model.ID, packet []byte) error {
	address, known := p.n.c.Peers[to]
	switch {
	case !known:
		p.n.c.Reports.LogDrop("the address of agent %d is unknown: messages to it are lost; if it is only a stand-in, name its role in Config.Outside", to)
		return errLost
	case len(packet) <= port.MaxPacket:
		err := p.post(ctx, to, address, packet)
		isTooSlow := len(packet) > wire.PieceSize && os.IsTimeout(err)
		if isTooSlow && p.postPieces(ctx, to, address, packet) == nil {
			return nil
		}
		return err // and not that of the pieces, because the whole packet can have arrived
	}
	err := p.postPieces(ctx, to, address, packet)
	if errors.Is(err, errRejected) { // to repeat it would hold up the smaller ones for ever
		p.n.c.Log.With("peer", to).PrintOnce(address, "messages of more than %d bytes to agent %d are lost: if it runs an earlier caulk, upgrade it", port.MaxPacket, to)
		p.n.c.Reports.CheckLoss("messages were lost")
		return errLost
	}
	return err
}

func (p *peers) postPieces(ctx context.Context, to model.ID, address string, packet []byte) error {
	for piece := range wire.PiecesOf(packet) {
		if err := p.post(ctx, to, address, piece); err != nil {
			return err
		}
	}
	return nil
}

var (
	errRejected = errors.New("the packet is rejected") // by a release that knows no pieces
	errLost     = errors.New("the packet is lost")     // it is not sent again
)

// post sends a packet or a piece.
func (p *peers) post(ctx context.Context, to model.ID, address string, body []byte) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+address, bytes.NewReader(body))
	if err != nil {
		return err
	}
	r.Host = "localhost" // see port.permit
	answer, err := p.clients[to].Do(r)
	if refusal, ok := errors.AsType[mtls.Refusal](err); ok {
		p.n.c.Log.With("peer", to).PrintOnce(address, "there is no connection to agent %d at %s: %v", to, address, refusal)
	}
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	reason, err := io.ReadAll(io.LimitReader(answer.Body, int64(maxResponse+p.n.sizeOfConnections())))
	if err != nil {
		return err
	}
	return p.takeResponse(to, address, answer.StatusCode, reason)
}

// Port returns the port that receives the packets of other nodes.
func (n *Net) Port(l net.Listener, allowHosts []string) *port.Port {
	p := port.New(port.Peers(), l, n.c.Credentials, allowHosts, n.c.Log)
	pieces := wire.NewAssembler(n.codec)
	p.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		authenticate := anySender
		if secure, ok := port.ConnOf(r).(*mtls.Incoming); ok {
			authenticate = secure.Names
		}
		var got receipt
		packet, err := io.ReadAll(r.Body)
		if err == nil {
			packet, got.from, err = pieces.Add(packet, authenticate)
		}
		if err == nil && got.from != 0 {
			n.hearPiece(got.from)
		}
		if err == nil && got.from == 0 {
			got, err = n.receive(packet, authenticate)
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
