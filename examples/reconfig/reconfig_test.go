package reconfig

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

func twin(t *testing.T, fixed, terms int) explorer.Twin {
	a := Algorithm()
	sys, err := a.System(model.Config{Params: map[string]int{"fixed": fixed, "terms": terms}})
	if err != nil {
		t.Fatal(err)
	}
	return explorer.Twin{System: sys, Algorithm: a}
}

// Two terms are enough for the bug.
func TestFix(t *testing.T) {
	scenario.RunTwins(t, []scenario.Twins{{
		Broken: twin(t, 0, 2), Fixed: twin(t, 1, 2), Property: "one leader in a term", MustProve: true, Strict: true,
	}})
}

// A third term lets a leader follow one that has committed the change.
func TestThreeTerms(t *testing.T) {
	longtest.Require(t)
	scenario.Run(t, []scenario.Case{{
		Name: "fixed", System: twin(t, 1, 3).System, Options: explorer.Options{Effort: 1},
		Want: scenario.Want{Verdict: explorer.Holds, Strict: true},
	}})
}
