package testbinary

import (
	"slices"
	"testing"
)

func TestTheUsersFlagsAreKept(t *testing.T) {
	for given, want := range map[string][]string{
		"":                          {"-ldflags=-s"},
		"-tags=a -tags=b,c":         {"-ldflags=-s"},
		"'-ldflags=-X main.v=1'":    {"-ldflags=-s", "-ldflags=-X main.v=1 -s"},
		"-ldflags=./other=-X=a.b=c": {"-ldflags=-s", "-ldflags=./other=-X=a.b=c -s"},
	} {
		if got := extendUserFlags(given); !slices.Equal(got, want) {
			t.Errorf("GOFLAGS=%s gives %q, want %q", given, got, want)
		}
	}
}
