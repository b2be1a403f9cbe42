package runner

import (
	"bytes"
	"errors"
	"iter"
	"sync"

	"github.com/caulk-go/caulk/model"
)

// The default transport sends a packet in pieces if it is above maxPacket, or takes too long as a whole. A piece consists of
// piecePrefix, which earlier releases refuse; the size of the packet and the offset of the piece; the packet's head,
// after its length; and the data. So each piece is checked like a packet, and says to which one it belongs.
const (
	pieceFormat = "caulk/piece/v1"
	pieceSize   = packetSize
)

var piecePrefix = lengthAndJSON(identity{Format: pieceFormat})

// errMissingPiece makes the sender begin again.
var errMissingPiece = errors.New("an earlier piece of the packet is missing")

// piecesOf returns the pieces of a packet, in order.
func piecesOf(packet []byte) iter.Seq[[]byte] {
	d := decoder{rest: packet}
	d.bytes()     // the receiver
	for range 3 { // the sender, its incarnation and the number
		d.int()
	}
	head := packet[:len(packet)-len(d.rest)]
	return func(yield func([]byte) bool) {
		for at := 0; at < len(packet); at += pieceSize {
			piece := append(appendNumbers(bytes.Clone(piecePrefix), len(packet), at, len(head)), head...)
			if !yield(append(piece, packet[at:min(at+pieceSize, len(packet))]...)) {
				return
			}
		}
	}
}

// assembler joins pieces. It keeps at most one incomplete packet of each agent, and is safe for concurrent use.
type assembler struct {
	n       *Node
	mu      sync.Mutex
	packets map[model.ID][]byte
}

// receive is Node.receive for a packet or a piece.
func (a *assembler) receive(body []byte, authenticate func(from model.ID) error) (model.ID, error) {
	rest, isPiece := bytes.CutPrefix(body, piecePrefix)
	if !isPiece {
		return a.n.receive(body, authenticate)
	}
	d := decoder{rest: rest}
	size, at, head := d.int(), d.int(), d.bytes()
	h, err := a.n.readHead(&decoder{rest: head}, authenticate)
	if err != nil {
		return 0, err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	packet := a.packets[h.from]
	switch {
	case at == 0:
		packet = nil
	case at != len(packet) || !bytes.HasPrefix(packet, head):
		return 0, errMissingPiece
	}
	packet = append(packet, d.rest...)
	if len(packet) < size {
		a.packets[h.from] = packet
		return h.from, nil
	}
	delete(a.packets, h.from)
	return a.n.receive(packet, authenticate)
}
