package explorer_test

import (
	"context"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/sys/warning"
	"github.com/caulk-go/caulk/model"
)

func TestAMissingTypeIsNamedOnce(t *testing.T) {
	for name, c := range map[string]struct {
		property model.Property
		cause    string // empty: there is no warning
		verdict  explorer.Verdict
	}{
		"the type any":   {model.EachAgent("p", func(model.ID, any) error { return nil }), "; agent 1 has purse)", explorer.Untested},
		"another type":   {always(hasNo[auditor]), "no agent has the type auditor", explorer.Holds},
		"the right type": {model.EachAgent("p", func(model.ID, purse) error { return nil }), "", explorer.Holds},
		"only a part":    {always(func(v model.View) bool { return coins(v) < 2 && hasNo[auditor](v) }), "", explorer.Holds},
	} {
		for _, o := range []explorer.Options{{}, {Effort: 1}} {
			var warnings []string
			ctx := warning.WithOutput(t.Context(), func(clause string) {
				if strings.HasPrefix(clause, `the property "p"`) {
					warnings = append(warnings, clause)
				}
			})
			r, err := explorer.Explore(ctx, spending(c.property), o)
			if err != nil {
				t.Fatal(err)
			}
			if r.Verdict != c.verdict {
				t.Errorf("%s: the verdict is %s, want %s", name, r.Verdict, c.verdict)
			}
			if len(warnings) != min(len(c.cause), 1) || !strings.Contains(strings.Join(warnings, ""), c.cause) {
				t.Errorf("%s, with an effort of %d: the warnings are %q, want %q", name, o.Effort, warnings, c.cause)
			}
		}
	}
}

func TestAMissingTypeIsNamedWhenTheSearchBegins(t *testing.T) {
	for _, o := range []explorer.Options{{MaxStates: 100_000}, {Effort: 1}} {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		ctx = warning.WithOutput(ctx, func(string) { cancel() })
		r, err := explorer.Explore(ctx, endless(spending(always(hasNo[*purse]))), o)
		if err != nil {
			t.Fatal(err)
		}
		if ctx.Err() == nil || r.States > 10_000 {
			t.Errorf("with an effort of %d, the search has reached %d states without a warning", o.Effort, r.States)
		}
	}
}
