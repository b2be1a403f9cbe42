package runner

import (
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/machine"
	"github.com/caulk-go/caulk/model"
)

// Status describes a node. It contains only durable information. Its JSON names are a contract:
// fields can be added, but never renamed.
type Status struct {
	Algo        string       `json:"algo"`
	Agent       model.ID     `json:"agent"`
	Incarnation int          `json:"incarnation"`
	Steps       int          `json:"steps"` // of this incarnation
	Label       string       `json:"label"` // of the state; empty if the agent has no labels
	State       string       `json:"state"` // the complete state, as text
	Commits     int          `json:"commits"`
	Dropped     int          `json:"dropped"` // messages to this agent that were dropped because its queue was full
	Injected    Injected     `json:"injected"`
	Peers       []PeerStatus `json:"peers"`
}

// PeerStatus describes a node's connection to another agent.
type PeerStatus struct {
	Agent     model.ID `json:"agent"`
	Connected bool     `json:"connected"` // it has accepted the last packet; false before the first
	Waiting   int      `json:"waiting"`   // messages in the queue
	Dropped   int      `json:"dropped"`   // messages that were dropped because the queue was full
}

func (a *agent) status() *Status {
	n := a.n
	s := &Status{
		Algo: n.c.System.Name, Agent: n.c.Self, Incarnation: n.incarnation, Steps: a.Seq,
		State: n.machine.FormatState(n.c.Self, a.state), Commits: a.commits,
		Dropped: n.inbox.lost(), Peers: []PeerStatus{},
	}
	if state, err := n.machine.State(n.c.Self, a.state); err == nil {
		s.Label, _ = call.Guard(call.Site{Agent: n.c.Self, What: "Label"}, machine.Limit, func() (string, error) {
			label, _ := n.node.Label(state)
			return label, nil
		})
	}
	for _, l := range n.links {
		l.mu.Lock()
		s.Peers = append(s.Peers, PeerStatus{l.to, l.connected, len(l.waiting), l.dropped})
		s.Injected.Dropped += l.faults.injected.Dropped
		s.Injected.Duplicated += l.faults.injected.Duplicated
		s.Injected.Delayed += l.faults.injected.Delayed
		s.Injected.Partitioned += l.faults.injected.Partitioned
		l.mu.Unlock()
	}
	return s
}
