package rolling

import (
	"errors"
	"fmt"
	"reflect"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// Switch makes the checks that a node makes when it starts with the data of the other version.
func (n *node) Switch(state any, incarnation int) (disk any, hasDisk, isPossible bool) {
	from, own := n.open(state)
	to := n.first
	if from.isOld {
		to = n.newer
	}
	err := n.checkIdentity(from, to)
	if err == nil && from.Persists() {
		disk, _, err = n.migrate(from, to, from.Persist(own), incarnation)
	}
	if err != nil && from.isOld {
		panic(version.Conflict(fmt.Sprintf("%s cannot be upgraded: %v", n.name(), err)))
	}
	return disk, from.Persists(), err == nil
}

func (r *release) identity(id model.ID) model.Identity {
	return machine.IdentityOf(r.Sys, len(r.members), id)
}

func (n *node) checkIdentity(from, to *side) error {
	if err := to.release.CheckOwner(from.release.identity(n.id), to.release.identity(n.id)); err != nil {
		return fmt.Errorf("its node refuses the data, because %w", err)
	}
	err := machine.SameNode(to.release.identity(n.id), from.release.identity(n.id))
	if err != nil && len(to.release.members) > 1 {
		return fmt.Errorf("its node refuses each packet of an old peer, because %w: keep the name and the parameters, or set their IsLocal", err)
	}
	return nil
}

// migrate returns a disk of one version as the other one reads it. ifRenamed is why a node would
// refuse it if a type of the state had another name or package in each real build, or nil.
func (n *node) migrate(from, to *side, kept any, incarnation int) (disk any, ifRenamed, err error) {
	encoder, m := from.release.encoders.States[n.id-1], to.release.Machine
	stored := encode(encoder, kept)
	description := machine.Description{Migrations: from.release.Migrations(n.id), Schema: encoder.Schema()}
	migrated, err := m.Migrate(n.id, stored, from.release.StateTypes[n.id-1], description)
	if err != nil {
		return nil, nil, err
	}
	if n.noticesChange(to) {
		err = m.TryRestart(tracelog.Point{Agent: n.id, Incarnation: incarnation}, migrated)
	}
	// The other causes of a refusal also end a node that restarts without this trial.
	if _, isUnpersisted := errors.AsType[machine.UnpersistedError](err); isUnpersisted && n.DiffersOnlyInNames() {
		ifRenamed, err = err, nil
	}
	if err != nil {
		return nil, nil, err
	}
	disk, err = m.State(n.id, migrated)
	if err != nil {
		return nil, nil, err
	}
	return n.wrap(to, disk), ifRenamed, nil
}

// noticesChange reports whether a node can see that another version has written its disk, and so
// tries a restart before it accepts it. The name of a package is enough for that. A test needs two
// packages where real builds can have one, so a rollback happens if it does with one.
func (n *node) noticesChange(to *side) bool {
	older, newer := n.r.older, n.r.newer
	if !to.Persists() || !n.isSameNode() {
		return true
	}
	if to.isOld {
		return !reflect.DeepEqual(older.shapes[n.id-1], newer.shapes[n.id-1])
	}
	return older.StateTypes[n.id-1] != newer.StateTypes[n.id-1]
}

// isSameNode reports whether both versions have the same identity and number of migrations.
func (n *node) isSameNode() bool {
	older, newer := n.r.older, n.r.newer
	return machine.SameNode(older.identity(n.id), newer.identity(n.id)) == nil && older.Migrations(n.id) == newer.Migrations(n.id)
}

// DiffersOnlyInNames implements version.Agent.
func (n *node) DiffersOnlyInNames() bool {
	older, newer := n.r.older, n.r.newer
	haveDisks := n.first.Persists() && n.newer.Persists()
	if !haveDisks || !n.isSameNode() || older.StateTypes[n.id-1] == newer.StateTypes[n.id-1] {
		return false
	}
	return older.States[n.id-1].Schema().SameButForNames(newer.States[n.id-1].Schema())
}

// OfUpgrade implements version.Agent.
func (n *node) OfUpgrade(state any, incarnation int) version.Remark {
	_, ifRenamed, _ := n.migrate(n.first, n.newer, n.first.Persist(version.Own(state)), incarnation)
	if ifRenamed == nil {
		return version.Remark{}
	}
	return version.Remark{Text: fmt.Sprintf("the real builds keep the name and the package of %s and of the types in it, "+
		"or else a node refuses the upgrade, because Persist no longer keeps a field", n.StateType().Name())}
}

// The other methods are for the faults within one version. A version without a disk restarts as a
// new agent, as its node does.

func (n *node) Persists() bool      { return n.first.Persists() || n.newer.Persists() }
func (n *node) CanInterrupt() bool  { return n.first.CanInterrupt() || n.newer.CanInterrupt() }
func (n *node) SkipsRewrites() bool { return n.first.SkipsRewrites() || n.newer.SkipsRewrites() }
func (n *node) Buffers() bool       { return n.first.Buffers() || n.newer.Buffers() }

func (n *node) Persist(state any) any {
	s, own := n.open(state)
	if !s.Persists() {
		return n.FreshAs(s.isOld, 0).State
	}
	return n.wrap(s, s.Persist(own))
}

func (n *node) Resume(_ model.ID, _ []model.ID, incarnation int, kept any) model.Result {
	s, own := n.open(kept)
	if !s.Persists() {
		return n.FreshAs(s.isOld, incarnation)
	}
	return n.result(s, s.Resume(n.id, s.release.Sys.Population(), s.incarnation(incarnation), own), occasion{})
}

func (n *node) Restart(self model.ID, population []model.ID, incarnation int, state any) model.Result {
	return n.Resume(self, population, incarnation, n.Persist(state))
}

func (n *node) Writes(before, after any) []any {
	s, own := n.open(before)
	if !s.CanInterrupt() {
		return nil
	}
	return n.wrapAll(s, s.Writes(own, version.Own(after)))
}

func (n *node) PowerFailure(disk any) []any {
	s, own := n.open(disk)
	if !s.Buffers() {
		return nil
	}
	return n.wrapAll(s, s.PowerFailure(own))
}

func (n *node) wrapAll(s *side, disks []any) []any {
	for i := range disks {
		disks[i] = n.wrap(s, disks[i])
	}
	return disks
}
