package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
)

// load sends the requests of the clients, and records the answers.
type load struct {
	c     *cluster
	kind  kind
	nodes []*node // those that accept requests
	began time.Time
	all   sync.WaitGroup

	requests, answered atomic.Int64

	mu         sync.Mutex
	operations []porcupine.Operation // the requests with an answer, and the puts without one
}

// keyCount is the number of keys, which all clients share.
const keyCount = 4

// readsPerPut is the number of requests for each put of every second client. Such a client stays
// with one node for a long time, even if the others have a new leader, so it can detect stale
// reads.
const readsPerPut = 200

// retryPause is the time after a failed request.
const retryPause = 20 * time.Millisecond

// requestTimeout is the time limit for an answer. It is a little longer than that of a node.
const requestTimeout = 2500 * time.Millisecond

// kind is the kind of requests: the first that an agent of the system supports.
type kind int

const (
	serves   kind = iota // puts and gets
	proposes             // values
	acts                 // an own action of kind Input
	nothing
)

// supports reports whether an agent supports each kind.
var supports = [...]func(model.Node) bool{
	serves:   model.Node.Serves,
	proposes: model.Node.CanStart,
	acts:     func(n model.Node) bool { return len(machine.Actions(model.Input, n)) > 0 },
	nothing:  func(model.Node) bool { return false },
}

func kindOf(sys *model.System) kind {
	for k := serves; k < nothing; k++ {
		if slices.ContainsFunc(sys.Agents, supports[k]) {
			return k
		}
	}
	return nothing
}

// Works reports whether the system accepts requests from clients.
func Works(sys *model.System) bool { return kindOf(sys) != nothing }

// Serves reports whether the system accepts puts and gets. Only then, there is a history.
func Serves(sys *model.System) bool { return kindOf(sys) == serves }

func (l *load) start(ctx context.Context) {
	l.began = time.Now()
	l.nodes = slices.DeleteFunc(slices.Clone(l.c.nodes), func(n *node) bool { return !supports[l.kind](l.c.o.System.Node(n.config.Self)) })
	for client := 1; client <= l.c.o.Clients && len(l.nodes) > 0; client++ {
		l.all.Go(func() { l.client(ctx, client) })
	}
}

// client sends one request after another. It sends them to the node that answered last. If a
// request fails, it is repeated with the same number, at the next node. Proposals and inputs go to
// all nodes in turn, so that the agents compete.
func (l *load) client(ctx context.Context, client int) {
	rng := rand.New(rand.NewPCG(l.c.o.Faults.Seed, uint64(client)))
	at := (client - 1) % len(l.nodes)
	putEvery := 2 // one of so many requests is a put
	if client%2 == 0 {
		putEvery = readsPerPut
	}
	for number := 1; ctx.Err() == nil; number++ {
		what := call{rng.IntN(putEvery) == 0, fmt.Sprintf("k%d", rng.IntN(keyCount)), fmt.Sprintf("%d.%d", client, number)}
		called := time.Since(l.began)
		l.requests.Add(1)
		var answer struct{ Value string }
		for !l.request(ctx, l.nodes[at], client, number, what, &answer) {
			if ctx.Err() != nil {
				if what.put { // it may have been served; gets do not matter
					l.record(client, what, "", called, unanswered)
				}
				return
			}
			at = (at + 1) % len(l.nodes)
			sleep(ctx, retryPause)
		}
		l.record(client, what, answer.Value, called, time.Since(l.began))
		l.answered.Add(1)
		if l.kind != serves {
			at = (at + 1) % len(l.nodes)
			sleep(ctx, 5*retryPause) // because only few proposals are accepted
		}
	}
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// record adds a request to the history.
func (l *load) record(client int, what call, value string, from, to time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.operations = append(l.operations, porcupine.Operation{ClientId: client - 1, Input: what, Output: value, Call: int64(from), Return: int64(to)})
}

// request sends a client's request once, and reports whether it succeeded.
func (l *load) request(ctx context.Context, n *node, client, number int, what call, answer any) (ok bool) {
	switch {
	case l.kind == proposes:
		return l.c.send(ctx, n, "/propose", map[string]any{"value": what.value}, answer)
	case l.kind == acts:
		return l.c.send(ctx, n, "/input", map[string]any{"action": machine.Actions(model.Input, l.c.o.System.Node(n.config.Self))[0]}, answer)
	case what.put:
		return l.c.send(ctx, n, "/put", map[string]any{"client": client, "number": number, "key": what.key, "value": what.value}, answer)
	}
	return l.c.send(ctx, n, fmt.Sprintf("/get?client=%d&number=%d&key=%s", client, number, url.QueryEscape(what.key)), nil, answer)
}

// send sends a node a POST request, or a GET request if there are no fields, and decodes the answer.
// It fails immediately if the node has ended.
func (c *cluster) send(ctx context.Context, n *node, path string, fields map[string]any, answer any) (ok bool) {
	method, body := http.MethodGet, []byte(nil)
	if fields != nil {
		method = http.MethodPost
		body, _ = json.Marshal(fields) // only strings and numbers
	}
	r, err := http.NewRequestWithContext(ctx, method, c.scheme+n.clients.Addr().String()+path, bytes.NewReader(body))
	if err != nil || !n.running.Load() {
		return false
	}
	response, err := c.http.Do(r)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusConflict {
		c.hasRefused.Store(true)
	}
	text, err := io.ReadAll(io.LimitReader(response.Body, 64<<20))
	return err == nil && response.StatusCode == http.StatusOK && json.Unmarshal(text, answer) == nil
}

// status returns the status of a node, or nil if it does not answer within a second.
func (c *cluster) status(n *node) (s *runner.Status) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	c.send(ctx, n, "/status?state=none", nil, &s)
	return s
}

// addCounters adds the counters of a node to the totals.
func (c *cluster) addCounters(n *node) {
	s := c.status(n)
	if s == nil {
		return
	}
	c.commits += s.Commits
	for name, count := range map[string]int{"drop": s.Injected.Dropped, "duplicate": s.Injected.Duplicated, "delay": s.Injected.Delayed, "partition": s.Injected.Partitioned} { // in any order: they are sums
		if count > 0 {
			c.injected[name] += count
		}
	}
}
