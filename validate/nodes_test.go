package validate

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
)

// switchboard is a runner.Transport. It has the nodes by ID.
type switchboard struct{ nodes sync.Map }

func (s *switchboard) Send(_ context.Context, to model.ID, packet []byte) error {
	if n, ok := s.nodes.Load(to); ok {
		_ = n.(*runner.Node).Receive(packet) // the system is lossy
	}
	return nil
}

// drive is a runner.Storage.
type drive struct{ record []byte }

func (d *drive) Load() ([]byte, error) { return d.record, nil }

func (d *drive) Save(record []byte) error {
	d.record = record
	return nil
}

// succeedHolder runs three nodes, and returns their traces. Node 1 takes the lease and stops
// cleanly. Node 2 takes the lease some ticks later, and then node 1 restarts.
func succeedHolder(t *testing.T, sys *model.System, ticks time.Duration) []string {
	const tick = 100 * time.Millisecond
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		var network switchboard
		var drives [4]drive
		var nodes [4]*runner.Node
		must := func(err error) {
			if err != nil {
				t.Fatal(err)
			}
		}
		start := func(id model.ID) {
			var err error
			nodes[id], err = runner.Start(runner.Config{System: *sys, Self: id, Transport: &network, Storage: &drives[id], Trace: dir, Timer: tick})
			must(err)
			network.nodes.Store(id, nodes[id])
			<-time.After(tick / 3)
		}
		stop := func(id model.ID) {
			nodes[id].Stop()
			must(nodes[id].Wait())
		}
		for _, id := range model.IDs(3) {
			start(id)
			defer stop(id)
		}
		<-time.After(2 * timeoutTicks * tick)
		must(nodes[1].Input(t.Context(), "take"))
		stop(1)
		<-time.After(ticks * tick)
		must(nodes[2].Input(t.Context(), "take"))
		<-time.After(tick / 3)
		start(1)
	})
	_, files, err := Setting([]string{dir})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func TestRealHolderStopsAndIsSucceeded(t *testing.T) {
	const holder, term = "one holder", "terms and expiries never fall"
	for _, c := range []struct {
		agent  elector
		ticks  time.Duration
		broken string
	}{
		{elector{storesExpiry: true}, leaseTicks + 1, ""},
		{elector{storesExpiry: true}, leaseTicks - 1, holder},
		{elector{forgets: termField, inRestart: true}, leaseTicks + 1, term},
	} {
		files := succeedHolder(t, c.agent.system(), c.ticks)
		for _, name := range []string{holder, term} {
			sys, want := c.agent.system(), "holds"
			ruleForms["moves"](sys, electorRules[name])
			if name == c.broken {
				want = "violated"
			}
			if report := check(t, sys, files); report.FirstInvalid != nil || report.Properties[0].Verdict != want {
				t.Errorf("%s, %d ticks: %q should be %s, but the report is %+v", c.agent, c.ticks, name, want, report)
			}
		}
	}
}
