package guests

import (
	"testing"

	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/workload"
)

func TestGuests(t *testing.T) {
	sim.Check(t, sim.Options{Isolate: true, Executions: 300}, func(w *sim.World) {
		servers := sim.Start(w, 3, func(*sim.Node) (Client, error) {
			go func() { w.Fail("it serves", "%v", Serve()) }()
			return Client{Hosts: []string{"node1", "node2", "node3"}}, nil
		})
		workload.Log[Client]{Append: Client.Add, Read: Client.List}.AddTo(servers)
	})
}
