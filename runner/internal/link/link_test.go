package link

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/continuity"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
	"github.com/caulk-go/caulk/runner/internal/wire"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// Messages arrive in the order of sending.
func TestMessagesArriveAsTheyWereSent(t *testing.T) {
	nodes := []*Net{newNet(t, Config{Self: 1}), newNet(t, Config{Self: 2})}
	random := rand.New(rand.NewPCG(1, 1))
	link := newLink(nodes[0], 2)
	var sent []wire.Message
	for i := range 1000 {
		body, err := nodes[0].c.Machine.Codecs.Body.Append(nil, coin(random.Int64()>>random.IntN(64)))
		if err != nil {
			t.Fatal(err)
		}
		sent = append(sent, wire.Message{Seq: 1 + random.IntN(1<<40), Index: random.IntN(300), Body: body})
		link.deliver(sent[i])
		if random.IntN(10) > 0 && i < 999 {
			continue
		}
		packet, _ := link.next()
		if err := nodes[1].Receive(packet.text); err != nil {
			t.Fatal(err)
		}
		link.sent(packet, nil)
	}
	for i, want := range sent {
		e, _ := nodes[1].Inbox.Pop(true, all)
		m := e.Step.Message
		if m == nil || m.From != 1 || m.Ref.Agent != 1 || m.Ref.Seq != want.Seq || m.Ref.Index != want.Index || !bytes.Equal(m.Body, want.Body) {
			t.Fatalf("message %d is %+v, and arrives as %+v", i, want, m)
		}
	}
}

// No packet makes a node panic, or gives its agent a message of no peer or of no step.
func FuzzPacket(f *testing.F) {
	n := newNet(f, Config{Self: 1})
	body, err := n.c.Machine.Codecs.Body.Append(nil, coin(7))
	if err != nil {
		f.Fatal(err)
	}
	h := wire.Head{From: 2, Number: 1}
	f.Add(n.codec.Encode(h, wire.Message{Seq: 7, Index: 2, Body: body}, wire.Message{Seq: 8, Body: body}))
	h.Stamps = wire.AppendStamps(nil, continuity.Stamp{Folder: 1, Run: 1}, continuity.Stamp{Folder: 2, Run: 2})
	f.Add(n.codec.Encode(h, wire.Message{To: 9, Body: body}))
	h.Link = wire.LinkHead{Tick: 1, IsRepeat: true, Births: []int{1, 2, 3}}
	f.Add(n.codec.Encode(h, wire.Message{Seq: 1, Body: body}))
	f.Fuzz(func(t *testing.T, packet []byte) {
		n.Inbox = newInbox(idlers())
		err := n.Receive(packet)
		for e, ok := n.Inbox.Pop(true, all); ok; e, ok = n.Inbox.Pop(true, all) {
			if m := e.Step.Message; err != nil || m.From < 2 || m.From > 3 || m.Ref.Seq < 1 {
				t.Fatalf("it takes %+v of step %+v, with the error %v", m, m.Ref, err)
			}
		}
	})
}

// outage is a Transport that fails as HTTP does, until a time.
type outage struct{ end time.Time }

func (o outage) Send(context.Context, model.ID, []byte) error {
	if time.Now().Before(o.end) {
		return &url.Error{Err: errors.New("connection refused")}
	}
	return nil
}

func TestAnUnreachablePeerIsNamed(t *testing.T) {
	const named = "agent 2 cannot be reached at old:7000: connection refused; start it, or give this node its new address\nagent 2 at old:7000 can be reached again"
	for duration, want := range map[time.Duration]string{outageTime / 2: "", 10 * outageTime: named} {
		synctest.Test(t, func(t *testing.T) {
			var log lines
			n := newNet(t, Config{Self: 1, Cluster: "moved", Peers: map[model.ID]string{2: "old:7000"}, Log: nodelog.New(log.add, nil)})
			n.Transport = outage{time.Now().Add(duration)}
			ctx, cancel := context.WithTimeout(t.Context(), 2*duration+MaxPause)
			defer cancel()
			newLink(n, 2).run(ctx)
			if log.String() != want {
				t.Errorf("after an outage of %v, the log is %q", duration, &log)
			}
		})
	}
}

func TestAnswersAreSentOnce(t *testing.T) {
	n := newNet(t, Config{Self: 1})
	l := newLink(n, 2)
	l.deliver(wire.Message{Seq: 1, Body: []byte("message")})
	l.deliverAnswer(wire.Message{To: 9, Body: []byte("answer")})
	p, _ := l.next()
	if !strings.HasSuffix(string(p.text), "answer") || l.sent(p, errUnconfirmed) {
		t.Errorf("it sends %q, and does not repeat it", p.text)
	}
	if p, _ = l.next(); !strings.HasSuffix(string(p.text), "message") || !l.sent(p, nil) {
		t.Errorf("it repeats %q", p.text)
	}
	n.c.Roster.Hear(2, nil)
	l.deliverAnswer(wire.Message{To: 9})
	if p, _ := l.next(); len(p.answers) != 1 || n.DroppedAnswers.Load() != 1 {
		t.Errorf("a peer that gets bare packets gets %+v", p)
	}
}

// Agent 2 has restarted before agent 1 began. What agent 1 sends after a third has told it so cannot have been in flight then.
func TestHearsayOfARestartKeepsAMessage(t *testing.T) {
	sys := model.System{Agents: make([]model.Node, 3), Network: model.TCP}
	var sender, receiver births
	receiver.begin(&Config{Members: 3, System: &sys, Self: 2}, 1, 100)
	sender.begin(&Config{Members: 3, System: &sys, Self: 1}, 0, 200)
	for _, c := range []struct {
		heard  int
		isLost bool
	}{{0, true}, {50, true}, {receiver.load().births[1], false}} {
		sender.learn(3, []int{0, c.heard, 60})
		known := sender.load()
		receiver.learn(1, known.births)
		e := Event{Step: tracelog.Step{Message: &tracelog.Received{From: 1}}, origin: origin{known.births[0], known.isRestart, known.Addressee(2)}}
		if got := receiver.load().HasLost(&e); got != c.isLost {
			t.Errorf("after hearsay of the birth %d, the message is lost: %t", c.heard, got)
		}
	}
}
