package heap

import (
	"fmt"
	"reflect"
	"unsafe"

	"github.com/caulk-go/caulk/internal/values/canonical"
)

// listing collects fields to show to users.
type listing struct {
	fields  canonical.Parts
	sharing bool           // include empty and shared parts
	known   map[string]int // indexes of the fields, by name
	paths   map[int]string // paths of visited memory, by number

	structs map[string][]reflect.Type // see PartsWithStructs; can be nil
}

// note adds a text for the current part, if fields are collected.
func (g *graph) note(text string) {
	if g.list != nil {
		g.addPart(canonical.Field{Name: g.at(), Text: text})
	}
}

// detail adds a text that is shown only if there are no other differences.
func (g *graph) detail(text string) {
	if g.list != nil && g.list.sharing {
		g.note(text)
	}
}

func (l *listing) add(f canonical.Field) {
	if i, again := l.known[f.Name]; again {
		l.fields[i].Text += ", " + f.Text
		return
	}
	l.known[f.Name] = len(l.fields)
	l.fields = append(l.fields, f)
}

// leaf adds the value at p, if fields are collected.
func (g *graph) leaf(s *shape, p unsafe.Pointer) {
	if g.list == nil {
		return
	}
	v := reflect.NewAt(s.typ, p).Elem()
	if v.Kind() == reflect.Slice && v.Len() == 0 {
		g.detail("empty")
		return
	}
	f := canonical.FieldOf(g.at(), display(v), v)
	f.Zero = v.IsZero() && !g.list.sharing
	g.addPart(f)
}

// again adds a value that was visited before, if it is short.
func (g *graph) again(s *shape, p unsafe.Pointer) {
	isBytes := s.write == nil && s.kind == reflect.Slice && s.elem.isByte()
	if s.write == nil && (s.kind < reflect.Array || s.kind == reflect.String || isBytes) {
		g.leaf(s, p)
	}
}

// display formats a value. Constants are shown by name.
func display(v reflect.Value) (text string) {
	defer func() {
		if recover() != nil { // in the String method of the type
			text = canonical.FormatBare(v.Interface())
		}
	}()
	if s, ok := v.Interface().(fmt.Stringer); ok && v.Type().PkgPath() != "" {
		return s.String()
	}
	return canonical.FormatBare(v.Interface())
}
