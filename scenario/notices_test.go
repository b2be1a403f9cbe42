package scenario_test

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

// deaf is never told of a break. It greets agent 1 when it starts.
type deaf struct{}

type hearing struct{ Notices, Greetings int }

func (deaf) Fresh(model.ID, []model.ID, int) (hearing, []model.Message[string]) {
	return hearing{}, model.Send(1, "hello")
}

func (deaf) Receive(s hearing, _ model.Message[string]) (hearing, []model.Message[string]) {
	s.Greetings++
	return s, nil
}

type alert struct{ deaf }

func (alert) Disconnected(s hearing, _ model.Break) (hearing, []model.Message[string]) {
	s.Notices++
	return s, nil
}

type otherwiseDisconnected struct{ deaf }

func (otherwiseDisconnected) Disconnected(hearing) bool { return true }

type misspelt struct{ deaf }

func (misspelt) Disconnect(s hearing, _ model.Break) (hearing, []model.Message[string]) {
	return s, nil
}

// neverTold returns two equal agents, with the property that none is told of a break.
func neverTold(agent model.Node) model.System {
	isUntold := func(_ model.ID, s hearing) error {
		if s.Notices > 0 {
			return errors.New("it was told")
		}
		return nil
	}
	return model.System{
		Agents:     []model.Node{agent, agent},
		Network:    model.TCP,
		Properties: []model.Property{model.EachAgent("untold", isUntold)},
	}
}

func TestOnlyAVersionWithTheMethodIsTold(t *testing.T) {
	with, without := neverTold(model.Of(alert{})), neverTold(model.Of(deaf{}))
	for name, c := range map[string]struct {
		older, newer model.System
		moves        int
	}{
		"the older": {with, without, 2},
		"the newer": {without, with, 3}, // its own upgrade tells it nothing
	} {
		sys, err := scenario.Rolling(c.older, c.newer, scenario.Rollout{})
		if err != nil {
			t.Fatal(err)
		}
		r, err := explorer.Explore(t.Context(), sys, explorer.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if r.Violation == nil || r.Violation.Property != "untold" || r.Violation.Moves != c.moves {
			t.Errorf("%s has it: %+v, want %d moves", name, r.Violation, c.moves)
		}
	}
}

func TestARolloutWithoutHeartbeatsHasACaveat(t *testing.T) {
	for name, c := range map[string]struct {
		older     model.Node
		crash     []model.ID
		hasCaveat bool
	}{
		"it adds the method": {model.Of(deaf{}), []model.ID{2}, true},
		"without a crash":    {model.Of(deaf{}), nil, false},
		"both have it":       {model.Of(alert{}), []model.ID{2}, false},
	} {
		newer := neverTold(model.Of(alert{}))
		newer.Crash, newer.Properties = c.crash, nil
		sys, err := scenario.Rolling(neverTold(c.older), newer, scenario.Rollout{})
		if err != nil {
			t.Fatal(err)
		}
		r, err := explorer.Explore(t.Context(), sys, explorer.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if slices.ContainsFunc(r.Caveats, func(c explorer.Caveat) bool { return c.Kind == explorer.CaveatOtherVersion }) != c.hasCaveat {
			t.Errorf("%s: the caveats are %v", name, r.Caveats)
		}
	}
}

func TestAMethodThatIsNeverCalledGetsANote(t *testing.T) {
	onFifo := neverTold(model.Of(alert{}))
	onFifo.Network, onFifo.Budgets = model.Fifo, map[model.Budget]int{model.Disconnects: 0}
	for want, sys := range map[string]model.System{
		"only tcp has connections":                       onFifo,
		"a method Disconnect that takes":                 neverTold(model.Of(misspelt{})),
		"but not Disconnected(scenario_test.hearing, mo": neverTold(model.Of(otherwiseDisconnected{})),
	} {
		sys.Crash = []model.ID{2}
		r, err := explorer.Explore(t.Context(), sys, explorer.Options{})
		if err != nil {
			t.Fatal(err)
		}
		hasNote := slices.ContainsFunc(r.Notes, func(note string) bool { return strings.Contains(note, want) })
		isIgnored := len(r.Caveats) == 1 && r.Caveats[0].Kind == explorer.CaveatIgnoredNotices
		hasRightCaveats := isIgnored
		if sys.Network != model.TCP {
			hasRightCaveats = len(r.Caveats) == 0
		}
		if r.Verdict != explorer.Holds || !hasNote || !hasRightCaveats {
			t.Errorf("%s, with the notes %q and the caveats %v; want the note %q, and on tcp its caveat", r.Verdict, r.Notes, r.Caveats, want)
		}
	}
}

// gapless sends two numbers to agent 1, which keeps the first that it gets.
type gapless struct{}

func (gapless) Fresh(self model.ID, _ []model.ID, _ int) (int, []model.Message[int]) {
	if self == 1 {
		return 0, nil
	}
	return 0, []model.Message[int]{{To: 1, Body: 1}, {To: 1, Body: 2}}
}

func (gapless) Receive(first int, m model.Message[int]) (int, []model.Message[int]) {
	return cmp.Or(first, m.Body), nil
}

type idlyTold struct{ gapless }

func (idlyTold) Disconnected(s int, _ model.Break) (int, []model.Message[int]) { return s, nil }

func TestTheMethodAloneIsNoFix(t *testing.T) {
	crashing := func(agent model.Node) explorer.Twin {
		sys := neverTold(agent)
		sys.Crash = []model.ID{2}
		return explorer.Twin{System: sys}
	}
	lossy := func(agent model.Node) explorer.Twin {
		noGap := model.EachAgent("no gap", func(_ model.ID, first int) error {
			if first > 1 {
				return errors.New("it has missed 1")
			}
			return nil
		})
		return explorer.Twin{System: model.System{Agents: []model.Node{agent, agent}, Network: model.TCP, Lossy: true, Properties: []model.Property{noGap}}}
	}
	for want, twins := range map[explorer.CaveatKind][2]explorer.Twin{
		explorer.CaveatLostActivity: {crashing(model.Of(alert{})), crashing(model.Of(deaf{}))},
		explorer.CaveatOtherSetting: {lossy(model.Of(gapless{})), lossy(model.Of(idlyTold{}))},
	} {
		r, err := explorer.ExploreTwins(t.Context(), twins[0], twins[1], explorer.Options{Effort: 1})
		if err != nil {
			t.Fatal(err)
		}
		isIt := func(c explorer.Caveat) bool { return c.Kind == want && strings.Contains(c.Text, "Disconnected") }
		if !slices.ContainsFunc(r.Fixed.Caveats, isIt) {
			t.Errorf("the caveats are %v, want one of the kind %s", r.Fixed.Caveats, want)
		}
	}
}
