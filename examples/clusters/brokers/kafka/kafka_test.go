// Package kafka checks a consumer that uses franz-go, with that library's broker kfake on a trusted node.
package kafka

import (
	"context"
	"math/rand/v2"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/workload"
)

// After a crash, the group waits 45 s for the session of the old process to expire.
var options = sim.Options{Isolate: true, Recovery: 2 * time.Minute, Executions: 400}

func TestFixed(t *testing.T) {
	sim.Check(t, options, func(w *sim.World) { setup(w, commitBatch) })
}

func TestBroken(t *testing.T) {
	r, err := sim.Explore(t, options, func(w *sim.World) { setup(w, commitEach) })
	if err != nil || r.Property != "no entry is lost" {
		t.Fatalf("the bug is not found: %v\n%s", err, r.Text)
	}
	t.Log(r.Text)
}

// handler is the code under test. It stores some records in parallel, and commits their offsets.
type handler func(c *kgo.Client, batch []*kgo.Record, store func([]byte))

func commitBatch(c *kgo.Client, batch []*kgo.Record, store func([]byte)) {
	var all sync.WaitGroup
	for _, r := range batch {
		all.Go(func() { store(r.Value) })
	}
	all.Wait()
	c.CommitRecords(context.Background(), batch...)
}

// commitEach is broken: the offset of a record also commits all earlier records, which may not be stored yet.
func commitEach(c *kgo.Client, batch []*kgo.Record, store func([]byte)) {
	var all sync.WaitGroup
	for _, r := range batch {
		all.Go(func() {
			store(r.Value)
			c.CommitRecords(context.Background(), r)
		})
	}
	all.Wait()
}

func setup(w *sim.World, handle handler) {
	sim.Start(w, 1, startBroker).Nodes()[0].Trust()

	var stored []string // the consumer's database
	store := func(value []byte) {
		time.Sleep(rand.N(time.Second))
		w.Note("has stored %s", value)
		stored = append(stored, string(value))
	}
	w.Node(func(*sim.Node) { go consume(handle, store) })

	producers := sim.Start(w, 1, func(*sim.Node) (*kgo.Client, error) {
		return kgo.NewClient(kgo.SeedBrokers("node1:9092"), kgo.DefaultProduceTopic("documents"))
	})
	workload.Log[*kgo.Client]{
		Append: produce,
		Read:   func(*kgo.Client) ([]string, error) { return stored, nil },
	}.AddTo(producers)
}

func startBroker(n *sim.Node) (*kfake.Cluster, error) {
	listen := func(network, _ string) (net.Listener, error) { return net.Listen(network, n.IP+":9092") }
	return kfake.NewCluster(kfake.NumBrokers(1), kfake.ListenFn(listen), kfake.SeedTopics(1, "documents"))
}

// consume uses the group protocol of Kafka 4. With the classic one, kfake never expires a member that has crashed while it joined.
func consume(handle handler, store func([]byte)) {
	c, err := kgo.NewClient(kgo.SeedBrokers("node1:9092"), kgo.ConsumerGroup("indexer"), kgo.ConsumeTopics("documents"),
		kgo.DisableAutoCommit(), kgo.ServerSideBalancer())
	if err != nil {
		panic(err)
	}
	for {
		handle(c, c.PollFetches(context.Background()).Records(), store)
	}
}

func produce(c *kgo.Client, entry string) error {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	return c.ProduceSync(ctx, kgo.StringRecord(entry)).FirstErr()
}
