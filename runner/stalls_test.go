package runner

import (
	"context"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/algos/paxoslog"
	"github.com/caulk-go/caulk/algos/raft"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/port"
	"github.com/caulk-go/caulk/runner/internal/timers"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// wires connects three nodes in memory. Packets to a node that does not run are lost.
type wires [4]atomic.Pointer[Node]

func (w *wires) Send(_ context.Context, to model.ID, packet []byte) error {
	if n := w[to].Load(); n != nil {
		return n.Receive(packet)
	}
	return nil
}

// start starts a node of a deployed algorithm. With isPlain, its local parameters have their defaults.
func (w *wires) start(t *testing.T, a model.Algorithm, id model.ID, isPlain bool) *Node {
	sys, err := a.System(model.Config{Params: a.Deployed})
	if err == nil && isPlain {
		sys, err = sys.WithLocalParams(nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	n, err := Start(Config{System: sys, Self: id, Transport: w, Storage: noStorage{}})
	if err != nil {
		t.Fatal(err)
	}
	w[id].Store(n)
	t.Cleanup(func() {
		n.Kill()
		<-n.Ended()
	})
	return n
}

// A store without a majority is healthy but not ready, and its metrics show the timeouts. It becomes ready without a client.
func TestAnOperatorSeesAStall(t *testing.T) {
	longtest.RequireOrRace(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var w wires
		routes := newClientAPI(w.start(t, paxoslog.Algorithms()[0], 1, false)).Routes()
		expect := func(path string, status int, lines ...string) {
			t.Helper()
			answer := httptest.NewRecorder()
			routes.ServeHTTP(answer, httptest.NewRequest("GET", path, nil))
			for _, line := range append(lines, "") {
				if answer.Code != status || !strings.Contains(answer.Body.String(), line+"\n") {
					t.Errorf("%s should give %d %s, and gives %d %s", path, status, line, answer.Code, answer.Body)
				}
			}
		}
		expect("/readyz", 503)
		expect("/healthz", 200)
		expect("/get?key=k", 504)
		w.start(t, paxoslog.Algorithms()[0], 2, false)
		expect("/readyz", 200)
		expect("/get?key=k", 200)
		expect("/metrics", 200, `caulk_requests_total{path="/get",code="504"} 1`, `caulk_requests_total{path="/get",code="200"} 1`,
			`seconds_bucket{path="/get",le="1"} 1`, `seconds_bucket{path="/get",le="+Inf"} 2`, `seconds_sum{path="/get"} 2`, "caulk_waiting_requests 0")
	})
}

// A master without the parameter forward ignores forwarded commands. Its messages must not put off the follower's timeout.
func TestABusyMasterThatTakesNoCommands(t *testing.T) {
	longtest.RequireOrRace(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var w wires
		master := w.start(t, paxoslog.Algorithms()[0], 1, true)
		mark7 := paxoslog.Algorithms()[0]
		mark7.Deployed["forward"] = 1 // a strict follower needs no timeout
		follower := w.start(t, mark7, 2, false)
		ctx, cancel := context.WithTimeout(t.Context(), port.AnswerTimeout)
		defer cancel()
		go func() {
			for ctx.Err() == nil {
				_, _ = master.Ask(ctx, 0, model.Request{Put: true, Value: "v"}) // it can be deposed
				timers.Sleep(ctx, DefaultTimer/5, nil)
			}
		}()
		synctest.Wait()
		if answer, err := follower.Ask(ctx, 0, model.Request{}); err != nil || answer.Value != "v" {
			t.Errorf("the follower answers %+v, %v", answer, err)
		}
	})
}

// The store does not wait for a timeout if its master lacks the parameter forward.
func TestNoForwardToAPlainMaster(t *testing.T) {
	withEachStore(t, func(r *rack) {
		plain, err := r.machine.Sys.WithLocalParams(nil)
		if err != nil {
			r.t.Fatal(err)
		}
		r.use(plain)
		r.restart(1, 0)
		r.restart(3, 0)
		began := time.Now()
		for _, id := range []model.ID{1, 2, 3, 2, 1, 2} {
			r.put(id, "k", "v")
			synctest.Wait()
		}
		if took := time.Since(began); took > 0 {
			r.t.Errorf("the puts wait for %s", took)
		}
	})
}

// A candidate of Raft that cannot win does not put off the election of one that can.
func TestARefusedVoteRestartsNoTimer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := new(wires).start(t, raft.Algorithms()[0], 1, false)
		if err := n.probe(t.Context()); err != nil {
			t.Errorf("an agent that is no store is not ready: %v", err)
		}
		var body raft.Body = raft.AppendEntries{Term: 1, Entries: []raft.Entry{{Term: 1}}}
		for i := 1; i <= 12; i++ {
			text, err := n.machine.Body.Append(nil, body)
			if err != nil {
				t.Fatal(err)
			}
			if err := n.Receive((&shop{Node: n}).packet(2, i, wire.Message{Seq: i, Body: text})); err != nil {
				t.Fatal(err)
			}
			timers.Sleep(t.Context(), DefaultTimer/5, nil)
			if status, err := n.Status(t.Context()); err == nil && strings.HasPrefix(status.Label, "C") {
				return
			}
			body = raft.RequestVote{Term: 10 * i}
		}
		t.Error("the server never becomes a candidate")
	})
}

type slowNotebook struct{ notebook }

func (b slowNotebook) Receive(s notes, m model.Message[string]) (notes, []model.Message[string]) {
	<-time.After(DefaultTimer / 25)
	return b.notebook.Receive(s, m)
}

// Slow steps are committed before the timers of other nodes expire, although more of them wait.
func TestABatchEndsInTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, err := Start(Config{System: model.System{Agents: []model.Node{model.Of(slowNotebook{})}}, Self: 1, Storage: noStorage{}})
		if err != nil {
			t.Fatal(err)
		}
		began, done := time.Now(), make(chan error, 50)
		for range cap(done) {
			go func() { done <- n.Send(t.Context(), "a") }()
		}
		if err := <-done; err != nil || time.Since(began) > DefaultTimer/2 {
			t.Errorf("the first answer is %v, after %s", err, time.Since(began))
		}
		n.Kill()
		<-n.Ended()
	})
}

// Neither the writes nor the reads of a large value stay in the state.
func TestTheStateIsAsLargeAsItsData(t *testing.T) {
	longtest.Require(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var w wires
		n := w.start(t, paxoslog.Algorithms()[0], 1, false)
		w.start(t, paxoslog.Algorithms()[0], 2, false)
		value := strings.Repeat("x", 40_000)
		for _, r := range []model.Request{{Put: true, Value: value}, {}} {
			for range 8 {
				go func() {
					if answer, err := n.Ask(t.Context(), 0, r); err != nil || !r.Put && answer.Value != value {
						t.Errorf("the answer has %d bytes, %v", len(answer.Value), err)
					}
				}()
			}
			synctest.Wait()
		}
		if size := int(n.vitals.stateBytes.Load()); size < len(value) || size > len(value)+1000 {
			t.Errorf("the state has %d bytes", size)
		}
	})
}
