// Package smaller derives smaller settings from a system that is too large for a complete search: with lower budgets,
// fewer agents, and lower values of parameters. A Ladder tries them from the smallest upward.
package smaller

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/model"
)

// Setting contains the values that are lower than in the system. The name of a value is that of a parameter, "agents",
// "starts" for the number of agents that are started, that of a budget after "max-", or "max-behind", which can only be 0.
type Setting map[string]int

// Whole returns the setting of the system itself. An empty or nil Setting never means anything else.
func Whole() Setting { return Setting{} }

// IsWhole reports whether no value is lowered.
func (s Setting) IsWhole() bool { return len(s) == 0 }

const (
	agents        = "agents"
	starts        = "starts"
	budgetPrefix  = "max-"
	timeoutsName  = budgetPrefix + "timeouts"
	behindName    = budgetPrefix + "behind"
	upgradesName  = budgetPrefix + "upgrades"
	rollbacksName = budgetPrefix + "rollbacks"
)

// String returns the values in the order of their names: "agents=3 max-timeouts=1".
func (s Setting) String() string {
	var words []string
	for _, name := range slices.Sorted(maps.Keys(s)) {
		words = append(words, name+"="+strconv.Itoa(s[name]))
	}
	return strings.Join(words, " ")
}

// Includes reports whether no value of s is lower than in another setting of the same system.
func (s Setting) Includes(other Setting) bool {
	for name, value := range s { //tidy:unordered all must pass
		if n, isLowered := other[name]; !isLowered || n > value {
			return false
		}
	}
	return true
}

// With returns a setting that lowers one more value, or lowers it further.
func (s Setting) With(name string, value int) Setting {
	other := Setting{}
	maps.Copy(other, s)
	other[name] = value
	return other
}

// Largest returns those elements of a list whose settings are not included in that of another. Of equal ones, it keeps the first.
func Largest[T any](list []T, settingOf func(T) Setting) (largest []T) {
	for _, x := range list {
		if !slices.ContainsFunc(largest, func(y T) bool { return settingOf(y).Includes(settingOf(x)) }) {
			largest = slices.DeleteFunc(largest, func(y T) bool { return settingOf(x).Includes(settingOf(y)) })
			largest = append(largest, x)
		}
	}
	return largest
}

// Space contains the smaller settings of a system.
type Space struct {
	sys       *model.System
	algorithm *model.Algorithm // nil if only budgets can be lowered
	made      model.System     // what the algorithm makes for the agents and parameters of sys
	axes      []axis
}

// axis is a value that can be lowered.
type axis struct {
	name   string
	values []int // ascending, and all lower than in the system
	top    int   // the value in the system
	isSize bool  // it is a parameter with model.Param.IsSize
}

// Reach says what can be lowered in addition to the budgets, the number of agents, and the parameters that are sizes.
type Reach int

// The reaches.
const (
	Sizes  Reach = iota // nothing
	Starts              // the number of agents that are started
)

// unlimited is the value of a budget that the system does not have.
const unlimited = math.MaxInt

// New returns the smaller settings of a system. algorithm has made the system, or is nil. If the system differs from
// what the algorithm makes in more than the command line can change, the error says so, and the space has only lower budgets.
func New(sys *model.System, algorithm *model.Algorithm, reach Reach) (*Space, error) {
	s := &Space{sys: sys}
	err := s.use(algorithm)
	if s.algorithm != nil {
		s.addAxesOfAlgorithm(reach)
	}
	for _, b := range model.AllBudgets() {
		limit, isLimited := sys.Budgets[b]
		least := 0
		switch b {
		case model.Timeouts: // without any, most algorithms do nothing
			least = 1
		case model.Upgrades: // without any, a rolling system is only the older version
			least = 1
		}
		switch {
		case isLimited:
			s.add(budgetPrefix+b.String(), least, limit, false)
		case canSpend(sys, b):
			s.add(budgetPrefix+b.String(), least, unlimited, false)
		}
	}
	if call.HasLateEnds(sys) {
		s.axes = append(s.axes, axis{name: behindName, values: []int{0}, top: unlimited})
	}
	return s, err
}

// Plain returns a setting without the limit 0 if no connection can break in it. Both have the same system.
func (s *Space) Plain(setting Setting) Setting {
	if !setting.LowersBehind() {
		return setting
	}
	plain := maps.Clone(setting)
	delete(plain, behindName)
	if sys, err := s.System(plain); err != nil || call.HasLateEnds(&sys) {
		return setting
	}
	return plain
}

func (s *Space) addAxesOfAlgorithm(reach Reach) {
	if s.algorithm.Agents > 0 {
		s.add(agents, max(1, s.algorithm.MinAgents), len(s.sys.Agents), false)
	}
	if reach == Starts && len(s.sys.OtherStarts) == 0 && !maps.Equal(s.sys.Starts, s.made.Starts) {
		s.add(starts, 2, len(s.sys.Starts), false)
	}
	values := s.sys.LocalParams()
	maps.Copy(values, s.sys.Params)
	for _, p := range s.algorithm.Params {
		isAmbiguous := p.Name == agents || p.Name == starts || strings.HasPrefix(p.Name, budgetPrefix)
		if !isAmbiguous && p.IsSize {
			s.add(p.Name, p.Min, values[p.Name], p.IsSize)
		}
	}
}

// add adds an axis from least to below a value. The steps grow, because small values matter most.
func (s *Space) add(name string, least, value int, isSize bool) {
	const mostOfUnlimited = 8
	a := axis{name: name, top: value, isSize: isSize}
	if value == unlimited {
		value = mostOfUnlimited + 1
	}
	for n := least; n < value; n += max(1, (n-least)/2) {
		_, err := s.System(Setting{name: n})
		if err != errNoCounterpart { // another error can disappear when further values are lowered
			a.values = append(a.values, n)
		}
	}
	if len(a.values) > 0 {
		s.axes = append(s.axes, a)
	}
}

// canSpend reports whether moves would spend a budget that the system does not have.
func canSpend(sys *model.System, b model.Budget) bool {
	isAllowed := func(f model.Fault) bool { return f.Budget == b && f.Allowed(sys) }
	limitsTimer := b == model.Timeouts && slices.ContainsFunc(sys.Agents, timeouts.HasTimer)
	return slices.ContainsFunc(model.Faults(), isAllowed) || limitsTimer
}

// Axis is a value that can be lowered.
type Axis struct {
	Name       string
	Least, Top int // Top is the value in the system; math.MaxInt for a budget that it does not have
	IsBudget   bool
}

// In returns the value in a setting.
func (a Axis) In(s Setting) int { return axis{name: a.Name, top: a.Top}.in(s) }

// Axes returns the values that can be lowered: first the agents and the parameters, then the budgets of faults, and last that of timeouts.
func (s *Space) Axes() (axes []Axis) {
	var last []Axis
	for _, a := range s.axes {
		if len(a.values) == 0 {
			continue
		}
		axis := Axis{a.name, a.values[0], a.top, strings.HasPrefix(a.name, budgetPrefix)}
		if a.name == timeoutsName {
			last = append(last, axis)
		} else {
			axes = append(axes, axis)
		}
	}
	return append(axes, last...)
}

// WithAllTimeouts returns the settings that do not lower the budget of timeouts.
func (s *Space) WithAllTimeouts() *Space {
	fewer := *s
	fewer.axes = slices.DeleteFunc(slices.Clone(s.axes), func(a axis) bool { return a.name == timeoutsName })
	return &fewer
}

// LowersTimeouts reports whether a setting has a lower budget of timeouts.
func (s Setting) LowersTimeouts() bool {
	_, isLowered := s[timeoutsName]
	return isLowered
}

// LowersBehind reports whether a setting has the limit 0 on late ends.
func (s Setting) LowersBehind() bool {
	_, isLowered := s[behindName]
	return isLowered
}

// LowersAgents reports whether a setting has fewer agents, or starts fewer.
func (s Setting) LowersAgents() bool {
	_, hasFewer := s[agents]
	_, startsFewer := s[starts]
	return hasFewer || startsFewer
}

// SizesOf returns the part of a setting that lowers parameters with model.Param.IsSize.
func (s *Space) SizesOf(setting Setting) Setting {
	sizes := Setting{}
	for _, a := range s.axes {
		if n, isLowered := setting[a.name]; isLowered && a.isSize {
			sizes[a.name] = n
		}
	}
	return sizes
}

// Check returns an error if a setting has a value that cannot be lowered.
func (s *Space) Check(setting Setting) error {
	var names []string
	for _, a := range s.axes {
		names = append(names, a.name)
	}
	for _, name := range slices.Sorted(maps.Keys(setting)) {
		i := slices.Index(names, name)
		if i < 0 {
			return fmt.Errorf("%q cannot be lowered: use one of %q", name, names)
		}
		if name == behindName && setting[name] != 0 {
			return fmt.Errorf("%s=%d: use 0, or set System.MaxBehind", name, setting[name])
		}
		if setting[name] > s.axes[i].top {
			return fmt.Errorf("%s=%d is more than the system has: use at most %d", name, setting[name], s.axes[i].top)
		}
	}
	return nil
}
