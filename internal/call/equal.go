package call

import (
	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/model"
)

// IsSameState reports whether two values are the same state of an agent. Unlike the other methods, it can be called concurrently.
func (c *values) IsSameState(id model.ID, a, b any) bool {
	return c.states[id-1].Equal(version.SeenIfWhole(a), version.SeenIfWhole(b))
}

// IsOld reports whether a local state is of the older version of a rolling upgrade.
func (c *values) IsOld(id model.ID, local string) bool {
	return version.IsOld(c.Local(id, local).State)
}

// LookAlike reports whether properties see the same in two local states of an agent. In a rolling
// upgrade, these can be of different versions.
func (c *values) LookAlike(id model.ID, x, y string) bool {
	if x == y {
		return true
	}
	a, b := c.Local(id, x), c.Local(id, y)
	isHidden := version.IsHidden(a.State) || version.IsHidden(b.State)
	return a.Crashed == b.Crashed && (isHidden || c.IsSameState(id, a.State, b.State))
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
