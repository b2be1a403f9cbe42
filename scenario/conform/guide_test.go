package conform

import (
	"maps"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// docs/algorithms/conform.md quotes this file.

type disk struct{ cached, synced map[string]int }

func (d *disk) Write(key string, value int) { d.cached[key] = value }
func (d *disk) Sync()                       { maps.Copy(d.synced, d.cached) }

// Do calls this for model.Restart, before it starts the node again.
func (d *disk) losePower() { d.cached = maps.Clone(d.synced) }

// store saves the number that it receives.
type store struct {
	disk
	syncs bool
}

func (s *store) Read(n *int) { *n = s.cached["n"] }

func (s *store) Do(m model.Move) numbers {
	switch m.Kind {
	case model.Restart:
		s.losePower()
	case model.Deliver:
		s.Write("n", m.Body.(int))
	}
	if s.syncs {
		s.Sync()
	}
	return nil
}

func TestMissingSync(t *testing.T) {
	longtest.RequireOrRace(t)
	sys := paying(model.Of(durable{machine{next: func(_, n int) (int, numbers) { return n, nil }}}), 7)
	restarts(&sys)
	for syncs, want := range map[bool]string{false: "crashes and restarts", true: ""} {
		Check(t, sys, func(*testing.T, model.ID) Node[int, int] {
			return &store{disk{map[string]int{}, map[string]int{}}, syncs}
		}, Options{WantDifference: want})
	}
}
