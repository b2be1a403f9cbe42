package uploaders

import (
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

var strictlyHolds = scenario.Want{Verdict: explorer.Holds, Strict: true}

// The usual liveness property of a protocol that resends: what one agent has issued, the other gets.
// No agent concludes anything from a notice.
func TestStrictDeliveryAfterADisconnect(t *testing.T) {
	issued := func(v model.View) bool { return model.StateOf[outbox](v, 2).Issued == 2 }
	stored := func(v model.View) bool { return model.StateOf[shelf](v, 1).Last == 2 }
	scenario.Run(t, []scenario.Case{{Name: "delivery", Algorithm: uploads, Want: strictlyHolds, Change: func(sys *model.System) {
		sys.Properties = append(sys.Properties, model.LeadsTo("all are stored", issued, stored))
	}}})
}

// The first case of a table has no faults, and a shared Check lets no note pass unread.
func TestNoNotesWithoutFaults(t *testing.T) {
	want := scenario.Want{Verdict: explorer.Holds, Check: func(r *explorer.Report) error {
		if len(r.Notes) > 0 {
			return fmt.Errorf("there are notes: %q", r.Notes)
		}
		return nil
	}}
	scenario.Run(t, []scenario.Case{
		{Name: "no faults", Algorithm: uploads, Want: want, Change: func(sys *model.System) { clear(sys.Budgets) }},
		{Name: "a disconnect", Algorithm: uploads, Want: want},
	})
}

// A watcher remembers until its next restart that it has lost its peer.
type watcher struct{}

func (watcher) Fresh(model.ID, []model.ID, int) (bool, []message)         { return false, nil }
func (watcher) Receive(s bool, _ message) (bool, []message)               { return s, nil }
func (watcher) Disconnected(bool, model.Break) (bool, []message)          { return true, nil }
func (watcher) Persist(bool) bool                                         { return false }
func (watcher) Restart(model.ID, []model.ID, int, bool) (bool, []message) { return false, nil }

// The manual says that StableCounts gives the same number of states in every release.
func TestStableCountsOfWatchers(t *testing.T) {
	sys := model.System{
		Agents: []model.Node{model.Of(watcher{}), model.Of(watcher{})}, Network: model.TCP,
		Restart: model.IDs(2), SlowRestarts: true, Budgets: map[model.Budget]int{model.Restarts: 2},
		Properties: []model.Property{model.Sometimes("a loss is seen", func(v model.View) bool { return model.StateOf[bool](v, 1) })},
	}
	options := explorer.Options{StableCounts: true}
	scenario.Run(t, []scenario.Case{{Name: "counts", System: sys, Options: options, Want: scenario.Want{Verdict: explorer.Holds, States: 26}}})
}

// Several cases change one finished system, each in its own way.
func TestCasesChangeOneSystem(t *testing.T) {
	base, err := uploads.System(model.Config{})
	check(t, err)
	scenario.Run(t, []scenario.Case{
		{Name: "as it is", System: base, Want: strictlyHolds},
		{Name: "restarts", System: base, Want: strictlyHolds, Change: func(sys *model.System) {
			sys.Restart, sys.Budgets[model.Restarts] = model.IDs(2), 2
		}},
		{Name: "mutant", System: base, Want: scenario.Want{Property: "billed once", Moves: new(5)}, Change: func(sys *model.System) {
			sys.Agents = []model.Node{model.Of(store{}), sys.Agents[1]}
		}},
		{Name: "nothing", System: base, Want: strictlyHolds, Change: func(*model.System) {}},
	})
}

// Strict twins with notices, restarts and a proof.
func TestProvedTwinsWithNotices(t *testing.T) {
	scenario.RunTwins(t, []scenario.Twins{{Name: "bills", Algorithm: uploads, Fix: "fixed", Property: "billed once", MustProve: true, Strict: true}})
}
