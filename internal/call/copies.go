package call

import (
	"errors"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/choice"
	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// User code gets copies of states and messages. This file makes sure that they behave like their originals, or that there is a
// MisuseError. The argument is in package canonical.

// GetsCopies reports whether the handlers of an agent get copies of its states. Objects of a
// library, and services, are always plain Go.
func GetsCopies(n model.Node) bool {
	return !IsService(n) && !n.StateType().Implements(reflect.TypeFor[engine.Bound]())
}

// IsService reports whether an agent stands for a service.
func IsService(n model.Node) bool {
	_, is := n.(interface {
		ListOutcomes(model.Site, model.Local) []model.Outcome
	})
	return is
}

// With returns codecs that keep the constants of ids.
func (c Codecs) With(ids *canonical.Identities) Codecs {
	kept := Codecs{Body: c.Body.With(ids), Memory: c.Memory.With(ids)}
	for _, s := range c.States {
		kept.States = append(kept.States, s.With(ids))
	}
	return kept
}

// Outcomes returns the moves of one kind that are possible for an agent in a local state, in a
// fixed order. m is the message if the kind is OfMessage, and nil otherwise. Moves that need an
// exhausted budget are omitted, without a call of the handler.
func (c *Caller) Outcomes(k model.MoveKind, id model.ID, local string, m *Envelope, spent ...model.Budget) ([]Outcome, error) {
	if c.flatBody && c.flat[id-1] {
		return c.outcomes(k, id, local, m, spent...)
	}
	where := func() Site { return c.SiteOf(k, id, local, m) }
	// A library gets and sends its own copies, of which package live keeps only errors. Its calls are too slow to repeat in vain.
	if c.IsBound(id) {
		c.ids.WatchOnlyErrors(true)
		defer c.ids.WatchOnlyErrors(false)
	}
	equal := func(a, b []Outcome) bool { return slices.EqualFunc(a, b, c.isSame) }
	return settle(c, where, equal, func() ([]Outcome, error) { return c.outcomes(k, id, local, m, spent...) })
}

// SiteOf describes a call of Outcomes.
func (c *Caller) SiteOf(k model.MoveKind, id model.ID, local string, m *Envelope) Site {
	site := Site{Agent: id, State: c.formatState(id, local), What: k.Handler(), sys: c.sys}
	if m != nil {
		site.Message = c.FormatMessage(*m)
	}
	return site
}

// attempt is the result of a call of user code.
type attempt[T any] struct {
	value T
	err   error
}

// settle is canonical.Settle for a function of the Caller. Only the first call counts as Usage, and needs the check of purity.
func settle[T any](c *Caller, where func() Site, equal func(a, b T) bool, f func() (T, error)) (T, error) {
	if c.single != nil {
		return f()
	}
	isFirst := true
	once := func() attempt[T] {
		if !isFirst {
			defer func(usage Usage, calls int) { c.Usage, c.calls = usage, calls }(c.Usage, c.calls)
			c.calls = alwaysChecked
		}
		isFirst = false
		value, err := f()
		return attempt[T]{value, err}
	}
	result, difference := canonical.Settle(c.ids, once, func(first, later attempt[T]) canonical.Agreement {
		return agreement(first.err, later.err, func() bool { return equal(first.value, later.value) })
	})
	if difference != nil {
		var none T
		return none, &MisuseError{where(), difference.String()}
	}
	return result.value, result.err
}

// agreement compares two calls. Of their errors, only a panic can be a result of the model.
func agreement(first, later error, areEqual func() bool) canonical.Agreement {
	_, isPanic := errors.AsType[*PanicError](later)
	switch {
	case later != nil && !isPanic:
		return canonical.Abandoned
	case first == nil && isPanic:
		return canonical.Failed
	case first != nil && isPanic, first == nil && areEqual():
		return canonical.Same
	}
	return canonical.Different
}

// Begin creates an agent as in one of the system's AllStarts, or as in its Snapshot.
func (c *Caller) Begin(start int, id model.ID) (Outcome, error) {
	since := c.ids.Changes()
	o, err := c.settledBegin(start, id)
	if err != nil || c.ids.Changes() == since {
		return o, err
	}
	// The agents begin together, so their look-alikes are merged as if one call had returned them.
	for {
		for _, other := range c.sys.Population() {
			if _, err := c.settledBegin(start, other); err != nil {
				return Outcome{}, err
			}
		}
		if !c.ids.MergeLookAlikes(since) {
			break
		}
	}
	return c.settledBegin(start, id)
}

func (c *Caller) settledBegin(start int, id model.ID) (Outcome, error) {
	c.ids.WatchOnlyErrors(c.IsBound(id))
	defer c.ids.WatchOnlyErrors(false)
	return settle(c, c.siteOf(id, "Fresh or Start").itself, c.isSame, func() (Outcome, error) { return c.begin(start, id) })
}

// OwnNodes returns the agents of a system for one Caller or node. Those with choices are made only once for it, because
// the pointers in the configuration of each would be other constants. Their results are copied with ids, which can be nil.
func OwnNodes(sys *model.System, ids *canonical.Identities) []model.Node {
	nodes := slices.Clone(sys.Agents)
	made := map[*choice.Pool]model.Node{}
	for i, n := range nodes {
		pool := choice.PoolOf(n)
		if pool == nil {
			continue
		}
		if made[pool] == nil {
			agent, own := pool.Own(ids)
			made[pool] = pooled{agent.(model.Node), own}
		}
		nodes[i] = made[pool]
	}
	return nodes
}
