package smallraft

import (
	"testing"

	"github.com/caulk-go/caulk/sim"
)

func TestCorrectWithFailingDisksAndClocks(t *testing.T) {
	o := options
	o.With = sim.DiskErrors | sim.FullDisks | sim.Zeros | sim.ClockJumps
	o.Executions = 10_000
	sim.Check(t, o, cluster(""))
}

// Raft assumes that a node keeps what it has synced.
func TestOneDamagedDiskBreaksRaft(t *testing.T) {
	for name, fault := range map[string]sim.Faults{"wipe": sim.Wipes, "corruption": sim.Corruption} {
		t.Run(name, func(t *testing.T) {
			o := options
			o.With, o.Effort = fault, 4
			r, err := sim.Explore(t, o, cluster(""))
			if err != nil || r.Property == "" {
				t.Fatalf("nothing is found: %v\n%s", err, r.Text)
			}
			t.Log(r.Text)
		})
	}
}
