package caveats

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/sys/strict"
)

func TestAStrictContextFailsEachCaveatThatIsNotAccepted(t *testing.T) {
	const kind, name = explorer.CaveatIdleTimer, "retry"
	for _, c := range []struct {
		name     string
		accepted []explorer.Caveat
		fails    bool
	}{
		{"nothing is accepted", nil, true},
		{"its kind", []explorer.Caveat{{Kind: kind}}, false},
		{"its name as a timer", []explorer.Caveat{{Kind: kind, Timer: name}}, false},
		{"its name as a property", []explorer.Caveat{{Kind: kind, Property: name}}, false},
		{"another name", []explorer.Caveat{{Kind: kind, Timer: "elect"}}, true},
		{"another kind", []explorer.Caveat{{Kind: explorer.CaveatUnreached, Property: name}}, true},
	} {
		got := strict.Fails(Strict(t.Context(), c.accepted), string(kind), name)
		if got != c.fails {
			t.Errorf("%s: the caveat fails: %t, want %t", c.name, got, c.fails)
		}
	}
	if strict.Fails(t.Context(), string(kind), name) {
		t.Error("the caveat fails in a context that is not strict")
	}
}
