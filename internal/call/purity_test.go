package call_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

const (
	given   = `Receive of agent 1 in state desk{Notes: [{Text: "a", Lines: [], Index: map[], Next: nil}], Index: map["a": 1], Top: &7, hidden: [1, 2]} given note{Text: "b", Lines: [3], Index: map["b": 2], Next: &{Text: "c", Lines: [], Index: map[], Next: nil}} from 1 is not pure: `
	state   = "it modifies the state passed to it\n"
	message = "it modifies the message passed to it\n"
	again   = "a second call returns a different result\n"
	advice  = "Work on copies (slices.Clone, maps.Clone), and keep clocks, random numbers and package variables out of handlers."
)

type (
	sent    = []model.Message[note]
	handler = func(s desk, m model.Message[note]) (desk, sent)
)

func TestHandlersThatChangeWhatTheyAreGiven(t *testing.T) {
	for _, c := range []struct {
		name    string
		receive handler
		want    string
	}{
		{"the state, through a slice", func(s desk, _ model.Message[note]) (desk, sent) { s.Notes[0].Text = "z"; return s, nil },
			state + "    Notes[0].Text: \"a\" → \"z\"\n"},
		{"through a map", func(s desk, _ model.Message[note]) (desk, sent) { s.Index["b"] = 5; return s, nil },
			state + "    Index[\"b\"]: nothing → 5\n"},
		{"by deleting from a map", func(s desk, _ model.Message[note]) (desk, sent) { delete(s.Index, "a"); return s, nil },
			state + "    Index[\"a\"]: 1 → nothing\n"},
		{"through a pointer", func(s desk, _ model.Message[note]) (desk, sent) { *s.Top++; return s, nil },
			state + "    Top: 7 → 8\n"},
		{"through an unexported field", func(s desk, _ model.Message[note]) (desk, sent) { slices.Reverse(s.hidden); return s, nil },
			state + "    hidden[0]: 1 → 2\n    hidden[1]: 2 → 1\n"},
		{"and answers with another", func(s desk, _ model.Message[note]) (desk, sent) { s.hidden[1] = 9; return desk{}, nil },
			state + "    hidden[1]: 2 → 9\n"},
		{"the message, through a slice", func(s desk, m model.Message[note]) (desk, sent) { m.Body.Lines[0] = 4; return s, nil },
			message + "    Lines[0]: 3 → 4\n"},
		{"the message, through a map", func(s desk, m model.Message[note]) (desk, sent) { clear(m.Body.Index); return s, nil },
			message + "    Index[\"b\"]: 2 → nothing\n"},
		{"the message, through a pointer", func(s desk, m model.Message[note]) (desk, sent) { m.Body.Next.Text = "d"; return s, nil },
			message + "    Next.Text: \"c\" → \"d\"\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := delivers(t, alone(t, clerk(c.receive)))
			e := wantError[*call.ImpureError](t, err, given+c.want+advice)
			if e.Agent != 1 || e.What != "Receive" || len(e.Changes) == 0 {
				t.Errorf("the error says %+v", e)
			}
		})
	}
}

// A handler can modify its own variables and copies.
func TestHandlersThatWorkOnCopies(t *testing.T) {
	got, err := delivers(t, alone(t, clerk(func(s desk, m model.Message[note]) (desk, sent) {
		s.Notes = append(s.Notes, m.Body)
		s.Notes[0] = s.Notes[1] // append has made a copy, because there was no spare capacity
		s.hidden = slices.Concat(s.hidden, []int{3})
		s.Index, s.Top = nil, nil
		return s, nil
	})))
	if err != nil || len(got) != 1 {
		t.Errorf("there are %d outcomes, and the error is %v", len(got), err)
	}
}

func TestHandlersThatAnswerDifferently(t *testing.T) {
	calls := 0
	to := func(id model.ID, text string) sent {
		return sent{{To: id, Body: note{Text: text}}}
	}
	for _, c := range []struct {
		name    string
		receive handler
		want    string
	}{
		{"another state", func(s desk, _ model.Message[note]) (desk, sent) { return desk{hidden: []int{calls}}, nil },
			again + "    hidden[0]: 1 → 2\n"},
		{"another message", func(s desk, _ model.Message[note]) (desk, sent) { return s, to(2, fmt.Sprint(calls)) },
			again + "    [0].Body.Text: \"1\" → \"2\"\n"},
		{"another receiver", func(s desk, _ model.Message[note]) (desk, sent) { return s, to(model.ID(calls), "x") },
			again + "    [0].To: 1 → 2\n"},
		{"more messages", func(s desk, _ model.Message[note]) (desk, sent) { return s, slices.Repeat(to(1, "x"), calls) },
			again + "    [1]: nothing → {From: 1, To: 1, Body: note{Text: \"x\", Lines: [], Index: map[], Next: nil}}\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			calls = 0
			receive := func(s desk, m model.Message[note]) (desk, sent) {
				calls++
				return c.receive(s, m)
			}
			_, err := delivers(t, alone(t, clerk(receive)))
			wantError[*call.ImpureError](t, err, given+c.want+advice)
			if calls != 2 {
				t.Errorf("the handler was called %d times", calls)
			}
		})
	}
}

func TestTheOrderForOneReceiverCountsOnlyInQueues(t *testing.T) {
	for _, network := range []model.Network{model.Bag, model.Set, model.Fifo, model.TCP} {
		calls := 0
		agent := clerk(func(s desk, _ model.Message[note]) (desk, sent) {
			calls++
			s.Index = map[string]int{"a": 1, "b": 2}
			return s, sent{{To: 2, Body: note{Text: fmt.Sprint(calls % 2)}}, {To: 2, Body: note{Text: fmt.Sprint(1 - calls%2)}}}
		})
		_, err := delivers(t, caller(t, model.System{Agents: []model.Node{model.Of(agent), model.Of(agent)}, Network: network}, 0))
		namesMap := err != nil && strings.Contains(err.Error(), "the map Index")
		if namesMap != network.Ordered() || (err != nil) != network.Ordered() {
			t.Errorf("%s: %v", network, err)
		}
	}
}

func TestTheOrderOfReceiversDoesNotCount(t *testing.T) {
	first := model.ID(1)
	_, err := delivers(t, alone(t, clerk(func(s desk, _ model.Message[note]) (desk, sent) {
		first = 3 - first
		return s, sent{{To: first}, {To: 3 - first}}
	})))
	if err != nil {
		t.Error(err)
	}
}

// A handler that modifies an earlier result is detected, although both results are then the same
// value.
func TestHandlersThatKeepWhatTheyAnswered(t *testing.T) {
	kept := []int{0}
	_, err := delivers(t, alone(t, clerk(func(desk, model.Message[note]) (desk, sent) {
		kept[0]++
		return desk{hidden: kept}, nil
	})))
	wantError[*call.ImpureError](t, err, given+again+"    hidden[0]: 1 → 2\n"+advice)
}

// Handlers that panic only in the first or the second call are detected.
func TestHandlersThatPanicOnce(t *testing.T) {
	for _, when := range []int{1, 2} {
		calls := 0
		once := func() {
			if calls++; calls == when {
				panic("late")
			}
		}
		_, err := delivers(t, alone(t, clerk(func(s desk, _ model.Message[note]) (desk, sent) { once(); return s, nil })))
		wantError[*call.ImpureError](t, err, given+"it panics in only one of two equal calls: late\n"+advice)

		calls = 0
		w, o := watched(t, 0, func(n int, _ model.Event) int { once(); return n })
		_, err = w.Observe(memory(t, w), call.Event{Kind: model.Deliver, Agent: 1, Message: &o.Sent[0], Before: o.Next, After: o.Next})
		if e := new(call.ImpureError); !errors.As(err, &e) || e.Why != "it panics in only one of two equal calls: late" {
			t.Errorf("the observer: %v", err)
		}
	}
}

// Actions that are possible only in the first call are detected.
func TestActionsThatAnswerDifferently(t *testing.T) {
	calls := 0
	fickle := agent[int, note]{actions: []model.Action[int, note]{
		{Name: "always", Do: func(s int) (int, sent, bool) { return s + 1, nil, true }},
		{Name: "once", Do: func(s int) (int, sent, bool) { calls++; return s, nil, calls == 1 }},
	}}
	c := alone(t, fickle)
	_, err := c.Outcomes(model.Act, 1, begin(t, c).Next, nil)
	wantError[*call.ImpureError](t, err, "an own action \"once\" of agent 1 in state 0 is not pure: it is possible in only one of two equal calls\n"+advice)

	// In the second call, another action is possible.
	calls = 0
	fickle.actions[0].Do = func(s int) (int, sent, bool) { return s, nil, calls%2 == 1 }
	fickle.actions[1].Do = func(s int) (int, sent, bool) { calls++; return s, nil, calls%2 == 1 }
	c = alone(t, fickle)
	_, err = c.Outcomes(model.Act, 1, begin(t, c).Next, nil)
	wantError[*call.ImpureError](t, err, "an own action \"once\" of agent 1 in state 0 is not pure: it is possible in only one of two equal calls\n"+advice)
}

func TestActionsThatChangeTheState(t *testing.T) {
	c := alone(t, agent[[]int, note]{
		fresh:   func(model.ID, []model.ID, int) ([]int, sent) { return []int{1}, nil },
		actions: []model.Action[[]int, note]{{Name: "spoil", Do: func(s []int) ([]int, sent, bool) { s[0] = 2; return nil, nil, false }}},
	})
	_, err := c.Outcomes(model.Act, 1, begin(t, c).Next, nil)
	wantError[*call.ImpureError](t, err, "an own action \"spoil\" of agent 1 in state []int{1} is not pure: "+state+"    [0]: 1 → 2\n"+advice)
}

func TestFreshThatAnswersDifferently(t *testing.T) {
	calls := 0
	counts := agent[int, note]{fresh: func(model.ID, []model.ID, int) (int, sent) { calls++; return calls, nil }}
	_, err := alone(t, counts).Begin(0, 1)
	wantError[*call.ImpureError](t, err, "Fresh of agent 1 is not pure: "+again+"    1 → 2\n"+advice)

	sys := model.System{Agents: []model.Node{model.Of(counts)}, Wipe: []model.ID{1}}
	_, err = caller(t, sys, 0).Outcomes(model.Wipe, 1, "\x00\x02", nil) // incarnation 0, state 1
	wantError[*call.ImpureError](t, err, "Fresh of agent 1 in state 1 is not pure: "+again+"    3 → 4\n"+advice)
}

// Each call has its own copy of the population, which it can keep and modify.
func TestThePopulationIsPrivate(t *testing.T) {
	var kept []model.ID
	c := alone(t, agent[string, note]{fresh: func(_ model.ID, population []model.ID, _ int) (string, sent) {
		text := fmt.Sprint(population)
		kept = population
		kept[0] = 9
		return text, nil
	}})
	for range 2 {
		if got := c.Local(1, begin(t, c).Next).State; got != "[1 2]" {
			t.Errorf("the population is %v", got)
		}
	}
}
