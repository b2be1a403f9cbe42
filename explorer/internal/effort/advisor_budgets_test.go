package effort

import (
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/bench/effort/queue"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/model"
)

func TestAdviceLowersOnlyBudgetsThatTheSystemHas(t *testing.T) {
	for _, hasBudgets := range []bool{true, false} {
		sys, err := queue.Algorithm.System(model.Config{})
		if err != nil {
			t.Fatal(err)
		}
		sys.Budgets = nil
		if hasBudgets {
			sys.Budgets = map[model.Budget]int{model.Timeouts: 3}
		}
		a := advisorOfQueue(t, verdict.Holds)
		a.space, err = smaller.New(&sys, &queue.Algorithm, smaller.Sizes)
		if err != nil {
			t.Fatal(err)
		}
		var want []string
		if hasBudgets {
			want = []string{"max-timeouts"}
		}
		got := slices.DeleteFunc(a.valuesToLower(), func(name string) bool { return !strings.HasPrefix(name, "max-") })
		if !slices.Equal(got, want) {
			t.Errorf("with the budgets %v, it would lower %q, want %q", sys.Budgets, got, want)
		}
	}
}
