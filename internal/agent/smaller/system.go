package smaller

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// use sets the algorithm, if it has made the system.
func (s *Space) use(algorithm *model.Algorithm) error {
	if algorithm == nil {
		return nil
	}
	if s.sys.Snapshot != nil {
		return errors.New("the system starts in the state of a trace")
	}
	made, err := algorithm.System(model.Config{Agents: len(s.sys.Agents), Params: s.sys.Params})
	if err != nil {
		return err
	}
	hasItsParams := s.sys.Original() != nil && maps.Equal(s.sys.Params, s.sys.Original().Params) && maps.Equal(s.sys.Params, made.Params)
	if !hasItsParams || s.sys.Name != made.Name {
		return fmt.Errorf("the system was not made by %s with these parameters: make it with Algorithm.System", algorithm.Name)
	}
	original := *s.sys.Original() // a new system has other closures, but its data must be equal
	original.Cuts, original.Upgrade, original.Drift = made.Cuts, made.Upgrade, made.Drift
	if field := Difference(s.sys, &original); field != "" {
		return fmt.Errorf("the field %s of the system is not what %s makes", field, algorithm.Name)
	}
	s.algorithm, s.made = algorithm, made
	return nil
}

// Difference returns a field in which a system differs from an earlier copy of it, and which no
// flag can change; or "". A smaller system would lack such a change, and could hold or be violated
// only for that reason.
func Difference(sys, original *model.System) string {
	for _, field := range []struct {
		name    string
		isEqual bool
	}{
		{"Agents", slices.EqualFunc(sys.Agents, original.Agents, call.IsCopy)},
		{"Properties", slices.EqualFunc(sys.Properties, original.Properties, call.IsCopy)},
		{"Assumptions", slices.EqualFunc(sys.Assumptions, original.Assumptions, call.IsCopy)},
		{"Fairness", slices.EqualFunc(sys.Fairness, original.Fairness, func(x, y model.Fairness) bool { return x.Strong == y.Strong && call.IsCopy(x.Class, y.Class) })},
		{"Boundary", call.IsCopy(sys.Boundary, original.Boundary)},
		{"Observer", call.IsCopy(sys.Observer, original.Observer)},
		{"Cuts", reflect.DeepEqual(sys.Cuts, original.Cuts)},
		{"Upgrade", slices.Equal(sys.Upgrade, original.Upgrade)},
		{"Drift", sys.Drift == original.Drift},
	} {
		if !field.isEqual {
			return field.name
		}
	}
	return ""
}

// EditedParams returns the sorted names of the parameters that were set after a system was made. No
// search uses their values, unless the agents were replaced to match them, which caulk cannot know.
// made is the system as it was; if that is nil, so is the result.
func EditedParams(sys, made *model.System) (names []string) {
	if made == nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(sys.Params)) {
		if value, isKnown := made.Params[name]; !isKnown || value != sys.Params[name] {
			names = append(names, name)
		}
	}
	return names
}

// errNoCounterpart means that a fault or a start would have to move to another agent, which can have another duty.
var errNoCounterpart = errors.New("the setting lacks an agent to which you have given a fault or a start")

// System returns the system of a setting. It is an error if the algorithm refuses its values or panics, or errNoCounterpart.
func (s *Space) System(setting Setting) (model.System, error) {
	sys := *s.sys
	config := model.Config{Params: map[string]int{}}
	maps.Copy(config.Params, s.sys.Params)
	budgets := map[model.Budget]int{}
	isRemade := false
	for name, n := range setting { //tidy:unordered each value has its own place
		budget, isBudget := strings.CutPrefix(name, budgetPrefix)
		switch {
		case name == behindName:
		case isBudget:
			b, _ := engine.Named(model.AllBudgets(), budget)
			budgets[b] = n
		case name != starts && s.algorithm == nil: // the setting is that of another twin
			return sys, fmt.Errorf("%q cannot be lowered without the algorithm", name)
		case name == agents:
			config.Agents, isRemade = n, true
		case name != starts:
			config.Params[name], isRemade = n, true
		}
	}
	if isRemade {
		var err error
		if sys, err = s.remake(config); err != nil {
			return sys, err
		}
	}
	if n, isLowered := setting[starts]; isLowered {
		sys.Starts = maps.Clone(sys.Starts)
		for _, id := range sys.StartOrder()[min(n, len(sys.Starts)):] {
			delete(sys.Starts, id)
		}
	}
	for b, n := range sys.Budgets { //tidy:unordered each budget is on its own
		if lower, isLowered := budgets[b]; !isLowered || n < lower {
			budgets[b] = n
		}
	}
	sys.Budgets = budgets
	if limit, isLowered := setting[behindName]; isLowered {
		sys.MaxBehind = &limit
	}
	err := sys.Check()
	return sys, err
}

// remake lets the algorithm make a system, and repeats the changes that the user has made to the large one. What the user
// has left as it was can depend on the size, and so is the algorithm's.
func (s *Space) remake(config model.Config) (sys model.System, err error) {
	defer func() {
		if p := recover(); p != nil { // authors often allow values that they never try
			err = fmt.Errorf("%s panics: %v", s.algorithm.Name, p)
		}
	}()
	if config.Agents == 0 && s.algorithm.Agents > 0 {
		config.Agents = len(s.sys.Agents)
	}
	if sys, err = s.algorithm.System(config); err != nil {
		return sys, err
	}
	if !s.hasCounterparts(&sys) {
		return sys, errNoCounterpart
	}
	large, made := s.sys, &s.made
	keepChange(&sys.Network, large.Network, made.Network)
	keepChange(&sys.Lossy, large.Lossy, made.Lossy)
	keepChange(&sys.TimersLast, large.TimersLast, made.TimersLast)
	keepChange(&sys.SlowRestarts, large.SlowRestarts, made.SlowRestarts)
	keepChange(&sys.MaxBehind, large.MaxBehind, made.MaxBehind)
	sys.Budgets = maps.Clone(sys.Budgets)
	if sys.Budgets == nil {
		sys.Budgets = map[model.Budget]int{}
	}
	for _, b := range model.AllBudgets() {
		limit, isLimited := large.Budgets[b]
		usual, isUsuallyLimited := made.Budgets[b]
		switch {
		case limit == usual && isLimited == isUsuallyLimited:
		case isLimited:
			sys.Budgets[b] = limit
		default:
			delete(sys.Budgets, b)
		}
	}
	sys.Wipe = s.agentsIn(&sys, large.Wipe, made.Wipe, sys.Wipe)
	sys.Restart = s.agentsIn(&sys, large.Restart, made.Restart, sys.Restart)
	sys.Crash = s.agentsIn(&sys, large.Crash, made.Crash, sys.Crash)
	if s.hasOwnStarts() {
		sys.Starts, sys.OtherStarts = s.startsIn(&sys, large.Starts), nil
		for _, other := range large.OtherStarts {
			sys.OtherStarts = append(sys.OtherStarts, s.startsIn(&sys, other))
		}
	}
	return sys, nil
}

func keepChange[T comparable](field *T, value, usual T) {
	if value != usual {
		*field = value
	}
}

// hasCounterparts reports whether a small system has each agent that the user has singled out with a fault or a start. An agent
// is not singled out if all its peers are in the same list.
func (s *Space) hasCounterparts(small *model.System) bool {
	large, made := s.sys, &s.made
	var lists [][]model.ID
	for _, l := range []struct{ given, usual []model.ID }{{large.Wipe, made.Wipe}, {large.Restart, made.Restart}, {large.Crash, made.Crash}} {
		if !slices.Equal(l.given, l.usual) {
			lists = append(lists, l.given)
		}
	}
	if s.hasOwnStarts() {
		for _, starts := range large.AllStarts() {
			lists = append(lists, slices.Sorted(maps.Keys(starts)))
		}
	}
	for _, list := range lists {
		isLeftOut := func(id model.ID) bool { return !slices.Contains(list, id) }
		for _, id := range list {
			all, rank := s.peersOf(large, id)
			remaining, _ := s.peersOf(small, id)
			if rank >= len(remaining) && slices.ContainsFunc(all, isLeftOut) {
				return false
			}
		}
	}
	return true
}

// hasOwnStarts reports whether the user has changed the starts.
func (s *Space) hasOwnStarts() bool {
	return !slices.EqualFunc(s.sys.AllStarts(), s.made.AllStarts(), maps.Equal)
}

// agentsIn returns the agents of a small system that stand for a list of the large one. If that is the algorithm's usual list,
// it returns the one that the algorithm has made for the small system.
func (s *Space) agentsIn(small *model.System, list, usual, made []model.ID) (ids []model.ID) {
	if slices.Equal(list, usual) {
		return made
	}
	for _, id := range list {
		if peers, rank := s.peersOf(small, id); rank < len(peers) {
			ids = append(ids, peers[rank])
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// startsIn is agentsIn for starts. An agent that has no counterpart is not started.
func (s *Space) startsIn(small *model.System, starts map[model.ID]string) map[model.ID]string {
	moved := map[model.ID]string{}
	for id, value := range starts { //tidy:unordered it fills a map
		if peers, rank := s.peersOf(small, id); rank < len(peers) {
			moved[peers[rank]] = value
		}
	}
	return moved
}

// peersOf returns the agents of a small system that have the role and the type of an agent of the large one, and the rank
// of that agent among its own peers.
func (s *Space) peersOf(small *model.System, id model.ID) (peers []model.ID, rank int) {
	isPeer := func(n model.Node) bool {
		return n.Role() == s.sys.Node(id).Role() && n.StateType() == s.sys.Node(id).StateType()
	}
	for _, n := range s.sys.Agents[:id-1] {
		if isPeer(n) {
			rank++
		}
	}
	return slices.DeleteFunc(small.Population(), func(other model.ID) bool { return !isPeer(small.Node(other)) }), rank
}

// Flags returns the flags that turn the command line of the large system into that of a setting. They replace those with the
// same name, and parameters with the same key.
func (s *Space) Flags(setting Setting) (flags []string) {
	sys, _ := s.System(setting) // the caller has searched it
	for _, a := range s.axes {
		n, isLowered := setting[a.name]
		if budget, isBudget := strings.CutPrefix(a.name, budgetPrefix); isBudget {
			b, _ := engine.Named(model.AllBudgets(), budget)
			n = sys.Budgets[b] // the algorithm can have lowered it further
		}
		switch {
		case !isLowered || a.name == starts:
		case a.name == agents || strings.HasPrefix(a.name, budgetPrefix):
			flags = append(flags, "--"+a.name, strconv.Itoa(n))
		default:
			flags = append(flags, "--param", a.name+"="+strconv.Itoa(n))
		}
	}
	large, made, small := trace.SettingOf(s.sys).Flags(), trace.SettingOf(&s.made).Flags(), trace.SettingOf(&sys).Flags()
	for _, name := range []string{"--start", "--wipe", "--restart", "--crash"} {
		given, wanted := withValues(large, name), withValues(small, name)
		if !slices.Equal(given, withValues(made, name)) && !slices.Equal(given, wanted) {
			flags = append(flags, wanted...)
		}
	}
	return flags
}

// withValues returns each occurrence of a flag, with its value.
func withValues(flags []string, name string) (some []string) {
	for i := 0; i+1 < len(flags); i++ {
		if flags[i] == name {
			some = append(some, name, flags[i+1])
		}
	}
	return some
}
