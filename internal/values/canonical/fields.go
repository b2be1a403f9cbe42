package canonical

import (
	"fmt"
	"hash/fnv"
	"reflect"
	"slices"
	"strings"
	"time"
)

// Field is a part of a value.
type Field struct {
	Name string // includes the names of nested structs: Lock.Taken
	Text string
	Zero bool   // the value is zero or empty. Parts show such a field only if it changes
	Kind Kind   // empty if it is none of the kinds
	Type string // of the value in an interface
}

// Kind is what the type of a field says about its values. Stories store it.
type Kind string

// The kinds.
const (
	Bool       Kind = "bool"
	Constant   Kind = "constant" // a number whose type has a String method, or a string whose type has a name
	Number     Kind = "number"
	String     Kind = "string"
	Collection Kind = "collection" // a slice, an array or a map
	Interface  Kind = "interface"
)

// FieldOf returns the field that shows a value by a text.
func FieldOf(name, text string, v reflect.Value) Field {
	f := Field{Name: name, Text: text}
	if !v.IsValid() {
		return f
	}
	if isSharedMap(v.Type()) {
		f.Kind, f.Zero = Collection, treeOf(v).Weight() == 0
		return f
	}
	f.Zero = isBlank(v)
	isNumber := v.CanInt() || v.CanUint() || v.CanFloat()
	hasNames := v.Type().Implements(reflect.TypeFor[fmt.Stringer]()) && v.Type() != reflect.TypeFor[time.Duration]()
	switch k := v.Kind(); {
	case isNumber && hasNames, k == reflect.String && v.Type().PkgPath() != "":
		f.Kind = Constant
	case isNumber:
		f.Kind = Number
	case k == reflect.Bool:
		f.Kind = Bool
	case k == reflect.String:
		f.Kind = String
	case k == reflect.Slice, k == reflect.Array, k == reflect.Map:
		f.Kind = Collection
	case k == reflect.Interface:
		f.Kind = Interface
		if !v.IsNil() {
			f.Type = typeInside(v)
		}
	}
	return f
}

// typeInside returns the name of the type in an interface, if that is a struct or a pointer to one. Only such a type is
// one case of several, whatever its value.
func typeInside(v reflect.Value) string {
	t := v.Elem().Type()
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return ""
	}
	name, _, _ := strings.Cut(t.Name(), "[")
	return name
}

// Parts is a value that is already split into fields with unique names. It is shown like a struct.
type Parts []Field

// maxShown is the maximum number of Parts in a line.
const maxShown = 12

func (p Parts) String() string {
	var texts []string
	for i, f := range slices.DeleteFunc(slices.Clone(p), func(f Field) bool { return f.Zero }) {
		if i == maxShown {
			texts = append(texts, "…")
			break
		}
		texts = append(texts, f.Name+": "+f.Text)
	}
	return "{" + strings.Join(texts, ", ") + "}"
}

// Brief returns the fields of a value in a short form for users. Fields of nested structs have
// names such as Lock.Taken. If a value has a String method, its result is used, so constants are
// shown by name. Otherwise, zero fields are omitted, and so are types, except the dynamic types of
// interfaces. A value that is not a struct is one Field without a name.
func Brief(v any) []Field { return Namer(nil).Brief(v) }

// Brief is the function Brief with names.
func (n Namer) Brief(v any) []Field {
	if parts, ok := v.(Parts); ok {
		return parts
	}
	if w, ok := v.(wrapper); ok {
		v = w.Wrapped().Value
	}
	var fields []Field
	for _, l := range appendLeaves(nil, reflect.ValueOf(v), "") {
		fields = append(fields, FieldOf(l.name, formatter{brief: true, exposes: true, namer: n}.format(l.value, l.name == ""), l.value))
	}
	return fields
}

// BriefField returns the value of the field of Brief with a name. It is invalid if there is none, if v is Parts, or if the
// field has a String method, which decides how it is shown.
func BriefField(v any, name string) reflect.Value {
	if _, ok := v.(Parts); ok {
		return reflect.Value{}
	}
	for _, l := range appendLeaves(nil, reflect.ValueOf(v), "") {
		if l.name != name || !l.value.IsValid() {
			continue
		}
		if !HasOwnText(l.value) {
			return l.value
		}
	}
	return reflect.Value{}
}

// HasOwnText reports whether Brief shows a value by its String method.
func HasOwnText(v reflect.Value) bool { return !isSharedMap(v.Type()) && new(formatter).writeString(v) }

// BriefText returns a value in the short form of Brief, as one text: Voter{Votes: 2}.
func BriefText(v any) string { return Namer(nil).BriefText(v) }

// BriefText is the function BriefText with names.
func (n Namer) BriefText(v any) string {
	if parts, ok := v.(Parts); ok {
		return parts.String()
	}
	return formatter{brief: true, namer: n}.format(reflect.ValueOf(v), true)
}

// BriefValue is BriefText for a value that can come from an unexported field, without the name of its type.
func (n Namer) BriefValue(v reflect.Value) string {
	return formatter{brief: true, exposes: true, namer: n}.format(v, false)
}

// Short returns BriefText, limited to 60 characters. If it is longer, it is cut, and ends with a
// digest of the value, so that different values have different texts.
func Short(v any) string {
	const most = 60
	text := []rune(BriefText(v))
	if len(text) <= most {
		return string(text)
	}
	digest := fnv.New32a()
	digest.Write([]byte(Format(v)))
	return string(text[:most-8]) + fmt.Sprintf("…%07x", digest.Sum32()>>4)
}

// leaf is a value that Brief does not split.
type leaf struct {
	name  string
	value reflect.Value
}

func appendLeaves(list []leaf, v reflect.Value, name string) []leaf {
	f := formatter{brief: true}
	if v.Kind() == reflect.Pointer && !v.IsNil() && v.Elem().Kind() == reflect.Struct && len(list) == 0 {
		v = v.Elem()
	}
	if v.Kind() != reflect.Struct || v.Type() == instantType || isSharedMap(v.Type()) || f.writeString(v) {
		return append(list, leaf{name, v})
	}
	for i := range v.NumField() {
		switch field, value := v.Type().Field(i), ExposedField(v, i); {
		case field.Name == "_" || IsBookkeeping(v.Type(), field):
		case field.Anonymous && field.Type.Kind() == reflect.Struct && !isSharedMap(field.Type):
			list = appendLeaves(list, value, name)
		case field.Anonymous && value.Kind() == reflect.Pointer && value.Elem().Kind() == reflect.Struct:
			list = appendLeaves(list, value.Elem(), name)
		case name != "":
			list = appendLeaves(list, value, name+"."+field.Name)
		default:
			list = appendLeaves(list, value, field.Name)
		}
	}
	return list
}

// writeString writes the result of a value's String method. It returns false if there is none, or
// if it cannot be called or panics. The method of an unexported field is called on a copy, if it is
// a number.
func (f *formatter) writeString(v reflect.Value) (ok bool) {
	if !v.IsValid() || v.Type() == instantType || v.Kind() == reflect.Interface || v.Kind() == reflect.Pointer || !v.Type().Implements(reflect.TypeFor[fmt.Stringer]()) {
		return false
	}
	if !v.CanInterface() {
		constant := reflect.New(v.Type()).Elem()
		switch {
		case v.CanInt():
			constant.SetInt(v.Int())
		case v.CanUint():
			constant.SetUint(v.Uint())
		default:
			return false
		}
		v = constant
	}
	defer func() {
		if recover() != nil {
			ok = false
		}
	}()
	text := v.Interface().(fmt.Stringer).String()
	if isPromoted(v, text) {
		return false
	}
	f.text(text)
	return true
}

// isPromoted reports whether the text of a struct comes from an embedded field, and so omits the others.
func isPromoted(v reflect.Value, text string) bool {
	if v.Kind() != reflect.Struct || v.NumField() < 2 {
		return false
	}
	for field, value := range v.Fields() {
		if field.Anonymous && value.CanInterface() {
			if s, ok := value.Interface().(fmt.Stringer); ok && s.String() == text {
				return true
			}
		}
	}
	return false
}

// With returns a copy of the struct v, with one field set to its value in from, which must have the
// same type. The name is that of a Field from Brief; for a field of a nested struct, With copies
// the complete nested struct. If there is no such field, it returns v.
func With(v, from any, name string) any {
	t := reflect.TypeOf(v)
	name, _, _ = strings.Cut(name, ".")
	if t == nil || t.Kind() != reflect.Struct || reflect.TypeOf(from) != t {
		return v
	}
	field, ok := t.FieldByName(name)
	if !ok {
		return v
	}
	whole, other := reflect.New(t).Elem(), reflect.New(t).Elem()
	whole.Set(reflect.ValueOf(v))
	other.Set(reflect.ValueOf(from))
	unrestricted(whole.FieldByIndex(field.Index)).Set(unrestricted(other.FieldByIndex(field.Index)))
	return whole.Interface()
}

// isBlank reports whether a field is zero or empty.
func isBlank(v reflect.Value) bool {
	isEmpty := (v.Kind() == reflect.Slice || v.Kind() == reflect.Map) && v.Len() == 0
	return v.IsZero() || isEmpty
}

// IsMessageState reports whether t is the type of the first field of generated protobuf messages.
// It contains a pointer to code, which the first use of the message sets.
func IsMessageState(t reflect.Type) bool {
	return t.Name() == "MessageState" && strings.HasSuffix(t.PkgPath(), "google.golang.org/protobuf/internal/impl")
}

// IsBookkeeping reports whether a field of struct t is a cache of a generated protobuf message, and
// not part of its value. Unknown fields are part of the value, because they are sent.
func IsBookkeeping(t reflect.Type, f reflect.StructField) bool {
	switch f.Name {
	case "state":
		return IsMessageState(f.Type)
	case "sizeCache":
		state, generated := t.FieldByName("state")
		return generated && IsMessageState(state.Type)
	case "XXX_sizecache": // in code of older generators
		return true
	}
	return false
}
