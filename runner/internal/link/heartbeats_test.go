package link

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// watcher is an idler that is told of breaks.
type watcher struct{ idler }

func (watcher) Disconnected(int, model.Break) (int, []model.Message[coin]) { return 0, nil }

// isSilentBeside reports whether agent 2 times out agent 1, if a function runs before each beat.
func isSilentBeside(n *Net, each func()) bool {
	for range 2 * beatsPerTimeout {
		each()
		synctest.Wait()
		n.connections.update(func() { n.connections.missBeat(1) })
	}
	return n.Runs().ends[0].IsSilent
}

func TestAPartOfAPacketIsASignOfLife(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := &model.System{Agents: []model.Node{model.Of(watcher{}), model.Of(watcher{})}, Network: model.TCP}
		n := newNet(t, Config{System: sys, Self: 2, DisconnectAfter: time.Second})
		n.Begin(0)
		packet := n.codec.Encode(wire.Head{From: 1}, wire.Message{Seq: 1, Body: make([]byte, 50_000)})
		piece, _ := wire.PieceOf(packet, 0, smallestPiece)
		var err error
		if isSilentBeside(n, func() { err = n.Receive(piece) }) {
			t.Fatalf("pieces are no sign of life; the last error is %v", err)
		}

		listener := make(pipes)
		p := n.Port(listener, nil)
		p.Start()
		defer p.Close()
		near, far := net.Pipe()
		defer near.Close()
		listener <- far
		fmt.Fprintf(near, "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n", len(packet))
		body := bytes.NewReader(packet)
		trickle := func() {
			<-time.After(beatTime(time.Second))
			_, err = io.CopyN(near, body, 1000)
		}
		if isSilentBeside(n, trickle) {
			t.Fatalf("bytes are no sign of life; the last error is %v", err)
		}
		if !isSilentBeside(n, func() {}) {
			t.Error("a request that stalls is a sign of life")
		}
	})
}
