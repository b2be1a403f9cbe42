package textfile_test

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/textfile"
)

func TestUnmarshalNamesTheLine(t *testing.T) {
	for text, want := range map[string]string{
		" \n":                         "it is empty",
		"[]":                          "it is a JSON array",
		"x":                           "line 1: invalid character",
		"{\n\"N\": 1,\n}":             "line 3: invalid character",
		"{\n\"N\": \"a\n}":            "line 2: invalid character",
		"{\n\"N\": 1\n":               "line 2: unexpected end",
		"{\n\n\"N\": \"1\"\n}":        `line 3: "N" has the wrong type: string`,
		"{\n\"N\": 1.5,\n\"M\": 1\n}": `line 2: "N" has the wrong type: number 1.5`,
	} {
		for _, end := range []string{"\n", "\r\n", "\r"} {
			var v struct{ N int }
			err := textfile.Unmarshal([]byte(strings.ReplaceAll(text, "\n", end)), &v)
			if err == nil || !strings.HasPrefix(err.Error(), want) {
				t.Errorf("%q with %q: %v; want %q", text, end, err, want)
			}
		}
	}
}

const nested = `{
"a": {"list": 0},
"list": [
  {"x": 1},
  {
    "x": 2
  }
]}`

func TestLineOf(t *testing.T) {
	for path, want := range map[string]int{"": 1, "missing": 1, "LIST": 3, "list 0 x": 4, "list 1 x": 6, "list 1 y": 5, "list 2": 3, "list 0 x y": 4} {
		if got := textfile.LineOf([]byte(nested), strings.Fields(path)...); got != want {
			t.Errorf("%q is in line %d, not %d", path, want, got)
		}
	}
}

func FuzzLineOf(f *testing.F) {
	f.Add(nested, "list 1 x")
	f.Add(nested[:30], "list 1 x")
	f.Fuzz(func(t *testing.T, text, path string) {
		if line := textfile.LineOf([]byte(text), strings.Fields(path)...); line < 1 || line > 1+len(text) {
			t.Errorf("line %d", line)
		}
	})
}

func TestUsualMistakesHaveACure(t *testing.T) {
	for text, want := range map[string]string{
		"[1,\n]":           "; remove the comma before it",
		`{"a": 1, }`:       "; remove the comma before it",
		"// mine\n{}":      "; JSON has no comments",
		"```json\n{}\n```": "; remove the fence of Markdown",
		`{"cut": "a/`:      "unexpected end of JSON input",
	} {
		if err := textfile.Unmarshal([]byte(text), new(any)); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%s: %v", text, err)
		}
	}
}
