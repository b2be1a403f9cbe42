package call

import (
	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/model"
)

// IsSameState reports whether two values are the same state of an agent. Unlike the other methods, it can be called concurrently.
func (c *values) IsSameState(id model.ID, a, b any) bool {
	return c.states[id-1].Equal(version.SeenIfWhole(a), version.SeenIfWhole(b))
}

// Appearance returns a text that is equal for two local states of an agent if and only if no
// property can tell them apart. It is for the agents of a rolling upgrade, where an old and a new
// state can look the same.
func (c *values) Appearance(id model.ID, local string) string {
	l := c.Local(id, local)
	text, err := c.appendLocal(nil, id, model.Local{State: version.SeenIfWhole(l.State), Crashed: l.Crashed})
	if err != nil { // no state fails to encode that was decoded; if one did, it would only look like itself
		return local
	}
	return string(text)
}

// Comparing returns a view that offers IsSameState to model.EachChange.
func (c *Caller) Comparing(v model.View) model.View { return comparingView{v, c} }

type comparingView struct {
	model.View
	c *Caller
}

func (v comparingView) IsSameState(id model.ID, a, b any) bool { return v.c.IsSameState(id, a, b) }
func (v comparingView) InFlightOnce() []model.Message[any]     { return InFlightOnce(v.View) }
func (v comparingView) ActiveCuts() []model.Cut                { return model.CutsOf(v.View) }
