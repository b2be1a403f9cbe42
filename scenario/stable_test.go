package scenario

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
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

// dial is a lock that opens after seven right keys. A wrong key jams it.
type dial struct{}

func (dial) Fresh(model.ID, []model.ID, int) (int, []model.Message[int])     { return 0, nil }
func (dial) Receive(n int, _ model.Message[int]) (int, []model.Message[int]) { return n, nil }

func (dial) Actions() (actions []model.Action[int, int]) {
	for key := range 4 {
		actions = append(actions, model.Action[int, int]{Name: fmt.Sprint("key ", key), Do: func(n int) (int, []model.Message[int], bool) {
			if key != n%4 {
				return -1, nil, n >= 0 && n < 7
			}
			return n + 1, nil, n >= 0 && n < 7
		}})
	}
	return actions
}

// Only a symbolic search opens all locks, and StableCounts has none.
func TestASecondSearchLosesNoViolation(t *testing.T) {
	longtest.Require(t)
	isOpen := func(_ model.ID, n int) bool { return n == 7 }
	oneIsShut := model.AllAgents("one is shut", isOpen, func(all iter.Seq2[model.ID, bool]) error {
		for _, isOpen := range all {
			if !isOpen {
				return nil
			}
		}
		return errors.New("all are open")
	})
	c := Case{
		System:  model.System{Agents: slices.Repeat([]model.Node{model.Of(dial{})}, 10), Network: model.Set, Properties: []model.Property{oneIsShut}},
		Options: explorer.Options{Effort: 1},
		Want:    Want{NoViolation: true, Check: func(*explorer.Report) error { return nil }},
	}
	wantFailure(t, "the case", check(t.Context(), t, c, time.Hour), "all are open")

	// A Check alone does not say which verdict it wants, so such a case is searched again.
	first := &explorer.Report{Verdict: explorer.Violated, Effort: &explorer.Effort{}}
	if !losesViolation(first, &explorer.Report{Verdict: explorer.Incomplete}) || losesViolation(first, first) {
		t.Error("a report can replace one with a violation if and only if it has one, too")
	}
}
