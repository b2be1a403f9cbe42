package canonical

import (
	"reflect"
	"regexp"
	"strconv"
	"strings"
)

// TypeName returns the name of a type with the import path of its package. reflect.Type.String has
// only the last element of the path, so two types can share it. Different types have different
// names, except for types declared inside functions, and structs and interfaces without a name.
func TypeName(t reflect.Type) string {
	if t.PkgPath() != "" {
		return t.PkgPath() + "." + t.Name() // type arguments include their package paths
	}
	if t == reflect.TypeFor[any]() {
		return "interface{}"
	}
	return composite(t, TypeName)
}

// baseName returns the name of a type for users, without packages: `Lead`, `[]Lead`,
// `Pair[int,Lead]`.
func baseName(t reflect.Type) string {
	switch {
	case t.Name() != "":
		return unqualified(t.Name())
	case t == reflect.TypeFor[any]():
		return "any"
	case t == reflect.TypeFor[[]byte]():
		return "[]byte"
	case t.Kind() == reflect.Struct, t.Kind() == reflect.Interface, t.Kind() == reflect.Func:
		return t.Kind().String()
	}
	return composite(t, baseName)
}

// composite returns the name of a type without a package. The parts are named by a function.
func composite(t reflect.Type, name func(t reflect.Type) string) string {
	if t.Name() != "" {
		return t.Name()
	}
	switch t.Kind() {
	case reflect.Pointer:
		return "*" + name(t.Elem())
	case reflect.Slice:
		return "[]" + name(t.Elem())
	case reflect.Array:
		return "[" + strconv.Itoa(t.Len()) + "]" + name(t.Elem())
	case reflect.Map:
		return "map[" + name(t.Key()) + "]" + name(t.Elem())
	case reflect.Chan:
		return t.ChanDir().String() + " " + name(t.Elem())
	}
	return t.String()
}

// unqualified removes the packages from a name with type arguments, and the mark `·1` that the
// compiler adds to types declared in functions.
func unqualified(name string) string {
	if !strings.ContainsAny(name, "[·") {
		return name
	}
	return qualifiers.ReplaceAllString(strings.ReplaceAll(name, "interface {}", "any"), "")
}

var qualifiers = regexp.MustCompile(`[^][{}(),;* ]*\.|·[^][{}(),;* ]*`)
