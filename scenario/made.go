package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// This file makes the systems of cases and twins that name an algorithm. After that, nothing tells
// them from those with finished systems.

// made returns the case with its System, and notes for its report. Even with an error, its subtest
// has a name.
func (c Case) made() (_ Case, notes []string, _ error) {
	switch {
	case c.Algorithm != nil && isSet(c.System):
		return c, nil, errors.New("the case has both a System and an Algorithm: remove System, and set its network or faults in Change")
	case c.Algorithm != nil:
		sys, err := c.Algorithm.System(c.Config)
		if err != nil {
			c.Name = cmp.Or(c.Name, c.Algorithm.Name)
			return c, nil, fmt.Errorf("the Algorithm of the case makes no system: %w", err)
		}
		c.System, c.Options.Algorithm = sys, c.Algorithm
	case isSet(c.Config):
		return c, nil, errors.New("the case has a Config but no Algorithm: set Case.Algorithm in place of System")
	}
	given := c.System
	if c.Change != nil {
		given = ownCopy(c.System)
		c.System = ownCopy(c.System)
		c.Change(&c.System)
		if isSameSystem(given, c.System) {
			notes = []string{unchangedNote}
		}
	}
	c.edited = editedParams(given, c.System)
	if c.Algorithm != nil && len(c.edited.names) > 0 && isSameExceptParams(given, c.System) {
		name := c.edited.names[0]
		return c, nil, fmt.Errorf("the Change of the case sets only Params, which no agent reads: to give a parameter to the Algorithm, set Config.Params to map[string]int{%q: %d}",
			name, c.System.Params[name])
	}
	return c, notes, nil
}

func isSet(field any) bool { return !reflect.ValueOf(field).IsZero() }

// made returns the pair with Broken and Fixed. Even with an error, its subtest has a name.
func (pair Twins) made() (Twins, error) {
	a := pair.Algorithm
	if a == nil {
		if pair.Fix != "" || isSet(pair.Config) {
			return pair, errors.New("the twins have a Fix or a Config but no Algorithm: set Twins.Algorithm in place of Broken and Fixed")
		}
		return pair, nil
	}
	pair.Name = cmp.Or(pair.Name, a.Name)
	if isSet(pair.Broken.System) || isSet(pair.Fixed.System) {
		return pair, errors.New("the twins have both systems and an Algorithm: remove Broken and Fixed, or Algorithm")
	}
	off, on, err := pair.valuesOfFix()
	if err != nil {
		return pair, err
	}
	broken, errBroken := pair.twinWith(off)
	fixed, errFixed := pair.twinWith(on)
	broken.Property = pair.Broken.Property
	pair.Broken, pair.Fixed = broken, fixed
	return pair, cmp.Or(errBroken, errFixed)
}

// valuesOfFix returns the values that the broken and the fixed twin have in the parameter Fix.
func (pair Twins) valuesOfFix() (off, on int, err error) {
	a := pair.Algorithm
	i := slices.IndexFunc(a.Params, func(p model.Param) bool { return p.Name == pair.Fix })
	if i < 0 {
		return 0, 0, fmt.Errorf("%s has no parameter %q: set Twins.Fix to the name of the one that turns the fix on", a.Name, pair.Fix)
	}
	fix := a.Params[i]
	off, isGiven := pair.Config.Params[fix.Name]
	if !isGiven {
		off = fix.Min
	}
	if off == fix.Max {
		return 0, 0, fmt.Errorf("both twins would have %s=%d: the fixed twin has the Max of that parameter, "+
			"so raise that, or remove the parameter from Twins.Config", fix.Name, off)
	}
	return off, fix.Max, nil
}

// twinWith returns the twin with a value in the parameter Fix.
func (pair Twins) twinWith(value int) (explorer.Twin, error) {
	config := model.Config{Agents: pair.Config.Agents, Params: map[string]int{}}
	maps.Copy(config.Params, pair.Config.Params)
	config.Params[pair.Fix] = value
	sys, err := pair.Algorithm.System(config)
	if err != nil {
		return explorer.Twin{}, fmt.Errorf("the Algorithm of the twins makes no system: %w", err)
	}
	return explorer.Twin{System: sys, Algorithm: pair.Algorithm}, nil
}
