package verdict

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/search"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

func TestHoldsNeedsAFinishedSearchWithoutALimit(t *testing.T) {
	found, err := search.Run(t.Context(), *counter.Test(t, 2, rules.Faults{}, counter.Increment), explorer.Options{})
	if err != nil {
		t.Fatal(err)
	}
	unfinished, cut := *found, *found
	unfinished.Complete.IsFinished = false
	cut.Cut = &explorer.Bound{Name: explorer.BoundDepth}
	for result, want := range map[*search.Result]explorer.Verdict{found: explorer.Holds, &unfinished: explorer.Incomplete, &cut: explorer.Incomplete} {
		v, err := Of(result)
		if err != nil {
			t.Fatal(err)
		}
		if v.Report.Verdict != want || Passes(v.Report) != (want == explorer.Holds) {
			t.Errorf("finished: %t, limit: %v; the verdict is %s, want %s", result.Complete.IsFinished, result.Cut, v.Report.Verdict, want)
		}
	}
}
