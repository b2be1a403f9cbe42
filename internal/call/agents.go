package call

import (
	"errors"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/internal/agent/choice"
	"github.com/caulk-go/caulk/internal/values/snapshot"
	"github.com/caulk-go/caulk/model"
)

// Agents contains the values that were given to model.Of, as they were before a search.
type Agents struct {
	nodes []model.Node
	saved *snapshot.Snapshot
}

// SaveAgents returns the present values of a system's agents. Call Close when their searches are over.
func SaveAgents(sys *model.System) *Agents {
	return &Agents{slices.Clone(sys.Agents), snapshot.Take(valuesOf(sys.Agents), reflect.TypeFor[*choice.Script]())}
}

// Close lets other searches read the values.
func (a *Agents) Close() { a.saved.Close() }

// valuesOf leaves out libraries and services, whose adapters keep what they have learned.
func valuesOf(nodes []model.Node) (values []any) {
	for _, n := range nodes {
		for p, isPooled := n.(pooled); isPooled; p, isPooled = n.(pooled) {
			n = p.Node
		}
		if GetsCopies(n) {
			values = append(values, audit.Values(n)...)
		}
	}
	return values
}

// Cost returns about how many values are copied or visited to make a Repeater of the agents.
func (a *Agents) Cost() int {
	const costOfNode = 100 // model.Of looks up each optional method
	return a.saved.Size + costOfNode*len(a.nodes)
}

// AreOf reports whether a system has these agents. It is false if a is nil.
func (a *Agents) AreOf(sys *model.System) bool {
	return a != nil && slices.EqualFunc(a.nodes, sys.Agents, IsCopy)
}

// Changes is snapshot.Snapshot.Changes for the agents of a Caller. It is nil if these are other agents.
func (a *Agents) Changes(c *Caller) (fields []string) {
	if !a.AreOf(c.sys) {
		return nil
	}
	return a.saved.Changes(valuesOf(c.nodes))
}

// Repeater calls handlers once more after a search. It calls each only once, discovers no constants,
// and does not count as work.
type Repeater struct{ fork *Caller }

// Repeater returns a Repeater for the agents of the Caller. Use it only within the current Watched.
func (c *Caller) Repeater() Repeater {
	fork := c.Fork()
	fork.watch, fork.isRepeater = c.watch, true
	return Repeater{fork}
}

// WithCopies runs f within Caller.Watched, with a function that returns a Repeater for new copies of
// the agents as they were. Like the agents of a search, the copies have begun at each start, where a
// handler may note its own ID.
func (a *Agents) WithCopies(c *Caller, f func(newCopies func() (Repeater, error)) error) (err error) {
	a.saved.Use(func(values func() []any) {
		err = c.Watched(func() error {
			return f(func() (Repeater, error) { return a.repeater(c, values()) })
		})
	})
	return err
}

func (a *Agents) repeater(c *Caller, values []any) (Repeater, error) {
	r := c.Repeater()
	copied := *c.sys
	if values == nil {
		return r, errors.New("the agents cannot be copied")
	}
	next := func() any {
		value := values[0]
		values = values[1:]
		return value
	}
	nodes, err := GuardWithin(r.fork, Site{What: "Actions"}, c.limit, func() ([]model.Node, error) {
		copied.Agents = slices.Clone(a.nodes)
		for i, n := range copied.Agents {
			if GetsCopies(n) {
				copied.Agents[i] = audit.WithValues(n, next)
			}
		}
		return OwnNodes(&copied, r.fork.ids), nil
	})
	if err != nil {
		return r, err
	}
	r.fork.nodes = nodes
	for start := range c.sys.AllStarts() {
		for _, id := range c.sys.Population() {
			if !GetsCopies(c.sys.Node(id)) {
				continue
			}
			if _, err := r.fork.begin(start, id); err != nil {
				return r, err
			}
		}
	}
	return r, nil
}

// Outcomes is Caller.Outcomes.
func (r Repeater) Outcomes(k model.MoveKind, id model.ID, local string, m *Envelope, spent ...model.Budget) ([]Outcome, error) {
	defer r.fork.ids.TakeDoubt() // it forgets the pointers that were encoded
	return r.fork.outcomes(k, id, local, m, spent...)
}
