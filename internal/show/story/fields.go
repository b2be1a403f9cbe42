package story

import (
	"slices"
	"strings"
)

// String returns the name and the value: "Term 2".
func (f Field) String() string { return strings.TrimSpace(f.Name + " " + f.Text) }

// Select returns those of some fields that a state has, in the order of the list.
func (l Local) Select(names []string) (fields []Field) {
	for _, name := range names {
		if i := slices.IndexFunc(l.Fields, func(f Field) bool { return f.Name == name }); i >= 0 {
			fields = append(fields, l.Fields[i])
		}
	}
	return fields
}

// Telling returns for each agent the names of the fields that are worth showing: the deciding ones, and then those that
// a step changes. Each group is in the order of the state. Agents with one type of state have the same list, so that
// the reader can compare them: a bug often is that one has a value which another lacks.
func (s *Story) Telling() [][]string {
	type field struct{ state, name string }
	changes, isListed := map[field]bool{}, map[field]bool{}
	names := map[string][]string{} // by the type of state
	for n := range len(s.Steps) + 1 {
		for _, u := range s.Step(n).Updates {
			if u.Agent == Observer {
				continue
			}
			state := s.Agents[u.Agent-1].Type
			for _, f := range u.Fields {
				key := field{state, f.Name}
				changes[key] = changes[key] || n > 0
				if !isListed[key] {
					isListed[key] = true
					names[state] = append(names[state], f.Name)
				}
			}
		}
	}
	var telling [][]string
	for _, a := range s.Agents {
		var deciding, others []string
		for _, name := range names[a.Type] {
			switch {
			case slices.Contains(a.Deciding, name):
				deciding = append(deciding, name)
			case changes[field{a.Type, name}]:
				others = append(others, name)
			}
		}
		telling = append(telling, append(deciding, others...))
	}
	return telling
}
