package property

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/explorer/internal/symmetry"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// A property that reads all agents is evaluated for nearly every state. But many are one check of each agent, or of each
// pair of agents, and there are far fewer of those. Such a property offers this Part to its view. From then on, the
// checker remembers the results of the part, and if it holds everywhere in a state, the view says so. The property then
// reads nothing, or only what it needs besides, so that one evaluation applies to many states.
//
// This only saves time: if a part fails or panics anywhere, the property is evaluated like any other.

// Part is the check of model.EachAgent, EachPair or EachChange.
type Part interface {
	Shape() (stateType reflect.Type, isPair, isChange bool)

	// Holds checks agents a and b in the states x and y. Unless it is for a pair, they are the same agent, and the states
	// differ only for a change.
	Holds(a model.ID, x any, b model.ID, y any) bool
}

// Doubts is a set of properties whose parts do not hold. Properties can share an element. It is 0 if it is unknown.
type Doubts uint8

// NoDoubts is the empty set.
const NoDoubts Doubts = 1 << 7

func doubtOf(property int) Doubts { return 1 << (property % 7) }

// Clears reports whether the part of a property is known to hold.
func (d Doubts) Clears(property int) bool { return d&(NoDoubts|doubtOf(property)) == NoDoubts }

// And returns the union of two sets, which is unknown if one of them is.
func (d Doubts) And(other Doubts) Doubts {
	if d&other&NoDoubts == 0 {
		return 0
	}
	return d | other
}

// Site contains the results of the parts for two agents, for one agent, or for the changes of one agent. They do not depend on
// the layout, and remain valid if a search starts again.
type Site struct {
	A, B int // the agents

	properties []int // whose parts apply here
	doubts     stateset.Memo[Locals]
}

// Locals are the two local states at a site.
type Locals = [1]uint64

// LocalsOf returns the Locals for two numbers of local states.
func LocalsOf(x, y uint32) Locals { return Locals{uint64(x)<<32 | uint64(y)} }

// Parts contains the parts that the properties have offered so far.
type Parts struct {
	States  []Site // for properties of states
	Changes []Site // by agent, for properties of moves
	Version int    // the number of parts; the results of fewer are not valid

	checker *Checker
	of      []Part // by property, or nil
}

// Has reports whether a property has a part.
func (p *Parts) Has(property int) bool { return p.of != nil && p.of[property] != nil }

// Need returns the number of additional bytes that the results need for this number of new states.
func (p *Parts) Need(fresh, states int64) (need int64) {
	for _, sites := range [][]Site{p.States, p.Changes} {
		for i := range sites {
			need += sites[i].doubts.Need(fresh, states)
		}
	}
	return need
}

// Recall returns the stored result.
func (s *Site) Recall(l Locals) Doubts {
	if len(s.properties) == 0 {
		return NoDoubts
	}
	return Doubts(s.doubts.Get(&l))
}

// Memo returns the stored results.
func (s *Site) Memo() *stateset.Memo[Locals] { return &s.doubts }

// RecallAll adds the stored results for at most 64 Locals to their doubts.
func (s *Site) RecallAll(all []Locals, doubts []Doubts) {
	var stored [64]uint8
	s.doubts.GetAll(all, stored[:])
	for i := range all {
		doubts[i] = doubts[i].And(Doubts(stored[i]))
	}
}

// adopt makes a part that of a property, and discards the results of all parts.
func (p *Parts) adopt(property int, part Part) {
	if p.of == nil {
		p.of = make([]Part, len(p.checker.Properties))
	}
	p.of[property] = part
	p.Version++
	p.States, p.Changes = nil, nil
	for a := range p.checker.sys.Agents {
		p.Changes = append(p.Changes, p.newSite(a, a, true))
		for b := a; b < len(p.checker.sys.Agents); b++ {
			if s := p.newSite(a, b, false); len(s.properties) > 0 {
				p.States = append(p.States, s)
			}
		}
	}
}

func (p *Parts) newSite(a, b int, ofChanges bool) Site {
	s := Site{A: a, B: b, doubts: stateset.NewMemo[Locals]()}
	agents := p.checker.sys.Model.Agents
	for i, part := range p.of {
		if part == nil {
			continue
		}
		t, isPair, isChange := part.Shape()
		if agents[a].StateType() == t && agents[b].StateType() == t && isPair == (a != b) && isChange == ofChanges {
			s.properties = append(s.properties, i)
		}
	}
	return s
}

// located is a site with two local states.
type located struct {
	*Site
	x, y uint32
}

// Examine evaluates the parts at a site for two local states, and stores the result. With symmetry, it is that of all their
// images together. So a part that holds at all sites of a state holds in its whole orbit.
func (p *Parts) Examine(s *Site, x, y uint32) Doubts {
	images := p.imagesOf(located{s, x, y})
	doubts, err := call.Within(p.checker.sys.Caller, func(w *call.Watch) (doubts Doubts, _ error) {
		for _, l := range images {
			found, err := p.examine(p.checker.sys, w, l)
			if err != nil {
				return 0, err
			}
			doubts |= found
		}
		return doubts, nil
	})
	if err != nil {
		p.checker.Err = cmp.Or(p.checker.Err, err)
		return ^Doubts(0)
	}
	for _, l := range images {
		key, whole := LocalsOf(l.x, l.y), Locals{^uint64(0)}
		l.doubts.Put(&key, &whole, uint8(doubts))
	}
	return doubts
}

// imagesOf returns the images of two local states at a site. Interchangeable agents have the same type of states, and so
// the same parts.
func (p *Parts) imagesOf(l located) (images []located) {
	if p.checker.orbits == nil {
		return []located{l}
	}
	sites := p.States
	if l.Site == &p.Changes[l.A] {
		sites = p.Changes
	}
	for _, two := range symmetry.OrbitOf(p.checker.orbits.Group, [2]symmetry.Local{{Agent: l.A, State: l.x}, {Agent: l.B, State: l.y}}) {
		a, b := two[0], two[1]
		if a.Agent > b.Agent {
			a, b = b, a
		}
		i := slices.IndexFunc(sites, func(s Site) bool { return s.A == a.Agent && s.B == b.Agent })
		images = append(images, located{&sites[i], a.State, b.State})
	}
	return images
}

func (p *Parts) examine(sys global.System, w *call.Watch, s located) (Doubts, error) {
	doubts, caller := NoDoubts, sys.Caller
	a, b := model.ID(s.A+1), model.ID(s.B+1)
	first, second := sys.Value(s.A, s.x), sys.Value(s.B, s.y)
	if isChange := s.Site == &p.Changes[s.A]; isChange && caller.IsSameState(a, first, second) { // it has only crashed, or restarted
		return doubts, nil
	}
	for _, i := range s.properties {
		caller.Usage.Evaluations++
		part, property := p.of[i], &p.checker.Properties[i].Property
		where := func() call.Site { return siteOf(property) }
		holds := func(x, y any) (holds bool) {
			w.Call(where, func() { holds = part.Holds(a, x, b, y) })
			return holds
		}
		if !holds(first, second) { // the property is then evaluated as a whole
			doubts |= doubtOf(i)
			continue
		}
		isFork := sys.Table != p.checker.sys.Table
		if sample := &p.checker.samples[i]; !isFork && sample.takesNext() {
			p.checker.keepCheck(sample, property, func() bool { return part.Holds(a, first, b, second) })
		}
		if !caller.Prober.CanTellAgent(a) || !caller.Prober.IsDue(property.Name, false) {
			continue
		}
		err := caller.Prober.Check(where, nil, func() (bool, error) {
			return holds(caller.Prober.State(a, first), caller.Prober.State(b, second)), nil
		})
		if err != nil {
			return 0, err
		}
	}
	return doubts, nil
}

// EvaluateGiven is EvaluateStep. If isCleared is set, the part of the property must hold there or, if it has none, the check
// of its projection.
func (c *Checker) EvaluateGiven(i int, isCleared bool, f, g *global.State) (a Answer, before, after global.Reads) {
	switch {
	case isCleared && c.Parts.Has(i):
		c.cleared = c.Parts.of[i]
	case isCleared:
		c.cleared = c.projections[i].projector
	}
	a, before, after = c.EvaluateStep(i, f, g)
	c.cleared = nil
	return a, before, after
}

// provingView is the view of the state in which a property is evaluated, or of a state before or after the move.
type provingView struct {
	model.View
	e *evaluation
}

// ActiveCuts is for model.CutsOf.
func (v provingView) ActiveCuts() []model.Cut { return model.CutsOf(v.View) }

// InFlightOnce is for model.AnyInFlight.
func (v provingView) InFlightOnce() []model.Message[any] { return call.InFlightOnce(v.View) }

// Proves reports whether a part is known to hold. It records the first part that is offered.
func (v provingView) Proves(offer any, after model.View) bool {
	e := v.e
	isOtherMove := e.isStep && after != e.views[1]
	if e.isStep != (after != nil) || isOtherMove {
		return false
	}
	if part, ok := offer.(Part); ok && e.offered == nil {
		e.offered = part
	}
	if p, ok := offer.(projector); ok && e.projector == nil {
		e.projector = p
	}
	return offer == e.cleared
}
