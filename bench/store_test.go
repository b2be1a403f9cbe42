package bench_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/internal/sys/authority"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
)

// BenchmarkStore measures mark7 on three nodes of this machine, with their disks. Each
// client puts one value after another, and all use the same node. An operation is a put.
// Steps and commits are totals of all nodes. With tls=on, nodes and clients use mutual TLS.
func BenchmarkStore(b *testing.B) {
	for _, each := range []bool{false, true} {
		commit := "group"
		if each {
			commit = "each"
		}
		for _, clients := range []int{1, 4, 16, 64} {
			b.Run(fmt.Sprintf("commit=%s/clients=%d", commit, clients), func(b *testing.B) { puts(newStore(b, each, false), clients) })
			if !each {
				b.Run(fmt.Sprintf("commit=group/clients=%d/tls=on", clients), func(b *testing.B) { puts(newStore(b, each, true), clients) })
			}
		}
	}
}

// BenchmarkLargeState is BenchmarkStore with 16 clients, and further keys whose values have a total size.
func BenchmarkLargeState(b *testing.B) {
	for _, kB := range []int{10, 100, 1000} {
		b.Run(fmt.Sprintf("kB=%d", kB), func(b *testing.B) {
			s := newStore(b, false, false)
			s.fill(kB)
			puts(s, 16)
		})
	}
}

func puts(s *store, clients int) {
	b := s.b
	s.put(0, 1) // elects a master
	var all sync.WaitGroup
	for c := range clients { // opens the connections
		all.Go(func() { s.put(c, 2) })
	}
	all.Wait()
	before := s.status()
	calls := make(chan struct{}, b.N)
	for range b.N {
		calls <- struct{}{}
	}
	close(calls)
	latencies := make([][]time.Duration, clients)
	b.ResetTimer()
	for c := range clients {
		all.Go(func() {
			for number := 3; ; number++ {
				if _, more := <-calls; !more {
					return
				}
				began := time.Now()
				s.put(c, number)
				latencies[c] = append(latencies[c], time.Since(began))
			}
		})
	}
	all.Wait()
	b.StopTimer()
	after := s.status()
	took := b.Elapsed().Seconds()
	b.ReportMetric(float64(b.N)/took, "puts/s")
	b.ReportMetric(float64(after.Steps-before.Steps)/took, "steps/s")
	b.ReportMetric(float64(after.Commits-before.Commits)/took, "commits/s")
	sorted := slices.Sorted(slices.Values(slices.Concat(latencies...)))
	for _, percent := range []int{50, 99} {
		b.ReportMetric(float64(sorted[(len(sorted)-1)*percent/100].Microseconds())/1000, fmt.Sprintf("ms-p%d", percent))
	}
}

// store is mark7 on three nodes.
type store struct {
	b       *testing.B
	clients []string
	http    http.Client
}

func newStore(b *testing.B, each, secure bool) *store {
	transport := &http.Transport{MaxIdleConnsPerHost: 256}
	s := &store{b: b, http: http.Client{Transport: transport}}
	scheme, a := "http://", authority.New()
	if secure {
		scheme = "https://"
		transport.TLSClientConfig = a.Client(a.Issue("client", time.Hour))
	}
	config := model.Config{}
	for _, a := range algos.All() {
		if a.Name == "mark7" {
			config.Params = a.Deployed
		}
	}
	sys := made(b, "mark7", config)
	sys.Restart, sys.Lossy, sys.Budgets = sys.Population(), true, nil
	dir := b.TempDir()
	addresses, listeners := map[model.ID]string{}, map[model.ID]net.Listener{}
	listen := func() net.Listener {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			b.Fatal(err)
		}
		return l
	}
	for _, id := range sys.Population() {
		listeners[id] = listen()
		addresses[id] = listeners[id].Addr().String()
	}
	for _, id := range sys.Population() {
		peers := map[model.ID]string{}
		for other, address := range addresses { //tidy:unordered into a map
			if other != id {
				peers[other] = address
			}
		}
		clients := listen()
		s.clients = append(s.clients, scheme+clients.Addr().String())
		var files runner.TLS
		if secure {
			files = certified(b, a, id)
		}
		n, err := runner.Start(runner.Config{
			System: sys, Self: id, Peers: peers, Listener: listeners[id], Clients: clients,
			Data: filepath.Join(dir, fmt.Sprint(id)), Timer: 100 * time.Millisecond, EachCommits: each, TLS: files, MaxState: 1 << 30,
		})
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() {
			n.Stop()
			if err := n.Wait(); err != nil {
				b.Error(err)
			}
		})
	}
	b.Cleanup(s.http.CloseIdleConnections)
	return s
}

// certified writes the TLS files of a node.
func certified(b *testing.B, a *authority.Authority, id model.ID) runner.TLS {
	pair := a.Issue(fmt.Sprint("agent-", id), time.Hour)
	own, ca := filepath.Join(b.TempDir(), "own.pem"), filepath.Join(b.TempDir(), "ca.pem")
	if err := errors.Join(os.WriteFile(own, slices.Concat(pair.Cert, pair.Key), 0o600), os.WriteFile(ca, a.PEM, 0o600)); err != nil {
		b.Fatal(err)
	}
	return runner.TLS{Cert: own, Key: own, CA: ca, ClientCA: ca}
}

// fill stores ten values with a total size, and then as many small ones as the log keeps.
func (s *store) fill(kB int) {
	const client = 1000
	for number := 1; number <= 110; number++ {
		if number <= 10 {
			s.putValue(client, number, fmt.Sprint("large", number), strings.Repeat("x", 100*kB))
		} else {
			s.put(client, number)
		}
	}
}

func (s *store) put(client, number int) {
	s.putValue(client, number, fmt.Sprint("k", client), fmt.Sprint(number))
}

// putValue repeats a request until the node answers. Its number ensures that it is executed only once.
func (s *store) putValue(client, number int, key, value string) {
	text, err := json.Marshal(map[string]any{"client": client + 1, "number": number, "key": key, "value": value})
	if err != nil {
		s.b.Error(err)
		return
	}
	for s.do(http.MethodPost, s.clients[0]+"/put", text, nil) != http.StatusOK {
	}
}

func (s *store) do(method, url string, body []byte, answer any) (status int) {
	r, err := http.NewRequestWithContext(context.Background(), method, url, bytes.NewReader(body))
	if err != nil {
		s.b.Error(err)
		return http.StatusOK
	}
	response, err := s.http.Do(r)
	if err != nil {
		return 0
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil || answer != nil && json.Unmarshal(text, answer) != nil {
		return 0
	}
	return response.StatusCode
}

// status is the sum of what the nodes have counted.
func (s *store) status() (sum runner.Status) {
	for _, address := range s.clients {
		var one runner.Status
		if status := s.do(http.MethodGet, address+"/status", nil, &one); status != http.StatusOK {
			s.b.Fatalf("a node answers %d", status)
		}
		sum.Steps += one.Steps
		sum.Commits += one.Commits
	}
	return sum
}
