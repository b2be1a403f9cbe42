package scenario

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

func TestVerdictNamesTheLimitOnTimeouts(t *testing.T) {
	for v, advice := range map[*explorer.Violation]string{
		nil:                    "a higher one, or no model.Timeouts in System.Budgets",
		{Property: "answered"}: "no model.Timeouts in System.Budgets, with System.TimersLast",
	} {
		first, _, _ := strings.Cut(describe(&explorer.Report{Violation: v, TimeoutLimit: new(3)}, &model.System{}), "\n")
		if !strings.Contains(first, "this rests on the limit of 3 timeouts: try "+advice) {
			t.Error(first)
		}
	}
}
