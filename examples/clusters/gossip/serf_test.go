package gossip

import (
	"fmt"
	"testing"
	"time"

	"github.com/hashicorp/serf/serf"

	"github.com/caulk-go/caulk/sim"
)

// Serf remembers its peers in a file, and reconnects to those that have failed.
func TestSerf(t *testing.T) {
	sim.Check(t, sim.Options{Duration: 15 * time.Second, Recovery: 5 * time.Minute, Executions: 300}, func(w *sim.World) {
		var agents [3]*serf.Serf
		var tags [3]string
		for i := range agents {
			w.Node(func(n *sim.Node) {
				c := serf.DefaultConfig()
				c.LogOutput, c.SnapshotPath, c.Tags = w.Log, "serf.snapshot", map[string]string{"tag": tags[i]}
				c.MemberlistConfig.BindAddr, c.MemberlistConfig.LogOutput, c.MemberlistConfig.EnableCompression = n.IP, w.Log, false
				agent, err := serf.Create(c)
				if err != nil {
					panic(err)
				}
				agents[i] = agent
				for joined := 0; joined < 3; time.Sleep(time.Second) {
					joined, _ = agent.Join([]string{"127.0.1.1", "127.0.1.2", "127.0.1.3"}, true)
				}
			})
		}
		isBusy := map[*serf.Serf]bool{}
		w.Action("tag", 8, func(n *sim.Node, arg int) {
			if agent := agents[n.ID-1]; !isBusy[agent] {
				isBusy[agent], tags[n.ID-1] = true, fmt.Sprint(arg)
				agent.SetTags(map[string]string{"tag": fmt.Sprint(arg)})
				isBusy[agent] = false
			}
		})
		w.Eventually("all are alive, with their tags", func() error {
			for i, agent := range agents {
				for _, m := range agent.Members() {
					if want := tags[m.Addr.To4()[3]-1]; m.Status != serf.StatusAlive || m.Tags["tag"] != want {
						return fmt.Errorf("node %d sees %s as %v with %v, not %s", i+1, m.Name, m.Status, m.Tags, want)
					}
				}
			}
			return nil
		})
	})
}
