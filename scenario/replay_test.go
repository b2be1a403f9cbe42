package scenario_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
	"github.com/caulk-go/caulk/trace"
)

// recorder is a testing.TB that records its result.
type recorder struct {
	testing.TB
	said    string
	failed  bool
	skipped bool
}

func (r *recorder) Helper() {}
func (r *recorder) Errorf(format string, args ...any) {
	r.said, r.failed = fmt.Sprintf(format, args...), true
}
func (r *recorder) Skipf(format string, args ...any) {
	r.said, r.skipped = fmt.Sprintf(format, args...), true
}
func (r *recorder) Logf(format string, args ...any) { r.said = fmt.Sprintf(format, args...) }

// wiped returns the shortest path to the violation of mark2 if agent 3 is wiped, for any mark.
func wiped(algo string) trace.Path {
	return trace.Path{
		Setting:  &trace.Setting{Algo: algo, Agents: 3, Starts: map[model.ID]string{1: "x"}, Wipe: []model.ID{3}},
		Property: "consistent",
		Steps: []trace.Step{
			{Label: "{Prepare;1->3;n=1}"}, {Label: "{Promise;3->1;n=1}"}, {Label: "{Accept;1->2;n=1}"}, {Label: "Wipe 3"},
		},
	}
}

// replay passes a path to scenario.Replay as the text of its file.
func replay(t *testing.T, algorithms []model.Algorithm, p trace.Path) *recorder {
	var file strings.Builder
	if err := trace.Write(&file, p); err != nil {
		t.Fatal(err)
	}
	r := &recorder{TB: t}
	scenario.Replay(r, algorithms, file.String())
	return r
}

func TestReplay(t *testing.T) {
	with := func(change func(p *trace.Path)) trace.Path {
		p := wiped("mark2")
		change(&p)
		return p
	}
	for name, tt := range map[string]struct {
		path   trace.Path
		failed bool
		says   string
	}{
		"fails":  {wiped("mark2"), true, "still fails at move 4 of 4, Wipe 3: consistent: agents 2 and 3 are idle at n=0"},
		"shows":  {wiped("mark2"), true, "\n 4  agent 3            is wiped, forgets all  State Promised → Idle, N 1 → 0"},
		"mended": {wiped("mark2b"), false, "fixed: nothing fails on the path, and a search finds no violation in any of "},
		"a move is impossible": {with(func(p *trace.Path) {
			p.Setting.Algo = "mark3"
			p.Steps = append([]trace.Step{{Label: "{Accept;1->2;n=1}"}}, p.Steps[:3]...)
		}), false, "left out, because no longer possible: {Accept;1->2;n=1}"},
		"a move was renamed": {with(func(p *trace.Path) {
			p.Steps[2].Label = "{Take;1->2;n=1}"
		}), true, "still fails: 1 move had to be left out, and a search finds another path, of 4 moves: consistent: "},
		"agents halt elsewhere": {with(func(p *trace.Path) {
			p.Setting.Algo, p.Setting.Wipe, p.Property = "mark2b", nil, ""
		}), true, "a search finds agents that halt"},
		"a move is impossible, and it fails all the same": {with(func(p *trace.Path) {
			p.Steps = append([]trace.Step{{Label: "{Accept;1->2;n=1}"}}, p.Steps...)
		}), true, "still fails at move 4 of 4"},
		"no move is possible": {with(func(p *trace.Path) {
			p.Steps = []trace.Step{{Label: "{Ask;1->2}"}, {Label: "{Grant;2->1}"}}
		}), true, "still fails: move 1 of the path, {Ask;1->2}, cannot be repeated, and a search finds another path, of 4 moves"},
		"the bug is off the path": {with(func(p *trace.Path) { p.Steps = p.Steps[:3] }), true, "nothing fails on the path, and a search finds another path"},
		"no algorithm":            {wiped("mark9"), true, `out of date: there is no algorithm "mark9"`},
		"no parameter":            {with(func(p *trace.Path) { p.Setting.Params = map[string]int{"rounds": 2} }), true, "out of date: "},
		"no such agents":          {with(func(p *trace.Path) { p.Setting.Agents = -1 }), true, `its "agents" is -1: a system needs at least one`},
		"no such network":         {with(func(p *trace.Path) { p.Setting.Network = "tube" }), true, `there is no network "tube"`},
		"no property":             {with(func(p *trace.Path) { p.Setting.Algo, p.Property = "mark3", "nice" }), true, `out of date: mark3 no longer has the property "nice"`},
		"no property, and no possible move": {with(func(p *trace.Path) {
			p.Setting.Algo, p.Property, p.Steps = "mark3", "nice", []trace.Step{{Label: "{Ask;1->2}"}}
		}), true, `out of date: mark3 no longer has the property "nice"`},
		"from a trace": {with(func(p *trace.Path) { p.Setting.From = "a.jsonl@3" }), true, "it starts in a.jsonl@3, a state of a trace"},
		"no moves":     {with(func(p *trace.Path) { p.Setting.Algo, p.Steps = "mark3", nil }), false, "fixed: "},
	} {
		r := replay(t, algos.All(), tt.path)
		if r.failed != tt.failed || r.skipped || !strings.Contains(r.said, tt.says) {
			t.Errorf("%s: failed: %t, skipped: %t: %s", name, r.failed, r.skipped, r.said)
		}
	}
}

// The first release generated tests in this form, and with these names.
func TestReplayOfAValue(t *testing.T) {
	r := &recorder{TB: t}
	scenario.Replay(r, algos.All(), trace.Path{
		Setting:  &trace.Setting{Algo: "raft", Agents: 3, Budgets: map[string]int{"timeouts": 1}},
		Property: "committed stays",
		Steps:    []trace.Step{{Label: "timeout 1"}, {Label: "{RequestVote;1->2;t=1}"}, {Label: "{Vote;2->1;t=1}", Body: "Vote{Term: 1}"}},
	})
	if r.failed {
		t.Error(r.said)
	}
	scenario.Replay(r, algos.All(), wiped("mark2"))
	if !r.failed {
		t.Error("the path to a violation passes")
	}
}

func TestReplayOfOtherTexts(t *testing.T) {
	for path, want := range map[string]string{`["Wipe 3"]`: "it has no setting", "{": "it is not JSON"} {
		r := &recorder{TB: t}
		if scenario.Replay(r, algos.All(), path); !r.failed || !strings.Contains(r.said, want) {
			t.Errorf("%s: failed: %t: %s", path, r.failed, r.said)
		}
	}
}

// forever returns an algorithm that counts to two and back for ever.
func forever() model.Algorithm {
	return model.Algorithm{Name: "forever", Agents: 1, Make: func(model.Config) model.System {
		return model.System{
			Agents: []model.Node{model.Of(pendulum{})},
			Properties: []model.Property{
				model.Eventually("rests", func(v model.View) bool { return model.StateOf[int](v, 1) == 9 }),
			},
		}
	}}
}

type pendulum struct{}

func (pendulum) Fresh(model.ID, []model.ID, int) (int, []model.Message[string]) { return 0, nil }

func (pendulum) Receive(s int, _ model.Message[string]) (int, []model.Message[string]) { return s, nil }

func (pendulum) Actions() []model.Action[int, string] {
	return []model.Action[int, string]{{Name: "swing", Fair: true, Do: func(s int) (int, []model.Message[string], bool) {
		return 1 - s, nil, true
	}}}
}

func TestReplayOfRuns(t *testing.T) {
	run := trace.Path{
		Setting: &trace.Setting{Algo: "forever", Agents: 1}, Property: "rests", LoopFrom: new(0),
		Steps: []trace.Step{{Label: "swing 1"}, {Label: "swing 1"}},
	}
	r := replay(t, []model.Algorithm{forever()}, run)
	if !r.failed || !strings.Contains(r.said, "repeats for ever:") {
		t.Errorf("a run that never rests: failed: %t: %s", r.failed, r.said)
	}
	run.Steps = append([]trace.Step{{Label: "stop 1"}}, run.Steps...)
	run.LoopFrom = new(1)
	r = replay(t, []model.Algorithm{forever()}, run)
	if !r.failed {
		t.Errorf("without the move that is not possible: %s", r.said)
	}
	run.LoopFrom, run.Steps = new(1), run.Steps[:2]
	r = replay(t, []model.Algorithm{forever()}, run)
	if !r.failed || !strings.Contains(r.said, "a search finds another path") {
		t.Errorf("a loop that does not close: %s", r.said)
	}
}

// The path is no longer possible, and the search that decides finds agents that halt.
func TestACaveatFailsAReplay(t *testing.T) {
	p := wiped("mark2b")
	p.Steps = append([]trace.Step{{Label: "{Accept;1->2;n=1}"}}, p.Steps[:3]...)
	for name, replay := range map[string]func(testing.TB, []model.Algorithm, trace.Path, ...explorer.Caveat){
		"Replay": scenario.Replay[trace.Path], "ReplayStrict": scenario.ReplayStrict[trace.Path],
	} {
		r := &recorder{TB: t}
		replay(r, algos.All(), p)
		if !r.failed || !strings.Contains(r.said, "\nCaveat (halt): ") || !strings.HasSuffix(r.said, "[]explorer.Caveat{{Kind: explorer.CaveatHalt}}...") {
			t.Errorf("%s: %+v", name, r)
		}
		replay(t, algos.All(), p, []explorer.Caveat{{Kind: explorer.CaveatHalt}}...)
	}
}

func TestReplaysAreInTheSummary(t *testing.T) {
	file := filepath.Join(t.TempDir(), "summary.md")
	t.Setenv("CAULK_SUMMARY", file)
	replay(t, algos.All(), wiped("mark2"))
	summary, err := os.ReadFile(file)
	if err != nil || !strings.Contains(string(summary), t.Name()+"\n    a stored path: still fails") {
		t.Errorf("the error is %v, and the summary is:\n%s", err, summary)
	}
}

func TestDebugNeverPasses(t *testing.T) {
	for algo, fails := range map[string]bool{"mark2": true, "mark2b": false} {
		a, err := model.FindAlgorithm(algos.All(), algo)
		if err != nil {
			t.Fatal(err)
		}
		r := &recorder{TB: t}
		scenario.Debug(r, []model.Algorithm{*a}, wiped("./pkg.TestName/case"))
		if r.failed != fails || r.skipped == fails || !strings.Contains(r.said, "move") {
			t.Errorf("%s: failed %v, skipped %v: %s", algo, r.failed, r.skipped, r.said)
		}
	}
}
