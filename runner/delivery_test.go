package runner

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/internal/agent/unchecked"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/link"
	"github.com/caulk-go/caulk/runner/internal/timers"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// These tests have a Transport of the user. Package conformance has many more runs.

// courier passes each word of a client to the other agent, and lists those that it gets from there. It answers "ping" with "pong".
type courier struct{}

type words = model.Message[string]

func (courier) Fresh(self model.ID, _ []model.ID, _ int) (string, []words) { return "", nil }

func (courier) Receive(got string, m words) (string, []words) {
	switch {
	case m.From > 2:
		return got, []words{{To: 3 - m.To, Body: m.Body}}
	case m.Body == "ping":
		return got + m.Body, []words{{To: m.From, Body: "pong"}}
	}
	return got + m.Body, nil
}

type durableCourier struct{ courier }

func (durableCourier) Persist(got string) string { return got }

func (durableCourier) Restart(_ model.ID, _ []model.ID, _ int, got string) (string, []words) {
	return got, nil
}

// pair is two couriers with a Transport that can fail.
type pair struct {
	t     *testing.T
	sys   model.System
	nodes wires
	disks [3]Storage
	data  [3]string // in place of a disk
	log   lines

	mu     sync.Mutex
	faults [3]func(deliver func() error) error // by receiver; nil: none
}

func unreachable(func() error) error { return ErrStopped }

func losesResponse(deliver func() error) error { return cmp.Or(deliver(), errors.New("no response")) }

func (p *pair) Send(ctx context.Context, to model.ID, packet []byte) error {
	p.mu.Lock()
	fault := p.faults[to]
	p.mu.Unlock()
	deliver := func() error {
		if p.nodes[to].Load() == nil {
			return ErrStopped
		}
		return p.nodes.Send(ctx, to, packet)
	}
	if fault == nil {
		return deliver()
	}
	return fault(deliver)
}

func (p *pair) disturb(to model.ID, fault func(deliver func() error) error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.faults[to] = fault
}

func inPair(t *testing.T, network model.Network, agent model.Node, test func(p *pair)) {
	synctest.Test(t, func(t *testing.T) {
		p := &pair{t: t, sys: model.System{Agents: []model.Node{agent, agent}, Network: network, Wipe: model.IDs(2)}}
		p.sys.Restart = p.sys.Persistent()
		if agent.Persists() {
			p.disks = [3]Storage{1: new(memory), 2: new(memory)}
		}
		defer p.end(1, (*Node).Kill)
		defer p.end(2, (*Node).Kill)
		p.start(1)
		p.start(2)
		test(p)
	})
}

func (p *pair) start(id model.ID) {
	n, err := Start(Config{System: p.sys, Self: id, Cluster: "pair", Transport: p, Storage: p.disks[id], Data: p.data[id], Log: p.log.add})
	if err != nil {
		p.t.Fatal(err)
	}
	p.nodes[id].Store(n)
	p.settle()
}

func (p *pair) end(id model.ID, how func(*Node)) {
	n := p.nodes[id].Load()
	how(n)
	if err := n.Wait(); err != nil {
		p.t.Error(err)
	}
}

func (p *pair) restart(id model.ID, how func(*Node)) {
	p.end(id, how)
	p.start(id)
}

func (p *pair) settle() { timers.Sleep(p.t.Context(), 3*link.MaxPause, nil) }

func (p *pair) send(from model.ID, word string) {
	if err := p.nodes[from].Load().Send(p.t.Context(), word); err != nil {
		p.t.Fatal(err)
	}
	p.settle()
}

// expect checks the words of an agent, and whether any node has reported a loss.
func (p *pair) expect(id model.ID, want string, isReported bool) {
	p.t.Helper()
	p.settle()
	s, err := p.nodes[id].Load().Status(p.t.Context())
	if err != nil || s.State != `"`+want+`"` || strings.Contains(p.log.String(), "--lossy") != isReported {
		p.t.Errorf("on %s, agent %d has the status %+v, %v, and not the words %q\n%s", p.sys.Network, id, s, err, want, &p.log)
	}
}

func TestAStopKeepsTheQueues(t *testing.T) {
	for _, network := range []model.Network{model.Bag, model.Set, model.Fifo} {
		inPair(t, network, model.Of(durableCourier{}), func(p *pair) {
			p.disturb(2, unreachable)
			p.send(1, "a")
			p.send(1, "b")
			p.restart(1, (*Node).Stop)
			p.send(1, "c")
			p.restart(1, (*Node).Stop)
			p.disturb(2, nil)
			p.expect(2, "abc", false)
			p.restart(1, (*Node).Stop)
			p.expect(2, "abc", false)
		})
	}
}

func TestAKillWithQueuesIsReported(t *testing.T) {
	inPair(t, model.Bag, model.Of(durableCourier{}), func(p *pair) {
		p.disturb(2, unreachable)
		p.send(1, "a")
		p.restart(1, (*Node).Kill)
		p.disturb(2, nil)
		p.expect(2, "", true)
	})
}

// announcer tells agent 2 of each of its restarts.
type announcer struct{ durableCourier }

func (announcer) AsksIncarnation() {}

func (announcer) Restart(_ model.ID, _ []model.ID, incarnation int, got string) (string, []words) {
	return got, []words{{To: 2, Body: strconv.Itoa(incarnation)}}
}

// killedEarly keeps only the next record, as if the node were killed after that write.
type killedEarly struct {
	*memory
	hasSaved bool
}

func (k *killedEarly) Save(record []byte) error {
	if !k.hasSaved {
		k.record = record
	}
	k.hasSaved = true
	return nil
}

func TestAKillBeforeTheFirstCommitOfARestartIsReported(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Of(announcer{}), model.Of(announcer{})}, Restart: model.IDs(2)}
	listen := func() net.Listener {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		return l
	}
	peer := listen()
	go http.Serve(peer, http.NotFoundHandler())
	defer peer.Close()
	disk := new(memory)
	for run, storage := range []Storage{disk, &killedEarly{memory: disk}, disk} {
		var log lines
		n, err := Start(Config{System: sys, Self: 1, Cluster: "pair", Listener: listen(), Peers: map[model.ID]string{2: peer.Addr().String()}, Storage: storage, Log: log.add})
		if err != nil {
			t.Fatal(err)
		}
		if run == 0 {
			n.Stop()
		} else {
			n.Kill()
		}
		err = n.Wait()
		if isReported := strings.Contains(log.String(), "without the queues of its last run"); err != nil || isReported != (run == 2) {
			t.Errorf("run %d ends with %v, and has the log\n%s", run, err, &log)
		}
	}
}

// An upgrade can change what the bodies in a seal mean.
func TestQueuesOfAnotherVersionAreReported(t *testing.T) {
	inPair(t, model.Bag, model.Of(durableCourier{}), func(p *pair) {
		p.disturb(2, unreachable)
		p.send(1, "a")
		p.sys.Network = model.Fifo
		p.restart(1, (*Node).Stop)
		p.disturb(2, nil)
		p.expect(2, "", true)
	})
}

func TestALostResponseDeliversNothingTwice(t *testing.T) {
	for _, isKilled := range []bool{false, true} {
		inPair(t, model.Fifo, model.Of(durableCourier{}), func(p *pair) {
			p.disturb(2, losesResponse)
			p.send(1, "a")
			p.restart(1, (*Node).Stop)
			end := (*Node).Stop
			if isKilled {
				end = (*Node).Kill
			}
			p.restart(2, end)
			p.restart(2, (*Node).Stop)
			p.disturb(2, nil)
			p.send(1, "b")
			p.expect(2, "ab", isKilled)
		})
	}
}

func TestATransportThatRepeatsDeliversNothingTwice(t *testing.T) {
	inPair(t, model.Bag, model.Of(durableCourier{}), func(p *pair) {
		copies := make(chan func() error, 1)
		p.disturb(2, func(deliver func() error) error {
			copies <- deliver
			return deliver()
		})
		p.send(1, "a")
		p.disturb(2, nil)
		p.restart(2, (*Node).Kill)
		if err := (<-copies)(); err != nil {
			p.t.Fatal(err)
		}
		p.send(1, "b")
		p.expect(2, "ab", true)
	})
}

func TestATransportThatLosesIsReported(t *testing.T) {
	inPair(t, model.Fifo, model.Of(durableCourier{}), func(p *pair) {
		p.disturb(2, func(func() error) error { return nil })
		p.send(1, "a")
		p.disturb(2, nil)
		p.send(1, "b")
		p.expect(2, "b", true)
	})
}

// An agent without a storage learns only from its peer that it has restarted.
func TestARestartOnTCPLosesTheAnswer(t *testing.T) {
	for _, agent := range []model.Node{model.Of(durableCourier{}), model.Of(courier{})} {
		inPair(t, model.TCP, agent, func(p *pair) {
			p.disturb(1, unreachable)
			p.send(1, "ping")
			p.restart(1, (*Node).Kill)
			p.disturb(1, nil)
			p.expect(1, "", false)
			p.send(2, "a")
			p.send(1, "ping")
			p.expect(1, "apong", false)
		})
	}
}

func TestAnErrorOnTCPLosesNothing(t *testing.T) {
	inPair(t, model.TCP, model.Of(durableCourier{}), func(p *pair) {
		p.disturb(2, losesResponse)
		p.send(1, "a")
		p.send(1, "b")
		p.disturb(2, nil)
		p.expect(2, "ab", false)
	})
}

// A run with a clock that was set back would seem outdated for ever.
func TestALaterBirthOfAnEarlierRunIsOvertaken(t *testing.T) {
	inPair(t, model.TCP, model.Of(durableCourier{}), func(p *pair) {
		early := wire.LinkHead{Births: []int{int(time.Now().Add(time.Hour).UnixNano())}}
		p.nodes[2].Load().links.Hear(1, p.nodes[1].Load().roster.Tell(2), early)
		p.restart(1, (*Node).Kill)
		p.send(2, "lost")
		p.send(1, "ping")
		p.expect(1, "pong", true)
	})
}

func TestAPartitionMustBeACutOfTheSystem(t *testing.T) {
	sys := &model.System{Agents: make([]model.Node, 3), Budgets: map[model.Budget]int{model.Partitions: 1}}
	alone, apart := Partition{Groups: [][]model.ID{{2, 3}, {1}}, To: 1}, Partition{Groups: [][]model.ID{{1}, {2}, {3}}, To: 1}
	if !alone.isCutOf(sys) || apart.isCutOf(sys) {
		t.Errorf("two groups are a cut: %t; three are: %t", alone.isCutOf(sys), apart.isCutOf(sys))
	}
	sys.Cuts = []model.Cut{{From: []model.ID{3}, To: []model.ID{1, 2}}}
	if alone.isCutOf(sys) {
		t.Error("a cut counts that the system does not list")
	}
}

func TestALateProposalIsReported(t *testing.T) {
	s := newShop(t, nil)
	for proposals, want := range []int{0, 1, 1} {
		if err := s.Propose(t.Context(), "v"); err != nil || s.logged("a search calls Start only once") != want {
			t.Errorf("proposal %d gives %v, and the log is %q", proposals+1, err, s.said)
		}
	}
}

func TestANodeWithoutANameWarns(t *testing.T) {
	for want, change := range map[int]func(*Config){
		0: func(c *Config) { c.Cluster, c.Transport, c.Listener = "blue", new(wires), nil },
		1: func(c *Config) { c.Transport, c.Listener = new(wires), nil },
	} {
		if s := newShop(t, change); s.logged(unchecked.Unnamed) != want {
			t.Errorf("the log of the cluster %q is %q", s.c.Cluster, s.said)
		}
	}
	if s := newShop(t, nil); s.logged(unchecked.Unnamed) > 0 {
		t.Error("a node without peers warns")
	}
}

func TestAPutMustBeUnicode(t *testing.T) {
	for key, want := range map[string]int{
		"caf\xe9": 400, `\ud83d`: 400, `\ude00\ud83d`: 400, `\ud83d\\ude00`: 400, `\\\uD83D`: 400,
		"café\ufffd": 200, `\ud83d\ude00`: 200, `\\ud83d`: 200, `\ufffd\"`: 200,
	} {
		s := newShop(t, nil) // a till answers only its first put with the right number
		r, err := http.Post(s.clients+"/put", "", strings.NewReader(`{"key": "`+key+`", "value": "v"}`))
		if err != nil {
			t.Fatal(err)
		}
		r.Body.Close()
		if r.StatusCode != want {
			t.Errorf("the key %q gets %d", key, r.StatusCode)
		}
	}
}
