package explorer_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// Progress names a violation while slow handlers keep the search from reporting it, and an interrupt then gives the path so far.
func TestAViolationIsToldAndSurvivesAnInterrupt(t *testing.T) {
	longtest.Require(t)
	for name, o := range map[string]explorer.Options{
		"a walk that is shortened": {Search: explorer.Random},
		"an effort":                {Effort: 1},
	} {
		ctx, cancel := context.WithCancel(t.Context())
		var told []string
		o.Progress = func(p explorer.Progress) {
			if p.Violated != "" {
				told = append(told, p.Violated)
				cancel()
			}
		}
		r, err := explorer.Explore(ctx, slowAfterViolation(ctx), o)
		cancel()
		if err != nil || r.Violation == nil || len(told) != 1 || told[0] != r.Violation.Property {
			t.Errorf("%s: Progress has named %q; the error is %v", name, told, err)
		}
	}
}

// slowAfterViolation returns a system whose agent remembers its choices, so that each shorter path needs new calls of its handler. These are slow
// from the first violation until the context ends.
func slowAfterViolation(ctx context.Context) model.System {
	const moves = 100
	isViolated := false
	choose := func(letter string) []model.Action[string, ticket] {
		return action(letter, func(s string) (string, []model.Message[ticket], bool) {
			if isViolated {
				call, cancel := context.WithTimeout(ctx, 20*time.Millisecond)
				defer cancel()
				<-call.Done()
			}
			return s + letter, nil, true
		})
	}
	sys := systemOf(model.Of(scripted[string, ticket]{actions: append(choose("a"), choose("b")...)}))
	sys.Properties = []model.Property{model.Always("short", func(v model.View) error {
		if len(model.StateOf[string](v, 1)) < moves {
			return nil
		}
		isViolated = true
		return errors.New("it is long")
	})}
	return sys
}
