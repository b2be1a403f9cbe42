package runner

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/port"
	"github.com/caulk-go/caulk/runner/internal/wire"
	"github.com/caulk-go/caulk/trace/tracelog"
)

func all(*event) bool { return true }

// Messages arrive in the order of sending.
func TestMessagesArriveAsTheyWereSent(t *testing.T) {
	sys := tills(t)
	var nodes [2]*Node
	for i := range nodes {
		var err error
		if nodes[i], err = open(Config{System: sys, Self: model.ID(i + 1), Storage: noStorage{}}); err != nil {
			t.Fatal(err)
		}
	}
	random := rand.New(rand.NewPCG(1, 1))
	link := newLink(nodes[0], 2)
	var sent []wire.Message
	for i := range 1000 {
		body, err := nodes[0].machine.Codecs.Body.Append(nil, coin(random.Int64()>>random.IntN(64)))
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
		e, _ := nodes[1].inbox.pop(true, all)
		m := e.step.Message
		if m == nil || m.From != 1 || m.Ref.Agent != 1 || m.Ref.Seq != want.Seq || m.Ref.Index != want.Index || !bytes.Equal(m.Body, want.Body) {
			t.Fatalf("message %d is %+v, and arrives as %+v", i, want, m)
		}
	}
}

// No packet makes a node panic, or gives its agent a message of no peer or of no step.
func FuzzPacket(f *testing.F) {
	sys := tills(f)
	n, err := open(Config{System: sys, Self: 1, Storage: noStorage{}})
	if err != nil {
		f.Fatal(err)
	}
	body, err := n.machine.Codecs.Body.Append(nil, coin(7))
	if err != nil {
		f.Fatal(err)
	}
	h := wire.Head{From: 2, Number: 1}
	f.Add(n.codec.Encode(h, wire.Message{Seq: 7, Index: 2, Body: body}, wire.Message{Seq: 8, Body: body}))
	h.Stamps = wire.AppendStamps(nil, stamp{Folder: 1, Run: 1}, stamp{Folder: 2, Run: 2})
	f.Add(n.codec.Encode(h, wire.Message{To: 9, Body: body}))
	h.Link = wire.LinkHead{Tick: 1, IsRepeat: true, Births: []int{1, 2, 3}}
	f.Add(n.codec.Encode(h, wire.Message{Seq: 1, Body: body}))
	f.Fuzz(func(t *testing.T, packet []byte) {
		n.inbox = newInbox(&sys)
		err := n.Receive(packet)
		for e, ok := n.inbox.pop(true, all); ok; e, ok = n.inbox.pop(true, all) {
			if m := e.step.Message; err != nil || m.From < 2 || m.From > 3 || m.Ref.Seq < 1 {
				t.Fatalf("it takes %+v of step %+v, with the error %v", m, m.Ref, err)
			}
		}
	})
}

func TestTheInboxTakesTurns(t *testing.T) {
	sys := tills(t)
	b := newInbox(&sys)
	for i := range 3 {
		for _, from := range []model.ID{1, 3} {
			b.receive(arrival{Head: wire.Head{From: from, Number: i + 1}}, event{step: tracelog.Step{Message: &tracelog.Received{From: from, Ref: &tracelog.Ref{Index: i}}}})
		}
	}
	b.request(event{step: tracelog.Step{Action: "a"}})
	b.request(event{step: tracelog.Step{Action: "b"}})
	var order []string
	for e, ok := b.pop(false, all); ok; e, ok = b.pop(false, all) {
		text := e.step.Action
		if m := e.step.Message; m != nil {
			text = string('0'+rune(m.From)) + string('a'+rune(m.Ref.Index))
		}
		order = append(order, text)
	}
	if got := strings.Join(order, " "); got != "1a 3a a 1b 3b b 1c 3c" {
		t.Errorf("the order is %s", got)
	}
	for range maxRequests {
		b.request(event{})
	}
	if b.request(event{}) {
		t.Error("there is room for any number of requests")
	}
	huge := event{step: tracelog.Step{Message: &tracelog.Received{Body: make([]byte, maxWaitingBytes+1)}}}
	dropped := b.receive(arrival{Head: wire.Head{From: 2, Number: 1}}, huge, huge).dropped
	if dropped != 1 || len(b.senders[1].waiting) != 1 {
		t.Errorf("of two huge messages %d are dropped, and %d are left", dropped, len(b.senders[1].waiting))
	}
}

// Duplicate and late packets are ignored, but not those of a restarted node.
func TestLatePackets(t *testing.T) {
	sys := tills(t)
	b := newInbox(&sys)
	for i, c := range []struct {
		incarnation, number int
		taken               bool
	}{{0, 5, true}, {0, 5, false}, {0, 4, false}, {0, 6, true}, {1, 2, true}, {0, 1, false}, {1, 3, true}, {0, 9, true}} {
		b.receive(arrival{Head: wire.Head{From: 2, Incarnation: c.incarnation, Number: c.number}}, event{})
		if _, taken := b.pop(false, all); taken != c.taken {
			t.Errorf("packet %d, %+v: taken is %t", i+1, c, taken)
		}
	}
}

// The random choices of a link depend only on the seed, the sender and the receiver.
func TestFaultsAreSeeded(t *testing.T) {
	faults := Faults{Drop: 0.3, Duplicate: 0.2, DelayMin: time.Millisecond, DelayMax: 50 * time.Millisecond, Reorder: true}
	drawn := func(seed uint64, to model.ID) (copies []int, counts Injected) {
		f := faults
		f.Seed = seed
		link := newInjector(&Config{Self: 1, Faults: f}, to)
		now := time.Now()
		for range 2000 {
			all := link.copies(now)
			for _, at := range all {
				if d := at.Sub(now); d < f.DelayMin || d > f.DelayMax+3*link.roundTrip() {
					t.Fatalf("a delay of %s", d)
				}
			}
			copies = append(copies, len(all))
		}
		return copies, link.injected
	}
	first, counts := drawn(1, 2)
	if again, _ := drawn(1, 2); !slices.Equal(first, again) {
		t.Error("the same seed makes other choices")
	}
	for _, other := range []struct {
		seed uint64
		to   model.ID
	}{{2, 2}, {1, 3}} {
		if got, _ := drawn(other.seed, other.to); slices.Equal(first, got) {
			t.Errorf("%+v makes the same choices", other)
		}
	}
	lost, sent := 0, 0
	for _, n := range first {
		sent += n
		if n == 0 {
			lost++
		}
	}
	if counts.Dropped < 750 || counts.Dropped > 950 || lost < 5 || lost > 40 || counts.Duplicated < 320 || counts.Duplicated > 480 || counts.Delayed != sent {
		t.Errorf("of 2000 messages %d are lost: %+v", lost, counts)
	}
}

func TestAPartition(t *testing.T) {
	p := Partition{Groups: [][]model.ID{{1, 2}, {3}}, From: time.Second, To: 2 * time.Second}
	for _, c := range []struct {
		a, b      model.ID
		at        time.Duration
		separates bool
	}{
		{1, 3, time.Second, true},
		{3, 2, 1999 * time.Millisecond, true},
		{1, 3, 999 * time.Millisecond, false},
		{1, 3, 2 * time.Second, false},
		{1, 2, 1500 * time.Millisecond, false},
		{1, 4, 1500 * time.Millisecond, false},
	} {
		if got := p.separates(c.a, c.b, c.at); got != c.separates {
			t.Errorf("%d and %d are separated at %s: %t", c.a, c.b, c.at, got)
		}
	}
}

// A delayed or repeated message delays later ones, on every network. This takes at most a few round
// trips, and no timer.
func TestLinksKeepTheirOrder(t *testing.T) {
	overtaken := func(f Faults) (n int) {
		link := newInjector(&Config{Self: 1, Faults: f}, 2)
		now, last := time.Now(), time.Time{}
		for range 2000 {
			copies := link.copies(now)
			if len(copies) != 1 || copies[0].Sub(now) > 50*time.Millisecond {
				t.Fatalf("a message sent at %s goes out at %s", now, copies)
			}
			if copies[0].Before(last) {
				n++
			}
			last, now = copies[0], now.Add(time.Millisecond)
		}
		return n
	}
	f := Faults{Drop: 0.05, DelayMin: time.Millisecond, DelayMax: 5 * time.Millisecond}
	if n := overtaken(f); n > 0 {
		t.Errorf("%d messages overtake the one before", n)
	}
	f.Reorder = true
	if n := overtaken(f); n < 100 {
		t.Errorf("only %d of 2000 messages overtake the one before", n)
	}
}

func TestConfigsThatMakeNoSense(t *testing.T) {
	sys := tills(t)
	fifo := sys
	fifo.Network, fifo.Lossy = model.Fifo, true
	for says, c := range map[string]Config{
		"there is no agent 7 to run":                              {System: sys, Self: 7},
		"the incarnation must be at least 0, not -1":              {System: sys, Self: 1, Incarnation: -1},
		`there is no timer "alarm": the timers of till are clear`: {System: sys, Self: 1, Timers: map[string]time.Duration{"alarm": 1}},
		`timer "clear": the duration must be positive, not -1ns`:  {System: sys, Self: 1, Timers: map[string]time.Duration{"clear": -1}},
		"the duration of timers must be positive, not -1ns":       {System: sys, Self: 1, Timer: -1},
		"drop: 1.5 is not a probability":                          {System: sys, Self: 1, Faults: Faults{Drop: 1.5}},
		"messages stay in order on a fifo network":                {System: fifo, Self: 1, Faults: Faults{Reorder: true}},
		"messages are not duplicated on a fifo network":           {System: fifo, Self: 1, Faults: Faults{Duplicate: 0.5}},
		"invalid delay: 2ns to 1ns":                               {System: sys, Self: 1, Faults: Faults{DelayMin: 2, DelayMax: 1}},
		"a partition of agent 9":                                  {System: sys, Self: 1, Faults: Faults{Partitions: []Partition{{Groups: [][]model.ID{{9}}, To: 1}}}},
		"invalid partition: from 0s to 0s":                        {System: sys, Self: 1, Faults: Faults{Partitions: []Partition{{}}}},
		"agent 1 has persistent state: set Data":                  {System: sys, Self: 1},
		"cannot use the folder /dev/null/x: ":                     {System: sys, Self: 1, Data: "/dev/null/x"},
	} {
		l := listener(t)
		c.Listener = l
		n, err := Start(c)
		if err == nil {
			n.Stop()
			t.Errorf("it runs; it should be refused: %s", says)
		} else if !strings.Contains(err.Error(), says) || strings.Contains(err.Error(), "\n") {
			t.Errorf("it is refused by %q, not for: %s", err, says)
		}
		if _, err := l.Accept(); err == nil {
			t.Error("the listener is open after a refusal")
		}
	}
}

func TestLargeRequestsFillTheInbox(t *testing.T) {
	sys := tills(t)
	queue := newInbox(&sys)
	large := event{step: tracelog.Step{Value: new(strings.Repeat(" ", port.MaxBody))}}
	queued := 0
	for queue.request(large) {
		queued++
	}
	if queued != maxWaitingBytes/port.MaxBody+1 {
		t.Errorf("%d large requests are queued", queued)
	}
}
