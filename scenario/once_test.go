package scenario

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario/testdata/consensus/heartbeat"
)

func TestAReducedSearchIsComparedWithItsWant(t *testing.T) {
	for name, c := range map[string]struct {
		options explorer.Options
		want    Want
		failure string
	}{
		"its count":                     {explorer.Options{}, Want{Verdict: explorer.Violated, States: 10}, ""},
		"a limit that would hide a bug": {explorer.Options{MaxStates: 300}, Want{Verdict: explorer.Incomplete}, "verdict: violated"},
		"a strict count":                {explorer.Options{}, Want{States: 10, Strict: true}, "a violation that it does not expect"},
		"the same, with the verdict":    {explorer.Options{}, Want{Verdict: explorer.Violated, States: 10, Strict: true}, ""},
		"another count":                 {explorer.Options{}, Want{States: 1}, "states: 10, want 1"},
	} {
		wantFailure(t, name, check(t.Context(), t, Case{System: heartbeat.System(model.Bag), Options: c.options, Want: c.want}, 0), c.failure)
	}
}

// With a MaxBehind of 0, the system has the wanted number of states.
func TestAFailingCaseIsNotSearchedAgain(t *testing.T) {
	checks := 0
	want := Want{Verdict: explorer.Holds, States: 6}
	want.Check = func(*explorer.Report) error {
		checks++
		return nil
	}
	wantFailure(t, "the case", check(t.Context(), t, Case{System: greetings(2), Want: want}, 0), "states: 11, want 6")
	if checks != 1 {
		t.Errorf("Check is called %d times", checks)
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

// Only a symbolic search opens all locks.
func TestAViolationThatOnlyAProofMeetsFails(t *testing.T) {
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
}
