package port

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"

	"github.com/caulk-go/caulk/runner/internal/nodelog"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// The nodes of caulk's first release do not use HTTP. Their connections start with four bytes of
// length and firstHello. The HTTP server would wait for the end of that line, and log nothing.
const (
	firstProtocol = "caulk/peer/v1"
	firstHello    = `{"protocol":"` + firstProtocol + `"`
	firstRefusal  = `{"refused":"it speaks ` + wire.PacketFormat + `: upgrade this node"}`
)

// peerListener recognizes such connections.
type peerListener struct {
	net.Listener
	log *nodelog.Log
}

// Accept implements net.Listener.
func (l peerListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if tcp, ok := conn.(*net.TCPConn); ok {
		return &peerConn{TCPConn: tcp, log: l.log}, err
	}
	return conn, err
}

type peerConn struct {
	*net.TCPConn
	log   *nodelog.Log
	start []byte // the first bytes that were read
}

// Read ends a connection of firstProtocol, and makes both nodes log the reason.
func (c *peerConn) Read(b []byte) (int, error) {
	const length = 4 + len(firstHello)
	n, err := c.TCPConn.Read(b)
	if len(c.start) == length {
		return n, err
	}
	c.start = append(c.start, b[:min(n, length-len(c.start))]...)
	if !bytes.HasSuffix(c.start, []byte(firstHello)) {
		return n, err
	}
	host, _, _ := net.SplitHostPort(c.RemoteAddr().String())
	c.log.PrintOnce(host, "a node at %s speaks %s, not %s: upgrade it; until then, no messages pass between them", host, firstProtocol, wire.PacketFormat)
	answer := binary.BigEndian.AppendUint32(nil, uint32(len(firstRefusal)))
	_, _ = c.Write(append(answer, firstRefusal...)) // after an error, the other node tries again
	return 0, io.EOF
}
