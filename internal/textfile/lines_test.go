package textfile

import (
	"slices"
	"testing"
)

func TestLineKeys(t *testing.T) {
	type line struct {
		A, B  string
		Inner struct{ C int }
	}
	var keys LineKeys[line]
	for i, text := range []string{
		`{"a":"x:{","b":"\""}`,
		`{"a":"","a":""}`,
		`{"inner":{"c":1}}`,
		`{"inner":{},"c":1}`,
		`{"a":"again","a":""}`,
		"{\n\"a\":\"\",\n\"d\":1}",
	} {
		keys.Check([]byte(text), i+1)
	}
	want := []string{
		`line 2: the key "a" is there twice, and its last value counts: remove one`,
		`line 4: the key "c" is unknown, and is ignored: check its spelling`,
		`line 8: the key "d" is unknown, and is ignored: check its spelling`,
	}
	if got := keys.Warnings(); !slices.Equal(got, want) {
		t.Errorf("the warnings are %q, want %q", got, want)
	}
}
