package runner

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/port"
	"github.com/caulk-go/caulk/runner/internal/reports"
	"github.com/caulk-go/caulk/runner/internal/roster"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// A node that knows no pieces loses a large packet, which then does not hold up the others.
func TestPiecesForAnEarlierRelease(t *testing.T) {
	earlier := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // the sender gets the error
		http.Error(w, "its format is unknown", http.StatusBadRequest)
	}))
	defer earlier.Close()
	s := newShop(t, func(c *Config) { c.Peers = map[model.ID]string{2: earlier.Listener.Addr().String()} })
	if err := s.transport.Send(t.Context(), 2, make([]byte, port.MaxPacket+1)); !errors.Is(err, errLost) || s.logged("upgrade it") != 1 {
		t.Errorf("it returns %v, and logs the cure %d times", err, s.logged("upgrade it"))
	}
}

func TestALargeMessageOutlastsLaterOnes(t *testing.T) {
	var q queue[wire.Message]
	for i := range maxWaiting + 10 {
		m := wire.Message{Seq: i}
		if i == 2 {
			m.Body = make([]byte, maxWaitingBytes+1)
		}
		q.insert(len(q.waiting), m)
		q.trim()
	}
	if len(q.waiting) != maxWaiting || q.waiting[0].Seq != 2 || q.waiting[1].Seq != 11 {
		t.Errorf("%d messages remain, first %d and %d", len(q.waiting), q.waiting[0].Seq, q.waiting[1].Seq)
	}
}

// slowLink counts the requests that it carries. Those of more than a piece take too long.
type slowLink struct{ carried int }

func (l *slowLink) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.ContentLength > 2*wire.PieceSize {
		return nil, os.ErrDeadlineExceeded
	}
	l.carried++
	return httptest.NewRecorder().Result(), nil
}

func TestPiecesOnASlowLink(t *testing.T) {
	var link slowLink
	p := peers{&Node{c: Config{Peers: map[model.ID]string{2: "localhost"}}, reports: &reports.Reports{System: new(tills(t))}, roster: roster.New(new(tills(t)), 1)}, map[model.ID]*http.Client{2: {Transport: &link}}}
	if err := p.Send(t.Context(), 2, make([]byte, 3*wire.PieceSize)); err != nil || link.carried != 3 {
		t.Errorf("%d pieces are sent, with %v", link.carried, err)
	}
}
