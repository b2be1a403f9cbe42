package runner

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
)

// Pieces count only in their order, for their own packet, and from a sender that is let in.
func TestPieces(t *testing.T) {
	n, err := open(Config{System: notebooks(), Self: 1, Storage: noStorage{}})
	if err != nil {
		t.Fatal(err)
	}
	body := append(appendNumbers(nil, 2*pieceSize), strings.Repeat("ab", pieceSize)...)
	pieces := func(number int) [][]byte {
		return slices.Collect(piecesOf((&shop{Node: n}).packet(2, number, message{seq: 1, body: body})))
	}
	old, next := pieces(1), pieces(2)
	a := assembler{n: n, packets: map[model.ID][]byte{}}
	stranger := errors.New("a stranger")
	if _, err := a.receive(old[0], func(model.ID) error { return stranger }); !errors.Is(err, stranger) || len(a.packets) > 0 {
		t.Errorf("the piece of a stranger gives %v", err)
	}
	for i, c := range []struct {
		piece []byte
		want  error
	}{{old[1], errMissingPiece}, {old[0], nil}, {next[0], nil}, {old[1], errMissingPiece}, {next[2], errMissingPiece}, {next[1], nil}, {next[2], nil}} {
		if _, err := a.receive(c.piece, anySender); !errors.Is(err, c.want) {
			t.Errorf("piece %d gives %v", i, err)
		}
	}
	if e, ok := n.inbox.pop(true, all); !ok || !bytes.Equal(e.step.Message.Body, body) || len(a.packets) > 0 {
		t.Error("the message does not arrive, or its pieces remain")
	}
}

// A node that knows no pieces loses a large packet, which then does not hold up the others.
func TestPiecesForAnEarlierRelease(t *testing.T) {
	earlier := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // the sender gets the error
		http.Error(w, "its format is unknown", http.StatusBadRequest)
	}))
	defer earlier.Close()
	s := newShop(t, func(c *Config) { c.Peers = map[model.ID]string{2: earlier.Listener.Addr().String()} })
	if err := s.transport.Send(t.Context(), 2, make([]byte, maxPacket+1)); !errors.Is(err, errLost) || s.logged("upgrade it") != 1 {
		t.Errorf("it returns %v, and logs the cure %d times", err, s.logged("upgrade it"))
	}
}

func TestALargeMessageOutlastsLaterOnes(t *testing.T) {
	var q queue[message]
	for i := range maxWaiting + 10 {
		m := message{seq: i}
		if i == 2 {
			m.body = make([]byte, maxWaitingBytes+1)
		}
		q.insert(len(q.waiting), m)
		q.trim()
	}
	if len(q.waiting) != maxWaiting || q.waiting[0].seq != 2 || q.waiting[1].seq != 11 {
		t.Errorf("%d messages remain, first %d and %d", len(q.waiting), q.waiting[0].seq, q.waiting[1].seq)
	}
}

// slowLink counts the requests that it carries. Those of more than a piece take too long.
type slowLink struct{ carried int }

func (l *slowLink) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.ContentLength > 2*pieceSize {
		return nil, os.ErrDeadlineExceeded
	}
	l.carried++
	return httptest.NewRecorder().Result(), nil
}

func TestPiecesOnASlowLink(t *testing.T) {
	var link slowLink
	p := peers{&Node{c: Config{Peers: map[model.ID]string{2: "localhost"}}, roster: newRoster(&Config{System: tills(t), Self: 1})}, map[model.ID]*http.Client{2: {Transport: &link}}}
	if err := p.Send(t.Context(), 2, make([]byte, 3*pieceSize)); err != nil || link.carried != 3 {
		t.Errorf("%d pieces are sent, with %v", link.carried, err)
	}
}
