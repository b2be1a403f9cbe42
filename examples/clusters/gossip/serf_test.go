package gossip

import (
	"fmt"
	"testing"
	"time"

	"github.com/hashicorp/serf/serf"

	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/workload"
)

var serfOptions = sim.Options{Isolate: true, Duration: 15 * time.Second, Recovery: 5 * time.Minute, Executions: 300}

// Serf remembers its peers in a file, and reconnects to those that have failed.
func TestSerf(t *testing.T) {
	sim.Check(t, serfOptions, func(w *sim.World) {
		tags := map[string]string{}
		agents := sim.Start(w, 3, func(n *sim.Node) (*serf.Serf, error) { return startAgent(n, tags[n.Host]) })
		agents.Exclusive("tag", 8, func(n *sim.Node, agent *serf.Serf, arg int) {
			tags[n.Host] = fmt.Sprint(arg)
			agent.SetTags(map[string]string{"tag": tags[n.Host]})
		})
		w.Eventually("all are alive, with their tags", func() error {
			return agents.Each(func(_ *sim.Node, agent *serf.Serf) error {
				for _, m := range agent.Members() {
					if m.Status != serf.StatusAlive || m.Tags["tag"] != tags[m.Name] {
						return fmt.Errorf("%s is %v with %v, not %s", m.Name, m.Status, m.Tags, tags[m.Name])
					}
				}
				return nil
			})
		})
	})
}

func TestSerfWithGracefulRestarts(t *testing.T) {
	sim.Check(t, serfOptions, func(w *sim.World) {
		agents := sim.Start(w, 3, func(n *sim.Node) (*serf.Serf, error) { return startAgent(n, "") })

		workload.Replicas[*serf.Serf]{
			Change: func(agent *serf.Serf, arg int) error {
				return agent.SetTags(map[string]string{"tag": fmt.Sprint(arg)})
			},
			State: func(agent *serf.Serf) (string, error) {
				members := map[string]string{}
				for _, m := range agent.Members() {
					members[m.Name] = fmt.Sprint(m.Status, m.Tags)
				}
				return fmt.Sprint(members), nil
			},
		}.AddTo(agents)

		agents.Exclusive("restart", 2, func(n *sim.Node, agent *serf.Serf, _ int) {
			agent.Leave()
			agent.Shutdown()
			n.Restart()
		})
	})
}

func startAgent(n *sim.Node, tag string) (*serf.Serf, error) {
	c := serf.DefaultConfig()
	c.SnapshotPath, c.RejoinAfterLeave = "serf.snapshot", true
	c.Tags = map[string]string{"tag": tag}
	c.MemberlistConfig.BindAddr, c.MemberlistConfig.EnableCompression = n.IP, false
	agent, err := serf.Create(c)
	if err != nil {
		return nil, err
	}
	for joined := 0; joined < len(hosts); time.Sleep(time.Second) {
		joined, _ = agent.Join(hosts, true)
	}
	return agent, nil
}
