package link

import (
	"bytes"
	"fmt"
	"net/http"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/port"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// Anything can listen at the address of a peer, such as a proxy with a login page. Only a response
// of caulk may decide the fate of a packet. After any other, the packet is sent again.

// keepPacket follows a redirect only if that repeats the POST, as 307 and 308 do.
func keepPacket(next *http.Request, earlier []*http.Request) error {
	const mostRedirects = 10 // as in net/http
	if next.Method != http.MethodPost || len(earlier) >= mostRedirects {
		return http.ErrUseLastResponse
	}
	return nil
}

// takeResponse returns nil if a node has accepted a packet or a piece.
func (p *peers) takeResponse(from model.ID, address string, status int, body []byte) error {
	stamps, hasStamps := bytes.CutPrefix(body, []byte(stampsPrefix))
	isOfNode := hasStamps || len(body) == 0 // releases before v0.1.4 send no stamps
	if status == http.StatusOK && isOfNode {
		p.n.Hear(from, stamps, wire.ReadLinkHead(stamps, p.n.c.Members))
		return nil
	}
	log := p.n.c.Log.With("peer", from)
	switch {
	case status == http.StatusServiceUnavailable && string(body) == p.n.c.ErrStopped.Error()+"\n":
		return p.n.c.ErrStopped
	case status == http.StatusServiceUnavailable && asksAgain(body):
	case status == http.StatusBadRequest, status == http.StatusForbidden: // a node says why
		log.PrintOnce(address, "agent %d at %s rejects this node: %.200q", from, address, body)
		if knowsNoPieces(body) {
			return fmt.Errorf("%w: %.200q", errRejected, body)
		}
	default: // without the body, which can differ each time
		log.PrintOnce(address, "the answer from %s, with the status %d, is not that of a node, so the messages to agent %d wait: check its address, and any proxy",
			address, status, from)
	}
	return fmt.Errorf("status %d: %.200q", status, body)
}

// asksAgain reports whether a node that runs cannot take a packet now, which needs no line in the log.
func asksAgain(body []byte) bool {
	has := func(err error) bool { return bytes.Contains(body, []byte(err.Error())) }
	return has(wire.ErrMissingPiece) || has(errUnconfirmed) || has(port.ErrBusy)
}

// knowsNoPieces reports whether a rejection is that of a piece by a release before v0.1.3. Such a node
// takes the prefix of the piece for an identity, and has only these words to say so.
func knowsNoPieces(body []byte) bool {
	return bytes.Contains(body, []byte("its format is ")) || bytes.Contains(body, []byte("it is of a cluster without a name"))
}
