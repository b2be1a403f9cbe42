package runner

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/caulk-go/caulk/model"
)

// peers is the default transport. It sends each packet as an HTTP request, and the other node
// answers when it has accepted the packet.
type peers struct {
	n      *Node
	client http.Client
}

const (
	packetTimeout = 5 * time.Second
	maxPacket     = 16 << 20
	maxReason     = 1 << 10
)

// Send implements Transport.
func (p *peers) Send(ctx context.Context, to model.ID, packet []byte) error {
	address, known := p.n.c.Peers[to]
	switch {
	case !known:
		p.n.log.printOnce(thisNode, "the address of agent %d is unknown: messages to it are lost", to)
		return nil
	case len(packet) > maxPacket:
		p.n.log.printOnce(thisNode, "a message of %d bytes to agent %d is lost: the limit is %d", len(packet), to, maxPacket)
		return nil
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+address, bytes.NewReader(packet))
	if err != nil {
		return err
	}
	r.Host = "localhost" // see port.ServeHTTP
	answer, err := p.client.Do(r)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	reason, err := io.ReadAll(io.LimitReader(answer.Body, maxReason))
	switch {
	case err != nil || answer.StatusCode == http.StatusOK:
		return err
	case answer.StatusCode != http.StatusServiceUnavailable:
		p.n.log.printOnce(address, "agent %d at %s rejects this node: %.200q", to, address, reason)
	}
	return fmt.Errorf("%.200q", reason)
}

// servePacket receives a packet from another node.
func (n *Node) servePacket(w http.ResponseWriter, r *http.Request) {
	packet, err := io.ReadAll(r.Body)
	if err == nil {
		err = n.Receive(packet)
	}
	switch {
	case errors.Is(err, ErrStopped):
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	case err != nil:
		host, _, _ := net.SplitHostPort(r.RemoteAddr)
		n.log.printOnce(host, "a packet from %s is rejected: %v", host, err)
		http.Error(w, err.Error(), http.StatusBadRequest)
	}
}
