package heap

import (
	"reflect"
	"slices"
	"strings"
	"sync"
	"unsafe"

	"github.com/caulk-go/caulk/internal/values/canonical"
)

// A shape contains everything that is known about a type.
type shape struct {
	typ     reflect.Type
	kind    reflect.Kind
	write   writer // nil: values are written according to their kind
	ignored bool   // its values are not content
	size    uintptr
	key     *shape
	elem    *shape // of an array, slice, map or pointer
	fields  []field
	refers  bool   // its values can contain pointers
	name    string // with the package path; identifies the type
	shared  bool   // another type has the same name
}

type field struct {
	shape  *shape
	offset uintptr
	name   string
	ignore string // the name that ignores it
	of     reflect.Type
}

// locks contains types of package sync that have no content.
var locks = []string{"Mutex", "RWMutex", "Cond", "Pool"}

// shape returns the shape of a type, and creates those of all types in its declaration.
func (w *Walker) shape(t reflect.Type) *shape {
	if s := w.shapes[t]; s != nil {
		return s
	}
	s := &shape{typ: t, kind: t.Kind(), size: t.Size(), name: canonical.TypeName(t), write: writers[t]}
	s.shared = w.names[s.name]
	w.shapes[t], w.names[s.name] = s, true
	switch {
	case w.ignores(typeNames(t)...), t.PkgPath() == "sync" && slices.Contains(locks, t.Name()), canonical.IsMessageState(t):
		s.ignored = true
	case t == reflect.TypeFor[sync.Map]():
		s.write, s.refers = writeSyncMap, true
	case t.PkgPath() == "sync/atomic" && strings.HasPrefix(t.Name(), "Pointer["):
		s.write, s.refers = writeAtomicPointer, true
		s.elem = w.shape(t.Field(0).Type.Elem().Elem()) // its first field is a [0]*T
	case s.write == nil:
		w.addParts(s)
	}
	if s.ignored {
		s.write = func(*graph, *shape, unsafe.Pointer) {}
	}
	return s
}

func (w *Walker) addParts(s *shape) {
	t := s.typ
	switch s.kind {
	case reflect.Struct:
		w.addFields(s)
	case reflect.Array:
		s.elem = w.shape(t.Elem())
		s.refers = s.elem.refers
	case reflect.Slice, reflect.Map, reflect.Pointer:
		s.refers = true // before w.shape, because the elements can contain this type
		if s.kind == reflect.Map {
			s.key = w.shape(t.Key())
		}
		s.elem = w.shape(t.Elem())
		s.ignored = s.kind == reflect.Pointer && s.elem.ignored
	case reflect.Interface, reflect.Func, reflect.Chan, reflect.UnsafePointer:
		s.refers = true
	}
}

func (w *Walker) addFields(s *shape) {
	t := s.typ
	for f := range t.Fields() {
		if f.Name == "_" || canonical.IsBookkeeping(t, f) {
			continue
		}
		var names []string
		for _, owner := range typeNames(t) {
			names = append(names, owner+"."+f.Name)
		}
		if w.ignores(names...) {
			continue
		}
		fs := w.shape(f.Type)
		if fs.ignored {
			continue
		}
		s.refers = s.refers || fs.refers
		name := f.Name
		if len(names) > 0 {
			name = names[0]
		}
		s.fields = append(s.fields, field{fs, f.Offset, f.Name, name, t})
	}
}

// ignores reports whether one of the names is ignored.
func (w *Walker) ignores(names ...string) bool {
	for _, name := range names {
		if slices.Contains(w.ignore, name) {
			w.used[name] = true
			return true
		}
	}
	return false
}

// typeNames returns the names that ignore a type: with and without its package, and
// without type arguments.
func typeNames(t reflect.Type) []string {
	name, _, _ := strings.Cut(t.Name(), "[")
	if name == "" {
		return nil
	}
	pkg, _, _ := strings.Cut(t.String(), ".")
	return []string{name, pkg + "." + name}
}

// isByte reports whether the type is a kind of uint8, whose slices are copied at once.
func (s *shape) isByte() bool { return s.kind == reflect.Uint8 }
