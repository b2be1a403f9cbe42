package continuity

import (
	"maps"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/scenario"
)

const (
	needsData            = "needs its data"
	needsDataIncarnated  = "needs its data and its incarnation"
	mayBeWiped           = "may be wiped"
	mayBeWipedIncarnated = "may be wiped and needs its incarnation"
)

func agents() map[string]Agent {
	return map[string]Agent{
		needsData:            {Persists: true},
		needsDataIncarnated:  {Persists: true, IsIncarnated: true},
		mayBeWiped:           {Persists: true, MayBeWiped: true},
		mayBeWipedIncarnated: {Persists: true, MayBeWiped: true, IsIncarnated: true},
	}
}

// prove checks the runner's protocol in a setting, for the named kinds of agent, or for all.
func prove(t *testing.T, name string, s setting, kinds ...string) {
	if kinds == nil {
		kinds = slices.Sorted(maps.Keys(agents()))
	}
	var cases []scenario.Case
	for _, kind := range kinds {
		s.protocol, s.agent = runnersProtocol(), agents()[kind]
		cases = append(cases, scenario.Case{
			Name: name + ", " + kind, System: s.system(),
			Options: explorer.Options{Symmetry: true, MaxMemory: 2 << 30}, Want: scenario.Want{Verdict: explorer.Holds, Strict: true},
		})
	}
	scenario.Run(t, cases)
}

func TestTwoNodes(t *testing.T) {
	s := setting{nodes: 2, actions: 2, hasData: true, hasEarlyNews: true}
	if !longtest.Enabled() {
		prove(t, "with data", s, needsData)
		return
	}
	prove(t, "with data", s)
}

func TestThreeNodesAndThreeActions(t *testing.T) {
	longtest.Require(t)
	prove(t, "with data", setting{nodes: 3, actions: 3, hasData: true}, needsData, needsDataIncarnated, mayBeWipedIncarnated)
	// Such an agent has the most states, because it goes on after each accusation.
	prove(t, "two actions", setting{nodes: 3, actions: 2, hasData: true}, mayBeWiped)
}

// The nodes begin with nothing, and one of them writes at any time.
func TestNewClustersAndLatePackets(t *testing.T) {
	longtest.Require(t)
	prove(t, "a new cluster", setting{nodes: 3, actions: 2, writes: 1}, needsData)
	prove(t, "a new pair", setting{nodes: 2, actions: 2, writes: 1}, mayBeWipedIncarnated)
	prove(t, "a late packet", setting{nodes: 2, actions: 2, delays: 1, hasData: true})
}

// With equal names, a stranger that has not met a node looks to it like a peer with a new disk. It cannot make a node discard data.
func TestAStrangerThatHasMetOnePeer(t *testing.T) {
	longtest.Require(t)
	s := setting{protocol: runnersProtocol(), agent: agents()[needsData], nodes: 3, actions: 1, hasData: true, hasHalfMetStrangers: true}
	cases := []scenario.Case{{
		Name: "it is taken for a peer", System: s.system(), Options: explorer.Options{Symmetry: true, Properties: []string{takesNoStranger}},
		Want: scenario.Want{Verdict: explorer.Violated, Strict: true, Property: takesNoStranger, Reason: "node 3 has taken a stranger for node 1"},
	}}
	kinds := []string{mayBeWipedIncarnated}
	if longtest.Enabled() {
		kinds = slices.Sorted(maps.Keys(agents()))
	}
	for _, kind := range kinds {
		s.agent = agents()[kind]
		cases = append(cases, scenario.Case{
			Name: "what still holds, " + kind, System: s.system(), Options: explorer.Options{Symmetry: true, Properties: []string{keepsData, keepsStrangers}},
			Want: scenario.Want{Verdict: explorer.Holds, Strict: true},
		})
	}
	scenario.Run(t, cases)
}

func TestBrokenTwin(t *testing.T) {
	violates := func(name, kind, property, reason string, path ...string) scenario.Case {
		s := setting{protocol: brokenTwin(), agent: agents()[kind], nodes: 3, actions: 3, hasData: true}
		return scenario.Case{
			Name: name, System: s.system(), Options: explorer.Options{Symmetry: true, Properties: []string{property}},
			Want: scenario.Want{Verdict: explorer.Violated, Strict: true, Property: property, Reason: reason, Path: path},
		}
	}
	scenario.Run(t, []scenario.Case{
		violates("a stranger erases a sound node", mayBeWipedIncarnated, keepsData, "node 1 has discarded what it has written",
			"stranger 4 chooses 2", "{command;4->2}", `send 2 chooses "stranger", then 1`, "{packet;2->1}"),
		violates("a stranger locks out a sound node", needsData, isNotLockedOut, "node 2 has lost nothing, and has ended",
			"stranger with a new disk 4 chooses 1", "{command;4->1}", `send 1 chooses "stranger", then 2`, "{packet;1->2}"),
		violates("a stranger takes the place of a peer", needsData, keepsStrangers, "node 2 takes a stranger for node 1",
			"stranger with a new disk 4 chooses 1", "{command;4->1}"),
	})
}

// The broken twin violates the other properties. Each case here changes one function of the runner's protocol.
func TestMutants(t *testing.T) {
	violates := func(name string, mutate func(p *protocol), property, reason string) scenario.Case {
		s := setting{protocol: runnersProtocol(), agent: agents()[needsData], nodes: 2, actions: 1, hasData: true}
		mutate(&s.protocol)
		return scenario.Case{
			Name: name, System: s.system(), Options: explorer.Options{Symmetry: true, Properties: []string{property}},
			Want: scenario.Want{Verdict: explorer.Violated, Strict: true, Property: property, Reason: reason},
		}
	}
	scenario.Run(t, []scenario.Case{
		violates("a node ignores its accuser", func(p *protocol) { p.decide = decideWithoutRemedy }, staysOut,
			"node 2 has lost what node 1 knows of, and goes on"),
		violates("a backup seems up to date", func(p *protocol) { p.begin = beginAfterAllWrites }, staysOut,
			"node 1 takes messages from node 2, which has lost data"),
		violates("a node believes its peers", func(p *protocol) { p.decide = decideWithoutRoster }, staysOut,
			"node 1 takes messages from node 2, which has lost data"),
		violates("a restart renames the folder", func(p *protocol) { p.begin = beginWithNewFolder }, runsAgain,
			"node 2 has lost nothing, and node 1 accuses it"),
	})
}
