package rolling

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/internal/agent/choice"
	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// node is an agent in two versions. It has the types and the role of the newer one, and each
// optional method that either has.
type node struct {
	model.Node
	r      *rollout
	id     model.ID
	states *lens // nil for a stand-in

	// first is the version in which the agent begins. For a stand-in, that is newer.
	first, newer *side

	actions []model.NodeAction
	pool    *choice.Pool   // nil if neither version makes choices
	script  *choice.Script // nil unless the node is from that pool
}

var _ version.Agent = (*node)(nil)

// side is one version of an agent.
type side struct {
	model.Node
	release    *release
	isOld      bool
	countdowns []int  // for each of its countdowns, the index among those of the node
	others     uint16 // the countdowns of the node that it lacks
}

// node returns an agent of the rolling system.
func (r *rollout) node(id model.ID) (model.Node, error) {
	var states *lens
	if slices.Contains(r.older.members, id) {
		states = r.newLens(r.older.encoders.States[id-1], r.newer.States[id-1])
	}
	n := r.join(id, states, func(n model.Node) model.Node { return n })
	if count := len(model.Countdowns(n)); count > mostCountdowns {
		return nil, fmt.Errorf("the two versions of %s have %d different countdowns: the maximum is %d", n.name(), count, mostCountdowns)
	}
	asksOlderStandIn := !r.messages.isPlain() && r.older.Sys.Has(id) == nil
	olderChooses := (n.first.isOld || asksOlderStandIn) && choice.PoolOf(r.older.Sys.Node(id)) != nil
	if !olderChooses && choice.PoolOf(n.newer.Node) == nil {
		return n, nil
	}
	n.pool = choice.NewPool(func(s *choice.Script) any {
		instance := r.join(id, states, func(n model.Node) model.Node {
			if pool := choice.PoolOf(n); pool != nil {
				return pool.Create(s).(model.Node)
			}
			return n
		})
		instance.script = s
		return instance
	})
	return n, nil
}

// join makes a node of what instance returns for each version of an agent.
func (r *rollout) join(id model.ID, states *lens, instance func(model.Node) model.Node) *node {
	newer := &side{Node: instance(r.newer.Sys.Node(id)), release: r.newer}
	n := &node{Node: r.newer.Sys.Node(id), r: r, id: id, states: states, first: newer, newer: newer}
	if states != nil {
		n.first = &side{Node: instance(r.older.Sys.Node(id)), release: r.older, isOld: true}
	}
	n.joinActions()
	return n
}

func (n *node) name() string { return n.r.newer.Sys.NameOf(n.id) }

// open returns the version of a state, and the value that its handlers get.
func (n *node) open(state any) (*side, any) {
	if o, isOld := state.(version.Old); isOld {
		return n.first, o.Value
	}
	return n.newer, state
}

// wrap is the inverse of open.
func (n *node) wrap(s *side, state any) any {
	if s.isOld {
		return n.states.show(state)
	}
	return state
}

// result turns the result of one version into that of the node.
func (n *node) result(s *side, r model.Result, o occasion) model.Result {
	r.State = n.wrap(s, r.State)
	r.Timing = s.timing(r.Timing)
	for i, m := range r.Sent {
		switch {
		case s.isOld:
			r.Sent[i].Body = n.r.inFlight(m.Body)
		case n.IsStandIn():
			r.Sent[i].Body = n.fromStandIn(m, o)
		}
	}
	return r
}

// incarnation returns the number that the handlers of this version get.
func (s *side) incarnation(count int) int {
	if s.Incarnated() {
		return count
	}
	return 0
}

func (n *node) Versions() model.Versions    { return n }
func (n *node) ChoicePool() *choice.Pool    { return n.pool }
func (n *node) Actions() []model.NodeAction { return n.actions }
func (n *node) CanStart() bool              { return n.first.CanStart() }
func (n *node) CanPresent() bool            { return true }
func (n *node) CanLabel() bool              { return n.first.CanLabel() && n.newer.CanLabel() }
func (n *node) CanRefuse() bool             { return n.first.CanRefuse() || n.newer.CanRefuse() }
func (n *node) CanHalt() bool               { return n.first.CanHalt() || n.newer.CanHalt() }
func (n *node) Incarnated() bool            { return n.first.Incarnated() || n.newer.Incarnated() }

func (n *node) Fresh(_ model.ID, _ []model.ID, incarnation int) model.Result {
	return n.FreshAs(n.first.isOld, incarnation)
}

func (n *node) FreshAs(isOld bool, incarnation int) model.Result {
	s := n.newer
	if isOld {
		s = n.first
	}
	repeat := func(older model.Node, _ any) model.Result {
		return older.Fresh(n.id, n.r.older.Sys.Population(), s.incarnation(incarnation))
	}
	return n.result(s, s.Fresh(n.id, s.release.Sys.Population(), s.incarnation(incarnation)), occasion{repeat: repeat})
}

func (n *node) Start(state any, value string) model.Result {
	s, own := n.open(state)
	repeat := func(older model.Node, state any) model.Result { return older.Start(state, value) }
	return n.result(s, s.Start(own, value), occasion{state: state, repeat: repeat})
}

func (n *node) Accepts(state any, m model.Message[any]) bool {
	s, own := n.open(state)
	if !s.CanRefuse() || connection.IsSignal(m.Body) {
		return true
	}
	m, exists := n.arrived(s, m)
	return !exists || s.Accepts(own, m)
}

func (n *node) Receive(state any, m model.Message[any]) model.Result {
	s, own := n.open(state)
	if connection.IsSignal(m.Body) {
		repeat := func(older model.Node, state any) model.Result {
			if !call.HasDisconnected(older) {
				return model.Result{}
			}
			return older.Receive(state, m)
		}
		return n.result(s, s.Receive(own, m), occasion{state: state, repeat: repeat})
	}
	arrived, exists := n.arrived(s, m)
	if !exists {
		return model.Result{State: state}
	}
	return n.result(s, s.Receive(own, arrived), n.receiving(state, m))
}

// Listens implements version.Agent.
func (n *node) Listens(isOld bool) bool {
	if isOld {
		return call.HasDisconnected(n.first.Node)
	}
	return call.HasDisconnected(n.newer.Node)
}

func (n *node) Halted(state any) bool {
	s, own := n.open(state)
	return s.Halted(own)
}

func (n *node) Present(state any) any {
	s, own := n.open(state)
	return s.Present(own)
}

func (n *node) Label(state any) (string, bool) {
	if !n.CanLabel() {
		return "", false
	}
	s, own := n.open(state)
	return s.Label(own)
}

// AgentType and the following methods implement audit.Agent.
func (n *node) AgentType() reflect.Type {
	if audit.Misspelt(n.first.Node).Found != "" {
		return audit.AgentType(n.first.Node)
	}
	return audit.AgentType(n.newer.Node)
}

func (n *node) Misspelt() audit.Misspelling {
	return cmp.Or(audit.Misspelt(n.first.Node), audit.Misspelt(n.newer.Node))
}

func (n *node) IgnoredNotices() string {
	ofOlder, ofNewer := audit.IgnoredNotices(n.first.Node), audit.IgnoredNotices(n.newer.Node)
	if ofNewer == "" && ofOlder != "" {
		return "has an older version that " + ofOlder
	}
	return ofNewer
}

func (n *node) Values() []any {
	if !n.first.isOld {
		return audit.Values(n.newer.Node)
	}
	return append(audit.Values(n.newer.Node), audit.Values(n.first.Node)...)
}

func (n *node) WithValues(next func() any) any {
	other := n.r.join(n.id, n.states, func(one model.Node) model.Node { return audit.WithValues(one, next) })
	if n.pool != nil {
		return n
	}
	return other
}
