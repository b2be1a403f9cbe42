package scenario

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

func TestVerdictNamesTheLimitOnTimeouts(t *testing.T) {
	for _, v := range []*explorer.Violation{nil, {Property: "answered"}} {
		first, _, _ := strings.Cut(describe(&explorer.Report{Violation: v, TimeoutLimit: new(3)}, &model.System{}), "\n")
		if !strings.Contains(first, "this rests on the limit of 3 timeouts: try without model.Timeouts") {
			t.Error(first)
		}
	}
}
