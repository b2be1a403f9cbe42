package paxoslog

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
)

// trio is three forwarders without timeouts, on a network that keeps the order of messages.
type trio struct {
	servers   [4]Server
	down      model.ID
	network   []Message
	delivered []Message
	answered  map[[2]model.ID]int // by server and client: the last call
}

var deployed = forwarder{server{servers: 3, ballots: 99, keep: 100, bytes: 1000}}

func newTrio() *trio {
	return &trio{servers: [4]Server{1: {Self: 1}, 2: {Self: 2}, 3: {Self: 3}}, answered: map[[2]model.ID]int{}}
}

// call lets the clients of some servers call at once, and fails unless each gets a response from its own server.
func (c *trio) call(t *testing.T, number int, at ...model.ID) {
	t.Helper()
	for _, id := range at {
		c.network = append(c.network, Message{From: id + servers, To: id, Body: Request{number, appendA}})
	}
	for ; len(c.network) > 0; c.network = c.network[1:] {
		m := c.network[0]
		if response, ok := m.Body.(Response); ok {
			c.answered[[2]model.ID{m.From, m.To}] = response.Number
		} else if m.To != c.down {
			next, sent := deployed.Receive(c.servers[m.To], m)
			c.servers[m.To], c.delivered = next, append(c.delivered, m)
			for _, s := range sent {
				c.network = append(c.network, Message{From: m.To, To: s.To, Body: s.Body})
			}
		}
	}
	for _, id := range at {
		if c.answered[[2]model.ID{id, id + servers}] != number {
			t.Fatalf("server %d does not respond to call %d: %+v", id, number, c.servers[id])
		}
	}
}

func TestClientsOfAllServersCauseNoDuel(t *testing.T) {
	c := newTrio()
	for number := 1; number <= 5; number++ {
		c.call(t, number, 1, 2, 3)
	}
	if s := c.servers[1]; s.Promised != 3 || len(s.Store.Values[""]) != 15 {
		t.Errorf("server 1 is %+v", s)
	}
}

// The master needs a follower that has missed slots, and gets it without a timeout.
func TestAFollowerCatchesUp(t *testing.T) {
	c := newTrio()
	c.down = 3
	c.call(t, 1, 1)
	c.call(t, 2, 1)
	c.down = 2
	c.network = slices.Repeat([]Message{{From: 1, To: 3, Body: Accept{1, 1, c.servers[1].Log[1]}}}, 3)
	c.call(t, 3, 1)
	asked := slices.DeleteFunc(c.delivered, func(m Message) bool { return model.MessageLabel(m.Body) != model.MessageLabel(CatchUp{}) })
	if len(asked) != 1 {
		t.Errorf("it asks %d times", len(asked))
	}
}

// Only the execution of its oldest command restarts the timer of a follower.
func TestWhatAFollowerAwaits(t *testing.T) {
	s := Server{Self: 2, Promised: 1, Pending: Batch{{4, 1, appendA}, {5, 1, appendB}}}
	before := awaits(s)
	for i, m := range []Message{
		{From: 3, Body: Prepare{3, 0}},
		{From: 3, Body: Chosen{Log: []Batch{{{6, 1, appendA}}}}},
		{From: 4, Body: Request{2, appendA}},
		{From: 3, Body: Chosen{First: 1, Log: []Batch{{{4, 2, appendA}}}}},
	} {
		s, _ = deployed.Receive(s, m)
		if (awaits(s) != before) != (i == 3) {
			t.Errorf("after %v, it awaits %s", m, awaits(s))
		}
	}
}

func TestTheLogIsBoundedByBytes(t *testing.T) {
	for _, c := range []struct{ keys, size, slots int }{{1, 5, 100}, {1, 97, 10}, {1, 5000, 0}, {90, 997, 22}} {
		var s Server
		for i := range 150 {
			s = deployed.chosen(s, Batch{{4, i + 1, Call{Put, fmt.Sprint(10 + i%c.keys), strings.Repeat("x", c.size)}}})
		}
		if len(s.Log) != c.slots || s.nextSlot() != 150 {
			t.Errorf("%+v: the log has %d slots from %d on", c, len(s.Log), s.First)
		}
	}
}

// A follower that waits for the store neither asks again nor deposes the master, but not for ever.
func TestAFollowerWaitsForTheStore(t *testing.T) {
	r := deployed
	r.timer = true
	s, sent := r.Receive(Server{Self: 2, Promised: 1, Pending: Batch{{4, 1, appendA}}}, Message{From: 1, Body: Accept{Ballot: 1, Slot: 9}})
	for i := range gapPatience + 1 {
		if (len(sent) > 0) != (i == 0) {
			t.Errorf("after %d timeouts, it sends %v", i, sent)
		}
		s, sent, _ = r.Actions()[0].Do(s)
	}
	if s.Ballot == 0 {
		t.Error("it begins no ballot")
	}
}

func TestANodeWithoutTimersDeposesTheMaster(t *testing.T) {
	sys, err := Algorithms()[0].System(model.Config{Params: map[string]int{"clients": 0, "forward": 1}})
	if err != nil {
		t.Fatal(err)
	}
	r := sys.Node(2).Receive(Server{Self: 2, Promised: 1}, model.Message[any]{From: 4, Body: Request{1, appendA}})
	if r.State.(Server).Ballot != 2 {
		t.Errorf("it sends %v", r.Sent)
	}
}
