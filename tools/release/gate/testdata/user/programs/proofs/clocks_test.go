package proofs

import (
	"encoding/json"
	"errors"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

type session struct {
	Warning, End model.Countdown
	Opened       int
	IsUnwarned   bool // it has ended before its warning, which the clocks never allow
}

// sessions has agents that each open one session, at any time. An agent calls impossible if it has
// to clean up after an end without a warning.
func sessions(impossible func(...any)) model.System {
	open := func(s session) (session, []number, bool) {
		s.Opened++
		s.Warning.Start()
		s.End.Start()
		return s, nil, s.Opened == 1
	}
	end := func(s session) (session, []number) {
		s.IsUnwarned = s.Warning.Running()
		return s, nil
	}
	cleanUp := func(s session) (session, []number, bool) {
		if s.IsUnwarned {
			impossible("a session has ended without a warning")
		}
		return session{Opened: 1}, nil, s.IsUnwarned
	}
	a := agent[session, int]{actions: []model.Action[session, int]{
		{Name: "open", Do: open},
		{Name: "clean up", Do: cleanUp},
		model.Expiry[session, int]("warn", 10, func(s *session) *model.Countdown { return &s.Warning }, nil),
		model.Expiry("end", 32, func(s *session) *model.Countdown { return &s.End }, end),
	}}
	once := model.EachAgent("opened once", func(_ model.ID, s session) error {
		if s.Opened > 1 {
			return errors.New("it is opened twice")
		}
		return nil
	})
	return model.System{Agents: slices.Repeat([]model.Node{model.Of(a)}, 4), Properties: []model.Property{once}}
}

func ignore(...any) {}

func isUnwarned(v model.View) bool { return model.StateOf[session](v, 1).IsUnwarned }

// It relies on an effort that calls no handler in a state that the agent's own clock excludes.
func TestCountdownsExpireInTheirOrder(t *testing.T) {
	run(t, sessions(t.Error), explorer.Options{Effort: 1}, holds)
}

// A script looks for dead code. It relies on never_happened for an action that the clocks exclude.
func TestActionThatTheClocksExclude(t *testing.T) {
	text := command(t, sessions(ignore), 0, "explore", "--algo", "own", "--effort", "1", "--strict", "--json", "-")
	var report map[string]any
	check(t, json.Unmarshal(text, &report))
	if report["never_happened"] == nil {
		t.Error("the report lacks never_happened")
	}
}

// It relies on a proof that only the clocks keep a state from being reached.
func TestStateThatTheClocksExclude(t *testing.T) {
	sys := sessions(ignore)
	sys.Properties = append(sys.Properties, model.Sometimes("unwarned", isUnwarned))
	want := scenario.Want{Properties: map[string]explorer.Verdict{"unwarned": explorer.NotReached}}
	run(t, sys, explorer.Options{Effort: 1}, want)
}
