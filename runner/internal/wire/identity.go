package wire

import (
	"fmt"
	"maps"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
)

// Identity identifies the agent to which a packet or record belongs. Both start with it.
type Identity struct {
	Format string         `json:"format"`
	Algo   string         `json:"algo"`
	Agent  model.ID       `json:"agent"`
	Agents int            `json:"agents"`
	Params map[string]int `json:"params"` // without the local ones
	Types  string         `json:"types"`  // fingerprint of the types of the messages, or of the agent's state

	Cluster string `json:"cluster,omitempty"`
}

// With the name of a cluster, packets and records have formats of their own.
const (
	PacketFormat      = "caulk/packet/v1"
	NamedPacketFormat = "caulk/packet/v2"
)

// PacketIdentity returns the identity in the packets to an agent. members is the number of agents
// that nodes run.
func PacketIdentity(m *machine.Machine, members int, cluster string, agent model.ID) Identity {
	format := PacketFormat
	if cluster != "" {
		format = NamedPacketFormat
	}
	i := machine.IdentityOf(m.Sys, members, agent)
	return Identity{format, i.Algo, agent, i.Agents, i.Params, m.Messages, cluster}
}

// MaxQuoted is the maximum number of characters of untrusted text in an error.
const MaxQuoted = 60

// check returns an error unless another identity matches i, apart from its types.
func (i Identity) check(other Identity) error {
	switch {
	case other.Cluster != i.Cluster:
		return OtherCluster(other.Cluster, i.Cluster)
	case other.Format != i.Format:
		return fmt.Errorf("its format is %q, not %s", nodelog.Shorten(other.Format, MaxQuoted), i.Format)
	}
	return i.SameNode(other)
}

// SameNode returns an error unless other is the same agent of the same system.
func (i Identity) SameNode(other Identity) error { return machine.SameNode(i.Public(), other.Public()) }

// Public returns the identity as an agent's Upgrade sees it.
func (i Identity) Public() model.Identity {
	return model.Identity{Algo: i.Algo, Agent: i.Agent, Agents: i.Agents, Params: maps.Clone(i.Params)}
}

// OtherCluster is the error for a packet or record with another name than the node's.
func OtherCluster(other, own string) error {
	return fmt.Errorf("it is of %s, not of %s", DescribeCluster(other), DescribeCluster(own))
}

// DescribeCluster names a cluster in a sentence.
func DescribeCluster(name string) string {
	if name == "" {
		return "a cluster without a name"
	}
	return fmt.Sprintf("the cluster %q", nodelog.Shorten(name, MaxQuoted))
}
