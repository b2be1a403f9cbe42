package canonical

import (
	"reflect"
	"testing"
	"time"
)

func TestNeutralDropsOnlyImportPaths(t *testing.T) {
	type Duration int64 // it has the name and the encoding of time.Duration, and a longer path
	type nested struct {
		Keys    map[any]bool
		Pointer *[]any
	}
	codec, err := NewTypes().Codec(reflect.TypeFor[any]())
	if err != nil {
		t.Fatal(err)
	}
	encode := func(v any) string {
		b, err := codec.Append(nil, v)
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	around := func(v any) any { return nested{map[any]bool{v: true, time.March: false}, &[]any{nil, v}} }
	for _, c := range []struct {
		a, b    any
		areSame bool
	}{
		{Duration(1), time.Duration(1), true},
		{[]Duration{1}, []time.Duration{1}, true},
		{around(Duration(1)), around(time.Duration(1)), true}, // the keys change their order
		{Duration(1), Duration(2), false},
		{time.Duration(1), time.Month(1), false},
		{"time.Duration", "other.Duration", false},
	} {
		if areSame := codec.Neutral(encode(c.a)) == codec.Neutral(encode(c.b)); areSame != c.areSame {
			t.Errorf("%#v and %#v have the same neutral form: %t", c.a, c.b, areSame)
		}
	}
	for _, v := range []any{nil, 1, []string{"a"}} {
		if got := codec.Neutral(encode(v)); got != encode(v) {
			t.Errorf("%#v has no package, but the neutral form %q", v, got)
		}
	}
}
