package scenario_test

import (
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

func TestAMethodThatIsNeverCalledGetsANote(t *testing.T) {
	onFifo := neverTold(model.Of(alert{}))
	onFifo.Network = model.Fifo
	for want, sys := range map[string]model.System{
		"only tcp has connections":                       onFifo,
		"but not Disconnected(scenario_test.hearing, mo": neverTold(model.Of(otherwiseDisconnected{})),
	} {
		sys.Crash = []model.ID{2}
		r, err := explorer.Explore(t.Context(), sys, explorer.Options{})
		if err != nil {
			t.Fatal(err)
		}
		hasNote := slices.ContainsFunc(r.Notes, func(note string) bool { return strings.Contains(note, want) })
		if r.Verdict != explorer.Holds || !hasNote || len(r.Caveats) > 0 {
			t.Errorf("%s, with the notes %q and the caveats %v; want only the note %q", r.Verdict, r.Notes, r.Caveats, want)
		}
	}
}
