package wire

import (
	"bytes"
	"errors"
	"sync"

	"github.com/caulk-go/caulk/model"
)

// The default transport sends a packet in pieces if it is too large for one request.
// A piece consists of piecePrefix; the size of the packet and the
// offset of the piece; the packet's head, after its length; and the data. So each piece is checked
// like a packet, and says to which one it belongs.

var piecePrefix = LengthAndJSON(Identity{Format: "caulk/piece/v1"})

// ErrMissingPiece makes the sender begin again.
var ErrMissingPiece = errors.New("an earlier piece of the packet is missing")

// headOf returns what precedes the messages of a packet.
func headOf(packet []byte) []byte {
	d := Decoder{Rest: packet}
	d.Bytes()     // the receiver
	for range 3 { // the sender, its incarnation and the number
		d.Int()
	}
	return packet[:len(packet)-len(d.Rest)]
}

// PieceOf returns the piece of a packet that begins at an offset, and the offset of the next. It
// exceeds the size only if that has no room for two heads: receivers expect one in the first data.
func PieceOf(packet []byte, at, size int) (piece []byte, end int) {
	head := headOf(packet)
	piece = append(AppendNumbers(bytes.Clone(piecePrefix), len(packet), at, len(head)), head...)
	end = min(at+max(size-len(piece), len(head)), len(packet))
	return append(piece, packet[at:end]...), end
}

// ReadHead checks and returns the head in the first bytes of a packet or a piece.
func (c Codec) ReadHead(start []byte, authenticate func(model.ID) error) (Head, error) {
	start = start[:min(len(start), maxCached)]
	if rest, isPiece := bytes.CutPrefix(start, piecePrefix); isPiece {
		d := Decoder{Rest: rest}
		d.Int() // the size
		d.Int() // the offset
		start = d.Bytes()
	}
	h, _, err := c.Decode(headOf(start), authenticate)
	return h, err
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
	case at > len(packet) || !bytes.HasPrefix(packet, head):
		return nil, 0, ErrMissingPiece
	}
	repeated := min(len(packet)-at, len(d.Rest)) // if the response to a piece was lost
	packet = append(packet, d.Rest[repeated:]...)
	if len(packet) < size {
		a.packets[h.From] = packet
		return nil, h.From, nil
	}
	delete(a.packets, h.From)
	return packet, 0, nil
}
