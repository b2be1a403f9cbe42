package explorer_test

import (
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// Where a search that has no end was cut, it says what grew; one that has an end,
// or grows in breadth alone, says nothing.
func TestWhatGrowsWithoutEnd(t *testing.T) {
	longtest.Require(t)
	counter := model.Of(scripted[int, ticket]{actions: countTo[ticket](1 << 30)})
	still := model.Of(scripted[int, ticket]{actions: countTo[ticket](3)})
	nag := model.Of(scripted[int, ticket]{actions: action("nag", func(s int) (int, []model.Message[ticket], bool) {
		return s, send(2, ticket{7}), true
	})})
	for _, tt := range []struct {
		name string
		sys  model.System
		want string
	}{
		{"a counter", systemOf(still, counter), "the state of agent 2 keeps growing ("},
		{"a message that is sent again and again", systemOf(nag, still), "the number of copies of ticket N=7 from agent 1 to agent 2 keeps growing ("},
		{"a large system", counters(3, 14), ""},
	} {
		r := explore(t, tt.sys, explorer.Options{MaxStates: 2000})
		if tt.want == "" && len(r.Notes) > 0 || tt.want != "" && (len(r.Notes) != 1 || !strings.HasPrefix(r.Notes[0], tt.want)) {
			t.Errorf("%s: the notes are %q, want %q", tt.name, r.Notes, tt.want)
		}
		if r.Complete {
			t.Errorf("%s: nothing was cut", tt.name)
		}
		several, err := exploreTogether(t, tt.sys, explorer.Options{MaxStates: 2000}, newExchange(3))
		if err != nil || len(several.Notes) != len(r.Notes) {
			t.Errorf("%s: the notes of several processes are %q, %v", tt.name, several.Notes, err)
		}
	}
}

// A long search says once what keeps growing, while it runs.
func TestProgressOfAnEndlessSearch(t *testing.T) {
	sys := systemOf(model.Of(scripted[int, ticket]{actions: countTo[ticket](1 << 30)}))
	growing, err := explorer.GrowingAfter(t.Context(), sys, explorer.Options{MaxStates: 2000}, 4*time.Second, 5*time.Second, 20*time.Second)
	if err != nil || len(growing) != 3 || len(growing[0]) != 0 || len(growing[1]) != 1 || len(growing[2]) != 0 {
		t.Errorf("%q, %v", growing, err)
	}
}

// A pile of messages is named at the first progress, on each network that counts copies.
func TestProgressOfAPile(t *testing.T) {
	nag := model.Of(scripted[int, ticket]{actions: action("nag", func(s int) (int, []model.Message[ticket], bool) {
		return s, send(2, ticket{7}), true
	})})
	for _, network := range []model.Network{model.Bag, model.Fifo, model.TCP} {
		sys := systemOf(nag, model.Of(scripted[int, ticket]{}))
		sys.Network = network
		growing, err := explorer.GrowingAfter(t.Context(), sys, explorer.Options{MaxStates: 200}, time.Second, 2*time.Second)
		if err != nil || len(growing[0]) != 1 || len(growing[1]) != 0 {
			t.Fatalf("%s: %q, %v", network, growing, err)
		}
		if want := "the number of copies of ticket N=7 from agent 1 to agent 2 keeps growing"; !strings.HasPrefix(growing[0][0], want) {
			t.Errorf("%s: the warning is %q, want %q", network, growing[0][0], want)
		}
	}
}

// If the pile is at a crashed agent, the progress also says why the reduction does not remove it.
func TestProgressOfAPileAtACrashedAgent(t *testing.T) {
	for want, o := range map[string]explorer.Options{
		"because the boundary reads the messages in flight: let it read only": {MaxStates: 3000},
		"because of --reduce none": {MaxStates: 3000, NoReduction: true},
	} {
		growing, err := explorer.GrowingAfter(t.Context(), crashingElection(t), o, time.Second)
		if err != nil || !strings.Contains(strings.Join(growing[0], "\n"), want) {
			t.Errorf("the warnings are %q, %v; want %q", growing, err, want)
		}
	}
}

// crashingElection is infinite, because heartbeats to a crashed server pile up, and its boundary reads them.
func crashingElection(t *testing.T) model.System {
	sys := made(t, "election", model.Config{})
	sys.Crash = []model.ID{1, 2, 3}
	sys.Budgets = map[model.Budget]int{model.Crashes: 1, model.Partitions: 0}
	return sys
}

// A set would make a property of infinite runs hold without any retry.
func TestRemedyForRetries(t *testing.T) {
	retry := action("retry", func(s int) (int, []model.Message[ticket], bool) { return s, send(1, ticket{7}), true })
	retry[0].Kind = model.Timer
	sys := systemOf(model.Of(scripted[int, ticket]{actions: retry}))
	for remedy, properties := range map[string][]model.Property{
		"use --network set": nil,
		"use --timers-last": {model.Eventually("done", func(model.View) bool { return false })},
	} {
		sys.Properties = properties
		r := explore(t, sys, explorer.Options{MaxStates: 100})
		if !strings.Contains(strings.Join(r.Notes, "\n"), remedy) {
			t.Errorf("the notes are %q, want %q", r.Notes, remedy)
		}
	}
}
