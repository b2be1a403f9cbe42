package printable_test

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/printable"
)

func TestLine(t *testing.T) {
	for text, want := range map[string]string{
		"":                               "",
		"{Prepare;1->3} é→":              "{Prepare;1->3} é→",
		"a\x1b[2J\nb\x00":                "a\uFFFD[2J\uFFFDb\uFFFD",
		"a\u00a0b\u3000c\u200cd\u200de":  "a\u00a0b\u3000c\u200cd\u200de",
		"\u202e\u2067\u200f\u2028\u0085": "\uFFFD\uFFFD\uFFFD\uFFFD\uFFFD",
		"bad \xff":                       "bad \uFFFD",
	} {
		if got := printable.Line(text); got != want {
			t.Errorf("%q became %q, not %q", text, got, want)
		}
	}
}

func TestLines(t *testing.T) {
	if got, want := printable.Lines("a\x1b[2J\r\n\tb\r\x16\xff é\n"), "a\uFFFD[2J\n\tb\uFFFD\uFFFD\uFFFD é\n"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestEnumerate(t *testing.T) {
	for _, test := range []struct{ words, want string }{{"", ""}, {"a", "a"}, {"a b", "a or b"}, {"a b c", "a, b or c"}} {
		if got := printable.Enumerate(strings.Fields(test.words), "or"); got != test.want {
			t.Errorf("%q: %q", test.words, got)
		}
	}
}

func TestShorten(t *testing.T) {
	for text, want := range map[string]string{"äöüäöü": "äöüäöü", "äöü-abc": "äöü…bc"} {
		if got := printable.Shorten(text, 6); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}

func TestPack(t *testing.T) {
	for want, parts := range map[string][]string{
		"":                      nil,
		"a b|c d e f g":         {"a b", "", "c d e f g"},
		"Put Key 1|Value 22":    {"Put Key 1 Value 22"},
		"Put|Epochs 12":         {"Put Epochs 12"},
		"{a: b,|c: d e}":        {"{a: b, c: d e}"},
		"xxxxxxxxxx|xxxxxxxxx…": {strings.Repeat("x", 40_000)},
		"first one,|second th…": {"first one,", "second", "third one"},
	} {
		if got := strings.Join(printable.Pack(parts, 10, 2), "|"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestShortenClauses(t *testing.T) {
	const call = "UPDATE tasks SET state = 'done' WHERE NOT ready"
	for _, c := range []struct {
		text  string
		limit int
		want  string
	}{
		{call, 60, call},
		{call, 30, "UPDATE tasks SET state = 'don…"},
		{call + ": no answer comes in time", 40, "UPDATE tasks S…: no answer comes in time"},
		{call + ": no answer comes in time", 30, "UPDATE tasks SET state = 'don…"},
		{call + ": 1, but it is lost", 30, "UPDATE tas…: 1, but it is lost"},
	} {
		if got := printable.ShortenClauses(c.text, c.limit); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
