package canonical

import (
	"reflect"
	"testing"
)

type shortNamed[T any] struct{}

func TestShortTypesHaveNoImportPaths(t *testing.T) {
	codec, err := NewShortTypes().Codec(reflect.TypeFor[any]())
	if err != nil {
		t.Fatal(err)
	}
	const tag = "[]shortNamed[*Codec]"
	got, err := codec.Append(nil, []shortNamed[*Codec]{})
	if want := string(rune(len(tag))) + tag + "\x00"; string(got) != want || err != nil {
		t.Errorf("the encoding is %q, want %q; the error is %v", got, want, err)
	}
}
