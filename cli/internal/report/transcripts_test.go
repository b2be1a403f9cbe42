package report

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/internal/sys/checkout"
	"github.com/caulk-go/caulk/model"
)

var update = flag.Bool("update", false, "rewrite the transcripts")

// transcript is a kind of result. Its file has the text of the command, and below it that of a test.
type transcript struct {
	algo    string
	change  func(*model.System) // or nil
	options explorer.Options

	// spend turns the report into that of an effort of some size, which would take too long here. It can be nil.
	spend func(*explorer.Report)
}

// spent returns a transcript.spend that leaves all properties open for a reason, and adds a smaller setting in which they hold.
func spent(why string, smaller explorer.SmallerSetting, remedy *explorer.Remedy, factors ...explorer.Factor) func(*explorer.Report) {
	return func(r *explorer.Report) {
		r.Bounds, r.Caveats = []explorer.Bound{{Name: explorer.BoundEffort, Limit: 1}}, nil
		for i, p := range r.Properties {
			if p.Verdict == explorer.Incomplete {
				r.Properties[i].WhyOpen = why
				smaller.Holds = append(smaller.Holds, p.Name)
			}
		}
		r.Effort = &explorer.Effort{Amount: 1, Spent: 1, CompleteDepth: r.Depth, SampledMoves: 2_000_000, SampledDepth: 90, Smaller: []explorer.SmallerSetting{smaller}}
		r.Effort.Factors, r.Effort.Remedy = factors, remedy
	}
}

var transcripts = map[string]transcript{
	"holds":       {algo: "mark3"},
	"assumptions": {algo: "leaseread"},
	"proof": {algo: "twophase", spend: func(r *explorer.Report) {
		r.Effort = &explorer.Effort{Amount: 1, Proved: []string{r.Properties[0].Name}, AnyNumberOf: []string{"drops", "duplicates", "partitions", "crashes"}}
	}},
	"caveat":   {algo: "mark1"},
	"violated": {algo: "mark2", change: func(sys *model.System) { sys.Wipe = []model.ID{3} }},
	"loop":     {algo: "stenning-silent"},
	"unreached": {algo: "mark3", change: func(sys *model.System) {
		sys.Properties = append(sys.Properties, model.Sometimes("agent 1 crashes", func(v model.View) bool { return v.Crashed(1) }))
	}},
	"untested": {algo: "mark3", change: func(sys *model.System) {
		sys.Properties[0] = sys.Properties[0].When(func(v model.View) bool { return v.Crashed(1) })
	}},
	"depth": {algo: "mark3", options: explorer.Options{Depth: new(3)}},
	"limit": {algo: "mark4", options: explorer.Options{MaxStates: 20}},
	"walks": {algo: "mark4", options: explorer.Options{Search: explorer.Random, MaxStates: 20}},
	"effort": {algo: "mark4", options: explorer.Options{Depth: new(4)}, spend: spent(
		"the proof is too large: it has met 41,210 states of agent 2, and 912 different messages",
		explorer.SmallerSetting{Lowered: map[string]int{"agents": 2}, LacksFaults: []string{"crashes"}, IdleTimers: []string{"retry"}},
		&explorer.Remedy{},
	)},
	"forecast": {algo: "mark4", options: explorer.Options{Depth: new(4)}, spend: spent(
		"the proof is too large",
		explorer.SmallerSetting{Lowered: map[string]int{"retries": 0}, HasBug: new(true)},
		&explorer.Remedy{Flags: []string{"--algo", "mark4"}, Forecast: &explorer.Forecast{Effort: 3, MemoryBytes: 700_000_000}},
		explorer.Factor{Name: "retries", From: 0, To: 1, Work: 104.2},
		explorer.Factor{Name: "max-drops", From: 2, Work: 11.37},
		explorer.Factor{Name: "agents", From: 2, To: 3, Work: 2},
	)},
	"unreachable": {algo: "mark4", options: explorer.Options{Depth: new(4)}, spend: spent(
		"the proof is too large",
		explorer.SmallerSetting{Lowered: map[string]int{"agents": 2}, HasBug: new(false)},
		&explorer.Remedy{Lower: "agents"},
		explorer.Factor{Name: "agents", From: 2, To: 3, Work: 2890, IsAtLeast: true},
		explorer.Factor{Name: "status", From: 1, To: 2, Work: 1.96},
	)},
}

func TestTranscripts(t *testing.T) {
	checkout.Require(t)
	for name, c := range transcripts {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			algorithm, err := model.FindAlgorithm(algos.All(), c.algo)
			if err != nil {
				t.Fatal(err)
			}
			sys, err := algorithm.System(model.Config{})
			if err != nil {
				t.Fatal(err)
			}
			if c.change != nil {
				c.change(&sys)
			}
			r, err := explorer.Explore(t.Context(), sys, c.options)
			if err != nil {
				t.Fatal(err)
			}
			r.Seconds, r.Workers, r.PeakMemoryBytes, r.BytesPerState = 0, 1, 0, 0
			commands := Commands{List: "caulk list --algo " + c.algo}
			if c.spend != nil {
				c.spend(r)
				commands.Next = "caulk explore --algo " + c.algo + " --effort 4"
			}
			page := new(terminal.Page)
			WriteSearch(page, r, &sys, commands)
			lines := strings.Split(strings.TrimSpace(page.String()), "\n")
			if last := lines[len(lines)-1]; !strings.HasPrefix(last, string(r.Verdict)) {
				t.Errorf("the last line is not the verdict: %s", last)
			}
			verbose := &terminal.Page{Verbose: true}
			WriteSearch(verbose, r, &sys, commands)
			compareRecorded(t, r, page.String()+verbose.String())
			wantAllLimits(t, r, page.String())
			text := "-- the command --\n" + page.String() + "\n-- a test --\n" + wording.TestLog(r, &sys, wording.Twin{}, false)
			if r.Violation == nil {
				text += "\n-- with --verbose --\n" + verbose.String() + "\n-- with -caulk.details --\n" + wording.TestLog(r, &sys, wording.Twin{}, true)
			}
			compareWithFile(t, filepath.Join("testdata", "transcripts", name+".txt"), text)
		})
	}
}

// wantAllLimits checks that a short report has everything without which its verdict would say too much.
func wantAllLimits(t *testing.T, r *explorer.Report, said string) {
	t.Helper()
	whole := words(r)
	wanted := slices.Concat(whole.Limits, whole.Premises, whole.Caveats, whole.Notes)
	if r.Violation == nil {
		for _, p := range r.Properties {
			wanted = append(wanted, strconv.Quote(p.Name))
		}
	}
	for _, text := range wanted {
		if !strings.Contains(printable.Squeeze(said), printable.Squeeze(text)) {
			t.Errorf("the short report lacks: %s", text)
		}
	}
}

func compareWithFile(t *testing.T, file, got string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff(string(want), got); d != "" {
		t.Errorf("%s differs; if that is right, run make update (-want +got):\n%s", file, d)
	}
}

// compareRecorded checks that a stored report says what its command has said, and no more.
func compareRecorded(t *testing.T, r *explorer.Report, said string) {
	t.Helper()
	stored, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	recorded, err := ReadRecorded(stored)
	if err != nil {
		t.Fatal(err)
	}
	lines := append([]string{recorded.Verdict}, recorded.Grounds...)
	for _, line := range lines {
		isOwn := strings.HasPrefix(line, "size of the proof: ") || strings.HasPrefix(line, "next: ") // it knows no commands
		if !isOwn && !strings.Contains(printable.Squeeze(said), printable.Squeeze(line)) {
			t.Errorf("only the stored report says: %s", line)
		}
	}
	for _, line := range words(r).Summary() {
		if !slices.Contains(lines, line) {
			t.Errorf("the stored report does not say: %s", line)
		}
	}
}
