package scenario

import (
	"cmp"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// report returns a report in which all numbers differ.
func report() *explorer.Report {
	return &explorer.Report{
		Verdict: explorer.Violated, States: 1, Transitions: 2, Depth: 3, Halted: 4, Inconsistent: 5, Terminal: 6,
		ShortestHalt: new(7), HandlerCalls: 8, LabelNodes: new(9), LabelEdges: new(10), LabelWipeEdges: new(11),
		Unhandled: &[]explorer.Unhandled{{AgentState: "I0", Message: "Accept n=1", Moves: 12}, {AgentState: "L1", Message: "Promise n=1", Moves: 13}},
		Properties: []explorer.PropertyReport{
			{Name: "one leader", Verdict: explorer.Violated},
			{Name: "elected", Verdict: explorer.Holds},
		},
		Violation: &explorer.Violation{
			Property: "one leader", Reason: "agents 1 and 2 both lead", Moves: 14, LoopFrom: new(15), State: "LL",
			Path: []trace.Step{{Label: "campaign 1", State: "LF"}, {Label: "{Vote;2->1}", State: "LL"}},
		},
	}
}

// everything returns a Want that matches report completely.
func everything() Want {
	return Want{
		Verdict: explorer.Violated, States: 1, Transitions: new(2), Depth: new(3), Halted: new(4), Inconsistent: new(5), Terminal: new(6),
		ShortestHalt: new(7), HandlerCalls: new(8), LabelNodes: 9, LabelEdges: new(10), LabelWipeEdges: new(11),
		Unhandled:  map[string]int{"I0 Accept n=1": 12, "L1 Promise n=1": 13},
		Properties: map[string]explorer.Verdict{"one leader": explorer.Violated, "elected": explorer.Holds},
		Property:   "one leader", Reason: "agents 1 and 2 both lead", Moves: new(14), Path: []string{"campaign 1", "{Vote;2->1}"},
		LoopFrom: new(15), EndsIn: "LL",
	}
}

func TestEverythingAsWanted(t *testing.T) {
	if failure := mismatch(everything(), report()); failure != "" {
		t.Error(failure)
	}
}

// A Want without any field fails.
func TestNothingWanted(t *testing.T) {
	for name, w := range map[string]Want{"nothing": {}, "no properties": {Properties: map[string]explorer.Verdict{}}} {
		if failure := mismatch(w, report()); !strings.HasPrefix(failure, "The case checks nothing: ") {
			t.Errorf("%s: %q", name, failure)
		}
	}
}

// The verdict Untested fails unless the case expects it.
func TestUntestedIsNotWanted(t *testing.T) {
	for _, tt := range []struct {
		want   Want
		passes bool
	}{
		{Want{States: 1}, false},
		{Want{Verdict: explorer.Holds}, false},
		{Want{Verdict: explorer.Untested}, true},
		{Want{Verdict: explorer.Holds, Accept: []explorer.Caveat{{Kind: explorer.CaveatUntested}}}, true},
	} {
		r := &explorer.Report{Verdict: explorer.Untested, States: 1}
		failure := cmp.Or(mismatch(tt.want, r), tt.want.judge(r, nil, nil, "Want"))
		if (failure == "") != tt.passes || !tt.passes && !strings.Contains(failure, "ntested") {
			t.Errorf("%+v: %q", tt.want, failure)
		}
	}
}

// TestEachFieldIsChecked changes one field of a Want at a time. The failure must contain only this
// field, with both values.
func TestEachFieldIsChecked(t *testing.T) {
	changes := []struct {
		field         string
		want          func(*Want)
		wanted, found string
	}{
		{"verdict", func(w *Want) { w.Verdict = explorer.Holds }, "holds", "violated"},
		{"states", func(w *Want) { w.States = 99 }, "99", "1"},
		{"transitions", func(w *Want) { w.Transitions = new(0) }, "0", "2"},
		{"depth", func(w *Want) { w.Depth = new(0) }, "0", "3"},
		{"halted_states", func(w *Want) { w.Halted = new(0) }, "0", "4"},
		{"inconsistent_states", func(w *Want) { w.Inconsistent = new(0) }, "0", "5"},
		{"terminal_states", func(w *Want) { w.Terminal = new(0) }, "0", "6"},
		{"shortest_halt", func(w *Want) { w.ShortestHalt = new(0) }, "0", "7"},
		{"handler_calls", func(w *Want) { w.HandlerCalls = new(0) }, "0", "8"},
		{"label_nodes", func(w *Want) { w.LabelNodes = 99 }, "99", "9"},
		{"label_edges", func(w *Want) { w.LabelEdges = new(0) }, "0", "10"},
		{"label_wipe_edges", func(w *Want) { w.LabelWipeEdges = new(0) }, "0", "11"},
		{"unhandled", func(w *Want) { w.Unhandled = map[string]int{"I0 Accept n=1": 12, "L1 Promise n=1": 0} }, "0", "L1 Promise n=1: 13"},
		{"unhandled", func(w *Want) { w.Unhandled = map[string]int{} }, "nothing", "I0 Accept n=1: 12"},
		{"properties", func(w *Want) { w.Properties = map[string]explorer.Verdict{"elected": explorer.NotReached} }, "not reached", "elected: holds"},
		{"properties", func(w *Want) { w.Properties = map[string]explorer.Verdict{"unknown": explorer.Holds} }, "holds", "unknown: nothing"},
		{"violation.property", func(w *Want) { w.Property = "another" }, "another", "one leader"},
		{"violation.reason", func(w *Want) { w.Reason = "agents 1 and 3 both lead" }, "3 both", "2 both"},
		{"violation.moves", func(w *Want) { w.Moves = new(0) }, "0", "14"},
		{"violation.path", func(w *Want) { w.Path = []string{"campaign 1", "{Vote;3->1}"} }, "campaign 1, {Vote;3->1}", "campaign 1, {Vote;2->1}"},
		{"violation.path", func(w *Want) { w.Path = []string{} }, "no moves", "campaign 1"},
		{"violation.loop_from", func(w *Want) { w.LoopFrom = new(0) }, "0", "15"},
		{"violation.state", func(w *Want) { w.EndsIn = "LF" }, "LF", "LL"},
	}
	for _, c := range changes {
		w := everything()
		c.want(&w)
		failure := mismatch(w, report())
		found, wanted, _ := strings.Cut(failure, ", want ")
		if !strings.Contains(found, "\n  "+c.field) || !strings.Contains(wanted, c.wanted) || !strings.Contains(found, c.found) {
			t.Errorf("%s: want a failure that names it, %s and %s; got:\n%s", c.field, c.wanted, c.found, failure)
		}
	}
}

// TestAbsent expects fields that the report does not have.
func TestAbsent(t *testing.T) {
	empty := &explorer.Report{Verdict: explorer.Holds, States: 1}
	for field, w := range map[string]Want{
		"shortest_halt":       {ShortestHalt: new(0)},
		"label_nodes":         {LabelNodes: 1},
		"unhandled":           {Unhandled: map[string]int{}},
		"violation.property":  {Property: "one leader"},
		"violation.moves":     {Moves: new(0)},
		"violation.path":      {Path: []string{}},
		"violation.loop_from": {LoopFrom: new(0)},
	} {
		failure := mismatch(w, empty)
		if !strings.Contains(failure, "  "+field+": nothing, want ") {
			t.Errorf("%s: want a failure that says it is absent; got:\n%s", field, failure)
		}
	}
}

func TestCheckHook(t *testing.T) {
	w := Want{States: 99, Check: func(r *explorer.Report) error { return errors.New("the hook was given " + r.Violation.State) }}
	if failure := mismatch(w, report()); !strings.Contains(failure, "  states: ") || !strings.HasSuffix(failure, "\nthe hook was given LL") {
		t.Errorf("want both failures; got:\n%s", failure)
	}
	w = Want{Check: func(*explorer.Report) error { return nil }}
	if failure := mismatch(w, report()); failure != "" {
		t.Error(failure)
	}
}

func TestRefused(t *testing.T) {
	refusal := errors.New("Receive of agent 1 panics: no")
	for _, c := range []struct {
		want string
		err  error
		says string
	}{
		{"", refusal, "the search returned an error: Receive of agent 1 panics: no"},
		{"panics", refusal, ""},
		{"is not pure", refusal, `the error of the search does not contain "is not pure": Receive of agent 1 panics: no`},
		{"panics", nil, `the search returned no error, but Want.Error is "panics"`},
	} {
		if got := errorMismatch(c.want, &model.System{}, c.err); got != c.says {
			t.Errorf("want %q of %v: %q, not %q", c.want, c.err, got, c.says)
		}
	}
}

func TestShown(t *testing.T) {
	sys := &model.System{Agents: []model.Node{model.Of(election{}), model.Of(election{})}}
	shown := func(r *explorer.Report) string { return describe(r, sys) }
	const path = `violated: one leader, after 14 moves: agents 1 and 2 both lead
 1  agent 1            campaign
 2  agent 2 → agent 1  Vote
`
	r := report()
	r.Violation.LoopFrom = nil
	r.Violation.Path = []trace.Step{{Label: "campaign 1", From: 1, To: 1}, {Label: "{Vote;2->1}", From: 2, To: 1}}
	if got := shown(r); got != path {
		t.Errorf("got\n%s\nwant\n%s", got, path)
	}
	if got := shown(&explorer.Report{Verdict: explorer.Incomplete, States: 3}); got != "incomplete: no violation in 3 states, but not all was explored\nfaults allowed: none\n" {
		t.Error(got)
	}
	one := &explorer.Report{Verdict: explorer.Incomplete, States: 1, Bounds: []explorer.Bound{{Name: "boundary", Cut: 2}}, Notes: []string{"it grew"}}
	if got := shown(one); !strings.HasSuffix(got, "The boundary left 2 states unexpanded.\nfaults allowed: none\nNote: it grew\n") {
		t.Error(got)
	}
	if got := shown(nil); got != "" {
		t.Error(got)
	}
}

func TestCommand(t *testing.T) {
	node := model.Of(election{})
	small := model.System{Name: "election", Agents: []model.Node{node}}
	large := model.System{
		Name: "two phase", Agents: []model.Node{node, node, node}, Network: model.Set,
		Params: map[string]int{"managers": 2, "faults": 0},
		Starts: map[model.ID]string{3: "it's", 1: "x"}, Wipe: []model.ID{3, 1, 3},
	}
	all := explorer.Options{
		Search: explorer.DFS, NoReduction: true, Workers: 3, Depth: new(0), MaxStates: 10, MaxTime: time.Minute, MaxMemory: 1 << 20, KeepGoing: true,
		Properties: []string{"one leader", "elected"}, HandlerTime: time.Second, Graph: explorer.LabelGraph,
	}
	for _, c := range []struct {
		system  model.System
		options explorer.Options
		want    string
	}{
		{small, explorer.Options{}, "caulk explore --algo election --agents 1 --network bag"},
		{small, explorer.Options{Search: explorer.Random, MaxStates: 9},
			"caulk explore --algo election --agents 1 --network bag --search random --seed 0 --max-states 9"},
		{large, all, `caulk explore --algo 'two phase' --agents 3 --param faults=0 --param managers=2 --start 1=x --start '3=it'\''s' --network set --wipe 1,3` +
			` --search dfs --reduce none --property 'one leader,elected' --keep-going --depth 0 --max-states 10 --max-time 1m0s --max-memory 1048576 --handler-time 1s`},
	} {
		if got := Command(&c.system, c.options); got != c.want {
			t.Errorf("got\n%s\nwant\n%s", got, c.want)
		}
	}
}
