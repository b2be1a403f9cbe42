package runner

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/wire"
	"github.com/caulk-go/caulk/validate"
)

// till counts coins, and persists the total. Clients and inputs add coins; each coin is also passed
// to the next till once, in a separate step. For one kind of coin, it panics, and for another, it
// halts.
type till struct{}

const (
	slug = coin(13) // it panics
	lost = coin(99) // it halts
)

type drawer struct {
	Self, Next model.ID
	Total      int
	Passing    []coin // not on disk
	Lost       bool   // not on disk
}

type coin int

func (till) Fresh(self model.ID, population []model.ID, _ int) (drawer, []model.Message[coin]) {
	return drawer{Self: self, Next: self%model.ID(len(population)) + 1}, nil
}

func (till) Start(d drawer, value string) (drawer, []model.Message[coin]) {
	d.Passing = append(d.Passing, coin(len(value)))
	return d, nil
}

func (till) Receive(d drawer, m model.Message[coin]) (drawer, []model.Message[coin]) {
	switch m.Body {
	case slug:
		panic("a slug")
	case lost:
		d.Lost = true
		return d, nil
	}
	d.Total += int(m.Body)
	if m.From > 3 { // a client, which receives the total
		return d, []model.Message[coin]{{To: m.From, Body: coin(d.Total)}}
	}
	return d, nil
}

func (till) Halted(d drawer) bool { return d.Lost }

func (till) Actions() []model.Action[drawer, coin] {
	return []model.Action[drawer, coin]{
		{Name: "drop in", Kind: model.Input, Do: func(d drawer) (drawer, []model.Message[coin], bool) {
			if d.Total >= 5000 {
				return d, nil, false
			}
			d.Total++
			d.Passing = append(d.Passing, 1)
			return d, nil, true
		}},
		{Name: "pass on", Kind: model.Step, Do: func(d drawer) (drawer, []model.Message[coin], bool) {
			if len(d.Passing) == 0 {
				return d, nil, false
			}
			sent := []model.Message[coin]{{To: d.Next, Body: d.Passing[0]}}
			d.Passing = slices.Clone(d.Passing[1:])
			return d, sent, true
		}},
		{Name: "clear", Kind: model.Timer, Do: func(d drawer) (drawer, []model.Message[coin], bool) {
			if d.Total < 4000 {
				return d, nil, false
			}
			d.Total = 0
			return d, nil, true
		}},
	}
}

func (till) Persist(d drawer) drawer { return drawer{Self: d.Self, Next: d.Next, Total: d.Total} }

func (till) Restart(_ model.ID, _ []model.ID, _ int, d drawer) (drawer, []model.Message[coin]) {
	return d, nil
}

// Ask and Answer make it a model.Server: every put adds a coin.
func (till) Ask(model.Request) coin { return 1 }

func (till) Answer(total coin) (model.Answer, bool) {
	return model.Answer{Number: int(total), Value: "done"}, true
}

func (till) Label(d drawer) string { return fmt.Sprint(d.Total) }

func tills(t testing.TB) model.System {
	t.Helper()
	node := model.Of(till{})
	all := []model.ID{1, 2, 3}
	sys := model.System{Name: "till", Agents: []model.Node{node, node, node}, Wipe: all, Restart: all, Lossy: true}
	if err := sys.Check(); err != nil {
		t.Fatal(err)
	}
	return sys
}

// shop is one of three nodes; the test plays the others.
type shop struct {
	*Node
	t       *testing.T
	sys     model.System
	dir     string
	at      string // the address for peers
	clients string

	mu   sync.Mutex
	said []string
}

func listener(t *testing.T) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// openShop creates agent 1, but does not run it; see serve.
func openShop(t *testing.T, change func(*Config)) *shop {
	t.Helper()
	s := &shop{t: t, sys: tills(t), dir: t.TempDir()}
	peers, clients := listener(t), listener(t)
	s.at, s.clients = peers.Addr().String(), "http://"+clients.Addr().String()
	c := Config{
		System: s.sys, Self: 1, Listener: peers, Clients: clients, Timer: 20 * time.Millisecond,
		Data: filepath.Join(s.dir, "data"), Trace: filepath.Join(s.dir, "trace"),
		Log: func(line string) {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.said = append(s.said, line)
		},
	}
	if change != nil {
		change(&c)
	}
	n, err := open(c)
	if err != nil {
		t.Fatal(err)
	}
	s.Node = n
	return s
}

func newShop(t *testing.T, change func(*Config)) *shop {
	t.Helper()
	s := openShop(t, change)
	s.serve()
	t.Cleanup(func() {
		s.Stop()
		_ = s.Wait() // tests that expect an error check it themselves
	})
	return s
}

// logged returns the number of log lines that contain text.
func (s *shop) logged(text string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := 0
	for _, line := range s.said {
		if strings.Contains(line, text) {
			n++
		}
	}
	return n
}

// until waits until a condition is true.
func until(t *testing.T, what string, yes func() bool) {
	t.Helper()
	deadline := time.After(20 * time.Second)
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for !yes() {
		select {
		case <-deadline:
			t.Fatalf("after 20 s, not yet: %s", what)
		case <-tick.C:
		}
	}
}

// ask sends a request of a client. The status is 0 if there is no answer.
func (s *shop) ask(method, path string, body any) (status int, answer map[string]any) {
	text, err := json.Marshal(body)
	if err != nil {
		s.t.Error(err)
		return 0, nil
	}
	r, err := http.NewRequestWithContext(context.Background(), method, s.clients+path, bytes.NewReader(text))
	if err != nil {
		s.t.Error(err)
		return 0, nil
	}
	got, err := http.DefaultClient.Do(r)
	if err != nil {
		return 0, nil
	}
	defer got.Body.Close()
	all, err := io.ReadAll(got.Body)
	if err != nil || json.Unmarshal(all, &answer) != nil {
		s.t.Errorf("%s %s is answered by %q, %v", method, path, all, err)
	}
	return got.StatusCode, answer
}

func (s *shop) dropIn() int {
	status, _ := s.ask("POST", "/input", map[string]any{"action": "drop in"})
	return status
}

// shows waits until the node's status contains text.
func (s *shop) shows(text string) {
	s.t.Helper()
	until(s.t, "the state has "+text, func() bool {
		_, answer := s.ask("GET", "/status", nil)
		shown, _ := answer["state"].(string)
		return strings.Contains(shown, text)
	})
}

// friend is another agent, played by the test.
type friend struct{ s *shop }

// Write sends a packet.
func (f friend) Write(packet []byte) (int, error) {
	status, reason := f.s.post(packet)
	if status != http.StatusOK {
		return 0, fmt.Errorf("%d %s", status, reason)
	}
	return len(packet), nil
}

// post sends a packet to the node.
func (s *shop) post(packet []byte) (status int, reason string) {
	r, err := http.Post("http://"+s.at, "", bytes.NewReader(packet))
	if err != nil {
		return 0, err.Error()
	}
	defer r.Body.Close()
	text, err := io.ReadAll(r.Body)
	if err != nil {
		return 0, err.Error()
	}
	return r.StatusCode, string(text)
}

// greet sends an empty packet as an agent.
func (s *shop) greet(as model.ID) friend {
	s.t.Helper()
	f := friend{s}
	if _, err := f.Write(s.packet(as, 1)); err != nil {
		s.t.Fatalf("agent %d is rejected: %v", as, err)
	}
	return f
}

func (s *shop) packetIdentity() wire.Identity {
	return wire.PacketIdentity(s.machine, s.c.members(), s.c.Cluster, s.c.Self)
}

// packet returns a packet for this node.
func (s *shop) packet(from model.ID, number int, messages ...wire.Message) []byte {
	return wire.NewCodec(s.packetIdentity(), wire.Dialect{}).Encode(wire.Head{From: from, Number: number}, messages...)
}

// coin returns a packet with a coin that a step of an agent has sent.
func (s *shop) coin(from model.ID, seq int, c coin) []byte {
	s.t.Helper()
	body, err := s.machine.Codecs.Body.Append(nil, c)
	if err != nil {
		s.t.Fatal(err)
	}
	return s.packet(from, seq+1, wire.Message{Seq: seq, Body: body})
}

// judged validates the traces. Messages of the agents played by the test are assumed.
func (s *shop) judged() *validate.Report {
	s.t.Helper()
	return s.judgedAs(validate.Valid)
}

func (s *shop) judgedAs(want validate.Verdict) *validate.Report {
	s.t.Helper()
	_, files, err := validate.Setting([]string{s.c.Trace})
	if err != nil {
		s.t.Fatal(err)
	}
	r, err := validate.Check(&s.sys, files, nil)
	if err != nil {
		s.t.Fatal(err)
	}
	if r.Verdict != want {
		s.t.Errorf("the trace is %s: %+v", r.Verdict, r.FirstInvalid)
	}
	return r
}

// noStorage stores nothing, for tests without restarts.
type noStorage struct{}

func (noStorage) Load() ([]byte, error) { return nil, nil }
func (noStorage) Save([]byte) error     { return nil }
