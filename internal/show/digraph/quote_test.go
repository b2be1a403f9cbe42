package digraph

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func TestVisible(t *testing.T) {
	for s, want := range map[string]string{
		"R1I0":    "R1I0",
		`a\b`:     `a\b`,
		"a\nb":    "a\nb",
		`"a"`:     `"a"`,
		"a\tb":    `"a\tb"`,
		`"a\tb"`:  `"\"a\\tb\""`,
		"\xff":    `"\xff"`,
		"a\u00a0": "a\u00a0", "a\u202e": `"a\u202e"`,
	} {
		if got := Visible(s); got != want {
			t.Errorf("Visible(%q) = %s, want %s", s, got, want)
		}
	}
}

func TestLongStringsAreSplit(t *testing.T) {
	for _, letter := range []string{"x", "語"} {
		text := strings.Repeat(letter, 40_000)
		parts := strings.Split(escape(text), `" + "`)
		if strings.Join(parts, "") != text {
			t.Errorf("%s: the text has changed", letter)
		}
		for _, part := range parts {
			if len(part) > 16_300 || !utf8.ValidString(part) {
				t.Errorf("%s: dot cannot read a part of %d bytes", letter, len(part))
			}
		}
	}
}
