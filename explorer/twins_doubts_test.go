package explorer_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// When a primary acknowledges a write.
const (
	atOnce = iota
	afterBackup
	notAtAll
)

type (
	putMessage    struct{}
	copyMessage   struct{}
	copiedMessage struct{}
	okMessage     struct{}

	isAcknowledged bool
	isBackedUp     bool
)

// backedUp is a client, a primary and a backup. The last two can crash.
func backedUp(mode int) model.System {
	type message = model.Message[any]
	client := scripted[isAcknowledged, any]{
		fresh:   func(model.ID, int) (isAcknowledged, []message) { return false, send[any](2, putMessage{}) },
		receive: func(isAcknowledged, message) (isAcknowledged, []message) { return true, nil },
	}
	primary := scripted[struct{}, any]{receive: func(s struct{}, m message) (_ struct{}, sent []message) {
		_, isPut := m.Body.(putMessage)
		if isPut {
			sent = send[any](3, copyMessage{})
		}
		if mode != notAtAll && isPut == (mode == atOnce) {
			sent = append(sent, send[any](1, okMessage{})...)
		}
		return s, sent
	}}
	backup := scripted[isBackedUp, any]{receive: func(isBackedUp, message) (isBackedUp, []message) { return true, send[any](2, copiedMessage{}) }}
	sys := systemOf(model.Of(client), model.Of(primary), model.Of(backup))
	sys.Crash = []model.ID{2, 3}
	sys.Properties = []model.Property{model.Always("durable", func(v model.View) error {
		isLost := false
		for _, has := range model.StatesOf[isBackedUp](v) {
			isLost = isLost || !bool(has)
		}
		return errorIf(isLost && v.Crashed(2) && acknowledged(v))
	})}
	return sys
}

func acknowledged(v model.View) bool { return bool(model.StateOf[isAcknowledged](v, 1)) }

func survives(id model.ID) []model.Assumption {
	return []model.Assumption{{Name: "one server is up", Holds: func(v model.View) bool { return !v.Crashed(id) }}}
}

// countingCrashes gives twins observers that count crashes up to some number. Their property applies only after two.
func countingCrashes(ofBroken, ofFixed int) func(broken, fixed *model.System) {
	observe := func(sys *model.System, most int) {
		sys.Observer = model.Observe(0, func(crashes int, e model.Event) int {
			if e.Move.Kind == model.Crash {
				return min(crashes+1, most)
			}
			return crashes
		})
		durable := sys.Properties[0].Check
		sys.Properties[0].Check = func(v model.View) error {
			if model.ObserverOf[int](v) < 2 {
				return nil
			}
			return durable(v)
		}
	}
	return func(broken, fixed *model.System) {
		observe(broken, ofBroken)
		observe(fixed, ofFixed)
	}
}

func TestWhatElseThanAFixRemovesAViolation(t *testing.T) {
	type renamed struct{ Has bool }
	other := []explorer.CaveatKind{explorer.CaveatOtherSetting}
	blind := []explorer.CaveatKind{explorer.CaveatOtherProperty, explorer.CaveatLostAgents}
	for name, c := range map[string]struct {
		mode   int
		change func(broken, fixed *model.System)
		want   []explorer.CaveatKind
		says   string // in Proof.Caveats
	}{
		"a real fix":       {mode: afterBackup},
		"no answer at all": {mode: notAtAll, want: []explorer.CaveatKind{explorer.CaveatLostActivity}},
		"another type": {atOnce, func(_, fixed *model.System) {
			fixed.Agents[2] = model.Of(scripted[renamed, any]{receive: func(renamed, model.Message[any]) (renamed, []model.Message[any]) {
				return renamed{true}, send[any](2, copiedMessage{})
			}})
		}, []explorer.CaveatKind{explorer.CaveatAbsentRole, explorer.CaveatLostAgents}, ""},
		"a sometimes of the broken twin": {afterBackup, func(broken, _ *model.System) {
			broken.Properties = append(broken.Properties, model.Sometimes("acknowledged", acknowledged))
		}, []explorer.CaveatKind{explorer.CaveatUnreached}, ""},
		"a When": {atOnce, func(_, fixed *model.System) {
			fixed.Properties[0] = fixed.Properties[0].When(func(v model.View) bool { return !v.Crashed(2) })
		}, []explorer.CaveatKind{explorer.CaveatOtherProperty}, ""},
		"another kind of property": {atOnce, func(_, fixed *model.System) {
			fixed.Properties[0] = model.Sometimes("durable", acknowledged)
		}, blind, ""},
		"a blinder observer":           {atOnce, countingCrashes(2, 1), blind, ""},
		"a fix with the same observer": {afterBackup, countingCrashes(2, 2), nil, ""},
		"an assumption":                {atOnce, func(_, fixed *model.System) { fixed.Assumptions = survives(2) }, other, "no assumptions"},
		"an assumption with the same name": {atOnce, func(broken, fixed *model.System) {
			broken.Assumptions, fixed.Assumptions = survives(3), survives(2)
		}, other, "exclude the path"},
		"the same assumption": {mode: afterBackup, change: func(broken, fixed *model.System) {
			broken.Assumptions, fixed.Assumptions = survives(3), survives(3)
		}},
		"other starts": {afterBackup, func(broken, _ *model.System) { broken.OtherStarts = []map[model.ID]string{{1: "x"}} }, other, "no other starts"},
		"fairness, for an invariant": {afterBackup, func(_, fixed *model.System) {
			fixed.Fairness = []model.Fairness{{Class: model.Move.Label}}
		}, nil, ""},
		"fewer assumptions": {mode: afterBackup, change: func(broken, _ *model.System) { broken.Assumptions = survives(3) }},
		"drift": {afterBackup, func(broken, fixed *model.System) {
			type leased struct{ Lease model.Countdown }
			expiry := model.Expiry[leased, any]("expire", 1, func(s *leased) *model.Countdown { return &s.Lease }, nil)
			clock := model.Of(scripted[leased, any]{actions: []model.Action[leased, any]{expiry}})
			broken.Agents, fixed.Agents, broken.Drift = append(broken.Agents, clock), append(fixed.Agents, clock), 1
		}, []explorer.CaveatKind{explorer.CaveatIdleTimer, explorer.CaveatOtherSetting}, "a drift of 1"},
		"cuts": {afterBackup, func(broken, fixed *model.System) {
			broken.Budgets, fixed.Budgets = map[model.Budget]int{model.Partitions: 1}, map[model.Budget]int{model.Partitions: 1}
			fixed.Cuts = broken.AllCuts()[:1]
		}, other, "the cuts"},
		"timers that expire last": {afterBackup, func(broken, fixed *model.System) {
			tick := countTo[any](1)
			tick[0].Kind = model.Timer
			clock := model.Of(scripted[int, any]{actions: tick})
			broken.Agents, fixed.Agents = append(broken.Agents, clock), append(fixed.Agents, clock)
			fixed.TimersLast = true
		}, other, "--timers"},
		"more faults":                         {mode: afterBackup, change: func(_, fixed *model.System) { fixed.Lossy = true }},
		"a fault that the path does not need": {afterBackup, func(broken, _ *model.System) { broken.Lossy = true }, other, "--lossy"},
		"the crash that the bug needs":        {atOnce, func(_, fixed *model.System) { fixed.Crash = []model.ID{3} }, other, "--crash 3"},
	} {
		t.Run(name, func(t *testing.T) {
			broken, fixed := backedUp(atOnce), backedUp(c.mode)
			if c.change != nil {
				c.change(&broken, &fixed)
			}
			r := exploreTwins(t, explorer.Twin{System: broken}, explorer.Twin{System: fixed})
			if r.Proof == nil {
				t.Fatalf("there is no proof: %+v", r.Fixed)
			}
			wantCaveats(t, r.Fixed, c.want...)
			if said := strings.Join(r.Proof.Caveats, "\n"); (said == "") != (c.says == "") || !strings.Contains(said, c.says) {
				t.Errorf("the proof has the caveats %q, want %q", said, c.says)
			}
		})
	}
}

// The whole setting is too large to show that the fixed twin never answers.
func TestAFixMustReachWhatTheBrokenTwinReaches(t *testing.T) {
	twin := func(mode int) explorer.Twin {
		floors := model.Param{Name: "floors", Default: 1 << 30, Max: 1 << 30, IsSize: true}
		algorithm := &model.Algorithm{Name: "backup", Params: []model.Param{floors}, Make: func(c model.Config) model.System {
			sys := backedUp(mode)
			sys.Agents = append(sys.Agents, model.Of(scripted[int, any]{actions: countTo[any](c.Params["floors"])}))
			sys.Properties = append(sys.Properties, model.Sometimes("acknowledged", acknowledged))
			return sys
		}}
		sys, err := algorithm.System(model.Config{})
		if err != nil {
			t.Fatal(err)
		}
		return explorer.Twin{System: sys, Algorithm: algorithm}
	}
	for mode, want := range map[int][]string{afterBackup: nil, notAtAll: {`only the broken twin reaches "acknowledged"`}} {
		r, err := explorer.ExploreTwinsWithWork(t.Context(), twin(atOnce), twin(mode), 2*littleWork)
		if err != nil || r.Proof == nil {
			t.Fatalf("there is no proof; the error is %v", err)
		}
		if !slices.EqualFunc(r.Proof.Caveats, want, strings.HasSuffix) || hasCaveat(r.Fixed, explorer.CaveatUnreached, "acknowledged") != (want != nil) {
			t.Errorf("the proof has the caveats %q, and the report %v; want %q", r.Proof.Caveats, r.Fixed.Caveats, want)
		}
	}
}

// flapping returns a twin whose agent can always leave its rest. It must stay there from some time on, if an action stops.
func flapping(stops string, mustReturn bool) explorer.Twin {
	actions := append(action("leave", func(isAway bool) (bool, words, bool) { return true, nil, !isAway }),
		action("return", func(isAway bool) (bool, words, bool) { return false, nil, isAway })...)
	actions[1].Fair = mustReturn
	sys := systemOf(model.Of(scripted[bool, string]{actions: actions}))
	rests := model.EventuallyAlways("rests", func(v model.View) bool { return !model.StateOf[bool](v, 1) })
	sys.Properties = []model.Property{rests.AssumingStop("inputs stop", func(m model.Move) bool { return m.Action == stops })}
	return explorer.Twin{System: sys}
}

func TestTwinsThatAssumeOtherRuns(t *testing.T) {
	r := exploreTwins(t, flapping("write", true), flapping("leave", true))
	wantCaveats(t, r.Fixed, explorer.CaveatOtherSetting)
	if r.Proof == nil || len(r.Proof.Caveats) != 1 {
		t.Errorf("with another stop of the same name, the proof is %+v", r.Proof)
	}
	r = exploreTwins(t, flapping("leave", false), flapping("leave", true))
	wantCaveats(t, r.Fixed, explorer.CaveatOtherSetting)
	if r.Proof == nil || r.Proof.Caveats != nil {
		t.Errorf("with an action that has become fair, the proof is %+v", r.Proof)
	}
}

func TestTwinsWithBoundaries(t *testing.T) {
	longtest.RequireOrRace(t)
	within := func(mode int, boundary func(model.View) bool) explorer.Twin {
		sys := backedUp(mode)
		sys.Boundary = boundary
		return explorer.Twin{System: sys}
	}
	everywhere := func(model.View) bool { return true }
	untilAnswer := func(v model.View) bool {
		return !slices.ContainsFunc(v.InFlight(), func(m model.Message[any]) bool { return m.To == 1 })
	}
	for name, ofBroken := range map[string]func(model.View) bool{"none": nil, "a wider one": everywhere} {
		r := exploreTwins(t, within(atOnce, ofBroken), within(atOnce, untilAnswer))
		if !hasCaveat(r.Fixed, explorer.CaveatOtherSetting, "") {
			t.Errorf("the broken twin has %s, and the caveats are %v", name, r.Fixed.Caveats)
		}
	}
	wantCaveats(t, exploreTwins(t, within(atOnce, nil), within(afterBackup, everywhere)).Fixed)
}

func TestAFixCanRejectEveryMessage(t *testing.T) {
	twin := func(isFixed bool) explorer.Twin {
		open := func(_ bool, key string) bool { return key == "signed" || !isFixed }
		return explorer.Twin{System: commanded(false, open, func(isOpen bool) bool { return isOpen }, "forged")}
	}
	r := exploreTwins(t, twin(false), twin(true))
	wantCaveats(t, r.Fixed, explorer.CaveatIdleMessages)
	if r.Fixed.Verdict != explorer.Holds || r.Proof == nil || r.Proof.Caveats != nil {
		t.Errorf("%s, with the proof %+v", r.Fixed.Verdict, r.Proof)
	}
	if alone := exploreWhole(t, twin(true).System, explorer.Options{}); alone.Verdict != explorer.Untested {
		t.Errorf("without its twin: %s", alone.Verdict)
	}
}

func TestAFixIsMarkedOnlyInTheSameSetting(t *testing.T) {
	for _, isLossy := range []bool{false, true} {
		broken := backedUp(atOnce)
		broken.Lossy = isLossy
		r := exploreTwins(t, explorer.Twin{System: broken}, explorer.Twin{System: backedUp(afterBackup)})
		isMarked := strings.Contains(string(r.Broken.Violation.Story), `"fix"`)
		if isMarked == isLossy {
			t.Errorf("only the broken twin loses messages: %t; a move is marked: %t", isLossy, isMarked)
		}
	}
}
