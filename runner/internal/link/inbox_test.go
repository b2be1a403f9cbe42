package link

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/delivery"
	"github.com/caulk-go/caulk/runner/internal/port"
	"github.com/caulk-go/caulk/runner/internal/wire"
	"github.com/caulk-go/caulk/trace/tracelog"
)

func all(*Event) bool { return true }

func TestTheInboxTakesTurns(t *testing.T) {
	b := newInbox(idlers())
	for i := range 3 {
		for _, from := range []model.ID{1, 3} {
			b.receive(from, delivery.Packet{Sender: delivery.Sender{Number: i + 1}}, delivery.Run{}, Event{Step: tracelog.Step{Message: &tracelog.Received{From: from, Ref: &tracelog.Ref{Index: i}}}})
		}
	}
	b.Request(Event{Step: tracelog.Step{Action: "a"}})
	b.Request(Event{Step: tracelog.Step{Action: "b"}})
	var order []string
	for e, ok := b.Pop(false, all); ok; e, ok = b.Pop(false, all) {
		text := e.Step.Action
		if m := e.Step.Message; m != nil {
			text = string('0'+rune(m.From)) + string('a'+rune(m.Ref.Index))
		}
		order = append(order, text)
	}
	if got := strings.Join(order, " "); got != "1a 3a a 1b 3b b 1c 3c" {
		t.Errorf("the order is %s", got)
	}
	for range maxRequests {
		b.Request(Event{})
	}
	if b.Request(Event{}) {
		t.Error("there is room for any number of requests")
	}
	huge := Event{Step: tracelog.Step{Message: &tracelog.Received{Body: make([]byte, maxWaitingBytes+1)}}}
	dropped := b.receive(2, delivery.Packet{Sender: delivery.Sender{Number: 1}}, delivery.Run{}, huge, huge).displaced
	if dropped != 1 || len(b.senders[1].waiting) != 1 {
		t.Errorf("of two huge messages %d are dropped, and %d are left", dropped, len(b.senders[1].waiting))
	}
}

// Duplicate and late packets are ignored, but not those of a restarted node.
func TestLatePackets(t *testing.T) {
	b := newInbox(idlers())
	for i, c := range []struct {
		incarnation, number int
		taken               bool
	}{{0, 5, true}, {0, 5, false}, {0, 4, false}, {0, 6, true}, {1, 2, true}, {0, 1, false}, {1, 3, true}, {0, 9, true}} {
		b.receive(2, delivery.Packet{Incarnation: c.incarnation, Sender: delivery.Sender{Number: c.number}}, delivery.Run{}, Event{})
		if _, taken := b.Pop(false, all); taken != c.taken {
			t.Errorf("packet %d, %+v: taken is %t", i+1, c, taken)
		}
	}
}

func TestLargeRequestsFillTheInbox(t *testing.T) {
	queue := newInbox(idlers())
	large := Event{Step: tracelog.Step{Value: new(strings.Repeat(" ", port.MaxBody))}}
	queued := 0
	for queue.Request(large) {
		queued++
	}
	if queued != maxWaitingBytes/port.MaxBody+1 {
		t.Errorf("%d large requests are queued", queued)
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

func TestAFloodFillsOnlyItsOwnQueue(t *testing.T) {
	b := newInbox(idlers())
	b.receive(2, delivery.Packet{Sender: delivery.Sender{Number: 1}}, delivery.Run{}, Event{})
	r := b.receive(3, delivery.Packet{Sender: delivery.Sender{Number: 1}}, delivery.Run{}, make([]Event, maxWaiting+10)...)
	if friend, flood := len(b.senders[1].waiting), len(b.senders[2].waiting); r.displaced != 10 || friend != 1 || flood != maxWaiting {
		t.Errorf("%d messages are dropped, and %d and %d wait", r.displaced, friend, flood)
	}
}
