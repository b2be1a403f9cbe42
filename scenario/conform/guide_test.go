package conform

import (
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/model"
)

// docs/algorithms/conform.md quotes this file.

type disk struct{ cached, synced map[string]int }

func (d *disk) Write(key string, value int) { d.cached[key] = value }
func (d *disk) Sync()                       { maps.Copy(d.synced, d.cached) }

// Do calls this for model.Restart, before it starts the node again.
func (d *disk) losePower() { d.cached = maps.Clone(d.synced) }

// store saves a number, and confirms it in its function commit.
type store struct {
	disk
	commit func(s *store, n int)
	sent   numbers
}

func (s *store) confirm(n int) { s.sent = model.Send(2, n) }
func (s *store) Read(n *int)   { *n = s.cached["n"] }

func (s *store) Do(m model.Move) (sent numbers) {
	switch m.Kind {
	case model.Restart:
		s.losePower()
	case model.Deliver:
		s.Write("n", m.Body.(int))
		s.commit(s, m.Body.(int))
	}
	synctest.Wait()
	sent, s.sent = s.sent, nil
	return sent
}

func checkStore(t *testing.T, want string, commit func(*store, int)) {
	sys := paying(model.Of(durable{machine{next: func(_, n int) (int, numbers) { return n, model.Send(2, n) }}}), 7)
	restarts(&sys)
	Check(t, sys, func(*testing.T, model.ID) Node[int, int] {
		return &store{disk: disk{map[string]int{}, map[string]int{}}, commit: commit}
	}, Options{WantDifference: want})
}

func TestMissingSync(t *testing.T) { checkStore(t, "crashes and restarts", (*store).confirm) }

func TestGroupCommit(t *testing.T) {
	checkStore(t, "missing: 7", func(s *store, n int) {
		time.AfterFunc(5*time.Millisecond, func() {
			s.Sync()
			s.confirm(n)
		})
	})
}
