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
		`{"raw": [{"k": 1, "k": 2}]}`:              {`line 1: the key "k" is there twice`},
	} {
		got := textfile.IgnoredKeys[keysFile]([]byte(text))
		if !slices.EqualFunc(got, want, strings.HasPrefix) {
			t.Errorf("%s: %q, want %q", text, got, want)
		}
	}
}

func FuzzIgnoredKeys(f *testing.F) {
	f.Add(`{"steps": [{"a\nb": 1}], "params": [{"k": `)
	f.Fuzz(func(t *testing.T, text string) {
		for _, warning := range textfile.IgnoredKeys[keysFile]([]byte(text)) {
			if !strings.HasPrefix(warning, "line ") || strings.Contains(warning, "\n") {
				t.Errorf("%q", warning)
			}
		}
	})
}
