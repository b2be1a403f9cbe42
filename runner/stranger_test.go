package runner

import (
	"testing"
	"testing/synctest"

	"github.com/caulk-go/caulk/model"
)

// tally counts its messages on disk. It greets the others when it starts, so that they hear its stamp.
type tally struct{}

const greeting = "hello"

func (tally) Fresh(self model.ID, all []model.ID, _ int) (int, []model.Message[string]) {
	return 0, model.ToOthers(self, all, greeting)
}

func (tally) Receive(count int, m model.Message[string]) (int, []model.Message[string]) {
	if m.Body == greeting {
		return count, nil
	}
	return count + 1, nil
}

func (tally) Persist(count int) int { return count }

func (tally) Restart(self model.ID, all []model.ID, _ int, count int) (int, []model.Message[string]) {
	return count, model.ToOthers(self, all, greeting)
}

type incarnatedTally struct{ tally }

func (incarnatedTally) AsksIncarnation() {}

// endCluster lets all nodes meet, ends them, and empties their disks. It returns what was on these.
func (r *rack) endCluster() [4]memory {
	all := r.machine.Sys.Population()
	for _, id := range all {
		r.replace(id, r.disks[id], 0)
	}
	r.kill(all...)
	earlier := r.disks
	r.disks = [4]memory{}
	return earlier
}

func (r *rack) count(id model.ID) error { return r.nodes[id].Load().Send(r.t.Context(), "count") }

func (r *rack) expectState(id model.ID, want string) {
	r.t.Helper()
	if s, err := r.nodes[id].Load().Status(r.t.Context()); err != nil || s.State != want {
		r.t.Errorf("node %d has the status %+v, %v, and not the state %s\n%s", id, s, err, &r.log)
	}
}

func TestAStrangerErasesNothing(t *testing.T) {
	agent := model.Of(incarnatedTally{})
	inRack(t, model.System{Agents: []model.Node{agent, agent}, Wipe: model.IDs(2)}, func(r *rack) {
		earlier := r.endCluster()
		r.start(1)
		if err := r.count(1); err != nil {
			r.t.Fatal(err)
		}
		r.replace(2, earlier[2], 0)
		synctest.Wait()
		r.kill(1, 2)
		r.start(1)
		r.expectState(1, "1")
	})
}
