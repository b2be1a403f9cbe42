// Package etcd checks three unmodified members of etcd, with their real client. docs/clusters/existing.md explains the test.
package etcd

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"

	"github.com/caulk-go/caulk/sim"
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

// call sends one request to a member.
func call(n *sim.Node, op clientv3.Op) (clientv3.OpResponse, error) {
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{n.Host + ":2379"}})
	if err != nil {
		return clientv3.OpResponse{}, err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	return client.Do(ctx, op)
}

func cluster(w *sim.World, adjust func(*embed.Config)) {
	var members []*sim.Node
	for range 3 {
		members = append(members, w.Node(func(n *sim.Node) {
			c := config(n)
			adjust(c)
			if _, err := embed.StartEtcd(c); err != nil {
				panic(err)
			}
		}))
	}

	var acknowledged []string
	w.Action("put", 12, func(n *sim.Node, arg int) {
		key := fmt.Sprint("k", arg)
		if _, err := call(n, clientv3.OpPut(key, "v")); err == nil {
			w.Note("has put %s", key)
			acknowledged = append(acknowledged, key)
		}
	})

	readAll := func() error {
		for _, n := range members {
			missing := slices.Clone(acknowledged) // before the read: a put can still be running
			r, err := call(n, clientv3.OpGet("k", clientv3.WithPrefix()))
			if err != nil {
				return fmt.Errorf("%s: %w", n.Host, err)
			}
			for _, kv := range r.Get().Kvs {
				missing = slices.DeleteFunc(missing, func(key string) bool { return key == string(kv.Key) })
			}
			if len(missing) > 0 {
				w.Fail("no put is lost", "%s lacks %v", n.Host, missing)
			}
		}
		return nil
	}
	w.BeginWhen("the cluster has formed", readAll)
	w.Eventually("all members answer", readAll)
}
