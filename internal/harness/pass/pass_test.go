package pass

import (
	"context"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/sys/doubts"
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
		got := doubts.Fails(Terms{Accept: c.accepted, IsStrict: true}.With(t.Context()), string(kind), name, true)
		if got != c.fails {
			t.Errorf("%s: the caveat fails: %t, want %t", c.name, got, c.fails)
		}
	}
	for _, ctx := range []context.Context{t.Context(), Terms{}.With(t.Context())} {
		if doubts.Fails(ctx, string(kind), name, true) || !doubts.Fails(ctx, string(kind), name, false) {
			t.Error("in a context that is not strict, the caveat must fail unless it is of a sample")
		}
	}
}
