// Package nats checks a stream of JetStream with three replicas, on unmodified servers and with their real client.
package nats

import (
	"errors"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/workload"
)

// An election begins after four to nine seconds.
var options = sim.Options{Isolate: true, Duration: 40 * time.Second}

func TestSyncAlways(t *testing.T) {
	sim.Check(t, options, func(w *sim.World) { cluster(w, true) })
}

// By default, a server acknowledges a message at once, and syncs every two minutes.
func TestDefaultSyncLosesMessages(t *testing.T) {
	r, err := sim.Explore(t, options, func(w *sim.World) { cluster(w, false) })
	if err != nil || r.Property != "no entry is lost" {
		t.Fatalf("the loss is not found: %v\n%s", err, r.Text)
	}
	t.Log(r.Text)
}

func start(n *sim.Node, syncAlways bool) error {
	s, err := server.NewServer(&server.Options{
		ServerName: n.Host, Host: n.IP, JetStream: true, StoreDir: "data", SyncAlways: syncAlways,
		Cluster: server.ClusterOpts{Name: "test", Host: n.IP, Port: 6222},
		Routes:  server.RoutesFromStr("nats://node1:6222,nats://node2:6222,nats://node3:6222"),
	})
	if err != nil {
		return err
	}
	s.ConfigureLogger()
	s.Start()
	return nil
}

// with calls a function with a new connection to a server.
func with(host string, do func(nats.JetStreamContext) error) error {
	conn, err := nats.Connect(host, nats.NoReconnect())
	if err != nil {
		return err
	}
	defer conn.Close()
	js, err := conn.JetStream(nats.MaxWait(3 * time.Second))
	if err != nil {
		return err
	}
	return do(js)
}

func cluster(w *sim.World, syncAlways bool) {
	hosts := sim.Start(w, 3, func(n *sim.Node) (string, error) { return n.Host, start(n, syncAlways) })
	w.BeginWhen("the stream exists", func() error {
		return with("node1", func(js nats.JetStreamContext) error {
			_, err := js.AddStream(&nats.StreamConfig{Name: "orders", Replicas: 3})
			return err
		})
	})
	workload.Log[string]{Append: publish, Read: messages, Ordered: true, Unique: true, Times: 15}.AddTo(hosts)
}

func publish(host, entry string) error {
	return with(host, func(js nats.JetStreamContext) error {
		_, err := js.Publish("orders", []byte(entry))
		return err
	})
}

func messages(host string) (entries []string, err error) {
	err = with(host, func(js nats.JetStreamContext) error {
		info, err := js.StreamInfo("orders")
		if err != nil {
			return err
		}
		for i := range info.State.LastSeq {
			m, err := js.GetMsg("orders", i+1)
			switch {
			case err == nil:
				entries = append(entries, string(m.Data))
			case !errors.Is(err, nats.ErrMsgNotFound):
				return err
			}
		}
		return nil
	})
	if errors.Is(err, nats.ErrStreamNotFound) { // a power failure can lose the whole stream
		return nil, nil
	}
	return entries, err
}
