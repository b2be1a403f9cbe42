// Package jetstream checks a consumer of NATS JetStream, with the real server on a trusted node.
package jetstream

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/workload"
)

var options = sim.Options{Isolate: true, Recovery: 2 * time.Minute, Executions: 400}

func TestFixed(t *testing.T) {
	sim.Check(t, options, func(w *sim.World) { setup(w, ackAll) })
}

func TestBroken(t *testing.T) {
	r, err := sim.Explore(t, options, func(w *sim.World) { setup(w, ackNew) })
	if err != nil || r.Property != "nothing is pending" {
		t.Fatalf("the bug is not found: %v\n%s", err, r.Text)
	}
	t.Log(r.Text)
}

// handler is the code under test. deploy ignores an ID that it knows, and reports whether the ID is new.
type handler func(m jetstream.Msg, deploy func(id string) bool)

func ackAll(m jetstream.Msg, deploy func(string) bool) {
	deploy(string(m.Data()))
	m.Ack()
}

// ackNew is broken: if its one acknowledgement is lost, the message is delivered again for ever.
func ackNew(m jetstream.Msg, deploy func(string) bool) {
	isNew := deploy(string(m.Data()))
	if isNew {
		m.Ack()
	}
}

func setup(w *sim.World, handle handler) {
	sim.Start(w, 1, startBroker).Nodes()[0].Trust()

	var deployed []string // the consumer's database
	deploy := func(id string) bool {
		if slices.Contains(deployed, id) {
			return false
		}
		w.Note("deploys %s", id)
		deployed = append(deployed, id)
		return true
	}
	services := sim.Start(w, 1, func(*sim.Node) (*service, error) {
		return startService(func(m jetstream.Msg) { handle(m, deploy) })
	})
	workload.Log[*service]{
		Append: (*service).publish,
		Read:   func(*service) ([]string, error) { return deployed, nil },
	}.AddTo(services)
	w.Eventually("nothing is pending", func() error { return services.On(services.Nodes()[0], (*service).checkIdle) })
}

func startBroker(n *sim.Node) (*server.Server, error) {
	s, err := server.NewServer(&server.Options{Host: n.IP, JetStream: true, StoreDir: "data", NoSigs: true})
	if err != nil {
		return nil, err
	}
	s.Start()
	return s, nil
}

// service publishes and consumes. Its calls have the client's default timeout of five seconds.
type service struct {
	js       jetstream.JetStream
	consumer jetstream.Consumer
}

func startService(handle jetstream.MessageHandler) (*service, error) {
	conn, err := nats.Connect("node1", nats.RetryOnFailedConnect(true), nats.MaxReconnects(-1), nats.ReconnectWait(100*time.Millisecond))
	if err != nil {
		return nil, err
	}
	js, err := jetstream.New(conn)
	if err != nil {
		return nil, err
	}
	s := &service{js: js}
	for {
		err := s.subscribe(handle)
		if err == nil {
			return s, nil
		}
		time.Sleep(time.Second) // the link to the broker can be cut
	}
}

func (s *service) subscribe(handle jetstream.MessageHandler) error {
	ctx := context.Background()
	stream, err := s.js.CreateOrUpdateStream(ctx, jetstream.StreamConfig{Name: "deploy"})
	if err != nil {
		return err
	}
	s.consumer, err = stream.CreateOrUpdateConsumer(ctx, jetstream.ConsumerConfig{Durable: "deployer", AckWait: 5 * time.Second})
	if err != nil {
		return err
	}
	_, err = s.consumer.Consume(handle)
	return err
}

func (s *service) publish(id string) error {
	_, err := s.js.Publish(context.Background(), "deploy", []byte(id))
	return err
}

func (s *service) checkIdle() error {
	info, err := s.consumer.Info(context.Background())
	if err != nil {
		return err
	}
	if info.NumAckPending > 0 || info.NumPending > 0 {
		return fmt.Errorf("%d messages wait for an acknowledgement, and %d for delivery", info.NumAckPending, info.NumPending)
	}
	return nil
}
