// Package etcd350 finds two known bugs of etcd v3.5.0, with one test that knows nothing of either.
package etcd350

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"

	"github.com/caulk-go/caulk/sim"
)

// Issue 14370: a single member answers a put before it has written its log.
func TestOneMember(t *testing.T) { requireLoss(t, 1) }

// Issue 13766: a member stores that it has applied an entry, and crashes before it has.
func TestThreeMembers(t *testing.T) { requireLoss(t, 3) }

const noLoss = "no put is lost"

func requireLoss(t *testing.T, size int) {
	r, err := sim.Explore(t, sim.Options{Isolate: true, Effort: 4}, func(w *sim.World) { cluster(w, size) })
	if err != nil || r.Property != noLoss {
		t.Fatalf("the bug is not found: %v\n%s", err, r.Text)
	}
	t.Log(r.Text)
}

func start(n *sim.Node, peers []string) {
	at := func(address string) []url.URL { return []url.URL{{Scheme: "http", Host: address}} }
	c := embed.NewConfig()
	c.Name, c.Dir, c.LogLevel = n.Host, "data", "error"
	c.LPUrls, c.APUrls = at(n.IP+":2380"), at(n.Host+":2380")
	c.LCUrls, c.ACUrls = at(n.IP+":2379"), at(n.Host+":2379")
	c.InitialCluster = strings.Join(peers, ",")
	c.EnableGRPCGateway = false
	_, err := embed.StartEtcd(c)
	if err != nil {
		panic(err)
	}
}

// withClient gives a function a client of one member, and three seconds.
func withClient(n *sim.Node, use func(context.Context, *clientv3.Client) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	client, err := clientv3.NewFromURL(n.Host + ":2379")
	if err != nil {
		return err
	}
	defer client.Close()
	return use(ctx, client)
}

func cluster(w *sim.World, size int) {
	var peers, acknowledged []string
	for range size {
		member := w.Node(func(n *sim.Node) { start(n, peers) })
		peers = append(peers, fmt.Sprintf("%s=http://%[1]s:2380", member.Host))
		w.BeginWhen(member.Host+" has joined", func() error {
			return withClient(member, func(ctx context.Context, c *clientv3.Client) error {
				_, err := c.Get(ctx, "k")
				return err
			})
		})
		w.Eventually(member.Host+" answers", func() error {
			return withClient(member, func(ctx context.Context, c *clientv3.Client) error {
				for _, key := range acknowledged {
					r, err := c.Get(ctx, key)
					if err != nil {
						return err
					}
					if r.Count == 0 {
						w.Fail(noLoss, "%s lacks %s", member.Host, key)
					}
				}
				return nil
			})
		})
	}
	w.Action("put", 12, func(n *sim.Node, arg int) {
		key := fmt.Sprint("k", arg)
		err := withClient(n, func(ctx context.Context, c *clientv3.Client) error {
			_, err := c.Put(ctx, key, "v")
			return err
		})
		if err == nil {
			w.Note("has put %s", key)
			acknowledged = append(acknowledged, key)
		}
	})
}
