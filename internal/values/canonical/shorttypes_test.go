package canonical

import (
	"go/token"
	"reflect"
	"testing"
	"text/template/parse"
)

func TestShortTagsTellPackagesApartAtOneLength(t *testing.T) {
	encode := func(values ...any) (encodings []string) {
		codec, err := NewShortTypes().Codec(reflect.TypeFor[any]())
		if err != nil {
			t.Fatal(err)
		}
		for _, v := range values {
			encoding, err := codec.Append(nil, v)
			if err != nil {
				t.Fatal(err)
			}
			encodings = append(encodings, string(encoding))
		}
		return encodings
	}
	first, second := encode(token.Pos(1), parse.Pos(1)), encode(parse.Pos(1), token.Pos(1))
	if first[0] == first[1] || len(first[0]) != len(first[1]) {
		t.Errorf("two types with one name are encoded as %q", first)
	}
	if first[0] != second[1] || first[1] != second[0] {
		t.Errorf("the encodings depend on their order: %q and %q", first, second)
	}
}
