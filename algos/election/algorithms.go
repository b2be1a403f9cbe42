package election

import "github.com/caulk-go/caulk/model"

// Algorithms returns the elections and the leases, each with its broken twin.
func Algorithms() []model.Algorithm {
	return []model.Algorithm{
		elections("election", "election-noprevote", "Raft's election with PreVote and CheckQuorum, under a partition", "", 1),
		elections("election-noprevote", "election", "Raft's election without PreVote, under a partition",
			"with one link down, two servers depose each other for ever", 0),
		leases("leaseread", "leaseread-drift", "reads under a leader's lease, with clocks that drift", "", 1),
		leases("leaseread-drift", "leaseread", "reads under a leader's lease, with more drift than its margin",
			"a leader with a slow clock still answers reads after a new leader has committed a write", 2),
	}
}

// elections returns the election with both PreVote and CheckQuorum if guarded is 1, and with neither if it is 0.
func elections(name, twin, summary, bug string, guarded int) model.Algorithm {
	return model.Algorithm{
		Name: name, Summary: summary, Doc: docElection, Twins: []string{twin}, Bug: bug,
		Source: `Ongaro, "Consensus: Bridging Theory and Practice" (2014), sections 3.4, 6.2 and 9.6`,
		Agents: 3, MinAgents: 3,
		Params: []model.Param{{Name: "checkquorum", Doc: "1: a leader steps down if it does not hear from a majority", Default: guarded, Min: 0, Max: 1}},
		Make: func(c model.Config) model.System {
			s := model.System{
				Budgets:    map[model.Budget]int{model.Partitions: 1},
				TimersLast: true,
				Boundary:   termsAreClose,
				Properties: []model.Property{oneLeader(), model.Sometimes("a new leader", hasNewLeader), stableLeader()},
				Bodies:     []any{Body{Type: Heartbeat}, Body{Type: Reply}, Body{Type: RequestVote}, Body{Type: Vote}},
			}
			if guarded == 1 {
				s.Bodies = append(s.Bodies, Body{Type: RequestPreVote}, Body{Type: PreVote})
			}
			for i := range c.Agents {
				r := server{self: model.ID(i + 1), servers: c.Agents, preVote: guarded == 1, checkQuorum: c.Params["checkquorum"] == 1}
				s.Agents = append(s.Agents, model.Named("server", model.Of(r)))
			}
			return s
		},
	}
}

func leases(name, twin, summary, bug string, drift int) model.Algorithm {
	return model.Algorithm{
		Name: name, Summary: summary, Doc: docLease, Twins: []string{twin}, Bug: bug,
		Source: `Ongaro, "Consensus: Bridging Theory and Practice" (2014), section 6.4.1`,
		Agents: 3, MinAgents: 3,
		Params: []model.Param{
			{Name: "lease", Doc: "the duration of a lease, in ticks", Default: 2, Min: 1, Max: 100},
			{Name: "margin", Doc: "the drift that the promises allow for, in ticks", Default: 1, Min: 0, Max: 100},
			{Name: "drift", Doc: "the ticks that a slow clock loses during a lease or promise", Default: drift, Min: 0, Max: 100},
			{Name: "terms", Doc: "the last term", Default: 2, Min: 2, Max: 1000, IsSize: true},
			{Name: "rounds", Doc: "heartbeats per term", Default: 1, Min: 1, Max: 1000, IsSize: true},
		},
		Make: func(c model.Config) model.System {
			s := model.System{
				Drift:      c.Params["drift"],
				Properties: []model.Property{freshReads(), model.Sometimes("reads from a second leader", readsAfterAnother)},
				Bodies:     []any{Note{Type: Heartbeat}, Note{Type: Reply}, Note{Type: RequestVote}, Note{Type: Vote}},
			}
			for i := range c.Agents {
				r := replica{model.ID(i + 1), c.Agents, c.Params["lease"], c.Params["margin"], c.Params["terms"], c.Params["rounds"]}
				s.Agents = append(s.Agents, model.Named("replica", model.Of(r)))
			}
			s.Symmetric = [][]model.ID{s.Population()[1:]} // replica 1 is the first leader
			return s
		},
	}
}
