package scenario

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// ticker counts its timeouts for ever.
type ticker struct{ counter }

func (t ticker) Actions() []model.Action[int, claim] {
	actions := t.counter.Actions()
	actions[0].Kind = model.Timer
	actions[0].Fair = true
	return actions
}

func TestWantsOfALargeSystem(t *testing.T) {
	belowFive := model.Always("below five", func(v model.View) error {
		if model.StateOf[int](v, 1) >= 5 {
			return errors.New("it has reached five")
		}
		return nil
	})
	reachesThree := model.Sometimes("three", func(v model.View) bool { return model.StateOf[int](v, 1) == 3 })
	sys := model.System{Agents: []model.Node{model.Of(ticker{})}, Properties: []model.Property{belowFive, reachesThree}}
	shallow := explorer.Options{Depth: new(3)}
	proved := func(name string, value int) Want { return Want{NoViolation: true, Proved: map[string]int{name: value}} }
	for name, c := range map[string]struct {
		options explorer.Options
		want    Want
		says    string // empty: the case passes
	}{
		"no violation up to a depth":     {shallow, Want{NoViolation: true}, ""},
		"a violation":                    {explorer.Options{Effort: 1}, Want{NoViolation: true}, "the verdict is violated"},
		"a search that is ended early":   {explorer.Options{MaxStates: 2}, Want{NoViolation: true}, "ended early (states)"},
		"a setting that holds":           {shallow, proved("max-timeouts", 4), ""},
		"a sometimes that it misses":     {shallow, proved("max-timeouts", 2), ""},
		"a setting that is violated":     {shallow, proved("max-timeouts", 5), "with max-timeouts=5, the verdict is not holds"},
		"a value that cannot be lowered": {shallow, proved("terms", 2), `"terms" cannot be lowered`},
		"a negative value":               {shallow, proved("max-timeouts", -1), "Want.Proved: "},
		"only a proof is wanted":         {explorer.Options{Effort: 1}, Want{Proved: map[string]int{"max-timeouts": 2}}, "the verdict is violated"},
	} {
		failure := check(t.Context(), t, Case{System: sys, Options: c.options, Want: c.want}, time.Minute)
		if (failure == "") != (c.says == "") || !strings.Contains(failure, c.says) {
			t.Errorf("%s: want a failure with %q, got:\n%s", name, c.says, failure)
		}
	}
}

func TestASampleMustTestItsProperties(t *testing.T) {
	withDetails(t)
	fine := func(model.View) error { return nil }
	never := func(model.View) bool { return false }
	always, unreached := model.Always("always", fine), model.Sometimes("unreached", never)
	nowhere, atEnd := model.Always("nowhere", fine).When(never), model.AtEnd("at the end", fine)
	ticks := model.Eventually("ticks", func(v model.View) bool { return model.StateOf[int](v, 1) > 0 })
	twoTimeouts := map[string]int{"max-timeouts": 2}
	for name, c := range map[string]struct {
		properties []model.Property
		proved     map[string]int
		says       string // empty: the case passes
	}{
		"no property":                     {nil, nil, "there is no property"},
		"no property, with a proof":       {nil, twoTimeouts, "the verdict is not holds"},
		"a condition that is never true":  {[]model.Property{always, nowhere}, nil, `"nowhere" was never tested`},
		"the same with a proof":           {[]model.Property{always, nowhere}, twoTimeouts, "the verdict is not holds"},
		"an end that is never reached":    {[]model.Property{atEnd}, nil, `"at the end" was never tested`},
		"an end that the proof reaches":   {[]model.Property{atEnd}, twoTimeouts, ""},
		"liveness without a proof":        {[]model.Property{model.Eventually("never", never)}, nil, "was proved in no setting"},
		"liveness with a proof":           {[]model.Property{ticks}, twoTimeouts, ""},
		"a sometimes that is not reached": {[]model.Property{always, unreached.When(never)}, nil, "CaveatUnreached"},
	} {
		sys := model.System{Agents: []model.Node{model.Of(ticker{})}, Properties: c.properties}
		failure := check(t.Context(), t, Case{System: sys, Options: explorer.Options{Depth: new(3)}, Want: Want{NoViolation: true, Proved: c.proved}}, time.Minute)
		if (failure == "") != (c.says == "") || !strings.Contains(failure, c.says) {
			t.Errorf("%s: want a failure with %q, got:\n%s", name, c.says, failure)
		}
		if c.proved != nil && strings.Contains(failure, "caulk explore") {
			t.Errorf("%s: that command would not search the smaller setting:\n%s", name, failure)
		}
	}
}

func TestASmallerSettingChecksOnlyItsOwnProperties(t *testing.T) {
	for name, passes := range map[string]bool{"p": true, "another": false} {
		r := &explorer.Report{Verdict: explorer.Incomplete, Properties: []explorer.PropertyReport{{Name: "p", Kind: model.KindAtEnd.String()}}}
		want := Want{NoViolation: true}
		ofProof := want.judge(r, []explorer.PropertyReport{{Name: name, Verdict: explorer.Holds}}, nil, "Want")
		r.Effort = &explorer.Effort{Smaller: []explorer.SmallerSetting{{Holds: []string{name}}}}
		ofEffort := want.judge(r, nil, nil, "Want")
		if (ofProof == "") != passes || (ofEffort == "") != passes {
			t.Errorf("%s holds in a smaller setting: the failures are %q and %q", name, ofProof, ofEffort)
		}
	}
}
