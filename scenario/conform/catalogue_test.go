package conform

import (
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/algos/raft"
	"github.com/caulk-go/caulk/internal/harness/testcall"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// withoutProperties returns the system of an algorithm, so that a broken one can be a model too.
func withoutProperties(t *testing.T, a model.Algorithm, c model.Config) model.System {
	sys, err := a.System(c)
	if err != nil {
		t.Fatal(err)
	}
	sys.Properties = nil
	if sys.Restart == nil {
		sys.Restart = sys.Persistent()
	}
	return sys
}

func TestEachAlgorithmConformsToItself(t *testing.T) {
	longtest.Require(t)
	for _, a := range algos.All() {
		t.Run(a.Name, func(t *testing.T) {
			t.Parallel()
			sys := withoutProperties(t, a, model.Config{})
			for _, state := range stateTypes(sys) {
				wantIn(t, resultOf(t, sys, mirrorOf(sys, state), 0.02), "no difference in")
			}
		})
	}
}

// sameSteps has the twins that make every step of the other.
var sameSteps = []string{
	// Their bug is in the setting.
	"alternatingbit-bag", "chandylamport-bag", "lamportmutex-bag", "leaseread-drift", "twophase-blocking",
	// They take an action that the other disables.
	"raft-reconfig", "search-flood", "twophase-majority",
}

// bugParams has the parameters that some bugs need.
var bugParams = map[string]map[string]int{"mark7-gap": {"bytes": 1}, "mark7-starves": {"forward": 1}}

func TestTwinsDiffer(t *testing.T) {
	longtest.Require(t)
	all := algos.All()
	for i, first := range all {
		for _, second := range all[i:] {
			if !slices.Contains(first.Twins, second.Name) {
				continue
			}
			t.Run(first.Name+","+second.Name, func(t *testing.T) {
				t.Parallel()
				if slices.Contains(sameSteps, second.Name) {
					wantIn(t, compareTwins(t, first, second, 0.02), "no difference in")
					return
				}
				wantIn(t, compareTwins(t, first, second, 1), "differs from the model")
			})
		}
	}
}

// compareTwins takes the model's agents from one twin, and the nodes and the setting from another.
func compareTwins(t *testing.T, first, second model.Algorithm, effort float64) (text string) {
	nodes := withoutProperties(t, second, model.Config{Params: bugParams[second.Name]})
	sizes := model.Config{Params: map[string]int{}}
	for _, p := range first.Params {
		if value, isShared := nodes.Params[p.Name]; isShared {
			sizes.Params[p.Name] = value
		}
	}
	sys := nodes
	sys.Agents = withoutProperties(t, first, sizes).Agents
	if !slices.Equal(stateTypes(sys), stateTypes(nodes)) || sys.Check() != nil {
		t.Skip("the agents have other types or methods")
	}
	if strings.HasPrefix(second.Name, "mark6") { // its bugs need a wipe
		sys.Wipe, sys.Budgets = sys.Population(), map[model.Budget]int{model.Wipes: 2}
	}
	if second.Name == "stream-gap" {
		sys.Budgets = map[model.Budget]int{model.Disconnects: 1}
	}
	for _, state := range stateTypes(sys) {
		text = resultOf(t, sys, mirrorOf(nodes, state), effort)
		if !strings.HasPrefix(text, "no difference") {
			break
		}
	}
	return text
}

// Held agents and the origins at rare states add a fifth to what the same work covers.
func TestTheWalksCoverRaft(t *testing.T) {
	longtest.Require(t)
	sys := withoutProperties(t, raft.Algorithms()[0], model.Config{Params: map[string]int{"terms": 3}})
	c, err := newChecker(test{Call: testcall.Next(t), sys: &sys, subject: changed(mirrorOf(sys, sys.Node(1).StateType()), func(a *adapter) { a.interrupt = nil })})
	if err != nil {
		t.Fatal(err)
	}
	f, err := c.sample(0)
	if f != nil || err != nil || len(c.coverage.compared) < 8800 {
		t.Errorf("%d transitions are compared: %v, %v", len(c.coverage.compared), f, err)
	}
}
