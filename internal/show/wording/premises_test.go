package wording

import (
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
)

func TestWhatNeverHappenedStandsBesideTheVerdict(t *testing.T) {
	const note = "messages never sent: Accept"
	for _, v := range []explorer.Verdict{explorer.Holds, explorer.Untested} {
		result := Of(&explorer.Report{Verdict: v, NeverHappened: note}, Reader{})
		if !slices.Contains(result.Grounds(), "Note: "+note) {
			t.Errorf("%s: the grounds are %q", v, result.Grounds())
		}
	}
}

func TestASweepDoesNotKnowWhetherTheLimitHasMattered(t *testing.T) {
	for isBySweep, want := range map[bool]string{false: "which has kept a timer", true: "which may have kept a timer"} {
		e := &explorer.Effort{Proved: []string{"safe"}, IsBySweep: isBySweep}
		got := assumptions(&explorer.Report{Verdict: explorer.Holds, TimeoutLimit: new(2), Effort: e})
		if len(got) != 1 || !strings.Contains(got[0], want) {
			t.Errorf("the assumptions are %q, want one with %q", got, want)
		}
	}
}
