package stores

import (
	"strings"
	"testing"

	bolt "go.etcd.io/bbolt"

	"github.com/caulk-go/caulk/sim"
)

func TestBoltOnAFailingDisk(t *testing.T) {
	o := options
	o.With = sim.DiskErrors | sim.FullDisks | sim.Zeros | sim.ClockJumps
	o.Executions = 5000
	sim.Check(t, o, store(bolt.Options{}, allCare))
}

// A short write leaves a part of an entry, as in TestTornWALWithoutSimulation.
func TestWALOnAFullDisk(t *testing.T) {
	o := options
	o.With, o.Without = sim.FullDisks, sim.PowerFailures
	r, err := sim.Explore(t, o, writeAheadLog)
	if err != nil || !strings.Contains(r.Reason, "log corrupt") {
		t.Fatalf("the torn entry is not found: %v\n%s", err, r.Text)
	}
	t.Log(r.Text)
}
