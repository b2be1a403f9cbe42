package runner

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/clientapi"
	"github.com/caulk-go/caulk/runner/internal/link"
	"github.com/caulk-go/caulk/runner/internal/roster"
	"github.com/caulk-go/caulk/runner/internal/timers"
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
		r.restart(id, 0)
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
		r.t.Errorf("node %d has the status %+v, %v, and not the state %s\n%s", id, s, err, want, &r.log)
	}
}

func (r *rack) mustCount(id model.ID) {
	r.t.Helper()
	if err := r.count(id); err != nil {
		r.t.Fatalf("node %d: %v\n%s", id, err, &r.log)
	}
}

func tallies(count int, agent model.Node) model.System {
	return model.System{Agents: slices.Repeat([]model.Node{agent}, count), Restart: model.IDs(count)}
}

func TestAStrangerErasesNothing(t *testing.T) {
	sys := tallies(2, model.Of(incarnatedTally{}))
	sys.Wipe = model.IDs(2)
	inRack(t, sys, func(r *rack) {
		earlier := r.endCluster()
		r.start(1)
		r.mustCount(1)
		r.replace(2, earlier[2], 0)
		r.expectWaiting(1, 2)
		r.kill(1, 2)
		r.start(1)
		r.expectState(1, "1")
	})
}

// An override of the stranger changes nothing, and the real node 3 is not locked out.
func TestNodesThatKnowTheirPeerIgnoreAStranger(t *testing.T) {
	for _, override := range []int{0, 5} {
		inRack(t, tallies(3, model.Of(tally{})), func(r *rack) {
			earlier := r.endCluster()
			r.start(1, 2, 3)
			r.restart(3, 0)
			r.kill(3)
			sound := r.disks[3]
			r.replace(3, earlier[3], override)
			r.idle()
			r.mustCount(1)
			r.replace(3, sound, 0)
			r.restart(1, 0)
			r.idle()
			r.mustCount(1)
			r.mustCount(3)
			if !strings.Contains(r.log.String(), "agent 3 is ignored") {
				r.t.Errorf("the log is\n%s", &r.log)
			}
		})
	}
}

// tallyInMemory is an incarnatedTally without a disk.
type tallyInMemory struct{}

func (tallyInMemory) AsksIncarnation() {}

func (tallyInMemory) Fresh(self model.ID, all []model.ID, _ int) (int, []model.Message[string]) {
	return tally{}.Fresh(self, all, 0)
}

func (tallyInMemory) Receive(count int, m model.Message[string]) (int, []model.Message[string]) {
	return tally{}.Receive(count, m)
}

func TestAStrangerErasesNoAgentInMemory(t *testing.T) {
	inRack(t, model.System{Agents: slices.Repeat([]model.Node{model.Of(tallyInMemory{})}, 2)}, func(r *rack) {
		earlier := r.endCluster()
		r.start(1, 2)
		r.restart(2, 0) // it has heard of node 1 by now, and says so
		r.idle()
		r.mustCount(1)
		r.replace(2, earlier[2], 0)
		r.idle()
		r.expectState(1, "1")
		if !strings.Contains(r.log.String(), "agent 2 is ignored") {
			r.t.Errorf("the log is\n%s", &r.log)
		}
	})
}

// With one name, the old machine would prove that the restored nodes are old copies.
func TestANewNameKeepsOutAnOldMachine(t *testing.T) {
	inRack(t, tallies(2, model.Of(tally{})), func(r *rack) {
		r.mustCount(1)
		r.kill(1, 2)
		backup := r.disks
		r.start(1, 2)
		r.mustCount(1)
		r.restart(1, 0)
		r.kill(1, 2)
		old := r.disks[2]

		r.disks, r.cluster, r.formerCluster = backup, "restored", r.cluster
		r.start(1, 2)
		r.cluster, r.formerCluster = r.formerCluster, ""
		r.replace(2, old, 0)
		r.idle()
		r.expectState(1, "1")
		r.cluster = "restored"
		r.restart(1, 0)
		r.expectState(1, "1")
	})
}

func TestNodesWaitUntilAStrangerHasGone(t *testing.T) {
	inRack(t, tallies(3, model.Of(tally{})), func(r *rack) {
		earlier := r.endCluster()
		r.start(1, 2)
		r.restart(1, 0)
		r.restart(2, 0)
		r.replace(3, earlier[3], 0)
		r.expectWaiting(1, 3)
		r.expectWaiting(2, 3)
		r.kill(3)
		timers.Sleep(r.t.Context(), roster.DisputeTime+link.WaitPause, nil)
		r.mustCount(1)
		r.restart(2, 0)
		r.replace(3, memory{}, 0)
		r.idle()
		r.mustCount(2)
		r.mustCount(3)
	})
}

// A new folder with data looks like a replaced disk to its node, until that has met a peer.
func TestANodeWithDataStoresNoRefusal(t *testing.T) {
	inRack(t, tallies(2, model.Of(tally{})), func(r *rack) {
		earlier := r.endCluster()
		r.start(1)
		r.mustCount(1)
		r.replace(2, earlier[2], 0)
		if err := r.nodes[1].Load().Wait(); err == nil || !strings.Contains(err.Error(), "agent 2 has seen") || !strings.Contains(err.Error(), "System.Wipe") {
			r.t.Errorf("node 1 ends with %v", err)
		}
		r.start(1)
		r.expectWaiting(1, 2)
		r.replace(2, memory{}, 0)
		r.idle()
		r.mustCount(1)
		r.expectState(1, "2")
	})
}

// The node cannot set the state aside, as it does in a folder.
func TestAnOldCopyInAStorageIsKept(t *testing.T) {
	sys := tallies(2, model.Of(tally{}))
	sys.Wipe = model.IDs(2)
	inRack(t, sys, func(r *rack) {
		r.mustCount(1)
		synctest.Wait()
		backup := r.disks[1]
		r.replace(1, backup, 0)
		r.replace(1, backup, 0)
		if err := r.nodes[1].Load().Wait(); err == nil || !strings.Contains(err.Error(), "start it with an empty storage") {
			r.t.Errorf("node 1 ends with %v", err)
		}
		r.kill(2)
		r.restart(1, 7)
		r.expectState(1, "1")
	})
}

// Without HTTP, a node can write before it hears of its loss. After that, its peers would take the old copy for the latest.
func TestAnOldCopyThatHasMovedOnStaysOut(t *testing.T) {
	allowing := tallies(2, model.Of(tally{}))
	allowing.Wipe = model.IDs(2)
	for name, first := range map[string]model.System{"allowed from the start": allowing, "allowed after the refusal": tallies(2, model.Of(tally{}))} {
		inRack(t, first, func(r *rack) {
			synctest.Wait()
			backup := r.disks[1]
			r.mustCount(1)
			r.mustCount(1)
			r.restart(2, 0)
			r.restart(1, 0)
			r.kill(2)
			r.replace(1, backup, 0)
			r.mustCount(1)
			r.start(2)
			r.expectError(1, "is an old copy")
			r.use(allowing)
			r.restart(1, 0)
			r.idle()
			if err := r.count(1); err == nil {
				r.t.Fatalf("a wipe is %s, and node 1 goes on with the old copy", name)
			}
			r.expectError(1, "start it with an empty storage")
		})
	}
}

// The error of a replaced disk advises System.Wipe. The node follows that also while its peers are down.
func TestAnAllowedWipeEndsARefusal(t *testing.T) {
	sys := tallies(2, model.Of(incarnatedTally{}))
	inRack(t, sys, func(r *rack) {
		r.replace(1, memory{}, 0)
		r.expectError(1, "System.Wipe")
		r.kill(2)
		sys.Wipe = model.IDs(2)
		r.use(sys)
		r.start(1)
		r.mustCount(1)
		r.start(2)
		r.idle()
		r.mustCount(1)
		r.expectState(1, "2")
	})
}

func TestAnOldCopyIsSetAside(t *testing.T) {
	sys := tallies(2, model.Of(tally{}))
	sys.Wipe = model.IDs(2)
	r := newRoom(t, sys)
	stateIs := func(want string) func() bool {
		return func() bool {
			s, err := r.nodes[1].Status(t.Context())
			return err == nil && s.State == want
		}
	}
	r.check(r.nodes[1].Send(t.Context(), "count"))
	r.stop(1)
	r.copyData(r.data(1)+".backup", r.data(1))
	r.start(1)
	until(t, "node 1 has greeted its peer", stateIs("1"))
	r.stop(1)
	r.copyData(r.data(1), r.data(1)+".backup")
	file := filepath.Join(r.data(1), DiskName)
	r.check(os.WriteFile(file+".before-2", []byte("an earlier copy"), 0o600))
	r.start(1)
	until(t, "node 1 has a fresh state", stateIs("0"))
	r.stop(1, 2)
	if earlier, err := os.ReadFile(file + ".before-2"); string(earlier) != "an earlier copy" {
		t.Errorf("the earlier copy is now %.20q, %v", earlier, err)
	}
	r.check(os.Rename(file+".before-3", file))
	r.start(1)
	until(t, "node 1 has its old state", stateIs("1"))
}

func TestWipesBeyondTheLimitAreReported(t *testing.T) {
	for _, hasFlag := range []bool{false, true} {
		sys := tallies(3, model.Of(tally{}))
		sys.Wipe, sys.Budgets = []model.ID{2, 3}, map[model.Budget]int{model.Wipes: 2}
		inRack(t, sys, func(r *rack) {
			r.idle()
			for i, id := range []model.ID{2, 3, 2} {
				r.replace(id, memory{}, 10*(i+1)*int(clientapi.OneIf(hasFlag)))
				r.idle()
				r.restart(1, 0) // so that all talk
				r.restart(5-id, 0)
				r.idle()
				isReported := strings.Contains(r.log.String(), "--wipe 2,3 --max-wipes 3")
				if isReported != (i == 2) {
					r.t.Errorf("after wipe %d, the log is\n%s", i+1, &r.log)
				}
			}
		})
	}
}

// Node 3 has missed the first use of the flag, and only makes node 1 skip an incarnation. That must not excuse the second loss to node 2.
func TestAPeerThatLagsExcusesNothing(t *testing.T) {
	inRack(t, tallies(3, model.Of(incarnatedTally{})), func(r *rack) {
		r.restart(1, 0)
		r.kill(3)
		r.restart(1, 1)
		r.kill(1, 2)
		r.start(3)
		r.replace(1, memory{}, 1)
		r.idle()
		r.mustCount(1)
		r.start(2)
		r.expectWaiting(1, 2)
	})
}

func TestEachUseOfAnOverrideIsLogged(t *testing.T) {
	inRack(t, tallies(1, model.Of(tally{})), func(r *rack) {
		r.replace(1, memory{}, 3)
		r.restart(1, 3)
		r.replace(1, memory{}, 3)
		log := r.log.String()
		if strings.Count(log, "--incarnation 3 is used") != 2 || strings.Count(log, "--incarnation 3 excuses nothing") != 1 {
			r.t.Errorf("the log is\n%s", log)
		}
	})
}
