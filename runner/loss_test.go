package runner

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/clientapi"
	"github.com/caulk-go/caulk/runner/internal/store"
	"github.com/caulk-go/caulk/runner/internal/timers"
	"github.com/caulk-go/caulk/runner/internal/wire"
	"github.com/caulk-go/caulk/validate"
)

// A node retires with an empty disk, and with a backup. Its peer takes none of its messages.
func TestLostDataRetiresANode(t *testing.T) {
	sys := tills(t)
	sys.Wipe = nil
	for _, hasBackup := range []bool{false, true} {
		inRack(t, sys, func(r *rack) {
			var disk memory
			if hasBackup {
				disk = r.disks[1]
			}
			dropIn := func() {
				if err := r.nodes[1].Load().Input(r.t.Context(), "drop in"); err != nil {
					r.t.Fatal(err)
				}
				synctest.Wait()
			}
			dropIn()
			r.replace(1, disk, 0)
			dropIn() // without HTTP, only the answer to its first packet tells it
			if hasBackup {
				r.expectRetired(1, "has lost data")
			} else { // it has written to the new disk, and its peer could be a stranger
				r.expectEnded(1, "has lost data")
				r.start(1)
				dropIn()
				r.expectWaiting(1, 2)
			}
			if total := r.nodes[2].Load().vitals.commits.Load(); total != 1 {
				r.t.Errorf("agent 2 has taken %d coins", total)
			}
		})
	}
}

func TestAnEmptiedDiskIsNoticed(t *testing.T) {
	inRack(t, storeSystem(t), func(r *rack) {
		r.put(3, "secret", "of another key")
		r.put(1, "k", "v")
		r.expect(3, "secret", "of another key")
		r.replace(3, memory{}, 0)
		r.put(1, "k", "v") // its packets tell node 3
		r.expectRetired(3, "--incarnation 1,")
		r.expect(1, "k", "v")

		r.restart(3, 1)
		r.expect(3, "k", "v")
		r.restart(3, 1) // the flag can stay
		r.expect(3, "k", "v")
		r.replace(3, memory{}, 1) // but it excuses no second loss
		r.put(1, "k", "v")
		r.expectRetired(3, "--incarnation 3,")
	})
}

// A request can make the node write before a packet tells it of its loss. It then stores no refusal, but still answers nobody.
func TestAnEmptiedDiskThatIsAskedFirstAnswersNothing(t *testing.T) {
	inRack(t, storeSystem(t), func(r *rack) {
		r.put(3, "secret", "of another key")
		r.put(1, "k", "v")
		r.expect(3, "secret", "of another key")
		r.replace(3, memory{}, 0)
		r.expectEnded(3, "--incarnation 1,")
		r.start(3)
		if value, err := r.ask(3, 0, model.Request{Key: "k"}); err == nil {
			r.t.Errorf("after its restart, node 3 reads %q", value)
		}
		if s, err := r.nodes[3].Load().Status(r.t.Context()); err != nil || len(s.Accusers) == 0 {
			r.t.Errorf("node 3 has the status %+v, %v", s, err)
		}
		r.expect(1, "k", "v")
	})
}

// The peer that has missed a put would form a majority with the node that has forgotten it.
func TestAPeerRemembersAfterItsRestart(t *testing.T) {
	inRack(t, storeSystem(t), func(r *rack) {
		r.put(1, "k", "old")
		r.idle()
		r.kill(3)
		r.put(1, "k", "new")
		r.kill(1)
		r.replace(2, memory{}, 0)
		r.start(3)
		if value, err := r.ask(3, 0, model.Request{Key: "k"}); err == nil {
			r.t.Errorf("node 3 reads %q", value)
		}
		r.expectRetired(2, "is not the one")
		r.start(1)
		r.expect(3, "k", "new")
	})
}

// The manual's procedure: a put without the node brings both others up to date, so what it has forgotten no longer counts.
func TestALostDiskIsReplaced(t *testing.T) {
	for _, hasBackup := range []bool{false, true} {
		inRack(t, largeStoreSystem(t), func(r *rack) {
			r.put(1, "k", "old")
			r.kill(3)
			var disk memory
			if hasBackup {
				disk = r.disks[2]
			}
			r.put(1, "k", "new")
			r.kill(2)
			r.start(3)
			r.put(1, "any", "")
			r.kill(1)
			r.replace(2, disk, 1)
			r.expect(2, "k", "new")
			r.expect(3, "k", "new")
		})
	}
}

func TestABackupIsNoticed(t *testing.T) {
	for name, afterBackup := range map[string]func(r *rack){
		"the node has gone on":      func(r *rack) { r.put(3, "k", "new") },
		"it has only started again": func(r *rack) { r.restart(3, 0) },
		"it has started again, twice": func(r *rack) {
			r.restart(3, 0)
			r.restart(3, 0)
		},
	} {
		t.Run(name, func(t *testing.T) {
			inRack(t, storeSystem(t), func(r *rack) {
				r.put(1, "k", "old")
				synctest.Wait()
				backup := r.disks[3]
				afterBackup(r)
				r.idle()
				r.replace(3, backup, 0)
				r.expectRetired(3, "is an old copy")
			})
		})
	}
}

// The requests of a node get no answers that were meant for its earlier ones, even if it repeats an incarnation.
func TestAnOverrideGetsNoOldAnswer(t *testing.T) {
	inRack(t, storeSystem(t), func(r *rack) {
		r.put(1, "k", "v")
		synctest.Wait()
		backup := r.disks[3]
		r.restart(3, 0)
		r.expect(3, "k", "v")
		for i, disk := range []memory{backup, {}} {
			r.replace(3, disk, 1+i)
			r.expect(3, "unused", "")
			r.put(3, "a", fmt.Sprint(i))
			r.expect(1, "a", fmt.Sprint(i))
			r.restart(3, 0)
			r.expect(3, "k", "v")
		}
	})
}

// Node 3 has met node 2 only while the volumes of both were not mounted.
func TestAWrongFolderRetiresNoPeer(t *testing.T) {
	inRack(t, storeSystem(t), func(r *rack) {
		r.put(1, "k", "v")
		r.idle()
		r.kill(1, 2, 3)
		mounted := r.disks[2]
		r.replace(2, memory{}, 0)
		r.replace(3, memory{}, 0)
		r.expect(2, "k", "")
		r.replace(2, mounted, 0)
		r.idle()
		r.start(1)
		r.expect(2, "k", "v")
	})
}

// Nobody can tell two emptied nodes from new ones, nor the third from a stranger. They serve nothing while it runs.
func TestTwoEmptiedDisks(t *testing.T) {
	inRack(t, storeSystem(t), func(r *rack) {
		r.put(1, "k", "v")
		r.kill(1, 2, 3)
		r.replace(2, memory{}, 0)
		r.replace(3, memory{}, 0)
		r.expect(2, "k", "")
		r.start(1)
		if value, err := r.ask(1, 0, model.Request{Key: "k"}); err == nil {
			r.t.Errorf("node 1 reads %q", value)
		}
		r.expectWaiting(2, 1)
		r.expectWaiting(3, 1)
	})
}

// A node says which peers could still know of a loss. A peer that has only seen an earlier start does not count.
func TestUnconfirmedPeersAreNamed(t *testing.T) {
	inRack(t, storeSystem(t), func(r *rack) {
		expect := func(warnings int, peers ...model.ID) {
			r.t.Helper()
			timers.Sleep(r.t.Context(), 2*confirmTime, nil)
			s, err := r.nodes[2].Load().Status(r.t.Context())
			if err != nil || !slices.Equal(s.Unconfirmed, peers) || strings.Count(r.log.String(), "have not confirmed") != warnings {
				r.t.Errorf("the status is %+v, %v\n%s", s, err, &r.log)
			}
		}
		expect(0)
		late := r.nodes[1].Load().roster.Tell(2)
		r.kill(1)
		r.restart(2, 0)
		r.nodes[2].Load().links.Hear(1, late, wire.LinkHead{})
		expect(1, 1)
		r.start(1)
		expect(1)
	})
}

// The record in a Storage has no roster if v0.1.3 has written it last.
func TestADowngradeIsNoLoss(t *testing.T) {
	inRack(t, storeSystem(t), func(r *rack) {
		r.put(3, "k", "v")
		r.kill(3)
		h, stored, err := store.DecodeRecord(r.disks[3].record)
		if err != nil || h.Roster == nil {
			r.t.Fatalf("the record has no roster: %v", err)
		}
		h.Roster = nil
		r.replace(3, memory{stored.Encode(wire.LengthAndJSON(h))}, 0)
		r.expect(3, "k", "v")
	})
}

// herald tells agent 1 its incarnation when it begins. Agent 1 keeps what it is told.
type herald struct{}

func (herald) AsksIncarnation() {}

func (herald) Fresh(self model.ID, _ []model.ID, incarnation int) ([]int, []model.Message[int]) {
	if self == 1 {
		return nil, nil
	}
	return nil, []model.Message[int]{{To: 1, Body: incarnation}}
}

func (herald) Receive(s []int, m model.Message[int]) ([]int, []model.Message[int]) {
	return append(s, m.Body), nil
}

// An override that is too low does not let an agent repeat an incarnation.
func TestAnOverrideIsRaised(t *testing.T) {
	inRack(t, largeStoreSystem(t), func(r *rack) {
		r.put(1, "k", "v")
		synctest.Wait()
		backup := r.disks[3]
		for i, disk := range []memory{backup, {}} {
			for range 3 {
				r.restart(3, 0)
				r.expect(3, "k", "v")
			}
			own, _ := r.nodes[3].Load().roster.Own()
			r.replace(3, disk, own.Override+1)
			r.idle()
			r.expect(3, "k", "v")
			if now := r.nodes[3].Load().roster.Incarnation(); now <= own.Incarnation {
				r.t.Errorf("with disk %d, incarnation %d follows %d", i, now, own.Incarnation)
			}
		}
	})
}

type incarnatedNotebook struct{ slowNotebook }

func (incarnatedNotebook) AsksIncarnation() {}

// A node learns during a step that it repeats an incarnation. It begins again with its stored state, which lacks this step.
func TestADiscardedStepIsNotAcknowledged(t *testing.T) {
	inRack(t, model.System{Agents: slices.Repeat([]model.Node{model.Of(incarnatedNotebook{})}, 2)}, func(r *rack) {
		r.restart(1, 1)
		n, result := r.nodes[1].Load(), make(chan error)
		go func() { result <- n.Send(r.t.Context(), "a") }()
		synctest.Wait()
		peer, _ := r.nodes[2].Load().roster.Own()
		n.links.Hear(2, wire.AppendStamps(nil, peer, stamp{Folder: 1, Run: 1, Incarnation: 5}), wire.LinkHead{})
		if err := <-result; !errors.Is(err, ErrBusy) {
			r.t.Errorf("the request gives %v\n%s", err, &r.log)
		}
	})
}

func TestAnAllowedWipeGetsANewIncarnation(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Of(herald{}), model.Of(herald{})}, Wipe: []model.ID{2}, Lossy: true}
	inRack(t, sys, func(r *rack) {
		for _, disk := range []memory{{}, {}} {
			synctest.Wait() // until agent 1 has heard of this incarnation
			r.replace(2, disk, 0)
		}
		synctest.Wait()
		r.restart(2, 0)
		synctest.Wait()
		status, err := r.nodes[1].Load().Status(r.t.Context())
		if err != nil || !strings.HasSuffix(status.State, "{0, 1, 2, 3}") || strings.Contains(r.log.String(), "warning") {
			r.t.Errorf("agent 1 has the status %+v, %v\n%s", status, err, &r.log)
		}
	})
}

// room contains nodes with folders and HTTP.
type room struct {
	t     *testing.T
	sys   model.System
	dir   string
	peers map[model.ID]string
	nodes [4]*Node
}

func newRoom(t *testing.T, sys model.System) *room {
	r := &room{t: t, sys: sys, dir: t.TempDir(), peers: map[model.ID]string{}}
	var listeners []net.Listener
	for _, id := range sys.Population() {
		listeners = append(listeners, listener(t))
		r.peers[id] = listeners[id-1].Addr().String()
	}
	for _, id := range sys.Population() {
		r.serve(id, listeners[id-1])
	}
	t.Cleanup(func() { r.stop(sys.Population()...) })
	return r
}

func (r *room) data(id model.ID) string { return filepath.Join(r.dir, fmt.Sprint(id)) }

func (r *room) serve(id model.ID, l net.Listener) {
	n, err := Start(Config{System: r.sys, Self: id, Peers: r.peers, Listener: l, Data: r.data(id), Trace: filepath.Join(r.dir, "trace"), Timer: 100 * time.Millisecond})
	r.check(err)
	r.nodes[id] = n
}

func (r *room) start(ids ...model.ID) {
	for _, id := range ids {
		l, err := net.Listen("tcp", r.peers[id])
		r.check(err)
		r.serve(id, l)
	}
}

func (r *room) stop(ids ...model.ID) {
	for _, id := range ids {
		r.nodes[id].Stop()
		<-r.nodes[id].Ended()
	}
}

func (r *room) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// copyData replaces a folder by the copy of another.
func (r *room) copyData(to, from string) {
	r.check(os.RemoveAll(to))
	r.check(os.CopyFS(to, os.DirFS(from)))
}

// ask puts a value, or gets it if it is empty.
func (r *room) ask(id model.ID, value string) string {
	r.t.Helper()
	ctx, cancel := context.WithTimeout(r.t.Context(), 20*time.Second)
	defer cancel()
	answer, err := r.nodes[id].Ask(ctx, 0, model.Request{Put: value != "", Value: value})
	r.check(err)
	return answer.Value
}

// The procedures of the manual work, with a state that needs a journal.
func TestBackUpAndRestore(t *testing.T) {
	r := newRoom(t, largeStoreSystem(t))
	all, value := []model.ID{1, 2, 3}, strings.Repeat("v", 2*store.SmallState)
	expect := func(procedure string) {
		for _, id := range all {
			if got := r.ask(id, ""); got != value {
				t.Errorf("after %s, node %d reads %.20q", procedure, id, got)
			}
		}
	}
	r.ask(3, value)
	r.stop(3)
	r.copyData(r.data(3)+".moved", r.data(3))
	r.copyData(r.data(3), r.data(3)+".moved")
	r.start(3)
	expect("a move")

	r.stop(all...)
	for _, id := range all {
		r.copyData(r.data(id)+".backup", r.data(id))
	}
	r.start(all...)
	r.ask(3, "later")
	r.stop(3)
	r.copyData(r.data(3), r.data(3)+".backup")
	r.start(3)
	if err := r.nodes[3].Wait(); err == nil || !strings.Contains(err.Error(), "is an old copy") {
		t.Errorf("a node that is restored alone ends with %v", err)
	}
	r.stop(all...)
	for _, id := range all {
		r.copyData(r.data(id), r.data(id)+".backup")
	}
	r.start(all...)
	expect("a restore of all nodes")
}

// With HTTP, a node learns of its wipe before its first step is seen, so the traces are those of the model.
func TestAnAllowedWipeHasAValidTrace(t *testing.T) {
	longtest.RequireOrRace(t)
	sys := tills(t)
	r := newRoom(t, sys)
	r.check(r.nodes[2].Input(t.Context(), "drop in"))
	until(t, "agent 3 has the coin", func() bool { return r.nodes[3].vitals.commits.Load() > 0 })
	r.stop(2)
	r.check(os.RemoveAll(r.data(2)))
	r.start(2)
	until(t, "agent 2 has a new incarnation", func() bool {
		status, err := r.nodes[2].Status(t.Context())
		return err == nil && status.Incarnation == 1
	})
	r.stop(1, 2, 3)
	_, files, err := validate.Setting([]string{filepath.Join(r.dir, "trace")})
	r.check(err)
	report, err := validate.Check(&sys, files, nil)
	r.check(err)
	if report.Verdict != validate.Valid {
		t.Errorf("the traces are %s: %+v", report.Verdict, report.FirstInvalid)
	}
}

func TestUncheckedFaultsAreReported(t *testing.T) {
	lossy, two := Faults{Drop: 0.1}, slices.Repeat(notebooks().Agents[:1], 2)
	for want, c := range map[string]Config{
		"":                                {System: tills(t), Faults: lossy},
		"--restart 1 --max-restarts 2":    {System: notebooks()},
		"--restart 1,2 --max-restarts 2":  {System: model.System{Agents: two, Restart: []model.ID{1, 2}, Budgets: map[model.Budget]int{model.Restarts: 1}}},
		"--wipe 1,2 --max-wipes 2":        {System: model.System{Agents: slices.Repeat([]model.Node{model.Of(herald{})}, 2), Wipe: []model.ID{2}}},
		"--lossy":                         {System: model.System{Agents: two, Restart: []model.ID{1}, Network: model.TCP, Budgets: map[model.Budget]int{model.Disconnects: 1}}, Faults: lossy},
		"--lossy and without --max-drops": {System: model.System{Agents: two, Restart: []model.ID{1}, Lossy: true, Budgets: map[model.Budget]int{model.Drops: 1}}, Faults: lossy},
		"--max-duplicates 1":              {System: tills(t), Faults: Faults{Duplicate: 0.1}},
	} {
		synctest.Test(t, func(t *testing.T) {
			var log lines
			var status *Status
			var metrics clientapi.Exposition
			c.Self, c.Storage, c.Explore, c.Log = 1, new(memory), "explore it", log.add
			for range 3 {
				n, err := Start(c)
				if err != nil {
					t.Fatal(err)
				}
				status, _ = n.Status(t.Context())
				metrics = clientapi.Exposition{}
				n.exposeReports(&metrics)
				synctest.Wait() // a kill before the node has sealed its empty queues would be a further fault
				n.Kill()
				<-n.Ended()
			}
			count := min(1, len(want))
			says := func(text string) bool {
				return strings.HasSuffix(text, "check it with explore it "+want) == (want != "")
			}
			if len(status.Unchecked) != count || !says(strings.Join(status.Unchecked, "")) || !says(log.String()) || strings.Count(string(metrics.Text), "} 1") != count {
				t.Errorf("for %q, the status has %q, the log %q, and the metrics %s", want, status.Unchecked, &log, metrics.Text)
			}
		})
	}
}

func TestTheLimitOfRestartsIsForAllAgents(t *testing.T) {
	sys := tallies(2, model.Of(tally{}))
	sys.Budgets = map[model.Budget]int{model.Restarts: 1}
	inRack(t, sys, func(r *rack) {
		for _, id := range sys.Population() {
			r.restart(id, 0)
			r.idle()
			if isReported := strings.Contains(r.log.String(), "--restart 1,2 --max-restarts 2"); isReported != (id == 2) {
				r.t.Errorf("after a restart of agent %d, the log is\n%s", id, &r.log)
			}
		}
	})
}
