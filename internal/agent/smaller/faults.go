package smaller

import (
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/model"
)

// A size of 0 often removes a feature, with all its bugs. So faults are given up first.

// isOfFault reports whether the axis is a budget that can be 0.
func (a axis) isOfFault() bool {
	return strings.HasPrefix(a.name, budgetPrefix) && slices.Contains(a.values, 0)
}

// lackingIn returns the budgets of the kinds of fault that only the system has.
func (s *Space) lackingIn(setting Setting) []axis {
	return slices.DeleteFunc(slices.Clone(s.axes), func(a axis) bool { return !a.isOfFault() || a.in(setting) > 0 })
}

// LackingFaults returns the number of the system's kinds of fault whose budgets are 0 in a setting.
func (s *Space) LackingFaults(setting Setting) int { return len(s.lackingIn(setting)) }

// WithoutFaults returns a setting in which all budgets of faults are 0.
func (s *Space) WithoutFaults(setting Setting) Setting {
	for _, a := range s.axes {
		if a.isOfFault() {
			setting = a.with(setting, 0)
		}
	}
	return setting
}

// LacksFeature reports whether a setting lowers a size to 0.
func (s *Space) LacksFeature(setting Setting) bool {
	return !maps.Equal(s.WithFeatures(setting), setting)
}

// WithFeatures returns a setting in which each size that was lowered to 0 is 1.
func (s *Space) WithFeatures(setting Setting) Setting {
	for _, a := range s.axes {
		if a.isSize && a.in(setting) == 0 {
			setting = a.with(setting, 1)
		}
	}
	return setting
}

// WithAll returns a setting that does not lower some budgets.
func (s Setting) WithAll(budgets []model.Budget) Setting {
	other := maps.Clone(s)
	for _, b := range budgets {
		delete(other, budgetPrefix+b.String())
	}
	return other
}
