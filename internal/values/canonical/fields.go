package canonical

import (
	"fmt"
	"hash/fnv"
	"reflect"
	"slices"
	"strings"
)

// Field is a part of a value.
type Field struct {
	Name string // includes the names of nested structs: Lock.Taken
	Text string
	Zero bool // only in Parts: the value is zero, and shown only if it changes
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
func Brief(v any) []Field {
	if parts, ok := v.(Parts); ok {
		return parts
	}
	return appendBrief(nil, reflect.ValueOf(v), "")
}

// BriefText returns a value in the short form of Brief, as one text: Voter{Votes: 2}.
func BriefText(v any) string {
	if parts, ok := v.(Parts); ok {
		return parts.String()
	}
	return formatter{brief: true}.format(reflect.ValueOf(v), true)
}

// BriefValue is BriefText for a value that can come from an unexported field, without the name of its type.
func BriefValue(v reflect.Value) string { return formatter{brief: true}.format(v, false) }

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

func appendBrief(list []Field, v reflect.Value, name string) []Field {
	f := formatter{brief: true}
	if v.Kind() == reflect.Pointer && !v.IsNil() && v.Elem().Kind() == reflect.Struct && len(list) == 0 {
		v = v.Elem()
	}
	if v.Kind() != reflect.Struct || v.Type() == instantType || isSharedMap(v.Type()) || f.writeString(v) {
		f.out = nil
		f.value(v, name == "")
		return append(list, Field{Name: name, Text: string(f.out)})
	}
	for field, value := range v.Fields() {
		switch {
		case field.Name == "_" || IsBookkeeping(v.Type(), field):
		case field.Anonymous && field.Type.Kind() == reflect.Struct && !isSharedMap(field.Type):
			list = appendBrief(list, value, name)
		case field.Anonymous && value.Kind() == reflect.Pointer && value.Elem().Kind() == reflect.Struct:
			list = appendBrief(list, value.Elem(), name)
		case name != "":
			list = appendBrief(list, value, name+"."+field.Name)
		default:
			list = appendBrief(list, value, field.Name)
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
	return v.IsZero() || (v.Kind() == reflect.Slice || v.Kind() == reflect.Map) && v.Len() == 0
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
