package digraph

import "testing"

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
