package textfile

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
)

// mostWarnings limits the warnings about one file. Each of a million moves can have the same mistake.
const mostWarnings = 10

// IgnoredKeys returns a warning for each key of a JSON text that json.Unmarshal passes over in silence when it fills a T:
// a key that T lacks, and a key that an object has twice. Each warning has one line, and names the line of the key. Where T
// has an interface, or a type that decodes itself, all keys are known.
func IgnoredKeys[T any](text []byte) []string {
	var k keyChecker
	k.check(reflect.TypeFor[T](), text, 1)
	return k.warnings
}

// keyChecker collects the warnings about one file.
type keyChecker struct {
	text      []byte
	firstLine int // of the text
	decoder   *json.Decoder
	fields    map[reflect.Type]map[string]reflect.Type // of structs, by their keys in lower case
	warned    map[string]bool
	warnings  []string
}

// check checks a text that begins in a line of the file.
func (k *keyChecker) check(t reflect.Type, text []byte, line int) {
	if k.fields == nil {
		k.fields = map[reflect.Type]map[string]reflect.Type{}
		k.warned = map[string]bool{}
	}
	k.text = text
	k.firstLine = line
	k.decoder = json.NewDecoder(bytes.NewReader(text))
	k.decoder.UseNumber()
	if json.Valid(text) { // Unmarshal reports what is not; this also limits the depth
		_ = k.value(t)
	}
}

// value checks the next value.
func (k *keyChecker) value(t reflect.Type) error {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()) {
		t = reflect.TypeFor[any]()
	}
	token, err := k.decoder.Token()
	switch token {
	case json.Delim('{'):
		return k.object(t)
	case json.Delim('['):
		return k.list(t)
	}
	return err
}

func (k *keyChecker) list(t reflect.Type) error {
	for k.decoder.More() {
		if err := k.value(elementOf(t)); err != nil {
			return err
		}
	}
	_, err := k.decoder.Token()
	return err
}

func (k *keyChecker) object(t reflect.Type) error {
	seen := map[string]bool{}
	for k.decoder.More() {
		token, err := k.decoder.Token()
		if err != nil {
			return err
		}
		key, _ := token.(string)
		name, member := key, elementOf(t)
		if t.Kind() == reflect.Struct {
			name = strings.ToLower(key)
			member = k.fieldsOf(t)[name]
		}
		switch {
		case member == nil:
			k.warn("the key %.60q is unknown, and is ignored: check its spelling", key)
			member = reflect.TypeFor[any]()
		case seen[name]:
			k.warn("the key %.60q is there twice, and its last value counts: remove one", key)
		}
		seen[name] = true
		if err := k.value(member); err != nil {
			return err
		}
	}
	_, err := k.decoder.Token()
	return err
}

// warn adds a warning about the key that was just read, unless it has the same for an earlier line.
func (k *keyChecker) warn(format, key string) {
	text := fmt.Sprintf(format, key)
	if k.warned[text] || len(k.warnings) == mostWarnings {
		return
	}
	k.warned[text] = true
	k.warnings = append(k.warnings, fmt.Sprintf("line %d: %s", k.firstLine-1+lineBefore(k.text, k.decoder.InputOffset()), text))
}

// fieldsOf returns the types of the fields of a struct, by their keys in lower case.
func (k *keyChecker) fieldsOf(t reflect.Type) map[string]reflect.Type {
	if k.fields[t] != nil {
		return k.fields[t]
	}
	fields := map[string]reflect.Type{}
	for _, f := range reflect.VisibleFields(t) {
		key, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		isFlattened := f.Anonymous && key == ""
		if isFlattened || !f.IsExported() || key == "-" {
			continue
		}
		if key == "" {
			key = f.Name
		}
		fields[strings.ToLower(key)] = f.Type
	}
	k.fields[t] = fields
	return fields
}

// elementOf returns the type of the elements of a list or a map; for another type, any.
func elementOf(t reflect.Type) reflect.Type {
	switch t.Kind() {
	case reflect.Slice, reflect.Array, reflect.Map:
		return t.Elem()
	}
	return reflect.TypeFor[any]()
}
