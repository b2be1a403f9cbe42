package model

import "maps"

// LocalParams is only for caulk's engine.
// It returns the values of all parameters that are local: see [Param].IsLocal. The map is new. It is empty
// unless Algorithm.System has made the system.
func (s *System) LocalParams() map[string]int {
	local := map[string]int{}
	if s.algorithm == nil {
		return local
	}
	for _, p := range s.algorithm.Params {
		value, given := s.Params[p.Name]
		if !given {
			value = p.Default
		}
		if p.IsLocal {
			local[p.Name] = value
		}
	}
	return local
}

// WithLocalParams is only for caulk's engine.
// It returns the system as a node with other parameters runs it. It reads only the local ones, and those that are
// missing have their defaults. If they differ from the system's, the algorithm makes the agents again. Errors have one line.
func (s *System) WithLocalParams(params map[string]int) (System, error) {
	other := *s
	other.Params = params
	local := other.LocalParams()
	if maps.Equal(local, s.LocalParams()) {
		return *s, nil
	}
	c := Config{Agents: len(s.Agents), Params: map[string]int{}}
	maps.Copy(c.Params, s.Params)
	maps.Copy(c.Params, local)
	made, err := s.algorithm.System(c)
	if err != nil {
		return System{}, err
	}
	other.Agents, other.Params = made.Agents, made.Params
	return other, nil
}
