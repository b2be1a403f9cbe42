// Package nodes tests caulk's own runner, with its HTTP transport and its files.
package nodes

import (
	"context"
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
		setup(c)
	})
}

func store(c *cluster) {
	mark7 := paxoslog.Algorithms()[0]
	sys, err := mark7.System(model.Config{Params: mark7.Deployed})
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
	hasFailed [4]bool         // by ID: a write has failed
	keys      [3]*history.History[model.Request, string]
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
		peers[id] = c.Node(func(*sim.Node) { c.start(runner.Config{System: sys, Self: id, Peers: peers, Data: "data"}) }).Host + ":7000"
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
	n, err := runner.Start(config)
	switch {
	case err == nil:
		go func() { exit(n.Wait()) }()
	case c.refuses != nil && strings.Contains(err.Error(), "is damaged"):
		c.Note("refuses: %v", err)
		c.refuses()
	case c.hasFailed[config.Self] && strings.Contains(err.Error(), "the checksum of its meta page"):
		c.Note("refuses: %v", err) // a known limit: a write that ends within the first 80 bytes of this page looks like corruption
	default:
		exit(err)
	}
	c.nodes[config.Self] = n
}

// ask puts a value, or gets one if it is empty. Most values of key 0 are large, so a file changes between whole records and a journal.
func (c *cluster) ask(id, key int, value string) error {
	n := c.nodes[id]
	if n == nil {
		return nil
	}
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
