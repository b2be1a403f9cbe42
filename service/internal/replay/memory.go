package replay

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/canonical"
	"github.com/caulk-go/caulk/internal/diff"
	"github.com/caulk-go/caulk/internal/heap"
	"github.com/caulk-go/caulk/model"
)

// memory compares the memory of services. It detects whether jobs change the memory that they
// share, and whether replays influence each other.
type memory struct {
	walker *heap.Walker
	shared bool // several jobs run in one process

	first struct {
		process model.ID
		made    canonical.Parts // what New returned in the first replay
	}

	note string // what jobs change, or why memory cannot be compared
}

// recordFirst records what New returned in the first replay.
func (m *memory) recordFirst(r *replay, h History) {
	if m.first.process == 0 {
		m.first.process, m.first.made = h.Process, m.walker.Parts(&r.service)
	}
}

// CheckLeftovers returns an error if the service keeps something from earlier replays: a field has
// changed since the first replay, but is equal in two new services, so it is not random.
func (rp *Replayer) CheckLeftovers() (err error) {
	m := rp.memory
	h := History{Process: m.first.process}
	rp.run(h, func(r *replay) {
		if r.ended[r.processAttempt].Text == "" {
			return // New waits for an answer
		}
		var other any
		r.seed(h, CallID{r.processAttempt, 0})
		r.yield(func() { other = rp.service.New(&recorder{r.t, r}) })
		made := m.walker.Parts(&r.service)
		random := diff.Fields(made, m.walker.Parts(&other))
		for _, c := range diff.Fields(m.first.made, made) {
			if !slices.ContainsFunc(random, func(r diff.Change) bool { return r.Field == c.Field }) {
				err = fmt.Errorf("the service keeps state from earlier replays: %s. New is called for each replay, and must create "+
					"everything that the service modifies. A fake must embed a service.Fake, keep its data there, and be in Test.Fakes", c)
				return
			}
		}
	})
	return err
}

// digest returns a digest of the shared memory. known is false while New runs, or if something
// cannot be compared.
func (m *memory) digest(r *replay) (sum [sha256.Size]byte, known bool) {
	if !m.shared || r.ended[r.processAttempt].Text == "" {
		return sum, !m.shared
	}
	sum, err := m.walker.Digest(&r.service)
	if e := (*heap.UnseenError)(nil); errors.As(err, &e) {
		m.note = cmp.Or(m.note, "changes of the memory that jobs share cannot be detected: "+e.Unseen[0].Path+" "+e.Unseen[0].Reason)
	}
	return sum, err == nil
}

// isUnchanged reports whether the shared memory is unchanged.
func (m *memory) isUnchanged(r *replay, before [sha256.Size]byte) bool {
	sum, known := m.digest(r)
	if known && sum != before {
		if changes := diff.Fields(m.first.made, m.walker.Parts(&r.service)); len(changes) > 0 {
			m.note = cmp.Or(m.note, "jobs modify the memory that they share: "+changes[0].String())
		}
	}
	return known && sum == before
}
