package runner

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/link"
	"github.com/caulk-go/caulk/validate"
)

// postman passes each parcel on along its route, and notes those that end with it.
type postman struct{}

type routed struct {
	Route  []model.ID
	Text   string
	Copies int // further ones, on the first hop
}

type routedMessage = model.Message[routed]

func (postman) Fresh(model.ID, []model.ID, int) (string, []routedMessage)           { return "", nil }
func (postman) Persist(string) string                                               { return "" }
func (postman) Restart(model.ID, []model.ID, int, string) (string, []routedMessage) { return "", nil }
func (postman) Accepts(_ string, m routedMessage) bool {
	return m.Body.Text != "refused" || len(m.Body.Route) > 0
}

func (postman) Receive(notes string, m routedMessage) (string, []routedMessage) {
	p := m.Body
	if len(p.Route) == 0 {
		return notes + p.Text, nil
	}
	return notes, slices.Repeat([]routedMessage{{To: p.Route[0], Body: routed{Route: p.Route[1:], Text: p.Text}}}, 1+p.Copies)
}

// toldPostman also notes each break, as the ID of the peer.
type toldPostman struct{ postman }

func (toldPostman) Disconnected(notes string, b model.Break) (string, []routedMessage) {
	return fmt.Sprint(notes, b.Peer), nil
}

// floodingPostman answers each of the first breaks with more messages than a queue takes.
type floodingPostman struct{ postman }

func (floodingPostman) Disconnected(notes string, b model.Break) (string, []routedMessage) {
	if len(notes) > 20 {
		return notes, nil
	}
	return notes + "!", slices.Repeat([]routedMessage{{To: b.Peer, Body: routed{Text: "refused"}}}, 5000)
}

// depot runs postmen in a bubble, with a Transport in memory.
type depot struct {
	t        *testing.T
	config   Config
	nodes    [4]atomic.Pointer[Node] // by ID
	storages [4]slot
	isLossy  atomic.Bool // the link between 1 and 2 loses all packets
	isCut    atomic.Bool // it refuses them
	isMute   atomic.Bool // it refuses those of 2
	packets  atomic.Int64
}

type slot struct{ record []byte }

func (s *slot) Load() ([]byte, error) { return s.record, nil }
func (s *slot) Save(record []byte) error {
	s.record = record
	return nil
}

type depotTransport struct {
	*depot
	from model.ID
}

func (d depotTransport) Send(_ context.Context, to model.ID, packet []byte) error {
	d.packets.Add(1)
	if d.from+to == 3 {
		switch {
		case d.isLossy.Load():
			return nil
		case d.isCut.Load(), d.from == 2 && d.isMute.Load():
			return ErrStopped
		}
	}
	if n := d.nodes[to].Load(); n != nil {
		return n.Receive(packet)
	}
	return ErrStopped
}

// inDepot runs a test with two agents that have the method, before their nodes start.
func inDepot(t *testing.T, name string, test func(d *depot, sys *model.System)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			told := model.Of(toldPostman{})
			d := &depot{t: t}
			d.config.System = model.System{Name: "postmen", Agents: []model.Node{told, told}, Network: model.TCP, Restart: model.IDs(2), Budgets: map[model.Budget]int{}}
			test(d, &d.config.System)
		})
	})
}

func (d *depot) wait(duration time.Duration) {
	<-time.After(duration)
	synctest.Wait()
}

func (d *depot) start(ids ...model.ID) {
	for _, id := range ids {
		c := d.config
		c.Self, c.Transport, c.Storage = id, depotTransport{d, id}, &d.storages[id]
		n, err := Start(c)
		if err != nil {
			d.t.Fatal(err)
		}
		d.nodes[id].Store(n)
		d.t.Cleanup(func() { d.kill(id) })
	}
	d.wait(1100 * time.Millisecond)
}

func (d *depot) kill(id model.ID) {
	n := d.nodes[id].Load()
	n.Kill()
	if err := n.Wait(); err != nil {
		d.t.Error(err)
	}
}

func (d *depot) post(from model.ID, p routed) {
	if err := d.nodes[from].Load().Send(d.t.Context(), p); err != nil {
		d.t.Fatal(err)
	}
	synctest.Wait()
}

func (d *depot) send(text string, from model.ID, route ...model.ID) {
	d.post(from, routed{Route: route, Text: text})
}

// expect checks the notes of an agent, and a part of its node's only report, if any.
func (d *depot) expect(id model.ID, notes, report string) {
	d.t.Helper()
	n := d.nodes[id].Load()
	got, err := As[string, routed](n).State(d.t.Context())
	if err != nil || got != notes {
		d.t.Errorf("agent %d has the notes %.40q, want %q: %v", id, got, notes, err)
	}
	reports := n.reports.List()
	if len(reports) != min(1, len(report)) || !strings.Contains(fmt.Sprint(reports), report) {
		d.t.Errorf("agent %d reports %q, want %q", id, reports, report)
	}
}

func TestNoticesOfRestarts(t *testing.T) {
	inDepot(t, "a quick restart", func(d *depot, _ *model.System) {
		d.start(1, 2)
		d.send("a", 2, 1)
		d.kill(2)
		d.send("lost", 1, 2)
		d.start(2)
		d.send("b", 2, 1)
		d.send("c", 1, 2)
		d.wait(time.Minute)
		d.expect(1, "a2b", "")
		d.expect(2, "c", "")
	})
	for isSlow, report := range map[bool]string{true: "", false: "slow restart"} {
		inDepot(t, fmt.Sprint("slow restarts: ", isSlow), func(d *depot, sys *model.System) {
			sys.Crash, sys.SlowRestarts = model.IDs(2), isSlow
			d.start(1, 2)
			d.kill(2)
			d.wait(time.Minute)
			d.post(1, routed{Route: []model.ID{2}, Text: "lost", Copies: 5000})
			d.expect(1, "2", "")
			d.start(2)
			d.expect(1, "22", report)
			d.expect(2, "", "")
		})
	}
	inDepot(t, "a peer that never starts", func(d *depot, _ *model.System) {
		d.start(1)
		d.wait(time.Minute)
		d.expect(1, "2", "after a silence of 10s")
	})
	inDepot(t, "a restart during a cut", func(d *depot, sys *model.System) {
		sys.Budgets[model.Partitions] = 1
		d.start(1, 2)
		d.isCut.Store(true)
		d.wait(6 * time.Second)
		d.kill(2)
		d.start(2)
		d.wait(6 * time.Second)
		d.isCut.Store(false)
		d.wait(time.Minute)
		d.expect(2, "1", "")
	})
	inDepot(t, "a restart without a storage", func(d *depot, sys *model.System) {
		sys.Wipe = model.IDs(2)
		d.start(1, 2)
		d.kill(2)
		d.storages[2] = slot{}
		d.start(2)
		d.send("a", 1, 2, 1)
		d.expect(1, "2a", "")
	})
}

func TestNoticesOfLosses(t *testing.T) {
	inDepot(t, "the last packet", func(d *depot, _ *model.System) {
		d.start(1, 2)
		d.send("a", 1, 2)
		d.isLossy.Store(true)
		d.send("lost", 1, 2)
		d.isLossy.Store(false)
		d.wait(3 * time.Second)
		d.send("b", 1, 2)
		d.expect(1, "2", "")
		d.expect(2, "a1b", "--max-disconnects 1")
	})
	inDepot(t, "a full link", func(d *depot, sys *model.System) {
		sys.Lossy = true
		d.start(1, 2)
		d.isCut.Store(true)
		d.send("refused", 1, 2)
		d.post(1, routed{Route: []model.ID{2}, Text: "lost", Copies: 5000})
		d.isCut.Store(false)
		d.wait(time.Second)
		d.expect(1, "2", "")
		d.expect(2, "1", "")
	})
	inDepot(t, "a silence in one direction", func(d *depot, sys *model.System) {
		sys.Budgets[model.Partitions] = 1
		d.start(1, 2)
		d.isMute.Store(true)
		d.wait(time.Minute)
		d.send("a", 1, 2)
		d.wait(time.Minute)
		d.expect(2, "1", "") // if it had the message and crashed, agent 1 would not be told
		d.isMute.Store(false)
		d.wait(link.MaxPause)
		d.expect(1, "2", "")
		d.expect(2, "1a", "")
	})
	inDepot(t, "a backlog that overflows again and again", func(d *depot, sys *model.System) {
		sys.Agents[0], sys.Lossy = model.Of(floodingPostman{}), true
		d.start(1, 2)
		d.post(1, routed{Route: []model.ID{2}, Text: "refused", Copies: 5000})
		d.wait(100 * time.Millisecond)
		notes, err := As[string, routed](d.nodes[1].Load()).State(d.t.Context())
		if err != nil || len(notes) < 2 || len(notes) > 10 {
			d.t.Errorf("the agent has had %d notices, want a few: %v", len(notes), err)
		}
	})
	inDepot(t, "a full inbox", func(d *depot, sys *model.System) {
		sys.Budgets[model.Disconnects] = 1
		d.start(1, 2)
		d.send("refused", 1, 2)
		d.post(1, routed{Route: []model.ID{2}, Text: "lost", Copies: 4095})
		d.expect(1, "2", "")
		d.expect(2, "1", "")
	})
	inDepot(t, "an injected partition", func(d *depot, sys *model.System) {
		sys.Budgets[model.Partitions] = 1
		d.config.Trace = d.t.TempDir()
		d.config.Faults = Faults{Epoch: time.Now(), Partitions: []Partition{{Groups: [][]model.ID{{1}, {2}}, From: time.Second, To: time.Minute}}}
		d.start(1, 2)
		d.wait(40 * time.Second)
		d.send("lost", 1, 2)
		d.expect(1, "2", "")
		d.wait(time.Minute)
		d.send("a", 1, 2)
		d.expect(1, "22", "")
		d.expect(2, "11a", "")
		_, files, errSetting := validate.Setting([]string{d.config.Trace})
		r, err := validate.Check(sys, files, nil)
		if errors.Join(errSetting, err) != nil || r.Verdict != validate.Valid || len(r.Notes) > 0 {
			d.t.Errorf("validate says %+v, %v, %v", r, errSetting, err)
		}
	})
}

func TestNoticesWithOtherPeers(t *testing.T) {
	inDepot(t, "a third node tells of a break", func(d *depot, sys *model.System) {
		sys.Agents = []model.Node{sys.Agents[0], model.Of(postman{}), model.Of(postman{})}
		sys.Budgets[model.Disconnects] = 1
		d.start(1)
		d.config.DisconnectAfter = time.Hour
		d.start(2, 3)
		d.isCut.Store(true)
		d.wait(time.Minute)
		d.send("a", 1, 3, 2, 1)
		d.isCut.Store(false)
		d.wait(time.Minute)
		d.expect(1, "2a", "")
	})
	inDepot(t, "a peer without the protocol", func(d *depot, sys *model.System) {
		d.start(1)
		sys.Agents = []model.Node{model.Of(postman{}), model.Of(postman{})}
		d.start(2)
		d.send("a", 1, 2, 1)
		d.wait(time.Minute)
		d.expect(1, "a", "agent 2 sends no heartbeats")
	})
	inDepot(t, "a rollback whose greeting is lost", func(d *depot, sys *model.System) {
		sys.Lossy = true
		d.start(1, 2)
		d.isLossy.Store(true)
		d.kill(2)
		sys.Agents = []model.Node{model.Of(postman{}), model.Of(postman{})}
		d.start(2)
		d.wait(time.Minute)
		d.isLossy.Store(false)
		d.wait(time.Minute)
		d.send("a", 1, 2)
		d.expect(2, "a", "")
	})
	inDepot(t, "a peer without the method, whose answers to heartbeats are lost", func(d *depot, sys *model.System) {
		sys.Crash = model.IDs(2)
		d.isMute.Store(true)
		d.start(1)
		sys.Agents = []model.Node{model.Of(postman{}), model.Of(postman{})}
		d.start(2)
		d.wait(time.Minute)
		d.send("a", 1, 2)
		d.expect(2, "a", "")
	})
	inDepot(t, "no agent has the method", func(d *depot, sys *model.System) {
		sys.Agents = []model.Node{model.Of(postman{}), model.Of(postman{})}
		d.start(1, 2)
		d.wait(time.Minute)
		if count := d.packets.Load(); count != 0 {
			d.t.Errorf("idle nodes have sent %d packets", count)
		}
	})
	inDepot(t, "a failed call", func(d *depot, sys *model.System) {
		sys.Agents[1] = model.Named("shop", model.Of(postman{}))
		opened := make(chan struct{})
		d.config.Outside = map[string]Player{"shop": Play(1, func(_ context.Context, m routedMessage) ([]routed, error) {
			<-opened
			if m.Body.Text == "fails" {
				return nil, errors.New("closed")
			}
			return []routed{m.Body}, nil
		})}
		d.start(1)
		d.send("fails", 1, 2)
		d.send("lost", 1, 2)
		close(opened)
		synctest.Wait()
		d.send("a", 1, 2)
		d.expect(1, "2", "--max-disconnects 1") // the calls pause
		d.wait(time.Minute)
		d.expect(1, "2a", "--max-disconnects 1")
		if calls := d.nodes[1].Load().links.Calls(2); calls.Made != 2 {
			d.t.Errorf("the calls are %+v", calls)
		}
	})
}

type oddPostman struct{ postman }

func (oddPostman) Disconnected() bool { return false }

func TestWarningsOfIgnoredNotices(t *testing.T) {
	for want, node := range map[string]model.Node{"has no connections": model.Of(toldPostman{}), "it has a method Disconnected()": model.Of(oddPostman{})} {
		inDepot(t, want, func(d *depot, sys *model.System) {
			var lines sync.Map
			d.config.Log = func(line string) { lines.Store(strings.Contains(line, want), line) }
			sys.Agents[0], sys.Network = node, model.Fifo
			d.start(1)
			if _, isLogged := lines.Load(true); !isLogged {
				d.t.Error("there is no such warning")
			}
		})
	}
}
