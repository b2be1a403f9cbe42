package hraft

import (
	"io"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/caulk-go/caulk/sim"
)

// A heartbeat changes the term while a leader is about to append a command, which then gets the new term.
func TestDifferentCommands(t *testing.T) {
	r, err := sim.Explore(t, sim.Options{Effort: 20}, func(w *sim.World) { newCluster(w) })
	if err != nil || r.Property != "all apply the same commands" {
		t.Fatalf("the bug is not found: %v\n%s", err, r.Text)
	}
	t.Log(r.Text)
}

// A leader steps down while a transfer of the leadership waits to wake the replication to its target, which then ends.
func TestEndlessTransfer(t *testing.T) {
	if os.Getenv("CAULK_LONG") == "" {
		t.Skip("this search takes a minute: set CAULK_LONG=1")
	}
	r, err := sim.Explore(t, sim.Options{Effort: 20, Without: sim.Stalls | sim.Pauses}, func(w *sim.World) {
		c := newCluster(w)
		c.fail = func(string, string, ...any) {} // the bug above would be found first
		w.Action("transfer", 30, func(n *sim.Node, arg int) {
			c.rafts[n.ID].LeadershipTransferToServer(c.servers[arg%3].ID, c.servers[arg%3].Address)
		})
	})
	if err != nil || !strings.Contains(r.Reason, raft.ErrLeadershipTransferInProgress.Error()) {
		t.Fatalf("the endless transfer is not found: %v\n%s", err, r.Text)
	}
	t.Log(r.Text)
}

// withOperator adds the calls that change the members.
func withOperator(w *sim.World) {
	c := newCluster(w)
	w.Action("demote", 6, func(n *sim.Node, arg int) { c.rafts[n.ID].DemoteVoter(c.servers[arg%3].ID, 0, 0) })
	w.Action("remove", 6, func(n *sim.Node, arg int) { c.rafts[n.ID].RemoveServer(c.servers[arg%3].ID, 0, 0) })
	w.Action("add", 6, func(n *sim.Node, arg int) {
		c.rafts[n.ID].AddVoter(c.servers[arg%3].ID, c.servers[arg%3].Address, 0, 0)
	})
}

func TestLostLeader(t *testing.T) {
	r, err := sim.Explore(t, sim.Options{Effort: 2}, withOperator)
	if err != nil || !strings.Contains(r.Reason, "there is no leader") {
		t.Fatalf("the lost leader is not found: %v\n%s", err, r.Text)
	}
	t.Log(r.Text)
}

// The same without caulk: one of two voters removes itself while the other cannot hear it. It then has the longer log, so it
// votes for nobody, and it is no voter, so it does not campaign.
func TestLostLeaderWithoutSimulation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		servers := []raft.Server{{ID: "a", Address: "a"}, {ID: "b", Address: "b"}}
		var nodes [2]*raft.Raft
		var transports [2]*raft.InmemTransport
		for i, s := range servers {
			config, store := raft.DefaultConfig(), raft.NewInmemStore()
			config.LocalID, config.LogOutput = s.ID, io.Discard
			_, transports[i] = raft.NewInmemTransport(s.Address)
			nodes[i] = must(raft.NewRaft(config, new(raft.MockFSM), store, store, raft.NewInmemSnapshotStore(), transports[i]))
			nodes[i].BootstrapCluster(raft.Configuration{Servers: servers})
			defer func() { nodes[i].Shutdown().Error() }()
		}
		connectFor := func(d time.Duration) (leader int) {
			transports[0].Connect("b", transports[1])
			transports[1].Connect("a", transports[0])
			time.Sleep(d)
			for i, n := range nodes {
				if n.State() == raft.Leader {
					return i
				}
			}
			return -1
		}
		leader := connectFor(time.Minute)
		if leader < 0 {
			t.Fatal("there is no first leader")
		}
		transports[0].DisconnectAll()
		transports[1].DisconnectAll()
		nodes[leader].RemoveServer(servers[leader].ID, 0, 0)
		time.Sleep(10 * time.Second)
		if leader := connectFor(10 * time.Minute); leader >= 0 {
			t.Errorf("%s leads, so this release has no such bug", servers[leader].ID)
		}
	})
}
