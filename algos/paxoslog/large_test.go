package paxoslog

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
)

// The kinds of servers.
const (
	kindPlain = iota
	kindForwarder
	kindLarge
	kindStrict
)

// cluster is three servers of any kinds, which begin as large ones.
type cluster struct {
	t        *testing.T
	kinds    []model.Node
	nodes    [servers + 1]model.Node
	states   [servers + 1]any
	restarts int
	down     model.ID
	network  []Message
}

func newCluster(t *testing.T, piece int) *cluster {
	r := server{servers: servers, ballots: 1 << 30, keep: 4, timer: true}
	c := &cluster{t: t, kinds: []model.Node{model.Of(r), model.Of(forwarder{r}), model.Of(newLarge(r, piece, true))}}
	c.kinds = append(c.kinds, model.Of(newStrict(r)))
	for _, id := range model.IDs(servers) {
		c.nodes[id] = c.kinds[kindLarge]
		c.record(id, c.nodes[id].Fresh(id, nil, 0))
	}
	return c
}

func (c *cluster) record(id model.ID, r model.Result) {
	c.states[id] = r.State
	for _, m := range r.Sent {
		c.network = append(c.network, Message{From: id, To: m.To, Body: m.Body.(Body)})
	}
}

func (c *cluster) server(id model.ID) Server {
	if s, ok := c.states[id].(largeServer); ok {
		return s.whole()
	}
	return c.states[id].(Server)
}

func (c *cluster) restart(id model.ID, kind int) {
	s := c.server(id)
	var state any = s
	if kind == kindLarge {
		store := largeStore{Applied: s.Store.Applied}.with(s.Store)
		state = largeServer{Promised: s.Promised, Accepted: s.Accepted, First: s.First, Log: s.Log, Store: store}
	}
	c.nodes[id] = c.kinds[kind]
	c.restarts++
	c.record(id, c.nodes[id].Resume(id, nil, c.restarts, c.nodes[id].Persist(state)))
}

func (c *cluster) timeout(id model.ID) {
	if r, enabled := c.nodes[id].Actions()[0].Do(c.states[id]); enabled && id != c.down {
		c.record(id, r)
	}
}

func (c *cluster) deliver(m Message) {
	if m.To != c.down && m.To <= servers {
		c.record(m.To, c.nodes[m.To].Receive(c.states[m.To], model.Message[any]{From: m.From, To: m.To, Body: m.Body}))
	}
}

// drain passes all messages to deliver, in order, until no more are sent.
func (c *cluster) drain(deliver func(m Message)) (all []Message) {
	for len(c.network) > 0 {
		m := c.network[0]
		c.network, all = c.network[1:], append(all, m)
		deliver(m)
		if len(all) > 10_000 {
			c.t.Fatalf("the messages do not end: %v", all[len(all)-20:])
		}
	}
	return all
}

const caller = servers + 1

// call fails unless a call gets exactly one response without a timeout, from its own server. It also returns all messages.
func (c *cluster) call(at model.ID, number int, call Call) (Response, []Message) {
	c.t.Helper()
	c.network = append(c.network, Message{From: caller, To: at, Body: Request{number, call}})
	all := c.drain(c.deliver)
	responses := slices.DeleteFunc(slices.Clone(all), func(m Message) bool { return m.To != caller })
	if len(responses) != 1 || responses[0].From != at {
		c.t.Fatalf("call %d to server %d gets %v", number, at, responses)
	}
	return responses[0].Body.(Response), all
}

// fill lets server 3 miss 30 keys of 100 bytes.
func (c *cluster) fill() {
	c.down = 3
	for i := 1; i <= 30; i++ {
		c.call(1, i, Call{Put, fmt.Sprint(i), strings.Repeat("x", 100)})
	}
	c.down = 0
}

// largestStore returns the most keys that a message has.
func largestStore(all []Message) (keys int) {
	for _, m := range all {
		switch b := m.Body.(type) {
		case Chosen:
			keys = max(keys, len(b.Store.Values))
		case Promise:
			keys = max(keys, len(b.Chosen.Store.Values))
		}
	}
	return keys
}

func TestAStoreComesInPieces(t *testing.T) {
	for name, ask := range map[string]func(c *cluster) []Message{
		"after a timeout": func(c *cluster) []Message {
			c.timeout(3)
			return c.drain(c.deliver)
		},
		"after a proposal that needs it": func(c *cluster) []Message {
			c.down = 2
			_, all := c.call(1, 31, appendA)
			return all
		},
		"for a first ballot": func(c *cluster) []Message {
			_, all := c.call(3, 31, appendA)
			return all
		},
		"for a later ballot": func(c *cluster) []Message {
			c.deliver(Message{From: 1, To: 3, Body: Prepare{4, 0}})
			c.network = nil
			_, all := c.call(3, 31, appendA)
			return all
		},
	} {
		c := newCluster(t, 300)
		c.fill()
		if keys := largestStore(ask(c)); keys != 3 || !maps.Equal(c.server(3).Store.Values, c.server(1).Store.Values) {
			t.Errorf("%s: a message has %d keys, and server 3 has %d", name, keys, len(c.server(3).Store.Values))
		}
	}
}

func TestATransferGoesOnWithAnotherSender(t *testing.T) {
	c := newCluster(t, 300)
	c.fill()
	c.timeout(3)
	fetches := 0
	c.drain(func(m Message) {
		if _, ok := decoded(m.Body).(fetch); ok {
			fetches++
		}
		if fetches == 5 {
			c.down = 1
		}
		c.deliver(m)
	})
	c.timeout(3)
	if all := c.drain(c.deliver); len(all) > 15 || len(c.server(3).Store.Values) != 30 {
		t.Errorf("after %d more messages, server 3 has %d keys", len(all), len(c.server(3).Store.Values))
	}
}

// Some entries are as after 9 slots already, so a last piece after 7 slots would give a store that never existed.
func TestAPieceOfASenderThatIsBehindIsIgnored(t *testing.T) {
	for applied, adopted := range map[int]int{7: 0, 9: 9} {
		c := newCluster(t, 300)
		c.states[3] = largeServer{Self: 3, Transfer: transfer{largeStore{Applied: 9}, position{Slot: 5}, gapPatience}}
		c.deliver(Message{From: 2, To: 3, Body: piece{position{Slot: 5}, position{Slot: applied}, Store{Applied: applied}}.body()})
		if got := c.server(3).nextSlot(); got != adopted {
			t.Errorf("after a piece with %d slots, the server has %d", applied, got)
		}
	}
}

// A server that was large before gets a piece at first, which it ignores.
func TestAPlainServerGetsTheWholeStore(t *testing.T) {
	c := newCluster(t, 300)
	c.timeout(3)
	c.fill()
	c.restart(3, kindPlain)
	for _, want := range []int{0, 30} {
		c.timeout(3)
		c.drain(c.deliver)
		if got := len(c.server(3).Store.Values); got != want {
			t.Errorf("server 3 has %d keys, not %d", got, want)
		}
	}
}

// No store has the answer of a read, and a plain server with that store executes the read again.
func TestAReadIsExecutedAgain(t *testing.T) {
	c := newCluster(t, 300)
	c.call(1, 1, Call{Put, "k", "the value"})
	for _, kind := range []int{kindLarge, kindLarge, kindPlain} {
		if state := fmt.Sprint(c.server(2).Store.Responses); strings.Contains(state, "the value") {
			t.Errorf("the responses are %s", state)
		}
		c.restart(2, kind)
		if got, _ := c.call(2, 2, Call{Key: "k"}); got != (Response{2, "the value"}) {
			t.Errorf("a server of kind %d responds %v", kind, got)
		}
	}
}

// The barrier that a server has made before it restarted was chosen before a write, so it must not count for a read after that.
func TestABarrierOfAnEarlierIncarnationDoesNotCount(t *testing.T) {
	c := newCluster(t, 300)
	c.call(1, 1, Call{Put, "k", "old"})
	c.deliver(Message{From: caller + 1, To: 2, Body: Request{1, Call{Key: "k"}}})
	c.down = 2
	c.drain(c.deliver)
	c.call(1, 2, Call{Put, "k", "new"})
	c.down = 0
	c.restart(2, kindLarge)
	c.deliver(Message{From: 1, To: 2, Body: Chosen{Store: Store{Applied: fromLarge}}})
	c.deliver(Message{From: caller, To: 2, Body: Request{3, Call{Key: "k"}}})
	c.deliver(Message{From: 1, To: 2, Body: Chosen{First: 1, Log: c.server(1).Log[1:2]}})
	if got, _ := c.call(2, 3, Call{Key: "k"}); got.Value != "new" {
		t.Errorf("it reads %q", got.Value)
	}
}

func TestANumberThatIsUsedAgain(t *testing.T) {
	for _, kind := range []int{kindLarge, kindStrict} {
		t.Run(fmt.Sprint(kind), func(t *testing.T) { useANumberAgain(t, kind) })
	}
}

func useANumberAgain(t *testing.T, kind int) {
	c := newCluster(t, 300)
	c.restart(2, kind)
	put := Call{Put, "k", "v"}
	c.call(1, 2, put)
	for _, row := range []struct {
		number int
		call   Call
		want   int
	}{
		{2, put, 2},
		{1, put, -1},
		{1, Call{Key: "k"}, -1},
		{2, Call{Put, "k", "w"}, -2},
		{2, Call{Put, "kv", ""}, -2},
		{2, Call{Key: "k"}, -2},
	} {
		if got, _ := c.call(2, row.number, row.call); got != (Response{Number: row.want}) {
			t.Errorf("%+v gets %v", row, got)
		}
	}
}

// A plain master would ignore a forwarded command.
func TestOnlyALargeMasterGetsForwardedCommands(t *testing.T) {
	for kind := range 3 {
		c := newCluster(t, 300)
		c.restart(1, kind)
		c.call(1, 1, appendA)
		_, all := c.call(2, 2, appendB)
		if isLarge := kind == kindLarge; slices.ContainsFunc(all, isForward) != isLarge || c.server(1).Master != isLarge {
			t.Errorf("with a master of kind %d, the messages are %v", kind, all)
		}
	}
}

func TestAStrictServerWaitsForNoTimeout(t *testing.T) {
	for kind, staysMaster := range map[int]bool{kindPlain: false, kindStrict: true, kindLarge: true} {
		c := newCluster(t, 300)
		c.restart(1, kind)
		c.restart(2, kindStrict)
		c.call(1, 1, appendA)
		_, all := c.call(2, 2, appendB)
		if s := c.server(1); s.Master != staysMaster || s.nextSlot() != 2 {
			t.Errorf("with a master of kind %d, the messages are %v", kind, all)
		}
	}
}

// In a rolling upgrade, a server comes back with an old ballot, and learns of the present one only after its client has called.
func TestAnOutdatedBallotWaitsForNoTimeout(t *testing.T) {
	for _, kind := range []int{kindLarge, kindStrict} {
		c := newCluster(t, 300)
		c.restart(1, kindPlain)
		c.restart(2, kindPlain)
		c.down = 3
		c.call(2, 1, appendA)
		_, queued := c.call(1, 2, appendB)
		c.down = 0
		c.restart(3, kind)
		c.timeout(3)
		c.drain(c.deliver) // it gets the slots
		c.deliver(Message{From: caller, To: 3, Body: Request{3, appendA}})
		c.network = append(c.network, slices.DeleteFunc(queued, func(m Message) bool { return m.To != 3 })...)
		if all := c.drain(c.deliver); !slices.ContainsFunc(all, func(m Message) bool { return m.To == caller }) {
			t.Errorf("a server of kind %d does not respond: %v", kind, all)
		}
	}
}
