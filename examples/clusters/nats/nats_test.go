// Package nats checks a stream of JetStream with three replicas, on unmodified servers and with their real client.
package nats

import (
	"fmt"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/caulk-go/caulk/sim"
)

// An election begins after four to nine seconds.
var options = sim.Options{Isolate: true, Duration: 40 * time.Second}

func TestSyncAlways(t *testing.T) {
	sim.Check(t, options, func(w *sim.World) { cluster(w, true) })
}

// By default, a server acknowledges a message at once, and syncs every two minutes.
func TestDefaultSyncLosesMessages(t *testing.T) {
	r, err := sim.Explore(t, options, func(w *sim.World) { cluster(w, false) })
	if err != nil || r.Property != durable {
		t.Fatalf("the loss is not found: %v\n%s", err, r.Text)
	}
	t.Log(r.Text)
}

const durable = "acknowledged messages can be read"

func start(n *sim.Node, syncAlways bool) {
	s, err := server.NewServer(&server.Options{
		ServerName: n.Host, Host: n.IP, JetStream: true, StoreDir: "data", SyncAlways: syncAlways,
		Cluster: server.ClusterOpts{Name: "test", Host: n.IP, Port: 6222},
		Routes:  server.RoutesFromStr("nats://node1:6222,nats://node2:6222,nats://node3:6222"),
	})
	if err != nil {
		panic(err)
	}
	s.ConfigureLogger()
	s.Start()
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
	for range 3 {
		w.Node(func(n *sim.Node) { start(n, syncAlways) })
	}
	w.BeginWhen("the stream exists", func() error {
		return with("node1", func(js nats.JetStreamContext) error {
			_, err := js.AddStream(&nats.StreamConfig{Name: "orders", Replicas: 3})
			return err
		})
	})

	var acknowledged []nats.RawStreamMsg
	w.Action("publish", 15, func(n *sim.Node, arg int) {
		with(n.Host, func(js nats.JetStreamContext) error {
			data := fmt.Append(nil, arg)
			ack, err := js.Publish("orders", data)
			if err == nil {
				w.Note("has published %s as message %d", data, ack.Sequence)
				acknowledged = append(acknowledged, nats.RawStreamMsg{Sequence: ack.Sequence, Data: data})
			}
			return err
		})
	})

	w.Eventually(durable, func() error {
		return with("node1", func(js nats.JetStreamContext) error {
			for _, want := range acknowledged {
				got, err := js.GetMsg("orders", want.Sequence)
				if err != nil {
					return fmt.Errorf("message %d: %w", want.Sequence, err)
				}
				if string(got.Data) != string(want.Data) {
					w.Fail(durable, "message %d is %s, not %s", want.Sequence, got.Data, want.Data)
				}
			}
			return nil
		})
	})
}
