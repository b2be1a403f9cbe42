package search

import (
	"reflect"
	"strings"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// Field is a part of the state of all agents with one type and role.
type Field struct {
	Agent model.ID // the first of these agents
	Path  string   // such as "Log.Length"; empty for the whole state
}

// Values is what the table has for a Field.
type Values struct {
	Most int             // the largest number of values in one agent, as far as Fields has counted
	All  map[string]bool // the values in all agents, or nil if some may be missing
}

// IsChanged reports whether an agent has two values.
func (v Values) IsChanged() bool { return v.Most > 1 }

// Fields collects the values of each field, until an agent has enough of them; 0 leaves the field out. The table can have more
// states than a search has reached, so a value is only missing if it was never there. For such a field, it decodes the whole table.
func (s *Search) Fields(enough func(Field) int) map[Field]Values {
	fields := map[Field]Values{}
	isOpen := func(f Field) bool { return fields[f].Most < enough(f) }
	for a := range s.Sys.Agents {
		id, own := model.ID(a+1), map[Field]map[string]bool{}
		for i := range s.Sys.Agents[a].States {
			state := &s.Sys.Agents[a].States[i]
			if !state.Runs() || !call.GetsCopies(s.Sys.Model.Node(id)) {
				continue
			}
			values := ValuesOf(s.Sys.Model, id, s.Sys.Caller.Local(id, state.Bytes).State, isOpen)
			if len(values) == 0 && !state.IsOld { // the newer version can have more fields
				break
			}
			for f, value := range values { //tidy:unordered it fills maps
				own[f] = with(own[f], value)
				fields[f] = Values{max(fields[f].Most, len(own[f])), with(fields[f].All, value)}
			}
		}
	}
	hasRepresentatives := s.Symmetry != nil || s.HasFolded() // one value then stands for others
	for f, v := range fields {                               //tidy:unordered each field is changed by itself
		if hasRepresentatives || !isOpen(f) {
			fields[f] = Values{Most: v.Most}
		}
	}
	return fields
}

// with adds a value to a set, which can be nil.
func with(set map[string]bool, value string) map[string]bool {
	if set == nil {
		set = map[string]bool{}
	}
	set[value] = true
	return set
}

// ValuesOf returns the texts of the wanted fields in the state of an agent. A map or a slice is one field.
func ValuesOf(sys *model.System, id model.ID, state any, isWanted func(Field) bool) map[Field]string {
	values, peer := map[Field]string{}, firstPeer(sys, int(id-1))
	var add func(path string, v reflect.Value)
	add = func(path string, v reflect.Value) {
		if v.Kind() == reflect.Struct && !isOneValue(v.Type()) {
			for field, value := range v.Fields() {
				add(strings.TrimPrefix(path+"."+field.Name, "."), value)
			}
		} else if f := (Field{peer, path}); isWanted(f) {
			values[f] = canonical.FormatValue(v, false)
		}
	}
	add("", reflect.ValueOf(state))
	return values
}

// isOneValue reports whether the fields of a struct mean nothing to its user, as those of a time or of a model.Map.
func isOneValue(t reflect.Type) bool {
	return t.PkgPath() == "time" || t.PkgPath() == reflect.TypeFor[model.ID]().PkgPath()
}
