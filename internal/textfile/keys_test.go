package textfile_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/textfile"
)

type (
	keysBase struct {
		Network string `json:"network,omitempty"`
	}
	keysFile struct {
		keysBase
		Steps  []*keysBase
		Params map[string]int
		Raw    json.RawMessage
		Hidden int `json:"-"`
	}
)

func TestIgnoredKeys(t *testing.T) {
	for text, want := range map[string][]string{
		`{"Network": "a", "steps": [{"network": "b"}, null], "params": {"k": 1, "K": 2}, "raw": {"any": [{}]}}`: nil,

		"{\n\"netwrok\": {\"a\": 1}}":              {`line 2: the key "netwrok" is unknown`},
		"{\"steps\": [\n{\"x\": 1},\n{\"x\": 1}]}": {`line 2: the key "x" is unknown`},
		`{"Hidden": 1, "keysBase": {}}`:            {`line 1: the key "Hidden" is unknown`, `line 1: the key "keysBase" is unknown`},
		`{"network": "a", "NETWORK": "b"}`:         {`line 1: the key "NETWORK" is there twice`},
		`{"params": {"k": 1, "k": 1e999}}`:         {`line 1: the key "k" is there twice`},
		"{\n\"a\": [\n1] ,\n\"steps\": [{\"b\": 1},\n{\"network\": \"\",\n\"c:\\\"\": 1\n}],\n\"steps\": []}\n\n": {
			`line 2: the key "a" is unknown`, `line 4: the key "b" is unknown`, `line 6: the key "c:\"" is unknown`, `line 8: the key "steps" is there twice`,
		},
		`{"raw": [{"k": 1, "k": 2}]}`: {`line 1: the key "k" is there twice`},
	} {
		got := textfile.IgnoredKeys[keysFile]([]byte(text))
		if !slices.EqualFunc(got, want, strings.HasPrefix) {
			t.Errorf("%s: %q, want %q", text, got, want)
		}
	}
}

func TestKeysOfSeveralTexts(t *testing.T) {
	type line struct {
		A, B  string
		Inner struct{ C int }
	}
	var keys textfile.Keys[line]
	for i, text := range []string{
		`{"a":"last","b":"\""}`,
		`{"a":"","a":"last"}`,
		`{"inner":{"c":1},"a":"last"}`,
		`{"inner":{},"c":1,"a":"last"}`,
		`{"a":"again","a":"last"}`,
		"{\n\"a\":\"last\",\n\"d\":1}",
	} {
		if got, err := keys.Unmarshal([]byte(text), i+1); err != nil || got.A != "last" {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
	}
	want := []string{
		`line 2: the key "a" is there twice, and its last value counts: remove one`,
		`line 4: the key "c" is unknown, and is ignored: check its spelling`,
		`line 8: the key "d" is unknown, and is ignored: check its spelling`,
	}
	if !slices.Equal(keys.Warnings, want) {
		t.Errorf("the warnings are %q, want %q", keys.Warnings, want)
	}
}

func FuzzIgnoredKeys(f *testing.F) {
	f.Add(`{"steps": [{"a\nb": 1}], "params": [{"k": `)
	f.Add(`{"a": 1, "raw": {"k": 1 , "k": 2}, "params": {"k": 1, "k": 2}, "b": {}}`)
	f.Fuzz(func(t *testing.T, text string) {
		for _, warning := range textfile.IgnoredKeys[keysFile]([]byte(text)) {
			if !strings.HasPrefix(warning, "line ") || strings.Contains(warning, "\n") {
				t.Errorf("%q", warning)
			}
		}
	})
}
