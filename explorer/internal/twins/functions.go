package twins

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// Functions cannot be compared. So this file lends those of the fixed twin to the broken twin, which keeps its handlers. If that
// removes the violation from its path, the functions differ in a way that matters.

// pair contains twins, in a setting in which the broken one fails.
type pair struct {
	broken, fixed model.System
	property      string // that the broken twin violates; search.NoPanic for a panic

	passes func(*model.System) (bool, error) // whether a variant of the broken twin lacks the violation on its path
}

func newPair(broken, fixed model.System, property string, passes func(*model.System) (bool, error)) pair {
	broken.Properties, fixed.Properties = broken.AllProperties(), fixed.AllProperties()
	return pair{broken, fixed, property, passes}
}

// compare adds the caveats for what the twins differ in, apart from their handlers. differences are those of their settings.
func (found *comparison) compare(differences []string, p pair) error {
	if differences == nil {
		isAssumedAway, err := p.passesWith(p.lendAssumptions)
		if err != nil {
			return err
		}
		if isAssumedAway {
			differences = []string{"the assumptions or the fairness of the fixed twin exclude the path on which the broken twin fails"}
		}
	}
	found.addDifferences(differences)

	// A real fix can cause the other caveats, so they are not among those of the proof.
	if actions := p.newlyFair(); actions != nil {
		found.add(verdict.OtherSetting, p.property, "only the fixed twin declares %s Fair, which can be all that %q needs: give both twins the same fairness, "+
			"unless the fix is to make that move", printable.Enumerate(actions, "and"), p.property)
	}
	if found.decision.Verdict != verdict.Holds && p.fixed.Boundary != nil { // a boundary that has cut something leaves no proof
		isNarrower, err := p.passesWith(func(sys *model.System) { sys.Boundary = p.fixed.Boundary })
		if err != nil {
			return err
		}
		if isNarrower || p.broken.Boundary == nil {
			found.add(verdict.OtherSetting, "", "the fixed twin has a boundary that the broken twin lacks: give both twins the same setting")
		}
	}
	if differences != nil {
		return nil
	}
	own, other := p.propertyIn(&p.broken), p.propertyIn(&p.fixed)
	if own == nil || other == nil {
		return nil
	}
	const cure = "give both twins the same ones, unless they must depend on the fix"
	if own.Kind != other.Kind { // the path of one kind says nothing about another
		found.add(verdict.OtherProperty, p.property, "the twins have different kinds of properties with the name %q: %s", p.property, cure)
		return nil
	}
	isWeaker, err := p.hasOtherProperty()
	if isWeaker {
		found.add(verdict.OtherProperty, p.property, "with the property %q and the observer of the fixed twin, the path of the broken twin is no violation either: %s",
			p.property, cure)
	}
	return err
}

// passesWith reports whether the broken twin loses its violation if it gets something of the fixed twin. It reports false if the functions
// of the fixed twin cannot read its states.
func (p pair) passesWith(lend func(*model.System)) (bool, error) {
	if !hasSameTypes(&p.broken, &p.fixed) {
		return false, nil
	}
	variant := p.broken
	lend(&variant)
	passes, err := p.passes(&variant)
	if !passes || err != nil {
		return false, err
	}
	passesAnyway, err := p.passes(&p.broken)
	return !passesAnyway && err == nil, err
}

func hasSameTypes(a, b *model.System) bool {
	return slices.EqualFunc(a.Agents, b.Agents, func(a, b model.Node) bool { return a.StateType() == b.StateType() })
}

// propertyIn returns the violated property among those of a system, or nil.
func (p pair) propertyIn(sys *model.System) *model.Property {
	i := slices.IndexFunc(sys.Properties, func(q model.Property) bool { return q.Name == p.property })
	if i < 0 {
		return nil
	}
	return &sys.Properties[i]
}

// lendAssumptions gives a system the assumptions, the fairness and the AssumingStop of the fixed twin.
func (p pair) lendAssumptions(sys *model.System) {
	sys.Assumptions, sys.Fairness = p.fixed.Assumptions, p.fixed.Fairness
	sys.Properties = slices.Clone(sys.Properties)
	own, other := p.propertyIn(sys), p.propertyIn(&p.fixed)
	if own != nil && other != nil && other.Stop != nil && other.Stop.Name != "" {
		own.Stop = other.Stop
	}
}

// hasOtherProperty reports whether the property of the fixed twin, with its observer, would not have found the violation.
func (p pair) hasOtherProperty() (bool, error) {
	return p.passesWith(func(sys *model.System) {
		sys.Properties, sys.Observer = p.fixed.Properties, p.fixed.Observer
		sys.Assumptions, sys.Fairness, sys.Boundary = p.fixed.Assumptions, p.fixed.Fairness, nil // they can read the observer
	})
}

// newlyFair names the actions that both twins have, and that only the fixed twin declares Fair, if the property depends on fairness.
func (p pair) newlyFair() (actions []string) {
	if violated := p.propertyIn(&p.broken); violated == nil || !violated.Kind.Liveness() {
		return nil
	}
	for i := range min(len(p.broken.Agents), len(p.fixed.Agents)) {
		for _, a := range p.fixed.Agents[i].Actions() {
			wasOptional := slices.ContainsFunc(p.broken.Agents[i].Actions(), func(b model.NodeAction) bool { return b.Name == a.Name && !b.Fair })
			if name := fmt.Sprintf("the action %q", a.Name); a.Fair && wasOptional && !slices.Contains(actions, name) {
				actions = append(actions, name)
			}
		}
	}
	return actions
}
