package wire

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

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

// With the name of a cluster, packets and records have formats of their own, because earlier
// releases would ignore the name. Without one, these releases can read them.
const (
	PacketFormat      = "caulk/packet/v1"
	NamedPacketFormat = "caulk/packet/v2"
)

// PacketIdentity returns the identity in the packets to an agent. members is the number of agents
// that nodes run. The stand-ins after them count only if the IDs of named clients follow them.
func PacketIdentity(m *machine.Machine, members int, cluster string, agent model.ID) Identity {
	agents := members
	if slices.ContainsFunc(m.Sys.Agents, model.Node.Serves) {
		agents = len(m.Sys.Agents)
	}
	format := PacketFormat
	if cluster != "" {
		format = NamedPacketFormat
	}
	params := maps.Clone(m.Sys.Params)
	for name := range m.Sys.LocalParams() {
		delete(params, name)
	}
	return Identity{format, m.Sys.Name, agent, agents, params, m.Messages, cluster}
}

// Prefix encodes the identity.
func (i Identity) Prefix() []byte { return LengthAndJSON(i) }

// MaxQuoted is the maximum number of characters of untrusted text in an error.
const MaxQuoted = 60

// check returns an error unless text is an identity that matches i.
func (i Identity) check(text []byte) error {
	var other Identity
	switch err := json.Unmarshal(text, &other); {
	case err != nil:
		return errors.New("it was not written by caulk")
	case other.Cluster != i.Cluster:
		return OtherCluster(other.Cluster, i.Cluster)
	case other.Format != i.Format:
		return fmt.Errorf("its format is %q, not %s", nodelog.Shorten(other.Format, MaxQuoted), i.Format)
	case i.SameNode(other) == nil && other.Types != i.Types:
		return errors.New("it comes from a build in which the agents have other types: use the same build")
	}
	return i.SameNode(other)
}

// SameNode returns an error unless other is the same agent of the same system.
func (i Identity) SameNode(other Identity) error {
	switch {
	case other.Algo != i.Algo || other.Agent != i.Agent || other.Agents != i.Agents:
		return fmt.Errorf("it is for agent %d of %d of %s, not for agent %d of %d of %s", other.Agent, other.Agents, nodelog.Shorten(other.Algo, MaxQuoted), i.Agent, i.Agents, i.Algo)
	case fmt.Sprint(other.Params) != fmt.Sprint(i.Params): // fmt sorts keys
		return fmt.Errorf("its parameters are %s, not %v", nodelog.Shorten(fmt.Sprint(other.Params), MaxQuoted), i.Params)
	}
	return nil
}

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
