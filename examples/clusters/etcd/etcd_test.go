// Package etcd checks three unmodified members of etcd, with their real client. docs/clusters/existing.md explains the test.
package etcd

import (
	"context"
	"net/url"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"

	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/workload"
)

var options = sim.Options{Isolate: true}

func TestNoPutIsLost(t *testing.T) {
	sim.Check(t, options, func(w *sim.World) { cluster(w, func(*embed.Config) {}) })
}

// A member that gets a snapshot renames it, and does not sync the folder: see docs/findings.md.
func TestUndoneRename(t *testing.T) {
	o := options
	o.Effort = 8
	r, err := sim.Explore(t, o, func(w *sim.World) {
		cluster(w, func(c *embed.Config) { c.SnapshotCount, c.SnapshotCatchUpEntries = 3, 1 })
	})
	if err != nil || !strings.Contains(r.Text, ".snap.db to data/member/snap/db") {
		t.Fatalf("the bug is not found: %v\n%s", err, r.Text)
	}
	t.Log(r.Text)
}

func config(n *sim.Node) *embed.Config {
	at := func(address string) []url.URL { return []url.URL{{Scheme: "http", Host: address}} }
	c := embed.NewConfig()
	c.Name, c.Dir, c.LogLevel = n.Host, "data", "warn"
	c.ListenPeerUrls, c.AdvertisePeerUrls = at(n.IP+":2380"), at(n.Host+":2380")
	c.ListenClientUrls, c.AdvertiseClientUrls = at(n.IP+":2379"), at(n.Host+":2379")
	c.InitialCluster = "node1=http://node1:2380,node2=http://node2:2380,node3=http://node3:2380"
	return c
}

// start starts a member, and returns a client of it.
func start(c *embed.Config) (*clientv3.Client, error) {
	if _, err := embed.StartEtcd(c); err != nil {
		return nil, err
	}
	return clientv3.NewFromURL(c.Name + ":2379")
}

// call sends one request. It returns the value if that is a get.
func call(client *clientv3.Client, op clientv3.Op) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	r, err := client.Do(ctx, op)
	if err != nil || !op.IsGet() || r.Get().Count == 0 {
		return "", err
	}
	return string(r.Get().Kvs[0].Value), nil
}

func cluster(w *sim.World, adjust func(*embed.Config)) {
	members := sim.Start(w, 3, func(n *sim.Node) (*clientv3.Client, error) {
		c := config(n)
		adjust(c)
		return start(c)
	})
	w.BeginWhen("the cluster has formed", func() error {
		return members.Each(func(_ *sim.Node, c *clientv3.Client) error {
			_, err := call(c, clientv3.OpGet("x"))
			return err
		})
	})
	workload.KV[*clientv3.Client]{
		Get: func(c *clientv3.Client, key string) (string, error) { return call(c, clientv3.OpGet(key)) },
		Put: func(c *clientv3.Client, key, value string) error {
			_, err := call(c, clientv3.OpPut(key, value))
			return err
		},
		Delete: func(c *clientv3.Client, key string) error {
			_, err := call(c, clientv3.OpDelete(key))
			return err
		},
		Linearizable: true,
	}.AddTo(members)
}
