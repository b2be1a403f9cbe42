package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/caulk-go/caulk/internal/agent/unchecked"
	"github.com/caulk-go/caulk/internal/sys/authority"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
)

// node is a node of the cluster, with its config.
type node struct {
	config         runner.Config
	peers, clients *net.TCPListener // stay open between two starts, so that no other process can take the ports
	starts         int              // number of starts

	process Process // nil after await
	running atomic.Bool
	ended   chan error // receives the result of the process
}

// Failure describes an agent that has ended its node.
type Failure struct {
	Agent       model.ID `json:"agent"`
	Incarnation int      `json:"incarnation"`
	Step        int      `json:"step"`
	Halted      bool     `json:"halted"` // if false, its code has failed
	Reason      string   `json:"reason"` // in one line
}

func (c *cluster) start() error {
	c.o.Faults.Epoch = time.Now()
	addresses := map[model.ID]string{}
	for _, id := range c.o.System.Population() {
		n := &node{ended: make(chan error, 1), config: runner.Config{
			System: c.o.System, Self: id, Peers: addresses, Data: filepath.Join(c.o.Dir, fmt.Sprintf("data-%d", id)),
			Trace: filepath.Join(c.o.Dir, "trace"), Timer: c.o.Timer, Timers: c.o.Timers, Faults: c.o.Faults,
			Log: func(line string) {
				// A run has new ports, which no earlier cluster knows. With a name, caulk node would refuse its data.
				if c.o.Log != nil && !strings.HasSuffix(line, unchecked.Unnamed) {
					c.o.Log(c.o.System.NameOf(id) + ": " + line)
				}
			},
		}}
		c.nodes = append(c.nodes, n)
		if err := cmp.Or(n.config.Check(), listen(&n.peers), listen(&n.clients), c.certify(&n.config)); err != nil {
			return err
		}
		addresses[id] = n.peers.Addr().String()
	}
	for _, n := range c.nodes {
		if err := c.begin(n); err != nil {
			return err
		}
	}
	return nil
}

// certify writes the TLS files of a node, if the run uses TLS.
func (c *cluster) certify(config *runner.Config) error {
	if c.authority == nil {
		return nil
	}
	dir := filepath.Join(c.o.Dir, "tls")
	name := fmt.Sprintf("agent-%d", config.Self)
	pair := c.authority.Issue(name, authority.Lifetime)
	ca := filepath.Join(dir, "ca.pem")
	config.TLS = runner.TLS{Cert: filepath.Join(dir, name+".pem"), Key: filepath.Join(dir, name+".key"), CA: ca, ClientCA: ca}
	return cmp.Or(
		os.MkdirAll(dir, 0o700),
		os.WriteFile(ca, c.authority.PEM, 0o600),
		os.WriteFile(config.TLS.Cert, pair.Cert, 0o600),
		os.WriteFile(config.TLS.Key, pair.Key, 0o600),
	)
}

func listen(l **net.TCPListener) (err error) {
	*l, err = net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	return err
}

// begin starts a node.
func (c *cluster) begin(n *node) (err error) {
	if err := cmp.Or(n.peers.SetDeadline(time.Time{}), n.clients.SetDeadline(time.Time{})); err != nil {
		return err
	}
	n.config.Listener, n.config.Clients = &sharedListener{TCPListener: n.peers}, &sharedListener{TCPListener: n.clients}
	var p Process
	if c.o.Command != nil {
		p = c.o.Command(n.config)
	} else if p, err = runner.Start(n.config); err != nil {
		return c.failed(err)
	}
	n.process = p
	n.starts++
	n.running.Store(true)
	go func() {
		err := p.Wait()
		n.running.Store(false)
		n.ended <- err
	}()
	return nil
}

// readyTimeout limits the time until all nodes answer, and readyPause is the time between two
// requests.
const (
	readyTimeout = 30 * time.Second
	readyPause   = 10 * time.Millisecond
)

// ready waits until every node answers or has ended.
func (c *cluster) ready(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	for _, n := range c.nodes {
		for n.running.Load() && c.status(n) == nil {
			sleep(ctx, readyPause)
			if err := ctx.Err(); errors.Is(err, context.DeadlineExceeded) {
				return fmt.Errorf("agent %d does not answer %s after its node was started", n.config.Self, readyTimeout)
			} else if err != nil {
				return err
			}
		}
	}
	return nil
}

// await waits until a node has ended. It returns an error unless the node was stopped or killed, or
// its agent has ended it.
func (c *cluster) await(n *node) error {
	if n.process == nil {
		return nil
	}
	n.process = nil
	return c.failed(<-n.ended)
}

// failed records an error caused by an agent, and returns all others.
func (c *cluster) failed(err error) error {
	agent, ok := errors.AsType[*runner.AgentError](err)
	if !ok {
		return err
	}
	c.failures = append(c.failures, Failure{agent.Agent, agent.Incarnation, agent.Seq, agent.Halted, agent.Reason})
	return nil
}

// stop adds the counters of all running nodes, stops them, and waits for them.
func (c *cluster) stop() (failures error) {
	for _, n := range c.nodes {
		if n.running.Load() {
			c.addCounters(n)
			n.process.Stop()
		}
	}
	for _, n := range c.nodes {
		if err := c.await(n); err != nil {
			failures = errors.Join(failures, fmt.Errorf("agent %d: %w", n.config.Self, err))
		}
	}
	return failures
}

// kill ends all remaining nodes, and closes all ports.
func (c *cluster) kill() {
	c.http.CloseIdleConnections()
	for _, n := range c.nodes {
		if n.process != nil {
			n.process.Kill()
			<-n.ended // ignore its error: Run returns an earlier one
		}
		n.peers.Close() // can be nil
		n.clients.Close()
	}
}

// sharedListener is a listener for one run of a node. Close sets a deadline, but the port stays open
// for the next run. Only one shared listener of a port can be in use.
type sharedListener struct {
	*net.TCPListener
	closed atomic.Bool
}

func (l *sharedListener) Accept() (net.Conn, error) {
	conn, err := l.TCPListener.Accept()
	if !l.closed.Load() {
		return conn, err
	}
	if err == nil {
		conn.Close()
	}
	return nil, net.ErrClosed
}

func (l *sharedListener) Close() error {
	if l.closed.Swap(true) {
		return nil
	}
	return l.SetDeadline(time.Unix(1, 0)) // ends Accept
}
