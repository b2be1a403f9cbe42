package conformance

import (
	"bytes"
	"cmp"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/trace/tracelog"
)

func TestMixedVersionsConform(t *testing.T) {
	options := sim.Options{Executions: longtest.Scale(100, 2_000), Duration: 3 * time.Second, Without: sim.PowerFailures | sim.Drifts}
	dir := t.TempDir()
	sim.Check(t, options, func(w *sim.World) {
		c := &cluster{rollout: &rollout{}, traces: traces{}, restarts: map[model.ID]int{}, wipes: map[model.ID]int{}}
		nodes := sim.Start(w, agents, c.start)
		c.addActions(w, nodes)
		c.addSwitches(w, nodes)
		c.addEnding(w, nodes)
		w.Finally("a run with only allowed faults reports nothing", func() error { return c.traces.inFolder(dir, c.checkReports) })
		w.Finally("the run is one of the rolling system, with the flags of its reports", func() error {
			return c.traces.inFolder(dir, func(dir string) error { return replay(c.reportedSystem(), c.rollout, dir, nil) })
		})
		w.Finally("the traces of each version are valid", func() error { return c.traces.inFolder(dir, c.validateVersions) })
	})
}

// olderFolder is in the folder of the newer version's traces.
const olderFolder = "older"

func (c *cluster) validateVersions(dir string) error {
	newer, older := c.reportedSystem(), c.reportedSystem()
	older.Agents = c.rollout.older
	// A message that has lost its hint in a queue is not the one that the trace of its sender has.
	if err := checkValid(older, filepath.Join(dir, olderFolder)); err != nil && !c.rollout.hasLostHint {
		return err
	}
	files, err := tracelog.List(dir)
	if len(files) == 0 {
		return err
	}
	return checkValid(newer, dir)
}

// listTraces lists the traces of both versions, in the order of their incarnations.
func listTraces(dir string) ([]tracelog.File, error) {
	newer, errNewer := tracelog.List(dir)
	older, errOlder := tracelog.List(filepath.Join(dir, olderFolder))
	if len(older) == 0 {
		return newer, cmp.Or(errNewer, errOlder)
	}
	incarnation := func(f tracelog.File) int {
		text, _ := os.ReadFile(f.Path) // durableSteps reports an error
		first, err := tracelog.NewReader(bytes.NewReader(text)).Next()
		if err != nil {
			return 0
		}
		return first.Head.Incarnation
	}
	files := slices.Concat(older, newer)
	slices.SortStableFunc(files, func(a, b tracelog.File) int { return incarnation(a) - incarnation(b) })
	return files, errNewer
}

// rollout has the older version of a cluster's agents.
type rollout struct {
	older        []model.Node
	hasMigration bool
	hasLostHint  bool             // a node has reported that a queued message has lost it
	isUpgraded   [agents + 1]bool // by ID
}

// begin gives a random system two versions with different types and handlers, and no stand-in.
func (r *rollout) begin(c *cluster) {
	c.hasCountdowns, r.hasMigration = oneIn(2), oneIn(3)
	c.sys.Agents = c.sys.Agents[:agents]
	setsHints := oneIn(2)
	for i, n := range c.sys.Agents {
		older := oldVolatile{volatile{seed: rand.Uint64(), startsCountdown: c.hasCountdowns}, setsHints}
		newer := volatile{seed: rand.Uint64(), startsCountdown: c.hasCountdowns}
		if n.Persists() {
			r.older = append(r.older, model.Of(oldDurable{older}))
			c.sys.Agents[i] = model.Of(migrating{durable{newer}, r.hasMigration})
		} else {
			r.older = append(r.older, model.Of(older))
			c.sys.Agents[i] = model.Of(newer)
		}
	}
}

func (r *rollout) configure(c *runner.Config) {
	log := c.Log
	c.Log = func(line string) {
		r.hasLostHint = r.hasLostHint || strings.Contains(line, "has lost an optional field")
		log(line)
	}
	c.Version = 2
	if !r.isUpgraded[c.Self] {
		c.Version, c.System.Agents = 1, r.older
		c.Trace = filepath.Join(c.Trace, olderFolder)
	}
}

func (c *cluster) addSwitches(w *sim.World, nodes *sim.Servers[*runner.Node]) {
	migrated, rolledBack := w.Sometimes("a node migrates"), w.Sometimes("a node is rolled back")
	nodes.Exclusive("switch the version", 6, func(n *sim.Node, node *runner.Node, _ int) {
		isUpgraded := &c.rollout.isUpgraded[n.ID]
		switch {
		case *isUpgraded && c.rollout.hasMigration:
			return
		case *isUpgraded:
			rolledBack()
		case c.rollout.hasMigration:
			migrated()
		}
		poke(node)
		*isUpgraded = !*isUpgraded
		if oneIn(4) {
			n.Restart()
			return
		}
		if err := c.restart(n, node); err != nil {
			w.Fail("a node stops cleanly", "%v", err)
		}
	})
}

type migrating struct {
	durable
	hasMigration bool
}

func (m migrating) Upgrade() (u model.Upgrade) {
	if m.hasMigration {
		convert := func(s state) (state, error) { return state{Self: s.Self, Kept: s.Kept + 1}, nil }
		u.Migrations = []model.Migration{{Convert: convert}}
	}
	return u
}

type oldState state

type oldNote struct {
	Unused string
	Mark   uint64
	Hops   int8
	Hint   bool `caulk:"optional"` // the newer version skips it
}

type oldMessage = model.Message[oldNote]

func (n oldNote) newer() note { return note{int(n.Hops), n.Mark} }

func (o oldVolatile) asOld(s state, sent []message) (_ oldState, old []oldMessage) {
	for _, m := range sent {
		old = append(old, oldMessage{To: m.To, Body: oldNote{Mark: m.Body.Mark, Hops: int8(m.Body.Hops), Hint: o.setsHints && m.Body.Mark%2 == 0}})
	}
	return oldState(s), old
}

// oldVolatile is volatile with the older types.
type oldVolatile struct {
	v         volatile
	setsHints bool
}

func (o oldVolatile) Fresh(self model.ID, _ []model.ID, _ int) (oldState, []oldMessage) {
	return o.asOld(o.v.Fresh(self, nil, 0))
}

func (oldVolatile) Accepts(s oldState, _ oldMessage) bool { return !s.IsClosed }

func (o oldVolatile) Receive(s oldState, m oldMessage) (oldState, []oldMessage) {
	return o.asOld(o.v.react(state(s), m.From, m.Body.newer()))
}

func (o oldVolatile) Actions() []model.Action[oldState, oldNote] {
	countdown := func(s *oldState) *model.Countdown { return &s.Countdown }
	actions := []model.Action[oldState, oldNote]{
		model.Expiry(expires, ticks, countdown, func(s oldState) (oldState, []oldMessage) { return o.asOld(expire(state(s))) }),
	}
	for _, a := range o.v.Actions() {
		do := func(s oldState) (oldState, []oldMessage, bool) {
			next, sent, isEnabled := a.Do(state(s))
			old, oldSent := o.asOld(next, sent)
			return old, oldSent, isEnabled
		}
		if a.Name != expires {
			actions = append(actions, model.Action[oldState, oldNote]{Name: a.Name, Kind: a.Kind, Do: do})
		}
	}
	return actions
}

type oldDurable struct{ oldVolatile }

func (oldDurable) Persist(s oldState) oldState { return oldState(durable{}.Persist(state(s))) }

func (o oldDurable) Restart(self model.ID, _ []model.ID, _ int, s oldState) (oldState, []oldMessage) {
	return o.asOld(durable{o.v}.Restart(self, nil, 0, state(s)))
}
