package goflags

import (
	"slices"
	"strings"
	"testing"
)

func TestValues(t *testing.T) {
	for text, want := range map[string][]string{
		"":                                 nil,
		"-mod=mod -ldflagsx=1":             nil,
		" -ldflags=-w\t--ldflags=all=-v ":  {"-w", "all=-v"},
		`'-ldflags=-X "a.b=c d"' -tags=x`:  {`-X "a.b=c d"`},
		`"-gcflags=-N -ldflags=no" -tags=`: nil,
	} {
		if got := Values(text, "ldflags"); !slices.Equal(got, want) {
			t.Errorf("%s has the values %q, want %q", text, got, want)
		}
	}
}

func FuzzSplit(f *testing.F) {
	f.Add(`-a '-b=c d' "-e`)
	f.Add("-a\t -b")
	f.Fuzz(func(t *testing.T, text string) {
		flags := Split(text)
		if !strings.ContainsAny(text, `'"`) && !slices.Equal(flags, strings.Fields(text)) {
			t.Errorf("%q is split into %q", text, flags)
		}
	})
}
