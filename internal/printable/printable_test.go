package printable_test

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/printable"
)

func TestLine(t *testing.T) {
	for text, want := range map[string]string{
		"":                  "",
		"{Prepare;1->3} é→": "{Prepare;1->3} é→",
		"a\x1b[2J\nb\x00":   "a\uFFFD[2J\uFFFDb\uFFFD",
		"bad \xff":          "bad \uFFFD",
	} {
		if got := printable.Line(text); got != want {
			t.Errorf("%q became %q, not %q", text, got, want)
		}
	}
}

func TestEnumerate(t *testing.T) {
	for _, test := range []struct{ words, want string }{{"", ""}, {"a", "a"}, {"a b", "a or b"}, {"a b c", "a, b or c"}} {
		if got := printable.Enumerate(strings.Fields(test.words), "or"); got != test.want {
			t.Errorf("%q: %q", test.words, got)
		}
	}
}
