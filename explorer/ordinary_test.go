package explorer_test

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// These systems do ordinary things that a check or a proof of the search could take for mistakes.

// Only the order within each queue counts, so a handler may range over a map of its receivers.
func TestReceiversInTheOrderOfAMap(t *testing.T) {
	herald := scripted[bool, int]{fresh: func(model.ID, int) (_ bool, sent []model.Message[int]) {
		for id := range (model.IDSet{2: true, 3: true}) {
			sent = slices.Concat(sent, send(id, 2), send(id, 1))
		}
		return true, sent
	}}
	digits := model.Of(scripted[int, int]{receive: func(n int, m model.Message[int]) (int, []model.Message[int]) {
		return 10*n + m.Body, nil
	}})
	for _, network := range []model.Network{model.Fifo, model.TCP} {
		sys := withProperties(systemOf(model.Of(herald), digits, digits), neverIn(func(n int) bool { return n == 1 }))
		sys.Network = network
		r := explore(t, sys, explorer.Options{})
		if r.Verdict != explorer.Holds || r.States != 9 {
			t.Errorf("%s: %s in %d states, want holds in 9", network, r.Verdict, r.States)
		}
	}
}

type storeRequest struct{ Key string }

func (storeRequest) Kind() string { return "Store" }

// The method Kind panics for a nil pointer.
func TestBodiesMayBeNilPointers(t *testing.T) {
	agent := model.Of(scripted[int, storeRequest]{
		fresh: func(self model.ID, _ int) (int, []model.Message[storeRequest]) {
			return 0, send(3-self, storeRequest{"a"})
		},
		receive: func(n int, _ model.Message[storeRequest]) (int, []model.Message[storeRequest]) { return n + 1, nil },
	})
	sys := withProperties(systemOf(agent, agent), neverIn(func(n int) bool { return n > 1 }))
	sys.Bodies = []any{(*storeRequest)(nil)}
	r := explore(t, sys, explorer.Options{})
	if r.Verdict != explorer.Holds || len(r.Caveats) > 0 {
		t.Errorf("%s, with the caveats %v", r.Verdict, r.Caveats)
	}
}

// A proof without clocks reaches the state, but must not keep an effort from refuting it.
func TestAnEffortRefutesAStateThatTheClocksExclude(t *testing.T) {
	longtest.Require(t)
	type session struct {
		Warning, End       model.Countdown
		IsOpen, IsUnwarned bool
	}
	open := func(s session) (session, []model.Message[int], bool) {
		isDue := !s.IsOpen
		s.IsOpen = true
		s.Warning.Start()
		s.End.Start()
		return s, nil, isDue
	}
	end := func(s session) (session, []model.Message[int]) {
		s.IsUnwarned = s.Warning.Running()
		return s, nil
	}
	agent := model.Of(scripted[session, int]{actions: []model.Action[session, int]{
		{Name: "open", Do: open},
		model.Expiry[session, int]("warn", 10, func(s *session) *model.Countdown { return &s.Warning }, nil),
		model.Expiry("end", 32, func(s *session) *model.Countdown { return &s.End }, end),
	}})
	sys := withProperties(systemOf(agent, agent, agent, agent),
		neverIn(func(s session) bool { return s.End.Running() && !s.IsOpen }),
		model.Sometimes("unwarned", func(v model.View) bool { return model.StateOf[session](v, 1).IsUnwarned }))
	r := explore(t, sys, explorer.Options{Effort: 1})
	if got := r.Properties[1]; got.Verdict != explorer.NotReached {
		t.Errorf("%q is %s", got.Name, got.Verdict)
	}
}
