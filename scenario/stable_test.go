package scenario

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario/testdata/consensus/heartbeat"
)

func TestExpectationsOfEarlierReleases(t *testing.T) {
	for name, c := range map[string]struct {
		options explorer.Options
		want    Want
		failure string
	}{
		"today's count":                           {explorer.Options{}, Want{Verdict: explorer.Violated, States: 10}, ""},
		"a limit that it had":                     {explorer.Options{MaxStates: 300}, Want{Verdict: explorer.Incomplete}, ""},
		"neither count":                           {explorer.Options{MaxStates: 300}, Want{States: 1}, "states: 10, want 1"},
		"no second search, which would never end": {explorer.Options{}, Want{States: 1}, "states: 10, want 1"},
	} {
		failure := check(t.Context(), t, Case{System: heartbeat.System(model.Bag), Options: c.options, Want: c.want}, 0)
		if !strings.Contains(failure, c.failure) || (failure == "") != (c.failure == "") {
			t.Errorf("%s: the failure is %q; want %q", name, failure, c.failure)
		}
	}
}
