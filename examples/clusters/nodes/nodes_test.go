// Package nodes tests caulk's own runner, with its HTTP transport and its files.
package nodes

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/algos/paxoslog"
	"github.com/caulk-go/caulk/linear"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/history"
)

const badDisks = sim.DiskErrors | sim.FullDisks

func TestStore(t *testing.T)               { check(t, badDisks, 100, store) }
func TestStoreWithCorruption(t *testing.T) { check(t, sim.Corruption, 100, store) }

// The peers notice a wipe, and the node returns as the manual says.
func TestStoreWithWipes(t *testing.T) { check(t, sim.Wipes, 50, largeStore) }

// No majority hides what a single node forgets.
func TestOneNode(t *testing.T)               { check(t, badDisks, 3000, oneNode) }
func TestOneNodeWithCorruption(t *testing.T) { check(t, sim.Corruption, 3000, oneNode) }

// A node that has lost its disk does forget, so the checks can fail.
func TestOneNodeWithWipes(t *testing.T) {
	r, err := sim.Explore(t, sim.Options{With: sim.Wipes}, func(w *sim.World) { oneNode(&cluster{World: w}) })
	if err != nil || r.Property != history.Property {
		t.Errorf("the loss is not found: %v\n%s", err, r.Text)
	}
}

func check(t *testing.T, with sim.Faults, executions int, setup func(*cluster)) {
	sim.Check(t, sim.Options{With: with, Executions: executions, Duration: 5 * time.Second}, func(w *sim.World) {
		c := &cluster{World: w}
		if with == sim.Corruption {
			c.refuses = w.Sometimes("a node refuses its file")
		}
		if with == sim.Wipes {
			c.retires = w.Sometimes("a node that has lost its disk takes no part")
			c.returns = w.Sometimes("it returns with --incarnation")
		}
		setup(c)
	})
}

func store(c *cluster) { runStore(c, 0) }

// largeStore is the store of caulk node, with pieces so small that it needs several.
func largeStore(c *cluster) { runStore(c, 64) }

func runStore(c *cluster, large int) {
	mark7 := paxoslog.Algorithms()[0]
	params := maps.Clone(mark7.Deployed)
	params["large"] = large
	sys, err := mark7.System(model.Config{Params: params})
	if err != nil {
		panic(err)
	}
	c.run(sys)
}

func oneNode(c *cluster) { c.run(model.System{Agents: []model.Node{model.Of(table{})}}) }

type cluster struct {
	*sim.World
	refuses   func()          // nil if no file may be damaged
	nodes     [4]*runner.Node // by ID; nil if the node has refused its file
	machines  [4]*sim.Node    // by ID
	hasFailed [4]bool         // by ID: a write has failed
	keys      [3]*history.History[model.Request, string]

	retires, returns func()  // nil if a wipe is not noticed
	hasMet           [4]bool // by ID: the node has stored the identities of its peers
	asked, served    int     // the number of the last request, and the highest that has succeeded
	overrides        int     // the last value of --incarnation, which is mostly too low
}

func (c *cluster) run(sys model.System) {
	for i := range c.keys {
		c.keys[i] = history.New(c.World, linear.Spec[string, model.Request, string]{Step: func(value string, r model.Request) (string, string) {
			if r.Put {
				return r.Value, ""
			}
			return value, value
		}})
	}
	peers := map[model.ID]string{}
	for _, id := range sys.Population() {
		c.machines[id] = c.Node(func(*sim.Node) { c.start(runner.Config{System: sys, Self: id, Peers: peers, Data: "data"}) })
		peers[id] = c.machines[id].Host + ":7000"
	}
	c.Action("put", 20, func(n *sim.Node, arg int) { c.ask(n.ID, arg%len(c.keys), fmt.Sprint(arg)) })
	c.Action("get", 6, func(n *sim.Node, arg int) { c.ask(n.ID, arg%len(c.keys), "") })
	c.Eventually("each node that runs answers", func() error {
		for id := range c.nodes {
			for key := range c.keys {
				if err := c.ask(id, key, ""); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// start does what caulk node does: the process exits when the node ends.
func (c *cluster) start(config runner.Config) {
	exit := func(err error) {
		c.Note("ends: %v", err)
		if strings.HasPrefix(err.Error(), "cannot write") {
			c.hasFailed[config.Self] = true
		}
		os.Exit(2)
	}
	var err error
	config.Listener, err = net.Listen("tcp", ":7000")
	if err != nil {
		panic(err)
	}
	end := func(err error) {
		hasLostData := err == nil || strings.Contains(err.Error(), "has lost data") // only stopIfAccused stops a node
		if c.retires == nil || !hasLostData {
			exit(err)
		}
		c.replace(config)
	}
	n, err := runner.Start(config)
	switch {
	case err == nil:
		go func() { end(n.Wait()) }()
		go c.awaitPeers(n)
		go c.stopIfAccused(n, c.machines[config.Self])
	case c.refuses != nil && strings.Contains(err.Error(), "is damaged"):
		c.Note("refuses: %v", err)
		c.refuses()
	case c.hasFailed[config.Self] && strings.Contains(err.Error(), "the checksum of its meta page"):
		c.Note("refuses: %v", err) // a known limit: a write that ends within the first 80 bytes of this page looks like corruption
	default:
		go end(err)
	}
	c.nodes[config.Self] = n
}

// awaitPeers records when a node has reached all its peers.
func (c *cluster) awaitPeers(n *runner.Node) {
	for hasReached := false; c.retires != nil; time.Sleep(20 * time.Millisecond) {
		status, err := n.Status(context.Background())
		if err != nil {
			return
		}
		if hasReached { // the status comes after a commit
			c.hasMet[status.Agent] = true
			return
		}
		hasReached = status.Peers[0].Connected && status.Peers[1].Connected
	}
}

// stopIfAccused stops a wiped node that serves nothing, as the manual tells an operator. Such a node
// was killed during its first start, so it cannot tell its peers from strangers, and waits.
func (c *cluster) stopIfAccused(n *runner.Node, machine *sim.Node) {
	for c.retires != nil && machine.IsDamaged() {
		<-time.After(time.Second)
		status, err := n.Status(context.Background())
		if err != nil {
			return
		}
		if len(status.Accusers) > 0 {
			n.Stop()
		}
	}
}

func (c *cluster) haveMet() bool { return c.hasMet == [4]bool{1: true, 2: true, 3: true} }

// replace does what an operator does after a lost disk: it waits for a request that succeeds without the node.
func (c *cluster) replace(config runner.Config) {
	c.retires()
	c.nodes[config.Self] = nil
	for last := c.asked; c.haveMet() && c.served <= last; { // before they have met, there is nothing to lose
		time.Sleep(50 * time.Millisecond)
	}
	c.returns()
	c.overrides++
	config.Incarnation = c.overrides
	c.start(config)
}

// ask puts a value, or gets one if it is empty. Most values of key 0 are large, so a file changes between whole records and a journal.
func (c *cluster) ask(id, key int, value string) error {
	n := c.nodes[id]
	if n == nil {
		return nil
	}
	if c.retires != nil && !c.haveMet() {
		return errors.New("a wipe cannot be noticed before the nodes have met")
	}
	c.asked++
	number := c.asked
	r := model.Request{Put: value != "", Key: fmt.Sprint(key), Value: value}
	returns := c.keys[key].Invoke(r)
	padding := strings.Repeat(".", 17<<10)
	if r.Put && key == 0 && value[len(value)-1] > '1' {
		r.Value += padding
	}
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	answer, err := n.Ask(ctx, 0, r)
	if err == nil {
		c.served = max(c.served, number)
		returns(strings.TrimSuffix(answer.Value, padding))
	}
	return err
}

// table is a store of one agent. It answers a request with itself, and the value that it has read.
type table struct{}

type (
	values  = map[string]string
	message = model.Message[model.Request]
)

func (table) Fresh(model.ID, []model.ID, int) (values, []message)                   { return nil, nil }
func (table) Restart(_ model.ID, _ []model.ID, _ int, v values) (values, []message) { return v, nil }
func (table) Persist(v values) values                                               { return v }
func (table) Ask(r model.Request) model.Request                                     { return r }

func (table) Answer(r model.Request) (model.Answer, bool) {
	return model.Answer{Number: r.Number, Value: r.Value}, true
}

func (table) Receive(v values, m message) (values, []message) {
	answer := model.Request{Number: m.Body.Number}
	if m.Body.Put {
		v = maps.Clone(v)
		v[m.Body.Key] = m.Body.Value
	} else {
		answer.Value = v[m.Body.Key]
	}
	return v, []message{{To: m.From, Body: answer}}
}
