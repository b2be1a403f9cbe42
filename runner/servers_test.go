package runner

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/model"
)

func serverOf(t *testing.T, h http.HandlerFunc) string {
	s := httptest.NewServer(h)
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

// startPostman runs one of two agents until the test ends.
func startPostman(t *testing.T, agent model.Node, c Config) *Node {
	c.System = model.System{Agents: []model.Node{agent, agent}, Network: model.TCP}
	if c.Storage == nil {
		c.Storage = &slot{}
	}
	n, err := Start(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		n.Kill()
		<-n.Ended()
	})
	return n
}

func postThrough(t *testing.T, n *Node, text string, route ...model.ID) {
	if err := n.Send(t.Context(), routed{Route: route, Text: text}); err != nil {
		t.Fatal(err)
	}
}

func awaitNotes(t *testing.T, n *Node, want string) {
	t.Helper()
	until(t, fmt.Sprintf("the notes are %.20q", want), func() bool {
		notes, err := As[string, routed](n).State(t.Context())
		return err == nil && notes == want
	})
}

func withEachPostman(t *testing.T, test func(t *testing.T, agent model.Node, cluster string)) {
	for name, agent := range map[string]model.Node{"plain": model.Of(postman{}), "Disconnected": model.Of(toldPostman{})} {
		for _, cluster := range []string{"", "blue"} {
			t.Run(name+"/"+cluster, func(t *testing.T) {
				t.Parallel()
				test(t, agent, cluster)
			})
		}
	}
}

func TestTwoServersThatAnswerEverythingWith200(t *testing.T) {
	testTwoServers(t, func(http.ResponseWriter, error) {})
}

func TestTwoServersThatRefuseProbes(t *testing.T) {
	testTwoServers(t, func(w http.ResponseWriter, err error) { http.Error(w, err.Error(), http.StatusBadRequest) })
}

func testTwoServers(t *testing.T, answerError func(w http.ResponseWriter, err error)) {
	withEachPostman(t, func(t *testing.T, agent model.Node, cluster string) {
		var nodes [3]atomic.Pointer[Node]
		var hasReceived [3]atomic.Bool
		peers := map[model.ID]string{}
		for _, id := range model.IDs(2) {
			peers[id] = serverOf(t, func(w http.ResponseWriter, r *http.Request) {
				packet, _ := io.ReadAll(r.Body)
				err := ErrStopped
				if n := nodes[id].Load(); n != nil {
					err = n.Receive(packet)
				}
				switch {
				case err == nil:
					hasReceived[id].Store(true)
				case !hasReceived[3-id].Load(): // until then, the sender cannot know that this node sends packets
					w.WriteHeader(http.StatusGatewayTimeout)
				default:
					answerError(w, err)
				}
			})
		}
		large := strings.Repeat("x", 100_000)
		for _, id := range model.IDs(2) {
			nodes[id].Store(startPostman(t, agent, Config{Self: id, Cluster: cluster, Peers: peers}))
			postThrough(t, nodes[id].Load(), large, 3-id)
		}
		for _, id := range model.IDs(2) {
			awaitNotes(t, nodes[id].Load(), large)
		}
		one := nodes[1].Load()
		postThrough(t, one, "a", 2, 1)
		awaitNotes(t, one, large+"a")
		if reports := one.reports.List(); len(reports) > 0 {
			t.Errorf("the node reports %q", reports)
		}
	})
}

// Only the packets of agent 2 tell agent 1 of its port.
func TestAPortBehindProxiesWithoutARoute(t *testing.T) {
	withEachPostman(t, func(t *testing.T, agent model.Node, cluster string) {
		first, second := listener(t), listener(t)
		pass := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: second.Addr().String()})
		var left atomic.Int32 // requests until the proxies get the route
		left.Store(1 << 20)
		balancer := serverOf(t, func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			r.Body = io.NopCloser(strings.NewReader(string(body)))
			switch {
			case left.Add(-1) < 0:
				pass.ServeHTTP(w, r)
			case strings.Contains(string(body), "probe"):
				w.WriteHeader(http.StatusForbidden)
			}
		})
		peers := map[model.ID]string{1: first.Addr().String(), 2: balancer}
		one := startPostman(t, agent, Config{Self: 1, Cluster: cluster, Peers: peers, Listener: first})
		two := startPostman(t, agent, Config{Self: 2, Cluster: cluster, Peers: peers, Listener: second})
		postThrough(t, two, "a", 1)
		awaitNotes(t, one, "a")
		postThrough(t, one, "b", 2)
		left.Store(6)
		awaitNotes(t, two, "b")
	})
}

// The sender never hears of the restart, so its packets must not name the receiver's earlier run.
func TestARestartBehindAServerWhoseNodeNeverSends(t *testing.T) {
	withEachPostman(t, func(t *testing.T, agent model.Node, cluster string) {
		var two atomic.Pointer[Node]
		server := serverOf(t, func(w http.ResponseWriter, r *http.Request) {
			packet, _ := io.ReadAll(r.Body)
			if err := two.Load().Receive(packet); err != nil {
				http.Error(w, err.Error(), http.StatusBadRequest)
			}
		})
		receiver := Config{Self: 2, Cluster: cluster, Storage: &slot{}}
		two.Store(startPostman(t, agent, receiver))
		one := startPostman(t, agent, Config{Self: 1, Cluster: cluster, Peers: map[model.ID]string{2: server}})
		postThrough(t, one, "a", 2)
		awaitNotes(t, two.Load(), "a")
		until(t, "the packet is confirmed", func() bool {
			status, err := one.Status(t.Context())
			return err == nil && status.Peers[0].Waiting == 0
		})
		two.Load().Stop()
		<-two.Load().Ended()
		two.Store(startPostman(t, agent, receiver))
		postThrough(t, one, "b", 2)
		until(t, "the second message arrives", func() bool {
			notes, err := As[string, routed](two.Load()).State(t.Context())
			return err == nil && strings.HasSuffix(notes, "b")
		})
	})
}
