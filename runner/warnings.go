package runner

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
)

// This file warns of what is probably a mistake. A refusal would end programs that run today.

func (c *Config) newLog() *nodelog.Log {
	log := nodelog.New(c.Log, c.Logger).With("agent", c.Self)
	if c.Cluster != "" {
		log = log.With("cluster", c.Cluster)
	}
	return log
}

// logConfig warns of the values in the config that cannot work as intended.
func (n *Node) logConfig() {
	if _, left := n.c.System.TestBounds(); len(left) > 0 {
		n.log.Warnf("the system has %s, as in a search, so the agent can stop working at these bounds: make it with Algorithm.Deploy, or set these parameters", strings.Join(left, " "))
	}
	const advice = "a time.Duration counts nanoseconds, so multiply it by time.Millisecond"
	if d := n.c.Timer; d > 0 && d < time.Millisecond {
		n.log.Warnf("the timers last only %s: %s", d, advice)
	}
	for _, name := range slices.Sorted(maps.Keys(n.c.Timers)) {
		if d := n.c.Timers[name]; d < time.Millisecond {
			n.log.Warnf("the timer %q lasts only %s: %s", name, d, advice)
		}
	}
	if d := n.c.DisconnectAfter; d > 0 && d < time.Millisecond {
		n.log.Warnf("a connection breaks after a silence of only %s: %s", d, advice)
	}
	n.logIgnoredNotices()
	if n.c.Transport == nil {
		n.logAddresses()
	}
}

// logIgnoredNotices tells of a method Disconnected that the node never calls.
func (n *Node) logIgnoredNotices() {
	if why := audit.IgnoredNotices(n.node); why != "" {
		// The method can be a helper that is older than notices, so this is no warning.
		n.log.Printf("the agent is not told of broken connections: it %s", why)
	}
	if network := n.c.System.Network; network != model.TCP && call.HasDisconnected(n.node) {
		n.log.Warnf("the method Disconnected is never called, because the network %s has no connections: use tcp", network)
	}
}

func (n *Node) logAddresses() {
	var unknown []model.ID
	for _, peer := range n.peers {
		address := n.c.Peers[peer]
		switch {
		case address == "":
			unknown = append(unknown, peer)
		case strings.Contains(address, "/"):
			n.log.With("peer", peer).Warnf("the address of agent %d is %.100q, but it must be HOST:PORT", peer, address)
		}
	}
	if len(unknown) == len(n.peers) { // it runs alone, and names an agent when it sends to one
		return
	}
	if len(unknown) > 0 {
		n.log.Warnf("the agents %v have no address, so messages to them are lost: add them as peers or, if they only stand in for clients or the world, name their roles in Config.Outside", unknown)
	}
	if n.c.Listener == nil {
		n.log.Warnf("the node has Peers but no Listener, so it gets no messages from them: set Config.Listener")
	}
}

// warnIfStarved names the Fair timers that messages keep postponing.
func (a *agent) warnIfStarved() {
	for _, action := range a.n.node.Actions() {
		if a.schedule.IsStarved(action) && !slices.Contains(a.starved, action.Name) {
			a.starved = append(a.starved, action.Name)
			a.n.log.Warnf("the timer %q is Fair, but does not expire, because each message starts it again: "+
				"give it Awaits or, if messages are meant to postpone it, as with an election timeout, AwaitsSilence", action.Name)
		}
	}
}
