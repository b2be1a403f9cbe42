package canonical

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"
)

// Convert reads an encoding that a schema describes as a value of c's type. The names of types do
// not matter, except inside interfaces. Fields are matched by name, and numbers can change their
// size. A field that is zero needs no counterpart. Unlike Decode, it can return nil maps, and accepts
// encodings that are not canonical.
//
// It returns a *[LossError] rather than lose or change any other value.
func (c *Codec) Convert(s *Schema, b []byte) (any, error) {
	return c.convert(converter{types: c.types}, s, b)
}

// ConvertMessage is Convert, but skips an optional field that has no counterpart; see
// [Codec.MessageSchema]. It returns the names of those that were not zero, each once.
func (c *Codec) ConvertMessage(s *Schema, b []byte) (_ any, skipped []string, _ error) {
	v, err := c.convert(converter{types: c.types, skipped: &skipped}, s, b)
	if err != nil {
		return nil, nil, err
	}
	slices.Sort(skipped)
	return v, slices.Compact(skipped), nil
}

func (c *Codec) convert(by converter, s *Schema, b []byte) (any, error) {
	t, err := s.parse(b, c.plan.typ)
	if err != nil {
		return nil, err
	}
	v := reflect.New(c.plan.typ).Elem()
	if loss := by.assign(t, c.plan, v); loss != nil {
		return nil, loss
	}
	return v.Interface(), nil
}

// A LossError describes a part of a value for which the new type has no place.
type LossError struct {
	Path    string // as for Schema.Rename; empty for the whole value
	Reason  string // continues the sentence that starts with the path
	Missing bool   // nothing has its name, so renaming it can help
}

// Error returns one line.
func (e *LossError) Error() string {
	switch {
	case e.Path == "":
		return "the value " + e.Reason
	case strings.HasSuffix(e.Path, ")"):
		return "the type " + strings.Trim(e.Path, "()") + " " + e.Reason
	}
	return "the field " + e.Path + " " + e.Reason
}

// IsOfUnknownType reports whether an interface holds a type that has no counterpart.
func (e *LossError) IsOfUnknownType() bool { return e.Missing && strings.HasSuffix(e.Path, ")") }

// in prepends a segment to the path, which starts at the innermost interface. e can be nil.
func (e *LossError) in(segment string) *LossError {
	if e != nil && !strings.HasPrefix(e.Path, "(") {
		e.Path = strings.TrimSuffix(segment+"."+e.Path, ".")
	}
	return e
}

// converter makes values of trees.
type converter struct {
	types   *Types
	skipped *[]string // nil unless it may skip optional fields

	// Only ConvertCommon sets these.
	ids  *Identities
	gaps *[]Gap
	path string // of the present value
}

// assign sets v, which is zero and has the plan p, to t.
func (c converter) assign(t tree, p *plan, v reflect.Value) *LossError {
	kind := t.shape.Kind
	switch {
	case kind != "struct" && kind != "interface" && !t.shape.hasElem():
		if !assignLeaf(t.leaf, v) {
			return misfit(t, p)
		}
		return nil
	case kind != kindOf(p) || t.shape.Count != p.count:
		return misfit(t, p)
	case p.kind == reflect.Struct && c.gaps != nil:
		c.fillFields(t, p, v)
		return nil
	case p.kind == reflect.Struct:
		return c.assignFields(t, p, v)
	case p.kind == reflect.Array && c.gaps != nil: // its elements have fields even if they are zero
	case t.isZero():
		return nil
	case p.goMap != nil:
		return c.assignSharedMap(t, p, v)
	case p.kind == reflect.Map:
		return c.assignEntries(t, p, v)
	case p.kind == reflect.Interface:
		return c.assignVariant(t, v)
	case p.kind == reflect.Pointer:
		v.Set(reflect.New(p.elem.typ))
		loss := c.assign(t.parts[0], p.elem, v.Elem())
		if loss == nil && c.isUnknownError(p, v) {
			return misfit(t, p)
		}
		return loss
	}
	return c.assignElements(t, p, v)
}

func misfit(t tree, p *plan) *LossError {
	return &LossError{Reason: fmt.Sprintf("holds %s that does not fit the type %s", article(t.shape.Kind), baseName(p.typ))}
}

// assignLeaf sets v, and reports whether it has exactly this value then.
func assignLeaf(leaf any, v reflect.Value) bool {
	x := reflect.ValueOf(leaf)
	switch leaf := leaf.(type) {
	case int64:
		if !v.CanInt() && (!v.CanUint() || leaf < 0) {
			return false
		}
	case uint64:
		if !v.CanUint() && (!v.CanInt() || leaf > math.MaxInt64) {
			return false
		}
	case time.Time:
		if v.Type() != instantType {
			return false
		}
	default:
		similar := x.Kind() == v.Kind() || x.CanFloat() && v.CanFloat() || x.CanComplex() && v.CanComplex()
		if !similar {
			return false
		}
	}
	v.Set(x.Convert(v.Type()))
	return v.Convert(x.Type()).Equal(x)
}

func (c converter) assignFields(t tree, p *plan, v reflect.Value) *LossError {
	assigned := make([]bool, len(p.fields))
	for i, stored := range t.shape.Fields {
		if stored.Name == discarded || t.parts[i].isZero() {
			continue
		}
		at := counterpart(stored, t.shape, p)
		switch {
		case stored.displaced, at >= 0 && assigned[at]:
			return &LossError{Path: stored.Name, Reason: "has a value, and another field is renamed to it"}
		case at < 0 && stored.Optional && c.skipped != nil:
			*c.skipped = append(*c.skipped, stored.Name)
			continue
		case at < 0:
			return &LossError{stored.Name, "has a value, but " + baseName(p.typ) + " has no such field", true}
		}
		assigned[at] = true
		f := &p.fields[at]
		if loss := c.assign(t.parts[i], f.plan, f.of(v)); loss != nil {
			return loss.in(stored.Name)
		}
	}
	return nil
}

// counterpart returns the index in p of a stored field, or -1. An embedded field is named after its
// type, so it is also found if it is the only one with a new name.
func counterpart(stored member, s *shape, p *plan) int {
	index := func(name string) int {
		return slices.IndexFunc(p.fields, func(f field) bool { return f.name == name })
	}
	at := index(stored.Name)
	if at >= 0 || !stored.Embedded {
		return at
	}
	gone := slices.DeleteFunc(slices.Clone(s.Fields), func(f member) bool { return !f.Embedded || index(f.Name) >= 0 })
	added := slices.DeleteFunc(slices.Clone(p.fields), func(f field) bool {
		return !p.typ.Field(f.index).Anonymous || slices.ContainsFunc(s.Fields, func(g member) bool { return g.Name == f.name })
	})
	if len(gone) != 1 || len(added) != 1 {
		return -1
	}
	return index(added[0].name)
}

func (c converter) assignElements(t tree, p *plan, v reflect.Value) *LossError {
	content, _ := t.leaf.([]byte)
	if p.kind == reflect.Slice {
		n := len(content) + len(t.parts)
		v.Set(reflect.MakeSlice(p.typ, n, n))
	}
	if p.bytes && content != nil {
		copy(v.Bytes(), content)
		return nil
	}
	for i, b := range content {
		if !assignLeaf(uint64(b), v.Index(i)) {
			return misfit(t, p)
		}
	}
	for i, part := range t.parts {
		if loss := c.assign(part, p.elem, v.Index(i)); loss != nil {
			return loss
		}
	}
	return nil
}

func (c converter) assignEntries(t tree, p *plan, v reflect.Value) *LossError {
	v.Set(reflect.MakeMapWithSize(p.typ, len(t.parts)/2))
	for entry := range slices.Chunk(t.parts, 2) {
		key, elem := reflect.New(p.key.typ).Elem(), reflect.New(p.elem.typ).Elem()
		if loss := c.assign(entry[0], p.key, key); loss != nil {
			return loss.in(mapKey)
		}
		if !key.Comparable() {
			return misfit(t, p)
		}
		if loss := c.assign(entry[1], p.elem, elem); loss != nil {
			return loss
		}
		v.SetMapIndex(key, elem)
	}
	if v.Len() != len(t.parts)/2 {
		return &LossError{Reason: "has keys that would become equal"}
	}
	return nil
}

func (c converter) assignVariant(t tree, v reflect.Value) *LossError {
	stored := t.leaf.(variant)
	path := func() string { return "(" + withoutPackages(stored.name) + ")" }
	known := c.types.dynamic.Load().byTag
	tag, ok := findTag(known, stored.name)
	if !ok || stored.shared && tag != stored.name {
		return &LossError{path(), "is in an interface, but not in the system's Values", true}
	}
	p := known[tag].plan
	if !p.typ.Implements(v.Type()) {
		return &LossError{Path: path(), Reason: "does not implement " + baseName(v.Type())}
	}
	concrete := reflect.New(p.typ).Elem()
	if loss := c.assign(t.parts[0], p, concrete); loss != nil {
		return loss.in(path())
	}
	v.Set(concrete)
	return nil
}
