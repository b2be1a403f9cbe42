package report

import (
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/pass"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

func TestPath(t *testing.T) {
	told := &story.Story{Start: &story.Step{State: "R1I0I0"}, Steps: []story.Step{
		{Label: "{Prepare;1->3;n=1}", State: "R1I0P1", Details: []string{"State: Idle{} → Promised{}", "N: 0 → 1", "sends {Promise;3->1;n=1}"}},
		{Label: "tick 2", State: "R1I1P1", Details: []string{"does nothing"}},
		{Label: "Wipe 3", Details: []string{"panics"}},
	}}
	want := `  0  R1I0I0
  1  {Prepare;1->3;n=1}  R1I0P1
       State: Idle{} → Promised{}
       N: 0 → 1
       sends {Promise;3->1;n=1}
  2  tick 2  R1I1P1
       does nothing
  3  Wipe 3
       panics
`
	p := new(terminal.Page)
	writeEveryChange(p, told)
	if p.String() != want {
		t.Errorf("%s\nnot\n%s", p, want)
	}
}

func TestPathWithoutEffects(t *testing.T) {
	p := new(terminal.Page)
	writeEveryChange(p, walk.Unrepeated(&model.System{}, []trace.Step{{Label: "a", State: "S"}}))
	if want := "  1  a  S\n"; p.String() != want {
		t.Errorf("%q, not %q", p, want)
	}
}

func TestPathShowsNoControlCharacters(t *testing.T) {
	p := new(terminal.Page)
	writeEveryChange(p, walk.Unrepeated(&model.System{}, []trace.Step{{Label: "a\x1b[2J", State: "S\nT"}}))
	if want := "  1  a\uFFFD[2J  S\uFFFDT\n"; p.String() != want {
		t.Errorf("%q, not %q", p, want)
	}
}

// A lasso says where its loop begins, or that nothing happens any more.
func TestLasso(t *testing.T) {
	told := &story.Story{Start: &story.Step{State: "S"}, Steps: []story.Step{
		{Label: "a 1", State: "S", Details: []string{"0 → 1"}},
		{Label: "b 1", State: "T", Details: []string{"observer: Calls: 2 → 3"}},
		{Label: "Drop {M;1->2}", State: "T"},
	}}
	want := `  0  S
  1  a 1  S
       0 → 1
LOOP  2  b 1  T
       observer: Calls: 2 → 3
  3  Drop {M;1->2}  T
`
	for loop, text := range map[*int]string{new(1): "     repeats for ever:\n", nil: ""} {
		p := new(terminal.Page)
		told.LoopFrom = loop
		writeEveryChange(p, told)
		if want := strings.Replace(want, "LOOP", text, 1); p.String() != want {
			t.Errorf("loop from %v:\n%s\nnot\n%s", loop, p, want)
		}
	}
}

// The last line is what a terminal or tail shows: it must say it all. A violation comes
// first, with its path.
func TestVerdictLine(t *testing.T) {
	property := explorer.PropertyReport{Name: "a", Verdict: explorer.Holds, Tested: 5}
	missed := explorer.PropertyReport{Name: "b", Verdict: explorer.NotReached}
	idle := explorer.PropertyReport{Name: "c", Verdict: explorer.Untested}
	tests := []struct {
		report explorer.Report
		want   string
		status int
	}{
		{explorer.Report{Verdict: explorer.Holds, Complete: true, States: 5, Properties: []explorer.PropertyReport{property}},
			"holds: every property, in all 5 states", 0},
		{explorer.Report{Verdict: explorer.Holds, Complete: true, States: 1, Properties: []explorer.PropertyReport{property}},
			"holds: every property, in the only state", 0},
		{explorer.Report{Verdict: explorer.Untested, Complete: true, States: 5},
			"untested: there is no property to check, in 5 states", 0},
		{explorer.Report{Verdict: explorer.Untested, Complete: true, States: 5, Properties: []explorer.PropertyReport{property, idle, idle}},
			"untested: c, c: never tested, in 5 states", 0},
		{explorer.Report{Verdict: explorer.Untested, Complete: true, States: 5, Properties: []explorer.PropertyReport{property}},
			"untested: no message ever changed anything, in 5 states", 0},
		{explorer.Report{Verdict: explorer.Holds, Complete: true, States: 1000, Halted: 2, Unhandled: &[]explorer.Unhandled{{}}, Properties: []explorer.PropertyReport{property}},
			"holds: every property, in all 1,000 states, but with 1 unhandled message", 0},
		{explorer.Report{Verdict: explorer.Holds, Complete: true, States: 1000, Halted: 2, Properties: []explorer.PropertyReport{property}},
			"holds: every property, in all 1,000 states, but with 2 states with a halted agent", 0},
		{explorer.Report{Verdict: explorer.Violated, Complete: true, States: 5, Properties: []explorer.PropertyReport{property, missed}},
			"violated: b: not reached in any of 5 states", 1},
		{explorer.Report{Verdict: explorer.Violated, States: 5, Violation: &explorer.Violation{Property: "a", Moves: 1, Reason: "it is wrong\nat length"}},
			"violated: a, after 1 move: it is wrong", 1},
		{explorer.Report{Verdict: explorer.Incomplete, States: 5, Bounds: []explorer.Bound{{Name: "depth", Limit: 3, Cut: 2}}},
			"incomplete: no violation in 5 states, but not all was explored", 0},
		{explorer.Report{Verdict: explorer.Incomplete, States: 5, Bounds: []explorer.Bound{{Name: "boundary", Cut: 2}}, Properties: []explorer.PropertyReport{idle}},
			"incomplete: no violation in 5 states, but nothing beyond the boundary was explored", 0},
		{explorer.Report{Verdict: explorer.Incomplete, States: 5, Bounds: []explorer.Bound{{Name: "depth", Limit: 3, Cut: 2}, {Name: "time", Limit: 1.5, Cut: 2}}},
			"incomplete: no violation in 5 states, but not all was explored", 3},
		{explorer.Report{Verdict: explorer.Incomplete, States: 5, Bounds: []explorer.Bound{{Name: "boundary", Cut: 2}}},
			"incomplete: no violation in 5 states, but nothing beyond the boundary was explored", 0},
		{explorer.Report{Verdict: explorer.Incomplete, States: 5, Bounds: []explorer.Bound{{Name: "depth", Limit: 3, Cut: 2}, {Name: "boundary", Cut: 2}}},
			"incomplete: no violation in 5 states, but not all was explored", 0},
		{explorer.Report{Verdict: explorer.Incomplete, Complete: true, States: 5, Bounds: []explorer.Bound{{Name: "time", Limit: 1.5}}},
			"incomplete: no violation in 5 states, but not all was explored", 3},
		{explorer.Report{Verdict: explorer.Incomplete, States: 5000, Walks: new(int64(70)), Bounds: []explorer.Bound{{Name: "time", Limit: 1.5}}},
			"incomplete: no violation on 70 walks through 5,000 states, which proves nothing", 3},
		{explorer.Report{Verdict: explorer.Violated, States: 5, Violation: &explorer.Violation{Property: "a", Moves: 3, Path: make([]trace.Step, 3), LoopFrom: new(1), Reason: "never"}},
			"violated: a, after 1 move and a loop of 2: never", 1},
		{explorer.Report{Verdict: explorer.Violated, States: 5, Violation: &explorer.Violation{Property: "a", Moves: 3, Path: make([]trace.Step, 3), Reason: "never"}},
			"violated: a, after 3 moves: never", 1},
		{explorer.Report{Verdict: explorer.Violated, States: 5, Bounds: []explorer.Bound{{Name: "interrupted", Cut: 2}}, Violation: &explorer.Violation{Property: "a"}},
			"violated: a, after 0 moves: ", 1},
	}
	for _, test := range tests {
		p := new(terminal.Page)
		WriteSearch(p, &test.report, &model.System{}, Commands{List: "caulk list"})
		lines := strings.Split(strings.TrimSuffix(p.String(), "\n"), "\n")
		said := lines[len(lines)-1]
		if test.report.Violation != nil {
			if !strings.HasPrefix(lines[0], said+": ") {
				t.Errorf("the last line is %q, but the first %q", said, lines[0])
			}
			said = lines[0]
		}
		if said != test.want {
			t.Errorf("%q, not %q", said, test.want)
		}
		if got, _ := command.StatusOf(&test.report, pass.Terms{Accept: []explorer.Caveat{{Kind: explorer.CaveatUntested}}}); got != test.status {
			t.Errorf("%q: exit status %d, not %d", test.want, got, test.status)
		}
	}
}

func TestBoundsWithoutAFlagOrACut(t *testing.T) {
	p := new(terminal.Page)
	bounds := []explorer.Bound{{Name: "memory", Limit: int64(5e8), Cut: 2, OfMachine: true}, {Name: "time", Limit: 3}}
	writeLines(p, "", words(&explorer.Report{States: 9, Bounds: bounds}).Limits)
	if want := "The memory that this machine can spare, 500 MB, left 2 states unexpanded.\n--max-time 3s ended the search.\n"; p.String() != want {
		t.Errorf("%q, not %q", p, want)
	}
}

func TestPropertyNeverTested(t *testing.T) {
	p := new(terminal.Page)
	r := &explorer.Report{Properties: []explorer.PropertyReport{{Name: "a", Kind: "always", Verdict: explorer.Holds}}}
	writeProperties(p, r, words(r), nil)
	if want := "\n  a  always  holds  never tested\n"; p.String() != want {
		t.Errorf("%q, not %q", p, want)
	}
}

// What a property means stands beneath it where it fails, and only there.
func TestPropertyDoc(t *testing.T) {
	properties := []model.Property{{Name: "good", Doc: "all is well"}, {Name: "bad", Doc: "nothing\tis wrong"}, {Name: "mute"}, {Name: "far", Doc: "it comes about"}}
	r := &explorer.Report{}
	for i, verdict := range []explorer.Verdict{explorer.Holds, explorer.Violated, explorer.Violated, explorer.NotReached} {
		r.Properties = append(r.Properties, explorer.PropertyReport{Name: properties[i].Name, Kind: "k", Tested: 1, Verdict: verdict})
	}
	p := new(terminal.Page)
	writeProperties(p, r, words(r), properties)
	want := `
  good  k  holds        tested in 1 state
  bad   k  violated     tested in 1 state
        nothing\uFFFDis wrong
  mute  k  violated     tested in 1 state
  far   k  not reached  tested in 1 state
        it comes about
`
	if want = strings.ReplaceAll(want, `\uFFFD`, "\uFFFD"); p.String() != want {
		t.Errorf("%s\nnot\n%s", p, want)
	}
}

// What was tested is counted in what the kind of property is about.
func TestPropertiesOfEachKind(t *testing.T) {
	r := &explorer.Report{}
	for k := model.KindAlways; k <= model.KindEventuallyAlways; k++ {
		r.Properties = append(r.Properties, explorer.PropertyReport{Name: "p", Kind: k.String(), Verdict: explorer.Holds, Tested: 2})
	}
	p := new(terminal.Page)
	writeProperties(p, r, words(r), nil)
	want := `
  p  always             holds  tested in 2 states
  p  sometimes          holds  tested in 2 states
  p  step               holds  tested on 2 moves
  p  at the end         holds  tested at 2 ends
  p  eventually         holds  tested in 2 states
  p  leads to           holds  tested from 2 states
  p  eventually always  holds  tested in 2 states
`
	if p.String() != want {
		t.Errorf("%s\nnot\n%s", p, want)
	}
}

func TestExploredText(t *testing.T) {
	for want, r := range map[string]explorer.Report{
		"explored breadth first, to a depth of 1 move":               {Search: "bfs", Depth: 1},
		"explored depth first, to a depth of 2 moves":                {Search: "dfs", Depth: 2},
		"seen on 1,200 random walks, seed 7, to a depth of 30 moves": {Search: "random", Depth: 30, Walks: new(int64(1200)), Seed: new(uint64(7))},
	} {
		if got := exploredText(&r); got != want {
			t.Errorf("%q, not %q", got, want)
		}
	}
}

func TestDescribe(t *testing.T) {
	sys := model.System{
		Name: "a", Agents: []model.Node{model.Of(silent{}), model.Of(silent{}), model.Named("disk", model.Of(silent{}))}, Params: map[string]int{"k": 2}, Network: model.Fifo, Lossy: true,
		Starts: map[model.ID]string{2: "y", 1: "x"}, Wipe: []model.ID{1, 2, 3}, Restart: []model.ID{3}, Crash: []model.ID{1, 3},
	}
	want := "a: 3 agents, k=2, agent 1 starts with x, agent 2 starts with y, messages in fifo queues, a message may be lost, any agent may be wiped, disk may restart, agent 1 or disk may crash for good"
	if got := describe(&sys); got != want {
		t.Errorf("%q, not %q", got, want)
	}
	sys.Network, sys.OtherStarts = model.Bag, []map[model.ID]string{nil}
	sys.Budgets = map[model.Budget]int{model.Wipes: 0, model.Restarts: 1, model.Crashes: 2, model.Drops: 1000, model.Duplicates: 1, model.Timeouts: 4}
	want = "a: 3 agents, k=2, 2 starts, messages in a bag, a message may be lost at most 1,000 times, a message may be duplicated at most once, " +
		"disk may restart at most once, agent 1 or disk may crash for good at most 2 times, timers expire at most 4 times"
	if got := describe(&sys); got != want {
		t.Errorf("%q, not %q", got, want)
	}
}

// Without parameters, the number of agents is not called a default.
func TestAgentsOfAFixedNumber(t *testing.T) {
	a := model.Algorithm{Name: "fixed", Make: func(model.Config) model.System {
		return model.System{Agents: []model.Node{model.Of(silent{}), model.Of(silent{})}}
	}}
	text, err := Algorithm(&a, "caulk explore")
	if err != nil || !strings.Contains(text, "\nagents      2\n") {
		t.Errorf("%v\n%s", err, text)
	}
}

type silent struct{}

func (silent) Fresh(model.ID, []model.ID, int) (int, []model.Message[int]) { return 0, nil }

func (silent) Receive(s int, _ model.Message[int]) (int, []model.Message[int]) { return s, nil }

// A list says how many states it saw, whether one or more.
func TestPairsOfOneState(t *testing.T) {
	for complete, want := range map[bool]string{
		true: "no agent halts, because none has a method Halted, in the only state\n", false: "no agent halts, because none has a method Halted, in 1 state; the search is incomplete\n",
	} {
		p := new(terminal.Page)
		WriteUnhandled(p, &explorer.Report{States: 1, Complete: complete}, &model.System{}, "")
		if !strings.HasSuffix(p.String(), "\n"+want) {
			t.Errorf("%s\nwithout %s", p, want)
		}
	}
}

func TestPairTitle(t *testing.T) {
	pair := explorer.Unhandled{AgentState: "I0", Message: "Accept n=1", Moves: 3}
	if got, want := pairTitle(pair, new(model.System)), "an agent in I0 receives Accept n=1 and halts, after 3 moves:"; got != want {
		t.Errorf("%q, not %q", got, want)
	}
	pair.Path = []trace.Step{{To: 3}, {To: 2}}
	if got, want := pairTitle(pair, new(model.System)), "agent 2 in I0 receives Accept n=1 and halts, after 3 moves:"; got != want {
		t.Errorf("%q, not %q", got, want)
	}
}

func TestGrouped(t *testing.T) {
	for n, want := range map[int64]string{0: "0", 999: "999", 1000: "1,000", 12345: "12,345", 1234567: "1,234,567", -1000: "-1,000", -100: "-100"} {
		if got := grouped(n); got != want {
			t.Errorf("%d: %s", n, got)
		}
	}
}

func TestBytesText(t *testing.T) {
	for n, want := range map[int64]string{0: "0 kB", 999_999: "999 kB", 1_000_000: "1 MB", 9_999_999_999: "9999 MB", 12_340_000_000: "12.3 GB"} {
		if got := wording.Bytes(n); got != want {
			t.Errorf("%d: %s", n, got)
		}
	}
}

func TestProgress(t *testing.T) {
	got := Progress(explorer.Progress{States: 1_234_567, Depth: 9, Frontier: 4000, Memory: 45_600_000, Elapsed: 2 * time.Second})
	if want := "2s: 1,234,567 states, 617,283/s, depth 9, frontier 4,000, 45 MB"; got != want {
		t.Errorf("%q, not %q", got, want)
	}
}

func TestProgressOfAnEffort(t *testing.T) {
	for spent, want := range map[float64]string{
		0.5: "2s: 50% of the effort, 0 kB",
		1:   "2s: 100% of the effort, 0 kB",
		1.5: "2s: going on beyond the planned effort, 0 kB",
	} {
		got := Progress(explorer.Progress{Step: "hunting", Spent: spent / 3, EffortSpent: spent, States: 7, Elapsed: 2 * time.Second})
		if got != want {
			t.Errorf("%q, not %q", got, want)
		}
	}
}

func TestProgressOfLiveness(t *testing.T) {
	for step, want := range map[string]string{
		"":              "2s: checking liveness in 7 states, 0 kB",
		"breadth first": "2s: 0% of the effort, checking liveness, 0 kB",
	} {
		got := Progress(explorer.Progress{Step: step, States: 7, Elapsed: 2 * time.Second, IsCheckingLiveness: true})
		if got != want {
			t.Errorf("%q, not %q", got, want)
		}
	}
}
