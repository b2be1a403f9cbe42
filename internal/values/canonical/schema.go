package canonical

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// Schema describes an encoding, so that a program without the original types can read it: see
// [Codec.Convert]. Nodes store its JSON form, so that is a part of their format.
type Schema struct {
	Shapes  []shape            `json:"shapes"`            // the first is that of the encoded value
	Dynamic map[string]variant `json:"dynamic,omitempty"` // the types in interfaces, by their tags

	foreign map[string]variant // the results of variantOf; nil unless it is from ParseSchema
}

// shape describes a type. It refers to others by their indexes in Schema.Shapes.
type shape struct {
	Kind   string   `json:"kind"` // the name of a reflect.Kind, or timeKind
	Fields []member `json:"fields,omitempty"`
	Key    int      `json:"key,omitempty"`
	Elem   int      `json:"elem,omitempty"`
	Count  int      `json:"count,omitempty"`
	Pad    bool     `json:"pad,omitempty"`
}

const timeKind = "time"

// member is a field of a shape.
type member struct {
	Name     string `json:"name"`
	Shape    int    `json:"shape"`
	Embedded bool   `json:"embedded,omitempty"`
	Optional bool   `json:"optional,omitempty"` // only in a MessageSchema

	displaced bool // Rename has given its name to another field
}

// variant is a type in an interface.
type variant struct {
	Shape  int    `json:"shape"`
	name   string // its present name, if that is not its tag
	shared bool   // only the package tells it from another type of the schema
}

// discarded is the name of a field that Convert skips.
const discarded = "_"

// Schema describes the encodings of c, with the dynamic types that are known now.
func (c *Codec) Schema() *Schema { return c.describe(map[*plan]int{}) }

// MessageSchema is Schema, and also marks the fields with the tag `caulk:"optional"`, which
// [Codec.ConvertMessage] can skip. No stored state has these marks, so none can lose a field.
func (c *Codec) MessageSchema() *Schema {
	indexes := map[*plan]int{}
	s := c.describe(indexes)
	for p, i := range indexes { //tidy:unordered each plan has its own shape
		for j, f := range p.fields {
			s.Shapes[i].Fields[j].Optional = f.optional
		}
	}
	return s
}

// describe returns the schema, and adds the index of each plan's shape to a map.
func (c *Codec) describe(indexes map[*plan]int) *Schema {
	s := &Schema{Dynamic: map[string]variant{}}
	s.add(c.plan, indexes)
	known := c.types.dynamic.Load().byTag
	for _, tag := range slices.Sorted(maps.Keys(known)) {
		s.Dynamic[tag] = variant{Shape: s.add(known[tag].plan, indexes)}
	}
	return s
}

func (s *Schema) add(p *plan, indexes map[*plan]int) int {
	p = cmp.Or(p.goMap, p)
	if i, ok := indexes[p]; ok {
		return i
	}
	i := len(s.Shapes)
	indexes[p] = i
	s.Shapes = append(s.Shapes, shape{})
	described := shape{Kind: kindOf(p), Count: p.count, Pad: p.pad}
	for _, f := range p.fields {
		described.Fields = append(described.Fields, member{Name: f.name, Shape: s.add(f.plan, indexes), Embedded: p.typ.Field(f.index).Anonymous})
	}
	if p.key != nil {
		described.Key = s.add(p.key, indexes)
	}
	if p.elem != nil {
		described.Elem = s.add(p.elem, indexes)
	}
	s.Shapes[i] = described
	return i
}

func kindOf(p *plan) string {
	if p.typ == instantType {
		return timeKind
	}
	return p.kind.String()
}

// Check returns an error if a schema refers to a shape that it lacks. One that was read from a file
// must pass it before any other use.
func (s *Schema) Check() error {
	used := []int{0}
	for _, described := range s.Shapes {
		used = append(used, described.Key, described.Elem)
		for _, f := range described.Fields {
			used = append(used, f.Shape)
		}
	}
	for _, tag := range slices.Sorted(maps.Keys(s.Dynamic)) {
		used = append(used, s.Dynamic[tag].Shape)
	}
	if slices.Min(used) < 0 || slices.Max(used) >= len(s.Shapes) {
		return errors.New("the description of its types is incomplete")
	}
	return nil
}

// Alias declares that values whose tag has a name, in any package, are of the dynamic type t, which
// the schema must contain.
func (s *Schema) Alias(name string, t reflect.Type) {
	tag := TypeName(t)
	s.Dynamic[name] = variant{Shape: s.Dynamic[tag].Shape, name: tag}
}

// variantOf returns the type of a value with a tag, and sets its name. If the schema lacks the tag,
// it is an alias or the only type of that name in another package.
func (s *Schema) variantOf(tag string) (variant, bool) {
	if s.foreign != nil {
		v, ok := s.foreign[tag]
		return v, ok
	}
	v, aliased := s.Dynamic[withoutPackages(tag)]
	if aliased && v.name != "" {
		return v, true
	}
	tag, ok := findTag(s.Dynamic, tag)
	v = s.Dynamic[tag]
	if v.name == "" {
		_, unique := findTag(s.Dynamic, withoutPackages(tag))
		v.name = tag
		v.shared = !unique
	}
	return v, ok
}

// findTag returns the tag if it is known, or else the only known one that differs only in packages.
func findTag[V any](known map[string]V, tag string) (string, bool) {
	if _, ok := known[tag]; ok {
		return tag, true
	}
	name := withoutPackages(tag)
	similar := slices.DeleteFunc(slices.Sorted(maps.Keys(known)), func(other string) bool { return withoutPackages(other) != name })
	if len(similar) != 1 {
		return "", false
	}
	return similar[0], true
}

func withoutPackages(tag string) string {
	if !strings.ContainsAny(tag, "[]{}(),;* ·") { // the pattern takes longer than all else in the conversion of a message
		return tag[strings.LastIndexByte(tag, '.')+1:]
	}
	return qualifiers.ReplaceAllString(tag, "")
}

// Rename renames fields and dynamic types, all at once. model.Migration defines the paths. It
// returns an error if a path is ambiguous, or a field would get two names.
func (s *Schema) Rename(names map[string]string) error {
	fields := map[*member]string{}
	dynamic := maps.Clone(s.Dynamic)
	for _, path := range slices.Sorted(maps.Keys(names)) {
		reached := []*member{s.follow(0, path)}
		for _, tag := range slices.Sorted(maps.Keys(s.Dynamic)) {
			v, _ := s.variantOf(tag)
			start := "(" + withoutPackages(v.name) + ")"
			if v.shared && strings.HasPrefix(path, start) {
				return fmt.Errorf("%s stands for types of several packages: use Convert", start)
			}
			if path == start {
				dynamic[tag] = variant{Shape: v.Shape, name: strings.Trim(names[path], "()")}
			}
			if rest, ok := strings.CutPrefix(path, start+"."); ok {
				reached = append(reached, s.follow(v.Shape, rest))
			}
		}
		for _, f := range slices.DeleteFunc(reached, func(f *member) bool { return f == nil }) {
			if other, ok := fields[f]; ok && other != names[path] {
				return fmt.Errorf("the field %s is renamed to both %s and %s, in the same struct type: use Convert", path, other, names[path])
			}
			fields[f] = names[path]
		}
	}
	for i := range s.Shapes {
		s.Shapes[i].rename(fields)
	}
	s.Dynamic = dynamic
	return nil
}

// rename renames those of the fields that belong to the shape. Each name then means only one field.
func (s *shape) rename(names map[*member]string) {
	owners := map[string]int{}
	for i := range s.Fields {
		f := &s.Fields[i]
		if name, renamed := names[f]; renamed {
			f.Name = name
			f.Embedded = false // it has no other candidate than this name
			owners[name] = i
		}
	}
	for i, f := range s.Fields {
		if owner, taken := owners[f.Name]; taken && owner != i {
			s.Fields[i].displaced = true
		}
	}
}

// follow returns the field at a path from a shape, or nil.
func (s *Schema) follow(from int, path string) *member {
	name, rest, more := strings.Cut(path, ".")
	for range s.Shapes { // a type can be its own element
		described := &s.Shapes[from]
		if described.Kind == "map" && name == mapKey {
			return s.follow(described.Key, rest)
		}
		if described.hasElem() {
			from = described.Elem
			continue
		}
		i := slices.IndexFunc(described.Fields, func(f member) bool { return f.Name == name && !f.displaced })
		switch {
		case i < 0:
			return nil
		case more:
			return s.follow(described.Fields[i].Shape, rest)
		}
		return &described.Fields[i]
	}
	return nil
}

func (s *shape) hasElem() bool {
	return s.Kind == "array" || s.Kind == "slice" || s.Kind == "map" || s.Kind == "ptr"
}

// SameEncoding reports whether two schemas differ only in the names of fields, and have no
// interfaces.
func (s *Schema) SameEncoding(other *Schema) bool {
	same := s.comparer(other, func(member, member) bool { return true })
	return !s.HasInterfaces() && same(0, 0)
}

// SameButForNames reports whether the types of two schemas differ at most in their names and
// packages. A type in an interface is stored with its name, so only its package may differ.
func (s *Schema) SameButForNames(other *Schema) bool {
	same := s.comparer(other, func(f, g member) bool { return f.Name == g.Name })
	for _, tag := range slices.Sorted(maps.Keys(s.Dynamic)) {
		counterpart, exists := findTag(other.Dynamic, tag)
		if !exists || !same(s.Dynamic[tag].Shape, other.Dynamic[counterpart].Shape) {
			return false
		}
	}
	return len(s.Dynamic) == len(other.Dynamic) && same(0, 0)
}

// comparer returns a function that reports whether a shape of s has the same structure as one of
// another schema, with fields that match. Its results are valid until one is false.
func (s *Schema) comparer(other *Schema, match func(f, g member) bool) (same func(i, j int) bool) {
	compared := map[[2]int]bool{}
	return func(i, j int) bool {
		if compared[[2]int{i, j}] {
			return true
		}
		compared[[2]int{i, j}] = true
		a, b := s.Shapes[i], other.Shapes[j]
		return a.Kind == b.Kind && a.Count == b.Count && a.Pad == b.Pad &&
			same(a.Key, b.Key) && same(a.Elem, b.Elem) && // if there are none, these are the roots
			slices.EqualFunc(a.Fields, b.Fields, func(f, g member) bool { return match(f, g) && same(f.Shape, g.Shape) })
	}
}

// HasPointers reports whether the values can contain pointers, also in the known types of interfaces.
func (s *Schema) HasPointers() bool {
	return slices.ContainsFunc(s.Shapes, func(described shape) bool { return described.Kind == "ptr" })
}

// HasInterfaces reports whether the encodings can contain the names of types.
func (s *Schema) HasInterfaces() bool {
	return slices.ContainsFunc(s.Shapes, func(described shape) bool { return described.Kind == "interface" })
}

// HasOptional reports whether it marks any field as optional.
func (s *Schema) HasOptional() bool {
	return slices.ContainsFunc(s.Shapes, func(described shape) bool {
		return slices.ContainsFunc(described.Fields, func(f member) bool { return f.Optional })
	})
}
