package rafts

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/caulk-go/caulk/sim"
)

func TestDifferentCommands(t *testing.T) {
	sim.Check(t, sim.Options{Effort: 20}, func(w *sim.World) { newCluster(w) })
}

func TestLostLeader(t *testing.T) { sim.Check(t, sim.Options{Effort: 2}, withOperator) }

// withOperator adds the calls that change the members.
func withOperator(w *sim.World) {
	c := newCluster(w)
	w.Action("demote", 6, func(n *sim.Node, arg int) { c.rafts[n.ID].DemoteVoter(c.servers[arg%3].ID, 0, 0) })
	w.Action("remove", 6, func(n *sim.Node, arg int) { c.rafts[n.ID].RemoveServer(c.servers[arg%3].ID, 0, 0) })
	w.Action("add", 6, func(n *sim.Node, arg int) {
		c.rafts[n.ID].AddVoter(c.servers[arg%3].ID, c.servers[arg%3].Address, 0, 0)
	})
}

type group struct {
	servers []raft.Server
	rafts   [4]*raft.Raft // by ID
	history []string      // the longest sequence of commands that a node has applied
	fail    func(property, format string, args ...any)
}

func newCluster(w *sim.World) *group {
	c := &group{fail: w.Fail}
	for range 3 {
		store := raft.NewInmemStore() // it outlives crashes
		n := w.Node(func(n *sim.Node) {
			config := raft.DefaultConfig()
			config.LocalID, config.LogOutput, config.LogLevel = raft.ServerID(n.Host), w.Log, "info"
			config.ShutdownOnRemove, config.CommitTimeout = false, 300*time.Millisecond
			snapshots := must(raft.NewFileSnapshotStore(".", 2, w.Log))
			transport := must(raft.NewTCPTransport(n.IP+":7000", nil, 3, 2*time.Second, w.Log))
			c.rafts[n.ID] = must(raft.NewRaft(config, &machine{c: c}, store, store, snapshots, transport))
			c.rafts[n.ID].BootstrapCluster(raft.Configuration{Servers: c.servers}) // it fails after a restart
		})
		c.servers = append(c.servers, raft.Server{ID: raft.ServerID(n.Host), Address: raft.ServerAddress(n.IP + ":7000")})
	}
	w.Action("apply", 20, func(n *sim.Node, arg int) { c.rafts[n.ID].Apply(fmt.Append(nil, arg), 0) })
	w.Eventually("a leader accepts writes", func() error {
		err := errors.New("there is no leader")
		for _, r := range c.rafts[1:] {
			if err != nil && r.State() == raft.Leader {
				err = r.Apply([]byte("last"), 0).Error()
			}
		}
		return err
	})
	return c
}

// machine is a state machine that compares its commands with those of all others.
type machine struct {
	c       *group
	applied []string
}

func (m *machine) Apply(l *raft.Log) any {
	i, command := len(m.applied), string(l.Data)
	m.applied = append(m.applied, command)
	if i == len(m.c.history) {
		m.c.history = append(m.c.history, command)
	}
	if m.c.history[i] != command {
		m.c.fail("all apply the same commands", "command %d is %s, where another node has applied %s", i+1, command, m.c.history[i])
	}
	return nil
}

func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	return snapshot(strings.Join(m.applied, " ")), nil
}

func (m *machine) Restore(r io.ReadCloser) error {
	text, err := io.ReadAll(r)
	m.applied = strings.Fields(string(text))
	return err
}

type snapshot string

func (snapshot) Release() {}

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	_, err := io.WriteString(sink, string(s))
	return errors.Join(err, sink.Close())
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
