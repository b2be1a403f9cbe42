package smaller

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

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
	if s.sys.Name != made.Name || !maps.Equal(s.sys.Params, made.Params) {
		return fmt.Errorf("the system does not have the name and the parameters of %s: make it with Algorithm.System", algorithm.Name)
	}
	if field := difference(s.sys, &made); field != "" {
		return fmt.Errorf("the field %s of the system is not what %s makes", field, algorithm.Name)
	}
	s.algorithm, s.made = algorithm, made
	return nil
}

// difference returns a field in which two systems differ, other than those of a trace.Setting, or "". A smaller system
// would lack such a change, and could be violated only for that reason. Functions are compared by their code.
func difference(a, b *model.System) string {
	code := func(f any) uintptr { return reflect.ValueOf(f).Pointer() }
	typeOf := reflect.TypeOf
	for _, field := range []struct {
		name    string
		isEqual bool
	}{
		{"Agents", slices.EqualFunc(a.Agents, b.Agents, func(x, y model.Node) bool { return x.Role() == y.Role() && x.StateType() == y.StateType() })},
		{"Properties", slices.EqualFunc(a.Properties, b.Properties, func(x, y model.Property) bool {
			return x.Name == y.Name && x.Kind == y.Kind && (x.Applies == nil) == (y.Applies == nil)
		})},
		{"Assumptions", slices.EqualFunc(a.Assumptions, b.Assumptions, func(x, y model.Assumption) bool { return x.Name == y.Name })},
		{"Fairness", slices.EqualFunc(a.Fairness, b.Fairness, func(x, y model.Fairness) bool { return x.Strong == y.Strong && code(x.Class) == code(y.Class) })},
		{"Boundary", code(a.Boundary) == code(b.Boundary)},
		{"Observer", typeOf(a.Observer) == typeOf(b.Observer)},
		{"Cuts", reflect.DeepEqual(a.Cuts, b.Cuts)},
		{"Drift", a.Drift == b.Drift},
	} {
		if !field.isEqual {
			return field.name
		}
	}
	return ""
}

// System returns the system of a setting. It is an error if the algorithm refuses its values, or panics.
func (s *Space) System(setting Setting) (model.System, error) {
	sys := *s.sys
	config := model.Config{Params: maps.Clone(s.sys.Params)}
	budgets := map[model.Budget]int{}
	isRemade := false
	for name, n := range setting { //tidy:unordered each value has its own place
		budget, isBudget := strings.CutPrefix(name, budgetPrefix)
		switch {
		case isBudget:
			b, _ := model.ParseBudget(budget)
			budgets[b] = n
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
	large, made := s.sys, &s.made
	keepChange(&sys.Network, large.Network, made.Network)
	keepChange(&sys.Lossy, large.Lossy, made.Lossy)
	keepChange(&sys.TimersLast, large.TimersLast, made.TimersLast)
	keepChange(&sys.SlowRestarts, large.SlowRestarts, made.SlowRestarts)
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
	if !slices.EqualFunc(large.AllStarts(), made.AllStarts(), maps.Equal) {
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

// agentsIn returns the agents of a small system that stand for a list of the large one. If that is the algorithm's usual list,
// it returns the one that the algorithm has made for the small system.
func (s *Space) agentsIn(small *model.System, list, usual, made []model.ID) (ids []model.ID) {
	if slices.Equal(list, usual) {
		return made
	}
	for _, id := range list {
		if peers, rank := s.peersOf(small, id); len(peers) > 0 {
			ids = append(ids, peers[min(rank, len(peers)-1)])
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
		if b, err := model.ParseBudget(strings.TrimPrefix(a.name, budgetPrefix)); err == nil && strings.HasPrefix(a.name, budgetPrefix) {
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
