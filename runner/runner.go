// Package runner runs one agent of a system on a real network. It calls the same functions that the
// search has checked.
//
// A move of the model is called a step here: the agent receives a message, a timer expires, or a
// client sends a request. One goroutine makes the steps one after another. The persistent state is
// durable before anything that depends on it leaves the node: a message, an answer to a client, or
// the status. Many steps share one commit, so the disk does not limit the number of steps.
// (Nightingale et al., "Rethink the Sync", OSDI 2006.)
//
// A Go program talks to its agent through [As], and carries out its side effects with [Play]. HTTP
// clients use the port in [Config].Clients.
// [Transport] and [Storage] replace HTTP and the file on disk.
//
// The network can lose and delay messages, but never blocks a node: if another node is too slow,
// the oldest messages to it are dropped and counted. Without [Config].TLS, whoever reaches a port can
// speak as any agent or client.
package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"sync"
	"time"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/clientapi"
	"github.com/caulk-go/caulk/runner/internal/continuity"
	"github.com/caulk-go/caulk/runner/internal/link"
	"github.com/caulk-go/caulk/runner/internal/mtls"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
	"github.com/caulk-go/caulk/runner/internal/port"
	"github.com/caulk-go/caulk/runner/internal/reports"
	"github.com/caulk-go/caulk/runner/internal/roster"
	"github.com/caulk-go/caulk/runner/internal/store"
	"github.com/caulk-go/caulk/runner/internal/timers"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// Config describes the agent to run, and its environment.
type Config struct {
	// System is the system of the agent. It must be the same for all nodes of one Version, except
	// for local parameters (see model.Param). Its faults are those that can happen in this run;
	// traces contain them.
	System model.System
	Self   model.ID

	// Version numbers the builds of System: 1, 2, 3 and so on; 0: none. Nodes whose versions differ
	// by one convert each other's messages by the names of their fields, as scenario.Rolling does.
	// If a value other than zero has no place, the message is dropped, and Status.Unchecked says so.
	// Nodes whose versions differ by more refuse each other. Nodes with the same version, and a node
	// without one, need the same types of messages.
	Version int

	// Outside contains the roles (see model.Named) of the agents that only stand in for the world,
	// such as a webhook or the clients, with their players. They must be the last agents. No node
	// runs them, and they are no peers.
	Outside map[string]Player

	// Cluster is the name of the cluster; empty: none. It has up to 60 ASCII letters, digits, dots,
	// hyphens and underscores. The node refuses packets with another name or none, and a record
	// with another name. A record that has no name, or the name FormerCluster, gets this one.
	// Give each new or restored cluster a new name: only that keeps out the nodes of an earlier one.
	Cluster, FormerCluster string

	// Transport sends messages to the other agents. The node does not close it. If it is nil, the
	// node uses HTTP: it connects to Peers, which are HOST:PORT, and accepts connections from
	// Listener. Peers can contain the node itself. Messages to agents that are not in Peers are
	// lost.
	Transport Transport
	Peers     map[model.ID]string
	Listener  net.Listener

	// Storage contains what must survive a restart. The node does not close it. If it is nil, the
	// node uses a file in the folder Data, which it creates if necessary, readable only by its
	// owner. An agent without persistent state needs neither.
	Storage Storage
	Data    string

	// Clients accepts connections of HTTP clients; nil: none. The node closes both listeners when
	// it ends.
	Clients net.Listener

	// TLS protects Listener and the connections to Peers, and optionally Clients. Start logs a
	// warning for each listener beyond loopback that it does not protect.
	TLS TLS

	// AllowHosts contains the names by which a proxy reaches the node. A port on loopback without
	// TLS refuses requests for all other hosts, except localhost and IP addresses.
	AllowHosts []string

	// MaxState is the size of the agent's state, in bytes, above which the port Clients refuses
	// requests of more than 1 KiB, except gets; 0: no limit.
	MaxState int64

	// Incarnation is the number of earlier starts of the agent, as far as the caller knows. It is
	// used if the storage was lost: if it is greater than 0, the agent starts as after a wipe.
	//
	// Peers notice a storage that was emptied or replaced by an old copy. Unless System allows a wipe of
	// the agent, its node then ends with an error. If the node cannot rule out that the peer is of an earlier
	// cluster, it serves nothing while that peer runs: see Status.Accusers. An Incarnation that is greater
	// than all earlier values of this field overrides both, at the caller's risk. Set it for one start only.
	Incarnation int

	// Explore is the command line that checks System. If a fault happens that System does not allow, the log and
	// the status show it, with the flags for this fault. Empty: "explore", with the flags of the
	// whole system, except for the parameters in model.Algorithm.Deployed. If no algorithm has made
	// System, or its code was changed after that, only the flags for the fault are shown.
	Explore string

	// Trace is the folder for the trace; empty: none.
	Trace string

	// Timers contains the durations of timers by the names of their actions; Timer is the duration
	// of all others; 0: DefaultTimer. A timer expires when its action has been possible for this
	// duration, and no message from another agent has arrived meanwhile. A random time, up to the
	// same duration, is added, so that agents do not act simultaneously. With model.Action.Awaits,
	// only progress starts a timer again.
	//
	// Timer is also the duration of a tick. A model.Countdown expires after its ticks, whatever arrives.
	// Nodes whose ticks differ by more than System.Drift covers say so in Status.Unchecked.
	Timers map[string]time.Duration
	Timer  time.Duration

	// DisconnectAfter is how long a peer can be silent before its connection breaks; 0: 10 s. It
	// applies only on tcp, if an agent of System has the method Disconnected: see model.Break. The
	// nodes of such a system send each other at least four packets in this time.
	DisconnectAfter time.Duration

	Faults Faults // injected into messages to other agents

	// EachCommits commits each step separately, to measure the cost.
	EachCommits bool

	// Log is called with each line for the operator, from several goroutines; nil: no log.
	Log func(line string)

	// Logger gets the same lines, with levels; nil: none. Each has the attribute "agent", and where
	// they apply "cluster", "peer", "fault" and "role".
	Logger *slog.Logger
}

// DefaultTimer is the default of Config.Timer.
const DefaultTimer = 500 * time.Millisecond

// defaultDisconnectAfter outlasts a usual restart, and one packet that times out.
const defaultDisconnectAfter = 10 * time.Second

// Node is a running agent.
type Node struct {
	c       Config
	machine *machine.Machine
	node    model.Node
	tracer  *tracer
	log     *nodelog.Log
	tick    time.Duration // 0 if the agent has no countdowns

	store       *store.Store
	credentials *mtls.Credentials // nil without TLS

	inbox   *link.Inbox
	peers   []model.ID // the other agents
	links   *link.Net
	faults  map[model.ID]*injector // by peer; only the loop uses them
	sending sync.WaitGroup         // the goroutines of the links, and those that watch the TLS files and the roster
	callers *callers
	api     *clientapi.API
	ports   []*port.Port

	agent   *agent   // used only by the loop
	waiters []waiter // the same
	roster  *roster.Roster
	vitals  vitals
	reports *reports.Reports

	formatting sync.Mutex // one state at a time, because its text needs several times its memory

	stop, kill context.CancelFunc
	stopping   context.Context // done when the node must stop
	killed     context.Context // done when it must not commit or send anything
	ended      chan struct{}
	err        error // valid after ended is closed
}

// Start starts a node. It returns a one-line error, and closes the listeners, if the config is
// invalid, a folder or a file of TLS cannot be used, the storage fails, or its record belongs to
// another agent or cluster, or is known to be outdated. It migrates the record of an earlier version of the agent, or refuses it:
// see [model.Upgrader].
func Start(c Config) (*Node, error) {
	n, err := open(c)
	if err != nil {
		for _, l := range []net.Listener{c.Listener, c.Clients} {
			if l != nil {
				l.Close()
			}
		}
		return nil, err
	}
	n.serve()
	return n, nil
}

func open(c Config) (*Node, error) {
	if err := c.Check(); err != nil {
		return nil, err
	}
	m, err := machine.New(&c.System)
	if err != nil {
		return nil, err
	}
	return openWith(c, m)
}

// openWith is open for a valid config, with the machine of its system.
func openWith(c Config, m *machine.Machine) (n *Node, err error) {
	n = &Node{c: c, machine: m, node: c.System.Node(c.Self), log: c.newLog(), ended: make(chan struct{})}
	n.credentials, err = c.TLS.load(c.Self)
	if err != nil {
		return nil, err
	}
	dialect := wire.Dialect{Version: c.Version}
	if c.Version != 0 {
		dialect.Schema, _, err = m.BodySchema()
		if err != nil {
			return nil, err
		}
	}
	n.roster = roster.New(&n.c.System, c.members(), c.Self)
	n.reports = &reports.Reports{System: &n.c.System, Self: c.Self, Explore: c.Explore, Count: n.roster.Count, Log: n.log}
	n.tick = c.durations().TickOf(n.node)
	n.callers, n.api = newCallers(n), newClientAPI(n)
	n.killed, n.kill = context.WithCancel(context.Background())
	n.stopping, n.stop = context.WithCancel(n.killed)
	n.openLinks(dialect)
	n.agent, n.tracer = newAgent(n), &tracer{dir: c.Trace, log: n.log}
	if c.Trace != "" { // before the storage records this start
		if err := os.MkdirAll(c.Trace, 0o700); err != nil {
			return nil, traceError(c.Trace, err)
		}
	}
	stored, found, err := n.openStorage()
	if err == nil {
		n.logIncarnation()
		n.logName()
		n.logAssumptions()
		n.logConfig()
		n.logActingStandIns()
		start := continuity.Start{HasRecord: found, Incarnation: stored.Incarnation, Durable: positionOf(stored.Durable), Override: c.Incarnation}
		err = n.agent.begin(stored, found, start, n.links.Restore(stored.Incarnation, c.Incarnation))
	}
	if err != nil {
		n.tracer.close()
		return nil, errors.Join(err, n.store.Close())
	}
	return n, nil
}

func (n *Node) openLinks(dialect wire.Dialect) {
	c := &n.c
	n.links = link.New(link.Config{
		System: &c.System, Self: c.Self, Cluster: c.Cluster, Transport: c.Transport, Peers: c.Peers,
		DisconnectAfter: cmp.Or(c.DisconnectAfter, defaultDisconnectAfter),
		IsCut:           func(peer model.ID) bool { return c.Faults.isCut(c.Self, peer, time.Now()) },
		Dialect:         dialect, Members: c.members(), Players: c.players(),
		HasStorage: c.Storage != nil || c.Data != "", HasTrace: c.Trace != "", HasPort: c.Listener != nil,
		Tick: n.tick, Credentials: n.credentials,
		Machine: n.machine, Roster: n.roster, Reports: n.reports, Log: n.log,
		Stopping: n.stopping, Killed: n.killed, ErrStopped: ErrStopped, PassAnswer: n.passAnswer,
	})
	n.inbox, n.faults = n.links.Inbox, map[model.ID]*injector{}
	for _, id := range model.IDs(c.members()) {
		if id != c.Self {
			n.peers = append(n.peers, id)
			n.faults[id] = new(newInjector(c, id))
		}
	}
}

// Check returns a one-line error if the config is invalid. It does not check files, folders and listeners.
func (c *Config) Check() error {
	if err := c.System.Check(); err != nil {
		return err
	}
	if err := c.System.Has(c.Self); err != nil {
		return fmt.Errorf("there is no agent %d to run: %w", c.Self, err)
	}
	hasTwoTransports := c.Transport != nil && (c.Listener != nil || len(c.Peers) > 0)
	hasTwoStorages := c.Storage != nil && c.Data != ""
	if hasTwoTransports || hasTwoStorages {
		return errors.New("set either Transport or Peers and Listener, and either Storage or Data")
	}
	if c.Version < 0 {
		return fmt.Errorf("the version must be at least 1, or 0 for none, not %d", c.Version)
	}
	if c.DisconnectAfter < 0 {
		return fmt.Errorf("DisconnectAfter must be positive, or 0 for the default, not %s", c.DisconnectAfter)
	}
	if c.Incarnation < 0 {
		return fmt.Errorf("the incarnation must be at least 0, not %d", c.Incarnation)
	}
	return cmp.Or(checkAccess(c), checkOutside(c), c.durations().Check(&c.System), c.Faults.check(&c.System))
}

func (c *Config) durations() timers.Durations {
	return timers.Durations{Timers: c.Timers, Timer: cmp.Or(c.Timer, DefaultTimer)}
}

// serve starts the node's goroutines.
func (n *Node) serve() {
	n.sending.Go(n.links.Run)
	n.sending.Go(n.warnIfUnconfirmed)
	if n.c.Listener != nil {
		n.ports = append(n.ports, n.links.Port(n.c.Listener, n.c.AllowHosts))
	}
	if n.c.Clients != nil {
		n.ports = append(n.ports, newClientPort(n))
	}
	for _, p := range n.ports { // after all exist, because the metrics list them
		p.Start()
	}
	if n.credentials != nil {
		n.sending.Go(func() {
			n.credentials.Watch(n.killed, func(format string, args ...any) { n.log.PrintOnce("the TLS files", format, args...) })
		})
	}
	go func() {
		defer close(n.ended)
		n.err = n.agent.run()
		n.close()
	}()
}

// close ends the goroutines of the node, and waits for them. If the node was stopped, it sends the
// queued messages first, and stores those that remain.
func (n *Node) close() {
	if n.err == nil {
		n.links.Drain()
	}
	isStopped := n.err == nil && n.killed.Err() == nil
	n.kill()
	n.sending.Wait()
	if isStopped {
		n.err = n.agent.saveAtStop()
	}
	for _, p := range n.ports {
		p.Close()
	}
	n.tracer.close()
	n.err = cmp.Or(n.err, n.store.Close())
	n.log.Flush()
}

// Stop ends the node, after it has committed the current steps and sent their messages. Except on tcp, the
// messages that are still queued are stored for the next start. It does not wait.
func (n *Node) Stop() { n.stop() }

// Kill ends the node as if its process had been killed: nothing more is committed or sent. It does not wait.
func (n *Node) Kill() { n.kill() }

// Wait waits until the node has ended and has released all its resources. It returns nil if the
// node was stopped or killed. Otherwise, it returns a one-line error: the storage has failed, a peer
// has shown that it has lost data (see [Config].Incarnation), or an [*AgentError].
//
// If a stop cannot store the queues, that is an error only if they have messages, and the system
// allows no losses.
func (n *Node) Wait() error {
	<-n.ended
	return n.err
}

// Ended is closed when the node has ended.
func (n *Node) Ended() <-chan struct{} { return n.ended }
