// Package rolling makes one system of two versions, for scenario.Rolling.
//
// Each agent of that system calls the handlers of one version or the other, depending on its state
// (node.go). Whatever passes between the versions takes the way that it takes on real nodes: disks
// through the migrations of package machine (disk.go), and messages through its conversion
// (messages.go). What properties see of an old agent passes through neither (view.go), nor does
// what a node exchanges with the outside world (standins.go).
package rolling

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// Options is scenario.Rollout.
type Options struct {
	Outside, Added []string
	Views          []View
	Action         func(agent model.ID, older string) string
}

// rollout is what the agents of a system share. It never changes.
type rollout struct {
	Options
	older, newer *release
	messages     *lens
	names        map[model.ID][]naming // of the older actions, in their order
}

// release is one version of a system.
type release struct {
	*machine.Machine
	name    string              // "older" or "newer"
	members []model.ID          // the agents that nodes run
	schema  *canonical.Schema   // of its messages, as its peers get it
	shapes  []*canonical.Schema // of the states, by agent, without the types in interfaces

	// A codec learns the types that it encodes. If those of the machine did, the result of a
	// conversion would depend on earlier calls. So these encode what the handlers return.
	encoders call.Codecs
}

// System is scenario.Rolling.
func System(older, newer model.System, o Options) (model.System, error) {
	r, err := newRollout(older, newer, o)
	if err != nil {
		return model.System{}, err
	}
	sys := newer
	sys.Agents = nil
	for _, id := range newer.Population() {
		n, err := r.node(id)
		if err != nil {
			return model.System{}, err
		}
		sys.Agents = append(sys.Agents, n)
	}
	if sys.Name != "" { // a command line with the plain name would search the newer version alone
		sys.Name += "-rolling"
	}
	sys.Upgrade = slices.Clone(r.newer.members)
	sys.Budgets = map[model.Budget]int{model.Rollbacks: len(sys.Upgrade)} // so that the whole cluster can go back
	maps.Copy(sys.Budgets, newer.Budgets)
	if sys.HasCountdowns() {
		sys.Drift = max(older.Drift, newer.Drift)
	}
	err = sys.Check()
	return sys, err
}

func newRollout(older, newer model.System, o Options) (*rollout, error) {
	from, errFrom := newRelease("older", older, o.Outside)
	to, errTo := newRelease("newer", newer, o.Outside)
	if err := cmp.Or(errFrom, errTo); err != nil {
		return nil, err
	}
	r := &rollout{Options: o, older: from, newer: to}
	r.Added = slices.Clone(o.Added)
	if err := r.checkAgents(); err != nil {
		return nil, err
	}
	if err := cmp.Or(r.checkSettings(), r.checkViews()); err != nil {
		return nil, err
	}
	r.messages = r.newLens(from.encoders.Body, to.Body)
	err := r.nameActions()
	return r, err
}

func newRelease(name string, sys model.System, outside []string) (_ *release, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("the %s system: %w", name, err)
		}
	}()
	if err := sys.Check(); err != nil {
		return nil, err
	}
	if sys.Agents[0].Versions() != nil {
		return nil, errors.New("it is a rolling system itself, but a search mixes only two versions: check one upgrade at a time")
	}
	if sys.Snapshot != nil {
		return nil, errors.New("a rolling upgrade cannot begin in a Snapshot, which has no versions: remove it")
	}
	sys.Agents = slices.Clone(sys.Agents)
	sys.Params = sys.DeployedParams() // the identity of a node has these, and not the bounds of a test
	r := &release{name: name}
	r.members = slices.DeleteFunc(sys.Population(), func(id model.ID) bool { return slices.Contains(outside, sys.Node(id).Role()) })
	r.Machine, err = machine.New(&sys)
	if err != nil {
		return nil, err
	}
	_, r.schema, err = r.BodySchema()
	if err != nil {
		return nil, err
	}
	r.encoders, err = call.NewCodecs(&sys, canonical.NewTypes(), canonical.NewTypes(), canonical.NewTypes())
	if err != nil {
		return nil, err
	}
	for _, unused := range r.encoders.States {
		r.shapes = append(r.shapes, unused.Schema())
	}
	return r, nil
}

func (r *rollout) checkAgents() error {
	older, newer := r.older.Sys, r.newer.Sys
	for _, role := range r.Outside {
		if !slices.ContainsFunc(slices.Concat(older.Agents, newer.Agents), func(n model.Node) bool { return n.Role() == role }) {
			return fmt.Errorf("no agent has the role %q of Rollout.Outside: name its agents with model.Named", role)
		}
	}
	switch {
	case len(r.newer.members) == 0:
		return errors.New("all agents are in Rollout.Outside, so none can be upgraded: list only the stand-ins there")
	case !slices.Equal(r.older.members, r.newer.members):
		return fmt.Errorf("nodes run the agents %v of the older system, and %v of the newer one, but an upgrade adds and removes none: "+
			"give both the same agents, and list the roles of stand-ins in Rollout.Outside", r.older.members, r.newer.members)
	}
	for _, id := range older.Population() {
		isKept := newer.Has(id) == nil && newer.Node(id).Role() == older.Node(id).Role()
		if !isKept && !slices.Contains(r.older.members, id) {
			return fmt.Errorf("the stand-in %s of the older system is not agent %d of the newer one: keep it there, because old agents can send to it", older.NameOf(id), id)
		}
	}
	return nil
}

func (r *rollout) checkSettings() error {
	older, newer := r.older.Sys, r.newer.Sys
	if older.Network != newer.Network {
		return fmt.Errorf("the older system has the network %s, and the newer one %s: give both the same", older.Network, newer.Network)
	}
	startAlike := func(a, b map[model.ID]string) bool { return maps.Equal(r.ofMembers(a), r.ofMembers(b)) }
	if !slices.EqualFunc(older.AllStarts(), newer.AllStarts(), startAlike) {
		return errors.New("the two systems start their agents differently: give both the same Starts and OtherStarts")
	}
	return nil
}

// ofMembers returns the starts without those of stand-ins.
func (r *rollout) ofMembers(starts map[model.ID]string) map[model.ID]string {
	some := map[model.ID]string{}
	for _, id := range r.newer.members {
		if value, isStarted := starts[id]; isStarted {
			some[id] = value
		}
	}
	return some
}

// encode returns the encoding of what a handler has returned. It ends the search if that is not plain.
func encode(c *canonical.Codec, v any) []byte {
	text, err := c.Append([]byte{}, v)
	if err != nil {
		panic(&call.ValueError{Err: err})
	}
	return text
}
