// Package cluster runs all agents of a system on this machine, with clients and faults. Then it
// checks the traces of the nodes against the model, and the history of the clients for
// linearizability.
package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/caulk-go/caulk/internal/sys/authority"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/validate"
)

// Options describe a run.
type Options struct {
	System   model.System  // its faults are those that can happen
	Dir      string        // for the nodes' data and traces; must exist and be empty
	Duration time.Duration // how long the clients send requests
	Clients  int           // number of clients; each waits for an answer before its next request
	Events   []Event       // in any order
	Faults   runner.Faults // of the network; Run sets the epoch
	Timer    time.Duration // Timer and Timers are described in runner.Config
	Timers   map[string]time.Duration
	History  io.Writer // receives an HTML page with the history of the clients; nil: none

	// TLS makes all nodes and clients use mutual TLS, with new certificates in the folder tls of Dir.
	TLS bool

	// Command starts a node in a separate process, which takes over the TCP listeners in the
	// config. If the process cannot be started, its Wait returns the error. If Command is nil, all
	// nodes run in this process.
	Command func(c runner.Config) Process

	Log func(line string) // as in runner.Config

	// Progress is called four times a second, from one goroutine; nil: not called.
	Progress func(Progress)
}

// Progress is the progress of a run.
type Progress struct {
	Elapsed         time.Duration // since the start
	Doing           string        // describes the current phase
	Asked, Answered int           // numbers of requests
}

// Event is a fault of a node.
type Event struct {
	Kind  EventKind
	Agent model.ID
	At    time.Duration // since the start
}

// EventKind is the kind of a fault.
type EventKind string

// The kinds of events.
const (
	Kill    EventKind = "kill"    // the process ends, and does not restart
	Restart EventKind = "restart" // the process ends, and restarts with its disk
	Wipe    EventKind = "wipe"    // the process ends, loses its disk, and restarts
	Pause   EventKind = "pause"   // the process is suspended, if it is a Pauser
	Resume  EventKind = "resume"  // the process continues
)

// Process is a running node.
type Process interface {
	Stop() // ends the node after its current steps, as runner.Node.Stop; does not wait
	Kill() // ends the node immediately; does not wait

	// Wait waits until the node has ended. It returns nil if the node was stopped or killed, a
	// *runner.AgentError if its agent has halted or failed, and any other error otherwise.
	Wait() error
}

// Pauser is a Process that can be suspended until it is resumed or killed.
type Pauser interface {
	Pause()
	Resume()
}

// Run runs the cluster until the duration is over, or the context is done, and returns the report.
// It returns a one-line error if something could not be started.
func Run(ctx context.Context, o Options) (*Report, error) {
	transport := &http.Transport{MaxIdleConnsPerHost: 256}
	c := &cluster{o: o, injected: map[string]int{}, scheme: "http://", http: http.Client{Timeout: requestTimeout, Transport: transport}}
	if o.TLS {
		c.authority = authority.New()
		c.scheme = "https://"
		transport.TLSClientConfig = c.authority.Client(c.authority.Issue("client", authority.Lifetime))
	}
	load := &load{c: c, kind: kindOf(&o.System)}
	c.phase.Store("starting nodes")
	defer c.reportProgress(load)()
	defer c.kill()
	if err := c.start(); err != nil {
		return nil, err
	}
	if err := c.ready(ctx); err != nil {
		return nil, err
	}
	c.phase.Store("running")
	work, cancel := context.WithTimeout(ctx, o.Duration)
	defer cancel()
	load.start(work)
	err := c.events(work, load.began)
	cancel()
	load.all.Wait()
	c.http.CloseIdleConnections()
	took := time.Since(load.began)
	c.phase.Store("stopping nodes")
	if err := errors.Join(err, c.stop()); err != nil {
		return nil, err
	}
	return c.report(load, took)
}

type cluster struct {
	o         Options
	nodes     []*node // index i-1 is agent i
	http      http.Client
	scheme    string               // of the clients' URLs
	authority *authority.Authority // nil without TLS
	injected  map[string]int
	commits   int
	failures  []Failure
	phase     atomic.Value // the current phase, a string

	hasRefused atomic.Bool // an agent has answered that an input is not possible in its state
}

// reportProgress reports the progress until end is called.
func (c *cluster) reportProgress(l *load) (end func()) {
	if c.o.Progress == nil {
		return func() {}
	}
	began := time.Now()
	ctx, stop := context.WithCancel(context.Background())
	var all sync.WaitGroup
	all.Go(func() {
		for sleep(ctx, progressInterval); ctx.Err() == nil; sleep(ctx, progressInterval) {
			answered := l.answered.Load() // first, so that it is at most the number of requests
			c.o.Progress(Progress{time.Since(began), c.phase.Load().(string), int(l.requests.Load()), int(answered)})
		}
	})
	return func() {
		stop()
		all.Wait()
	}
}

// progressInterval is the time between two reports of the progress.
const progressInterval = 250 * time.Millisecond

// events injects the faults, in order of time, and waits until the context is done.
func (c *cluster) events(ctx context.Context, began time.Time) error {
	events := slices.Clone(c.o.Events)
	slices.SortStableFunc(events, func(a, b Event) int { return int(a.At - b.At) })
	for _, e := range events {
		if sleep(ctx, time.Until(began.Add(e.At))); ctx.Err() != nil {
			return nil
		}
		if err := c.inject(e); err != nil {
			return err
		}
	}
	<-ctx.Done()
	return nil
}

func (c *cluster) inject(e Event) error {
	n := c.nodes[e.Agent-1]
	p, canPause := n.process.(Pauser)
	switch running := n.running.Load(); {
	case !running && e.Kind != Restart && e.Kind != Wipe:
		return nil // the node has already ended
	case !canPause && (e.Kind == Pause || e.Kind == Resume):
		return nil
	case e.Kind == Pause:
		c.injected[string(e.Kind)]++
		p.Pause()
		return nil
	case e.Kind == Resume:
		p.Resume()
		return nil
	case running:
		c.addCounters(n)
		n.process.Kill()
	}
	if err := c.await(n); err != nil {
		return err
	}
	c.injected[string(e.Kind)]++
	switch e.Kind {
	case Kill:
		return nil
	case Wipe:
		if err := os.RemoveAll(n.config.Data); err != nil {
			return err
		}
		n.config.Incarnation = n.starts
	}
	return c.begin(n)
}

// checkTraces checks the traces against the model.
func (c *cluster) checkTraces() (*validate.Report, error) {
	_, files, err := validate.Setting([]string{filepath.Join(c.o.Dir, "trace")})
	if err != nil {
		return nil, err
	}
	return validate.Check(&c.o.System, files, func(done, of int) {
		c.phase.Store(fmt.Sprintf("checking traces: %d of %d steps", done, of))
	})
}
