package runner

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/algos/paxoslog"
	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/roster"
	"github.com/caulk-go/caulk/runner/internal/timers"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// memory is a Storage. A copy of it is a backup.
type memory struct{ record []byte }

func (m *memory) Load() ([]byte, error) { return m.record, nil }

func (m *memory) Save(record []byte) error {
	m.record = record
	return nil
}

// lines is a log.
type lines struct {
	mu  sync.Mutex
	all []string
}

func (l *lines) add(line string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = append(l.all, line)
}

func (l *lines) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Join(l.all, "\n")
}

// rack contains three nodes in memory, for a bubble of synctest.
type rack struct {
	t       *testing.T
	machine *machine.Machine // shared, because to make it takes most of the time of a start
	nodes   wires
	disks   [4]memory
	log     lines

	cluster, formerCluster string // of the nodes that start from now on

	starting sync.Mutex // a node can send before it is in nodes, and the reply must not go to its predecessor
}

// Send implements Transport. Packets to a node that has ended are lost, so that it learns nothing when it returns.
func (r *rack) Send(ctx context.Context, to model.ID, packet []byte) error {
	r.awaitStart()
	if err := r.nodes.Send(ctx, to, packet); !errors.Is(err, ErrStopped) {
		return err
	}
	return nil
}

func (r *rack) awaitStart() {
	r.starting.Lock()
	defer r.starting.Unlock()
}

func storeSystem(t *testing.T) model.System { return storeWith(t, nil) }

// largeStoreSystem is the store of caulk node.
func largeStoreSystem(t *testing.T) model.System {
	return storeWith(t, paxoslog.Algorithms()[0].CommandDefaults)
}

// withEachStore runs a test with the store of a Go program, and with that of caulk node.
func withEachStore(t *testing.T, test func(r *rack)) {
	t.Run("deployed", func(t *testing.T) { inRack(t, storeSystem(t), test) })
	t.Run("large", func(t *testing.T) { inRack(t, largeStoreSystem(t), test) })
}

func storeWith(t *testing.T, more map[string]int) model.System {
	longtest.Require(t) // the machine explores the system for its types
	mark7 := paxoslog.Algorithms()[0]
	params := maps.Clone(mark7.Deployed)
	maps.Copy(params, more)
	sys, err := mark7.System(model.Config{Params: params})
	if err != nil {
		t.Fatal(err)
	}
	sys.Restart = sys.Population()
	return sys
}

func inRack(t *testing.T, sys model.System, test func(r *rack)) {
	synctest.Test(t, func(t *testing.T) {
		r := &rack{t: t, cluster: "rack"}
		r.use(sys)
		defer r.kill(sys.Population()...)
		r.start(sys.Population()...)
		test(r)
	})
}

// use sets the system of the nodes that start from now on.
func (r *rack) use(sys model.System) {
	m, err := machine.New(&sys)
	if err != nil {
		r.t.Fatal(err)
	}
	r.machine = m
}

func (r *rack) tryStart(id model.ID, incarnation int) error {
	r.starting.Lock()
	defer r.starting.Unlock()
	n, err := openWith(Config{System: *r.machine.Sys, Self: id, Cluster: r.cluster, FormerCluster: r.formerCluster, Transport: r, Storage: &r.disks[id], Incarnation: incarnation, Log: r.log.add}, r.machine)
	if err == nil {
		n.serve()
	}
	r.nodes[id].Store(n)
	return err
}

func (r *rack) start(ids ...model.ID) {
	r.t.Helper()
	for _, id := range ids {
		if err := r.tryStart(id, 0); err != nil {
			r.t.Fatal(err)
		}
	}
}

func (r *rack) kill(ids ...model.ID) {
	synctest.Wait()
	for _, id := range ids {
		if n := r.nodes[id].Swap(nil); n != nil {
			n.Kill()
			<-n.Ended()
		}
	}
}

// replace starts a node again with another disk.
func (r *rack) replace(id model.ID, disk memory, incarnation int) {
	r.t.Helper()
	r.kill(id)
	r.disks[id] = disk
	if err := r.tryStart(id, incarnation); err != nil {
		r.t.Fatal(err)
	}
}

// restart starts a node again with its own disk, which it can write to until it has ended.
func (r *rack) restart(id model.ID, incarnation int) {
	r.t.Helper()
	r.kill(id)
	r.replace(id, r.disks[id], incarnation)
}

func (r *rack) ask(id model.ID, client int, request model.Request) (string, error) {
	ctx, cancel := context.WithTimeout(r.t.Context(), 10*time.Second)
	defer cancel()
	answer, err := r.nodes[id].Load().Ask(ctx, client, request)
	return answer.Value, err
}

func (r *rack) put(id model.ID, key, value string) {
	r.t.Helper()
	if _, err := r.ask(id, 0, model.Request{Put: true, Key: key, Value: value}); err != nil {
		r.t.Fatalf("a put to node %d: %v\n%s", id, err, &r.log)
	}
}

func (r *rack) expect(id model.ID, key, want string) {
	r.t.Helper()
	if value, err := r.ask(id, 0, model.Request{Key: key}); value != want || err != nil {
		r.t.Errorf("node %d reads %q, %v, and not %q", id, value, err, want)
	}
}

// idle lets all nodes send to each other.
func (r *rack) idle() { timers.Sleep(r.t.Context(), 4*DefaultTimer, nil) }

// expectRetired checks that a node ends without an answer, and does not start again while its peers are down.
func (r *rack) expectRetired(id model.ID, want string) {
	r.t.Helper()
	r.expectEnded(id, want)
	if err := r.tryStart(id, 0); err == nil || !strings.Contains(err.Error(), "has lost data") {
		r.t.Errorf("its next start gives %v", err)
	}
}

func (r *rack) expectEnded(id model.ID, want string) {
	r.t.Helper()
	if value, err := r.ask(id, 0, model.Request{Key: "k"}); !errors.Is(err, ErrStopped) {
		r.t.Fatalf("node %d answers %q, %v", id, value, err)
	}
	r.expectError(id, want)
}

// expectError waits until a node has ended.
func (r *rack) expectError(id model.ID, want string) {
	r.t.Helper()
	if err := r.nodes[id].Load().Wait(); err == nil || !strings.Contains(err.Error(), want) {
		r.t.Errorf("node %d ends with %v", id, err)
	}
}

// expectWaiting checks that a node serves nothing for a long time, and names its accuser.
func (r *rack) expectWaiting(id, accuser model.ID) {
	r.t.Helper()
	n, name := r.nodes[id].Load(), fmt.Sprintf("agent %d knows this node with another folder", accuser)
	for range 30 {
		timers.Sleep(r.t.Context(), roster.DisputeTime/4, nil)
		err := n.request(r.t.Context(), tracelog.Step{Move: tracelog.Act})
		if !errors.Is(err, ErrBusy) || !strings.Contains(err.Error(), name) {
			r.t.Fatalf("a request to node %d gives %v\n%s", id, err, &r.log)
		}
	}
	s, err := n.Status(r.t.Context())
	isReady := n.probe(r.t.Context()) == nil
	if err != nil || !slices.Equal(s.Accusers, []model.ID{accuser}) || isReady || !strings.Contains(r.log.String(), name) {
		r.t.Errorf("node %d has the status %+v, %v, and is ready: %t\n%s", id, s, err, isReady, &r.log)
	}
}
