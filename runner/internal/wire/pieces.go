package wire

import (
	"bytes"
	"errors"
	"iter"
	"sync"

	"github.com/caulk-go/caulk/model"
)

// The default transport sends a packet in pieces if it is too large, or takes too long as a whole.
// A piece consists of piecePrefix, which earlier releases refuse; the size of the packet and the
// offset of the piece; the packet's head, after its length; and the data. So each piece is checked
// like a packet, and says to which one it belongs.
const (
	pieceFormat = "caulk/piece/v1"
	PieceSize   = 1 << 20
)

var piecePrefix = LengthAndJSON(Identity{Format: pieceFormat})

// ErrMissingPiece makes the sender begin again.
var ErrMissingPiece = errors.New("an earlier piece of the packet is missing")

// PiecesOf returns the pieces of a packet, in order.
func PiecesOf(packet []byte) iter.Seq[[]byte] {
	d := Decoder{Rest: packet}
	d.Bytes()     // the receiver
	for range 3 { // the sender, its incarnation and the number
		d.Int()
	}
	head := packet[:len(packet)-len(d.Rest)]
	return func(yield func([]byte) bool) {
		for at := 0; at < len(packet); at += PieceSize {
			piece := append(AppendNumbers(bytes.Clone(piecePrefix), len(packet), at, len(head)), head...)
			if !yield(append(piece, packet[at:min(at+PieceSize, len(packet))]...)) {
				return
			}
		}
	}
}

// Assembler joins pieces. It keeps at most one incomplete packet of each agent, and is safe for
// concurrent use.
type Assembler struct {
	codec   Codec
	mu      sync.Mutex
	packets map[model.ID][]byte
}

// NewAssembler returns an assembler for the packets of a codec.
func NewAssembler(c Codec) *Assembler { return &Assembler{codec: c, packets: map[model.ID][]byte{}} }

// Add takes a packet or a piece. It returns a complete packet, or else the agent that owes the
// rest.
func (a *Assembler) Add(body []byte, authenticate func(model.ID) error) (packet []byte, owing model.ID, err error) {
	rest, isPiece := bytes.CutPrefix(body, piecePrefix)
	if !isPiece {
		return body, 0, nil
	}
	d := Decoder{Rest: rest}
	size, at, head := d.Int(), d.Int(), d.Bytes()
	h, _, err := a.codec.Decode(head, authenticate)
	if err != nil {
		return nil, 0, err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	packet = a.packets[h.From]
	switch {
	case at == 0:
		packet = nil
	case at != len(packet) || !bytes.HasPrefix(packet, head):
		return nil, 0, ErrMissingPiece
	}
	packet = append(packet, d.Rest...)
	if len(packet) < size {
		a.packets[h.From] = packet
		return nil, h.From, nil
	}
	delete(a.packets, h.From)
	return packet, 0, nil
}
