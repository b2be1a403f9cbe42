package heap

import (
	"reflect"

	"github.com/caulk-go/caulk/internal/values/canonical"
)

// PartsWithStructs is Parts, and also returns for the name of each part the struct types on its path, the outermost first.
func (w *Walker) PartsWithStructs(v any) (parts canonical.Parts, structs map[string][]reflect.Type) {
	l := &listing{known: map[string]int{}, paths: map[int]string{}, structs: map[string][]reflect.Type{}}
	w.walk(v, l, false)
	return l.fields, l.structs
}

// addPart adds a field at the current path.
func (g *graph) addPart(f canonical.Field) {
	g.list.add(f)
	if g.list.structs == nil {
		return
	}
	var structs []reflect.Type
	for _, s := range g.path {
		if s.field != nil {
			structs = append(structs, s.field.of)
		}
	}
	g.list.structs[f.Name] = structs
}
