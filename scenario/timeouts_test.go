package scenario

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

func TestVerdictNamesTheLimitOnTimeouts(t *testing.T) {
	for v, advice := range map[*explorer.Violation]string{
		nil:                    "assuming: the limit of 3 timeouts, which has kept a timer from expiring\nnext: try a higher limit, or no model.Timeouts in System.Budgets",
		{Property: "answered"}: "this rests on the limit of 3 timeouts\nnext: try no model.Timeouts in System.Budgets, with System.TimersLast",
	} {
		if text := describe(&explorer.Report{Violation: v, TimeoutLimit: new(3)}, &model.System{}); !strings.Contains(text, advice) {
			t.Error(text)
		}
	}
}
