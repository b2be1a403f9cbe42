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

// Fields tells of each wanted field whether the table has two values for it. The table can have more states than
// a search has reached, so a field is only called constant if it was. For such a field, it decodes the whole table.
func (s *Search) Fields(isWanted func(Field) bool) (isChanged map[Field]bool) {
	isChanged = map[Field]bool{}
	for a := range s.Sys.Agents {
		id, first := model.ID(a+1), map[Field]string{}
		isOpen := func(f Field) bool { return !isChanged[f] && isWanted(f) }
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
				if _, isKnown := first[f]; !isKnown {
					first[f] = value
				}
				isChanged[f] = value != first[f]
			}
		}
	}
	return isChanged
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
