package property

import (
	"reflect"
	"slices"
	"sync/atomic"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/model"
)

// A search that finds no violation has shown something only if its properties have looked at the system, and if its faults
// have happened. This file records both. A stored answer stands for an evaluation that would read the same values, so the
// evaluations that are really made give all the evidence.

// Evidence is what one or more searches of a system have exercised. It only grows, and does not depend on the order in which it is found.
type Evidence struct {
	Properties map[string]Looks `json:"properties"` // by name

	// Loops contains, by the name of a property, the sorted names of the types of states over which it has looped.
	Loops map[string][]string `json:"loops,omitempty"`

	// The kinds of faults of which the assumptions have permitted one, and have excluded one.
	Permitted FaultSet `json:"permitted"`
	Excluded  FaultSet `json:"excluded"`
}

// Looks describes the evaluations of one property.
type Looks struct {
	HasRead bool `json:"has_read,omitempty"` // a check has read the system, and not only to find that there is nothing to check
	Gap     Gap  `json:"gap,omitzero"`       // the most serious that a check has met
	WhenGap Gap  `json:"when_gap,omitzero"`  // likewise, for the condition under which it applies

	// HasLookedAhead reports that a result has depended on more than the state in which the property applied: a property of
	// moves has read the state after one, or the goal of an Eventually or a LeadsTo was not yet met.
	HasLookedAhead bool `json:"has_looked_ahead,omitempty"`

	// HasMetGoal reports that the check of a property of infinite runs has been true in a state to which the property applies.
	HasMetGoal bool `json:"has_met_goal,omitempty"`

	// ReadAgents has a bit for each of the first 64 agents whose state was read.
	ReadAgents uint64 `json:"read_agents,omitempty"`

	// CannotStop reports that from some state in which the goal is not met, no fair run satisfies the property's model.Stop.
	CannotStop bool `json:"cannot_stop,omitempty"`
}

// Gap is a reason why a property has found nothing to check.
type Gap struct {
	Kind GapKind `json:"kind"`
	Text string  `json:"text"` // a clause
}

// GapKind says how serious a Gap is.
type GapKind int

// The kinds, from the least serious on.
const (
	NoGap    GapKind = iota
	NotYet           // other states can give the property something to check
	Lasting          // they cannot, but the property can have other parts
	Mistaken         // the property is not what its author has meant
)

// cause is what a property passes to the FoundNothing of an audit.Auditor.
type cause interface {
	Explain(v model.View) (text string, isLasting, isMistake bool)
}

// or returns the more serious of two gaps.
func (g Gap) or(other Gap) Gap {
	if other.Kind > g.Kind || (other.Kind == g.Kind && other.Text < g.Text) {
		return other
	}
	return g
}

// Or returns what two sets of evaluations show together.
func (l Looks) Or(other Looks) Looks {
	return Looks{
		HasRead: l.HasRead || other.HasRead, Gap: l.Gap.or(other.Gap), WhenGap: l.WhenGap.or(other.WhenGap),
		HasLookedAhead: l.HasLookedAhead || other.HasLookedAhead, HasMetGoal: l.HasMetGoal || other.HasMetGoal,
		CannotStop: l.CannotStop || other.CannotStop, ReadAgents: l.ReadAgents | other.ReadAgents,
	}
}

// IsVacuous reports whether the property has had nothing to check so far. One that never asks for anything is constant on purpose.
func (l Looks) IsVacuous() bool {
	return l.Gap.Kind == Mistaken || (l.Gap.Kind != NoGap && !l.HasRead)
}

// Reads reports whether the property is known to read the state of an agent.
func (l Looks) Reads(id model.ID) bool { return l.ReadAgents&bitOf(id) != 0 }

func bitOf(id model.ID) uint64 { return 1 << uint(id-1) }

// IsMistaken reports whether the property cannot be what its author has meant.
func (l Looks) IsMistaken() bool { return l.Gap.Kind == Mistaken }

// lacksLoop reports whether the evidence of a property has no loop over a type.
func (p *Property) lacksLoop(t reflect.Type) bool { return !slices.Contains(p.loops, t.String()) }

// union returns a new sorted list with the names of two lists.
func union(a, b []string) []string {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}

// addTo returns looks with those of the evaluation, apart from its findings.
func (e *evaluation) addTo(l Looks) Looks {
	kind := e.property.Kind
	isPending := kind == model.KindLeadsTo && e.answer == Fails
	l.HasRead = l.HasRead || e.hasRead
	l.ReadAgents |= e.readAgents
	l.HasLookedAhead = l.HasLookedAhead || isPending || e.after.Count > 0
	l.HasMetGoal = l.HasMetGoal || (kind.Liveness() && e.answer == Holds)
	return l
}

// note adds what an evaluation of a property has found.
func (c *Checker) note(p *Property, e *evaluation) {
	p.Looks = e.addTo(p.Looks)
	for _, t := range e.loops {
		if p.lacksLoop(t) {
			p.loops = union(p.loops, []string{t.String()})
		}
	}
	for _, f := range e.findings {
		if slices.Contains(p.findings, f) { // most evaluations repeat it, and its text takes longer than they do
			continue
		}
		p.findings = append(p.findings, f)
		text, isLasting, isMistake := f.cause.Explain(e.before)
		_, isMissing := f.cause.(interface{ IsMissingType() })
		mayBeIntended := !isMistake && p.Looks.HasRead // its other parts check something
		if isMissing && !mayBeIntended && c.OnMissingType != nil {
			c.OnMissingType(p.Name, text)
		}
		gap := Gap{NotYet, text}
		switch {
		case isMistake:
			gap.Kind = Mistaken
		case isLasting:
			gap.Kind = Lasting
		}
		if f.isOfWhen {
			p.Looks.WhenGap = p.Looks.WhenGap.or(gap)
		} else {
			p.Looks.Gap = p.Looks.Gap.or(gap)
		}
	}
}

// NoteStarts records whether a property is an Eventually whose goal is pending in a start state. A state to which it does not apply counts as its goal.
func (c *Checker) NoteStarts(i int, starts []global.State) {
	p := &c.Properties[i]
	if p.Kind != model.KindEventually {
		return
	}
	hasApplied := false
	for n := range starts {
		a, _, _ := c.evaluateOne(i, &starts[n], nil)
		if a == Fails || c.Err != nil {
			p.Looks.HasLookedAhead = true
			return
		}
		hasApplied = hasApplied || a.Applies()
	}
	if !hasApplied {
		p.Looks.Gap = p.Looks.Gap.or(Gap{Mistaken, "its When is false at the start, which Eventually counts as success; use LeadsTo"})
	}
}

// FaultSet is a set of kinds of faults: a bit for each model.Budget.
type FaultSet uint32

// faultOfMove contains the kind of fault for each kind of move that an assumption can exclude.
var faultOfMove = [...]model.Budget{
	model.Wipe:              model.Wipes,
	model.Restart:           model.Restarts,
	model.Interrupt:         model.Restarts,
	model.InterruptAct:      model.Restarts,
	model.Crash:             model.Crashes,
	model.Drop:              model.Drops,
	model.Duplicate:         model.Duplicates,
	model.Disconnect:        model.Disconnects,
	model.PowerFailure:      model.PowerFailures,
	model.PowerInterrupt:    model.PowerFailures,
	model.PowerInterruptAct: model.PowerFailures,
	model.Partition:         model.Partitions,
	model.RollForward:       model.Upgrades,
	model.RollBack:          model.Rollbacks,
}

// faultLog contains the FaultSets of Evidence while workers add to them.
type faultLog struct{ permitted, excluded atomic.Uint32 }

// NoteFault records what the assumptions say about a fault that is possible without them. It can be called concurrently.
func (c *Checker) NoteFault(k model.MoveKind, isPermitted bool) {
	set := &c.faults.excluded
	if isPermitted {
		set = &c.faults.permitted
	}
	bit := uint32(1) << faultOfMove[k]
	if set.Load()&bit == 0 { // writing each time would make the workers wait for each other
		set.Or(bit)
	}
}

// Prevented returns the kinds of faults that the assumptions have excluded wherever they were possible.
func (e Evidence) Prevented() []model.Fault {
	return slices.DeleteFunc(model.Faults(), func(f model.Fault) bool { return (e.Excluded&^e.Permitted)>>f.Budget&1 == 0 })
}

// PreventsAll reports whether the assumptions have excluded every fault, of any kind, that was possible without them.
func (e Evidence) PreventsAll() bool { return e.Excluded != 0 && e.Permitted == 0 }

// Add adds the evidence of another search.
func (e *Evidence) Add(other Evidence) {
	if e.Properties == nil {
		e.Properties, e.Loops = map[string]Looks{}, map[string][]string{}
	}
	for name, looks := range other.Properties { //tidy:unordered each property is handled by itself
		e.Properties[name] = e.Properties[name].Or(looks)
		e.Loops[name] = union(e.Loops[name], other.Loops[name])
	}
	e.Permitted |= other.Permitted
	e.Excluded |= other.Excluded
}

// About returns the part of the evidence that concerns some properties.
func (e Evidence) About(names []string) Evidence {
	part := Evidence{Properties: map[string]Looks{}, Loops: map[string][]string{}}
	for _, name := range names {
		part.Properties[name], part.Loops[name] = e.Properties[name], e.Loops[name]
	}
	return part
}

// Evidence returns the evidence so far.
func (c *Checker) Evidence() Evidence {
	e := Evidence{
		Properties: map[string]Looks{}, Loops: map[string][]string{},
		Permitted: FaultSet(c.faults.permitted.Load()), Excluded: FaultSet(c.faults.excluded.Load()),
	}
	for i := range c.Properties {
		p := &c.Properties[i]
		e.Properties[p.Name] = p.Looks
		if p.loops != nil {
			e.Loops[p.Name] = p.loops
		}
	}
	return e
}

// AddEvidence adds that of another process, or of another search of the same system.
func (c *Checker) AddEvidence(e Evidence) {
	for i := range c.Properties {
		p := &c.Properties[i]
		p.Looks = p.Looks.Or(e.Properties[p.Name])
		p.loops = union(p.loops, e.Loops[p.Name])
	}
	c.faults.permitted.Or(uint32(e.Permitted))
	c.faults.excluded.Or(uint32(e.Excluded))
}
