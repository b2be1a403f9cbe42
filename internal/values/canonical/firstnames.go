package canonical

import (
	"reflect"
	"strconv"
	"strings"
)

// NewFirstTypes returns empty Types with the tags and fingerprints of caulk's first release. These
// differ for structs and interfaces without a name, as in map[string]struct{}.
func NewFirstTypes() *Types {
	ts := NewTypes()
	ts.name = firstName
	return ts
}

// firstName is the TypeName of the first release.
func firstName(t reflect.Type) string {
	if t.Name() != "" {
		return TypeName(t)
	}
	var parts []string
	switch t.Kind() {
	case reflect.Struct:
		for f := range t.Fields() {
			parts = append(parts, firstField(f))
		}
		return "struct{" + strings.Join(parts, "; ") + "}"
	case reflect.Interface:
		for m := range t.Methods() {
			parts = append(parts, qualified(m.PkgPath, m.Name)+firstSignature(m.Type))
		}
		return "interface{" + strings.Join(parts, "; ") + "}"
	case reflect.Func:
		return "func" + firstSignature(t)
	case reflect.Chan:
		return t.ChanDir().String() + "(" + firstName(t.Elem()) + ")"
	}
	return composite(t, firstName)
}

func firstField(f reflect.StructField) string {
	text := qualified(f.PkgPath, f.Name)
	if f.Anonymous {
		text += " ="
	}
	text += " " + firstName(f.Type)
	if f.Tag != "" {
		text += " " + strconv.Quote(string(f.Tag))
	}
	return text
}

func firstSignature(t reflect.Type) string {
	var in, out []string
	for parameter := range t.Ins() {
		in = append(in, firstName(parameter))
	}
	if t.IsVariadic() {
		in[len(in)-1] = "..." + in[len(in)-1]
	}
	for result := range t.Outs() {
		out = append(out, firstName(result))
	}
	return "(" + strings.Join(in, ", ") + ")(" + strings.Join(out, ", ") + ")"
}

func qualified(path, name string) string {
	if path == "" {
		return name
	}
	return path + "." + name
}
