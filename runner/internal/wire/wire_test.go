package wire

import (
	"bytes"
	"errors"
	"reflect"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/breaks"
	"github.com/caulk-go/caulk/runner/internal/continuity"
)

func testCodec() Codec {
	return NewCodec(Identity{Format: PacketFormat, Agent: 1, Agents: 3}, Dialect{})
}

func anySender(model.ID) error { return nil }

// What is decoded stays the same if it is encoded and decoded again.
func FuzzDecode(f *testing.F) {
	c := testCodec()
	h := Head{From: 2, Number: 1}
	f.Add(c.Encode(h, Message{Seq: 7, Index: 2, Body: []byte("a")}, Message{To: 9, Request: 5, Body: []byte("b")}))
	h.Stamps = AppendStamps(nil, continuity.Stamp{Folder: 1, Run: 1}, continuity.Stamp{Folder: 2, Run: 2})
	h.Link = LinkHead{Tick: 1, IsRepeat: true, Births: []int{1, 2, 3}}
	f.Add(c.Encode(h, Message{Seq: 1}))
	h.Link.DisconnectAfter = 5
	h.Link.First = breaks.Position{Connection: breaks.Number{Birth: 2, Breaks: 1}, Index: 4}
	h.Link.Connections = []breaks.Number{{Birth: 2, Breaks: 1}, {}, {Birth: 3}}
	f.Add(c.Encode(h, Message{Seq: 1}))
	f.Add([]byte("\x00\x10\x00\x00\x01\x00"))
	f.Add([]byte(string(c.prefix) + "\x02\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01"))
	for _, piece := range piecesOf(c.Encode(h, Message{Seq: 7})) {
		f.Add(piece)
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		if h, err := c.ReadHead(body, anySender); err == nil && (h.From < 2 || h.From > 3) {
			t.Fatalf("the sender is %d", h.From)
		}
		packet, _, err := NewAssembler(c).Add(body, anySender)
		if err != nil {
			return
		}
		first, messages, err := c.Decode(packet, anySender)
		if err != nil {
			return
		}
		first.Version = 0 // it is that of the codec
		if first.Stamps != nil {
			first.Stamps = h.Stamps
		}
		second, again, err := c.Decode(c.Encode(first, messages...), anySender)
		second.Stamps = first.Stamps
		if err != nil || !reflect.DeepEqual(first, second) || !reflect.DeepEqual(messages, again) {
			t.Errorf("%+v with %+v becomes %+v with %+v, %v", first, messages, second, again, err)
		}
	})
}

// A packet has its head in base64, in which a fuzzer finds little.
func FuzzLinkHead(f *testing.F) {
	stamps := slices.Clip(AppendStamps(nil, continuity.Stamp{}, continuity.Stamp{}))
	f.Add(LinkHead{Births: []int{1, 2, 3}, DisconnectAfter: 5, Listens: true, Connections: make([]breaks.Number, 3)}.Append(nil))
	f.Add(LinkHead{HasPort: true, Question: 6, Answer: 7}.Append(nil))
	f.Fuzz(func(t *testing.T, text []byte) {
		first, ok := ReadLinkHead(append(stamps, text...), 3)
		second, _ := ReadLinkHead(first.Append(stamps), 3)
		if ok && !reflect.DeepEqual(first, second) {
			t.Errorf("%+v becomes %+v", first, second)
		}
	})
}

func TestAHeadLeavesOutItsEmptyTail(t *testing.T) {
	h := LinkHead{Tick: 1, Previous: 2, Births: []int{3}, RetriedAt: 4, First: breaks.Position{Index: 5}}
	if got := h.Append(nil); !bytes.Equal(got, []byte{1, 2, 0, 0, 0, 0, 0, 1, 3, 4}) {
		t.Errorf("the head is %v", got)
	}
}

func TestAPacketWithAShortHeadIsRefused(t *testing.T) {
	c := testCodec()
	stamps := AppendStamps(nil, continuity.Stamp{}, continuity.Stamp{})
	whole := LinkHead{}.Append(stamps)
	for size := 1; size <= len(whole); size++ {
		packet := AppendNumbers(WithField(c.prefix, stampsField, whole[:size]), 2, 0, 1)
		_, _, err := c.Decode(packet, anySender)
		if errors.Is(err, errShortHead) != (size < len(whole)) {
			t.Errorf("%d of %d bytes give %v", size, len(whole), err)
		}
	}
}

func TestTheEntranceFollowsTheConnections(t *testing.T) {
	stamps := slices.Clip(AppendStamps(nil, continuity.Stamp{}, continuity.Stamp{}))
	for _, c := range []struct {
		head LinkHead
		tail []byte
	}{
		{LinkHead{Tick: 1}, []byte{0, 1, 6, 7}},
		{LinkHead{DisconnectAfter: 5}, []byte{1, 6, 7}},
		{LinkHead{DisconnectAfter: 5, Connections: make([]breaks.Number, 3)}, []byte{1, 6, 7}},
	} {
		h := c.head
		h.HasPort, h.Question, h.Answer = true, 6, 7
		text := h.Append(stamps)
		if !bytes.Equal(text, append(c.head.Append(stamps), c.tail...)) {
			t.Errorf("%+v is encoded as %v", h, text)
		}
		if got, _ := ReadLinkHead(text, 3); !reflect.DeepEqual(got, h) {
			t.Errorf("%+v becomes %+v", h, got)
		}
	}
}

const pieceSize = 4096

func piecesOf(packet []byte) (all [][]byte) {
	for at := 0; at < len(packet); {
		var piece []byte
		piece, at = PieceOf(packet, at, pieceSize)
		all = append(all, piece)
	}
	return all
}

// Pieces count only in their order, for their own packet, and from a sender that is let in.
func TestPieces(t *testing.T) {
	c := testCodec()
	packet := func(number int) []byte {
		return c.Encode(Head{From: 2, Number: number}, Message{Seq: 1, Body: bytes.Repeat([]byte("ab"), pieceSize)})
	}
	old, next := piecesOf(packet(1)), piecesOf(packet(2))
	a := NewAssembler(c)
	stranger := errors.New("a stranger")
	if _, _, err := a.Add(old[0], func(model.ID) error { return stranger }); !errors.Is(err, stranger) || len(a.packets) > 0 {
		t.Errorf("the piece of a stranger gives %v", err)
	}
	for i, c := range []struct {
		piece []byte
		want  error
	}{{old[1], ErrMissingPiece}, {old[0], nil}, {next[0], nil}, {old[1], ErrMissingPiece}, {next[2], ErrMissingPiece}, {next[1], nil}, {next[1], nil}} {
		if whole, _, err := a.Add(c.piece, anySender); !errors.Is(err, c.want) || whole != nil {
			t.Errorf("piece %d gives %d bytes, and %v", i, len(whole), err)
		}
	}
	if whole, _, err := a.Add(next[2], anySender); err != nil || !bytes.Equal(whole, packet(2)) || len(a.packets) > 0 {
		t.Errorf("the packet is not complete, or its pieces remain: %v", err)
	}
}

// A preamble is parsed once, but its sender is authenticated each time.
func TestTheCacheOfPreambles(t *testing.T) {
	codec := func(version int, types, schema string) Codec {
		return NewCodec(Identity{Format: PacketFormat, Agent: 1, Agents: 3, Types: types}, Dialect{version, []byte(schema)})
	}
	const schema = `{"shapes":[{"kind":"int"}]}`
	receiver := codec(1, "a", schema)
	packet := codec(2, "b", schema).Encode(Head{From: 2})
	first, _, _ := receiver.Decode(packet, anySender)
	second, _, _ := receiver.Decode(packet, anySender)
	if first.Schema == nil || first.Schema != second.Schema {
		t.Errorf("the schemas are %p and %p", first.Schema, second.Schema)
	}
	errStranger := errors.New("a stranger")
	if _, _, err := receiver.Decode(packet, func(model.ID) error { return errStranger }); err != errStranger {
		t.Errorf("a stranger with a known preamble gets %v", err)
	}
	_, _, err := receiver.Decode(codec(2, "b", `{}`).Encode(Head{From: 2}), anySender)
	if _, isRefused := errors.AsType[VersionError](err); !isRefused {
		t.Errorf("an invalid schema of the same types gives %v", err)
	}
}
