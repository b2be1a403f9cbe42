package snowball

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/scenario"
)

// A block that is accepted after one successful poll may not be the only one. After two
// polls it is, as long as there are four at most.
func TestAgreement(t *testing.T) {
	scenario.Run(t, []scenario.Case{
		{Name: "one poll", System: system(1, 2), Want: scenario.Want{Verdict: explorer.Violated, Moves: new(14)}},
		{Name: "two polls", System: system(2, 4), Want: scenario.Want{Verdict: explorer.Holds, Strict: true, States: 1_662_722}},
	})
}
