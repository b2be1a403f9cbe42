package conformance

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/sim"
)

// cluster is one run. It records what has really happened to the nodes, and what they have reported.
type cluster struct {
	sys     model.System
	sites   [agents + 1]site // by ID
	rollout *rollout         // nil if the agents have one version
	outages *outages         // nil unless agents can have the method Disconnected

	hasCountdowns   bool
	hasBroker       bool // it is the nodes' Transport, in place of HTTP
	hasStalls       bool // links of the broker can begin to stall
	player          player
	hasKilledPlayer bool // a process that had the player has not stopped cleanly

	reports []string // the lines of the logs about unchecked faults
	traces  traces

	restarts, wipes map[model.ID]int
	hasLostQueues   bool // a process was killed while it can have had messages, or a disk was wiped
	hasLostNumbers  bool // a disk was wiped
	hasSettled      bool // no message is on its way, so a kill loses none
}

// site is a machine.
type site struct {
	disk        disk
	starts      int
	incarnation int       // for the next start, after a wipe
	isRunning   bool      // its last process has not stopped cleanly
	isStopping  bool      // it has begun a clean stop
	muteUntil   time.Time // until then, the connections break in place of each response
	mailbox     mailbox
}

// disk is a runner.Storage. A write takes time, and a crash can come before or after it has taken effect.
type disk struct{ record []byte }

func (d *disk) Load() ([]byte, error) { return d.record, nil }

func (d *disk) Save(record []byte) error {
	elapse(pick(time.Millisecond, 2*time.Millisecond, 40*time.Millisecond))
	d.record = record
	elapse(time.Millisecond)
	return nil
}

const traceFolder = "trace"

// start starts the process of a node.
func (c *cluster) start(n *sim.Node) (*runner.Node, error) {
	if c.sys.Agents == nil {
		c.sys, c.hasBroker = randomSystem(c.hasCountdowns), oneIn(2)
		c.player.isFaulty = oneIn(2)
		c.hasStalls = !oneIn(4)
		if c.rollout != nil {
			c.rollout.begin(c)
		}
		if c.outages != nil {
			c.outages.begin(c)
		}
		if c.hasBroker { // a Transport gets no greetings, so a node can miss the restarts of a peer
			delete(c.sys.Budgets, model.Restarts)
		}
	}
	id, s := model.ID(n.ID), &c.sites[n.ID]
	c.countStart(id)
	config := runner.Config{
		System: c.sys, Self: id, Cluster: "random", Transport: broker{c, id},
		Storage: &s.disk, Incarnation: s.incarnation, Trace: traceFolder, Timer: tick, Explore: explore,
		Outside: c.outside(id),
		Log: func(line string) {
			fmt.Println(line)
			if strings.Contains(line, explore) {
				c.reports = append(c.reports, line)
			}
		},
	}
	if c.rollout != nil {
		c.rollout.configure(&config)
	}
	if c.outages != nil {
		config.DisconnectAfter, config.Faults = c.outages.timeout, c.outages.faults
	}
	if !c.hasBroker {
		l, err := net.Listen("tcp", n.IP+":7000")
		if err != nil {
			return nil, err
		}
		config.Transport, config.Listener = nil, mutedListener{l, s}
		config.Peers = map[model.ID]string{1: "node1:7000", 2: "node2:7000", 3: "node3:7000"}
	}
	node, err := runner.Start(config)
	s.incarnation = 0
	if err == nil && c.hasBroker {
		go s.mailbox.deliverTo(node)
	}
	return node, err
}

// explore precedes the flags in a report.
const explore = "EXPLORE"

// countStart records the fault that the start of a process is.
func (c *cluster) countStart(id model.ID) {
	s := &c.sites[id]
	hasQuietSeal := c.hasSettled && !c.hasBroker
	isKilledWithoutSeal := s.isRunning && !hasQuietSeal
	c.hasLostQueues = c.hasLostQueues || isKilledWithoutSeal || s.incarnation > 0
	c.hasLostNumbers = c.hasLostNumbers || s.incarnation > 0
	if id == caller && s.isRunning && c.hasStandIn() {
		c.hasKilledPlayer = true
	}
	switch {
	case s.starts == 0:
	case s.incarnation > 0 && s.disk.record == nil, !c.sys.Node(id).Persists():
		c.wipes[id]++
	default:
		c.restarts[id]++
	}
	s.starts++
	s.isRunning = true
	s.isStopping = false
}

// restart stops a node cleanly, and starts it again after a while.
func (c *cluster) restart(n *sim.Node, node *runner.Node) error {
	c.sites[n.ID].isStopping = true
	node.Stop()
	if err := node.Wait(); err != nil {
		return err
	}
	c.sites[n.ID].isRunning = false
	elapse(pick(0, 30*time.Millisecond, 500*time.Millisecond))
	n.Restart()
	return nil
}

// wipe kills a node, and starts it with an empty disk, as the manual says.
func (c *cluster) wipe(n *sim.Node, node *runner.Node) {
	// A node knows of its restarts only since its last wipe, as the manual says too.
	if _, isLimited := c.sys.Budgets[model.Restarts]; isLimited {
		return
	}
	if c.rollout != nil { // after a kill, a wipe and an upgrade can be one step of a trace
		return
	}
	node.Kill()
	<-node.Ended()
	s := &c.sites[n.ID]
	s.disk, s.incarnation = disk{}, 100*s.starts
	n.Restart()
}

func poke(node *runner.Node) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_ = node.Input(ctx, "poke") // the trace shows whether it has happened
}

// settle waits until no node has made a step or a call, or has had a message to send, for a while.
func (c *cluster) settle(nodes *sim.Servers[*runner.Node]) error {
	const while = 1500 * time.Millisecond
	var steps [2]int
	for i := range steps {
		elapse(time.Duration(i) * while)
		steps[i] = len(c.player.calls) // they are the steps of the stand-in
		err := nodes.Each(func(n *sim.Node, node *runner.Node) error {
			if len(c.sites[n.ID].mailbox.waiting) > 0 {
				return errors.New("its mailbox has packets")
			}
			s, err := node.Status(context.Background())
			if err != nil {
				return err
			}
			steps[i] += s.Steps
			for _, peer := range s.Peers {
				isReached := peer.Connected || c.hasBroker // a Transport gets no greetings
				if peer.Waiting > 0 || !isReached {
					return fmt.Errorf("it does not reach agent %d", peer.Agent)
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	if steps[0] != steps[1] {
		return errors.New("the nodes still make steps")
	}
	return nil
}

// traces contains trace files by name.
type traces map[string][]byte

// collect reads the traces of the present node.
func (t traces) collect(*sim.Node, *runner.Node) error {
	folder := os.DirFS(traceFolder)
	return fs.WalkDir(folder, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			t[name], err = fs.ReadFile(folder, name)
		}
		return err
	})
}

// inFolder calls check with a temporary folder that contains the traces.
func (t traces) inFolder(parent string, check func(dir string) error) error {
	dir, err := os.MkdirTemp(parent, "")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := os.Mkdir(filepath.Join(dir, olderFolder), 0o700); err != nil {
		return err
	}
	for name, text := range t {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o600); err != nil {
			return err
		}
	}
	return check(dir)
}

// mutedListener loses the responses of a node, which has accepted their packets.
type mutedListener struct {
	net.Listener
	site *site
}

func (l mutedListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return mutedConn{conn, l.site}, err
}

type mutedConn struct {
	net.Conn
	site *site
}

func (c mutedConn) Write(b []byte) (int, error) {
	if time.Now().Before(c.site.muteUntil) {
		c.Close()
	}
	return c.Conn.Write(b)
}

// elapse waits on the simulated clock, which takes no real time.
func elapse(d time.Duration) { <-time.After(d) }
