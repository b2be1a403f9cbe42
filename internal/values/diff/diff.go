// Package diff lists the fields in which two values differ.
package diff

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/caulk-go/caulk/internal/values/canonical"
)

// Change is a field that differs.
type Change struct {
	Field    string // the path, such as State.Ballot[2]; empty if the complete value differs
	Old, New string // formatted; "nothing" if an element exists only on the other side
}

func (c Change) String() string {
	if c.Field == "" {
		return c.Old + " → " + c.New
	}
	return c.Field + ": " + c.Old + " → " + c.New
}

// IsRemoval reports whether the field is an element that only the old value has.
func (c Change) IsRemoval() bool { return c.New == nothing }

// IsAddition reports whether the field is an element that only the new value has.
func (c Change) IsAddition() bool { return c.Old == nothing }

// Lines formats changes, one in each line, after the indent.
func Lines(changes []Change, indent string) string {
	var b strings.Builder
	for _, c := range changes {
		fmt.Fprintf(&b, "%s%s\n", indent, c)
	}
	return b.String()
}

// Fields returns the differences between two values, in the order of the type's fields, or nil.
// Values are equal if canonical.Format returns the same text. The common first and last elements of
// two slices are skipped, and the others are compared by index. If one of two slices is empty, the
// other is shown completely.
func Fields(old, new any) []Change { return Named(old, new, nil) }

// Named is Fields with the names of some values. With a namer, constants also have their names,
// wherever that shows their difference, and a short list is one value.
func Named(old, new any, namer canonical.Namer) []Change {
	if before, ok := old.(canonical.Parts); ok {
		if after, ok := new.(canonical.Parts); ok {
			return parts(before, after)
		}
	}
	return differ{namer: namer, namesConstants: namer != nil, keepsLists: namer != nil}.compare(reflect.ValueOf(&old).Elem(), reflect.ValueOf(&new).Elem(), "")
}

// Brief is Fields with values in the short form of canonical.Brief, wherever that shows their difference. So constants
// have their names, and a small set is one value.
func Brief(old, new any) []Change {
	return differ{isBrief: true}.compare(reflect.ValueOf(&old).Elem(), reflect.ValueOf(&new).Elem(), "")
}

// Within is Brief for two values of a field, which can be unexported. The paths begin with its name. A map that is
// or becomes empty is one value, and so is a short list.
func Within(name string, old, new reflect.Value, namer canonical.Namer) []Change {
	return differ{isBrief: true, keepsEmpty: true, keepsLists: true, namer: namer}.compare(old, new, name)
}

type differ struct {
	isBrief        bool
	keepsEmpty     bool // a map that is or becomes empty is one value, as a slice is
	keepsLists     bool // a short list is one value
	namesConstants bool
	namer          canonical.Namer
}

// smallSet is the size up to which all members of a set say more than those that differ, as for the votes of a quorum.
const smallSet = 5

// isSmallSet reports whether a value is a map that is used as a set, and is small.
func isSmallSet(v reflect.Value) bool {
	if v.Kind() != reflect.Map || v.Len() > smallSet {
		return false
	}
	member := v.Type().Elem()
	return member.Kind() == reflect.Bool || member.Size() == 0
}

// longestList is the number of characters up to which a list is short.
const longestList = 60

// isShortList reports whether a value is a slice of a few simple elements, which is easier to read
// as a whole than as edits by index. In an array, or in a slice of booleans, the index is what matters.
func (d differ) isShortList(v reflect.Value) bool {
	if v.Kind() != reflect.Slice || v.Len() > smallSet || v.Type().Elem().Kind() == reflect.Bool {
		return false
	}
	for i := range v.Len() {
		if text := d.shownText(v.Index(i)); strings.HasSuffix(text, "}") || strings.HasSuffix(text, "]") {
			return false
		}
	}
	return utf8.RuneCountInString(d.shownText(v)) <= longestList
}

// shownText returns the text that a change has for a value, unless that text hides the difference.
func (d differ) shownText(v reflect.Value) string {
	if d.isBrief {
		return d.briefText(v)
	}
	return d.constantsText(v)
}

// maxPath limits the length of paths, because a value can be cyclic.
const maxPath = 1000

// compare compares two values of the same static type. An element that does not exist is invalid.
func (d differ) compare(old, new reflect.Value, at string) (changes []Change) {
	whole := []Change{{at, d.text(old), d.text(new)}}
	if whole[0].Old == whole[0].New {
		return nil
	}
	isBrief := d.isBrief && d.briefText(old) != d.briefText(new)
	hasNames := d.namesConstants && d.constantsText(old) != d.constantsText(new)
	if isBrief {
		whole = []Change{{at, d.briefText(old), d.briefText(new)}}
	} else if hasNames {
		whole = []Change{{at, d.constantsText(old), d.constantsText(new)}}
	}
	old, new = canonical.AsGoMap(old), canonical.AsGoMap(new)
	isSet := isBrief && isSmallSet(old) && isSmallSet(new)
	showsDifference := isBrief || hasNames
	isList := d.keepsLists && showsDifference && d.isShortList(old) && d.isShortList(new)
	if isSet || isList || !old.IsValid() || !new.IsValid() || len(at) > maxPath {
		return whole
	}
	switch old.Kind() {
	case reflect.Interface, reflect.Pointer:
		if old.IsNil() || new.IsNil() || old.Elem().Type() != new.Elem().Type() {
			return whole
		}
		changes = d.compare(old.Elem(), new.Elem(), at)
		if old.Kind() == reflect.Interface && len(changes) == 1 && changes[0].Field == at {
			return whole // includes the name of the dynamic type
		}
		return changes
	case reflect.Struct:
		t := old.Type()
		if t == reflect.TypeFor[time.Time]() || isBrief && canonical.HasOwnText(old) {
			return whole
		}
		for i := range t.NumField() {
			if f := t.Field(i); f.Name != "_" && !canonical.IsBookkeeping(t, f) {
				changes = append(changes, d.compare(canonical.ExposedField(old, i), canonical.ExposedField(new, i), strings.TrimPrefix(at+"."+f.Name, "."))...)
			}
		}
		return changes
	case reflect.Map:
		if d.keepsEmpty && (old.Len() == 0 || new.Len() == 0) {
			return whole
		}
		keys := map[string]reflect.Value{}
		for _, key := range append(old.MapKeys(), new.MapKeys()...) {
			keys[d.namer.FormatValue(key, !d.isBrief)] = key
		}
		for _, name := range slices.SortedFunc(maps.Keys(keys), canonical.CompareText) {
			changes = append(changes, d.compare(old.MapIndex(keys[name]), new.MapIndex(keys[name]), at+"["+name+"]")...)
		}
		return changes
	case reflect.Slice, reflect.Array:
		if old.Len() > 0 && new.Len() > 0 {
			return d.elements(old, new, at)
		}
	}
	return whole
}

// elements compares two slices or arrays.
func (d differ) elements(old, new reflect.Value, at string) (changes []Change) {
	from, n, m := 0, old.Len(), new.Len()
	for from < min(n, m) && d.text(old.Index(from)) == d.text(new.Index(from)) {
		from++
	}
	for min(n, m) > from && d.text(old.Index(n-1)) == d.text(new.Index(m-1)) {
		n, m = n-1, m-1
	}
	index := func(v reflect.Value, i, n int) reflect.Value {
		if i >= n {
			return reflect.Value{}
		}
		return v.Index(i)
	}
	for i := from; i < max(n, m); i++ {
		changes = append(changes, d.compare(index(old, i, n), index(new, i, m), fmt.Sprintf("%s[%d]", at, i))...)
	}
	return changes
}

// nothing represents a missing element.
const nothing = "nothing"

// text formats a value. The name of its type is shown only in interfaces, where the field does not
// determine it.
func (d differ) text(v reflect.Value) string {
	if !v.IsValid() {
		return nothing
	}
	return d.namer.FormatValue(v, false)
}

// constantsText is text with the names of constants.
func (d differ) constantsText(v reflect.Value) string {
	namer := d.namer
	d.namer = func(v reflect.Value) (string, bool) {
		if canonical.FieldOf("", "", v).Kind == canonical.Constant && v.Kind() != reflect.String {
			return namer.BriefValue(v), true
		}
		return namer(v)
	}
	return d.text(v)
}

func (d differ) briefText(v reflect.Value) string {
	if !v.IsValid() {
		return nothing
	}
	return d.namer.BriefValue(v)
}

// parts compares two Parts. Fields are matched by name; those that exist only in the new value come
// last. A zero field counts as missing.
func parts(old, new canonical.Parts) (changes []Change) {
	before, after := texts(old), texts(new)
	for _, f := range old {
		switch text, both := after[f.Name]; {
		case both && text != f.Text:
			changes = append(changes, Change{f.Name, f.Text, text})
		case !both && !f.Zero:
			changes = append(changes, Change{f.Name, f.Text, nothing})
		}
	}
	for _, f := range new {
		if _, both := before[f.Name]; !both && !f.Zero {
			changes = append(changes, Change{f.Name, nothing, f.Text})
		}
	}
	return changes
}

func texts(fields canonical.Parts) map[string]string {
	m := make(map[string]string, len(fields))
	for _, f := range fields {
		m[f.Name] = f.Text
	}
	return m
}
