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
		"a limit that would hide a bug":           {explorer.Options{MaxStates: 300}, Want{Verdict: explorer.Incomplete}, "verdict: violated"},
		"a strict count":                          {explorer.Options{}, Want{States: 10, Strict: true}, "a violation that it does not expect"},
		"the same, with the verdict":              {explorer.Options{}, Want{Verdict: explorer.Violated, States: 10, Strict: true}, ""},
		"neither count":                           {explorer.Options{MaxStates: 300}, Want{States: 1}, "states: 10, want 1"},
		"no second search, which would never end": {explorer.Options{}, Want{States: 1}, "states: 10, want 1"},
	} {
		failure := check(t.Context(), t, Case{System: heartbeat.System(model.Bag), Options: c.options, Want: c.want}, 0)
		if !strings.Contains(failure, c.failure) || (failure == "") != (c.failure == "") {
			t.Errorf("%s: the failure is %q; want %q", name, failure, c.failure)
		}
	}
}

func TestAStatedPathIsSearchedAgain(t *testing.T) {
	short := &explorer.Report{Verdict: explorer.Violated, Violation: &explorer.Violation{Moves: 3}}
	hunted := *short
	hunted.Effort = &explorer.Effort{}
	path := Want{Moves: new(5)}
	for name, c := range map[string]struct {
		Case
		report     *explorer.Report
		isRepeated bool
	}{
		"an effort":              {Case{Options: explorer.Options{Effort: 1}, Want: path}, &hunted, true},
		"its head start":         {Case{Options: explorer.Options{Effort: 1}, Want: path}, short, true},
		"an endless search":      {Case{Options: explorer.Options{AnyPath: true}, Want: path}, &hunted, true},
		"the same, without path": {Case{Want: path}, &explorer.Report{Verdict: explorer.Holds, Effort: &explorer.Effort{}}, false},
		"a single search":        {Case{Want: path}, short, false},
		"another verdict":        {Case{Options: explorer.Options{Effort: 1}, Want: Want{Verdict: explorer.Holds, States: 9}}, short, false},
	} {
		if got := canDifferWhenStable(c.Case, c.report); got != c.isRepeated {
			t.Errorf("%s: it is searched again: %t", name, got)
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
}

func TestWhatASecondSearchMustNotLose(t *testing.T) {
	const violated, untested, incomplete = explorer.Violated, explorer.Untested, explorer.Incomplete
	ofEffort := func(whole, property explorer.Verdict) *explorer.Report {
		return &explorer.Report{Verdict: whole, Properties: []explorer.PropertyReport{{Name: "p", Verdict: property}}, Effort: &explorer.Effort{}}
	}
	sample, reduced := ofEffort(incomplete, incomplete), &explorer.Report{Verdict: violated}
	wantsOpenProperty := Want{Properties: map[string]explorer.Verdict{"p": incomplete}}
	for name, c := range map[string]struct {
		want          Want
		first, stable *explorer.Report
		loses         bool
	}{
		"a proof":                           {Want{}, ofEffort(explorer.Holds, explorer.Holds), sample, false},
		"another path":                      {Want{}, ofEffort(violated, violated), ofEffort(violated, violated), false},
		"the violation of an effort":        {Want{Verdict: incomplete}, ofEffort(violated, violated), sample, true},
		"the violation of a reduced search": {Want{NoViolation: true}, reduced, sample, true},
		"the same, for a wanted limit":      {Want{Verdict: incomplete}, reduced, sample, true},
		"an untested system":                {Want{NoViolation: true}, ofEffort(untested, explorer.Holds), sample, true},
		"an untested property":              {Want{NoViolation: true}, ofEffort(incomplete, untested), sample, true},
		"untested in both":                  {Want{Verdict: untested}, ofEffort(untested, untested), ofEffort(untested, untested), false},
		"untested, for a wanted sample":     {Want{Verdict: incomplete}, ofEffort(untested, untested), sample, false},
		"untested, for an open property":    {wantsOpenProperty, ofEffort(untested, untested), sample, false},
	} {
		if got := losesFinding(c.want, c.first, c.stable); got != c.loses {
			t.Errorf("%s: it is lost: %t", name, got)
		}
	}
}
