package canonical

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
)

// entries writes `k: v, k: v`, sorted by the texts of the keys. In the short form, a map to bools is
// the set of its true keys.
func (f *formatter) entries(v reflect.Value) {
	type entry struct {
		text       string // the key
		key, value reflect.Value
	}
	var entries []entry
	isSet := f.brief && v.Type().Elem().Kind() == reflect.Bool
	for key, value := range v.Seq2() {
		if !isSet || value.Bool() {
			entries = append(entries, entry{f.key(key), key, value})
		}
	}
	slices.SortFunc(entries, func(a, b entry) int { return CompareText(a.text, b.text) })
	for i, entry := range entries {
		if i > 0 {
			f.text(", ")
		}
		if f.brief || f.namer != nil {
			f.value(entry.key, false)
		} else {
			f.text(entry.text)
		}
		if !isSet {
			f.text(": ")
			f.value(entry.value, false)
		}
	}
}

// key returns the complete text of a key, also in the short form, so that constants and names are sorted by
// value.
func (f *formatter) key(v reflect.Value) string {
	start, brief, namer := len(f.out), f.brief, f.namer
	f.brief, f.namer = false, nil
	f.value(v, false)
	text := string(f.out[start:])
	f.out, f.brief, f.namer = f.out[:start], brief, namer
	return text
}

// CompareText compares texts like strings.Compare, except that numbers in them are compared by
// value.
func CompareText(a, b string) int {
	for a != "" && b != "" {
		n, m := digits(a), digits(b)
		if n == 0 || m == 0 {
			n, m = 1, 1
		}
		if c := cmp.Or(cmp.Compare(n, m), strings.Compare(a[:n], b[:m])); c != 0 {
			return c
		}
		a, b = a[n:], b[m:]
	}
	return cmp.Compare(len(a), len(b))
}

// digits returns the number of digits at the start of a text.
func digits(s string) int { return len(s) - len(strings.TrimLeft(s, "0123456789")) }
