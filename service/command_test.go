package service

// These tests must not import package cli: go mod tidy would add its modules to the go.sum of every user. The
// command line itself is tested in cli/testdata/script/service.txtar.

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/recheck"
	"github.com/caulk-go/caulk/internal/harness/testcall"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/sys/checkout"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// commandSystem returns a test as the command line sees it.
func commandSystem(t *testing.T, test Test[int]) *model.System {
	t.Helper()
	a, release, err := test.forCommand(testcall.Call{T: t}).Open("./pay.TestPay", 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(release)
	sys, err := a.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	return &sys
}

func readOldPath(t *testing.T, name string) trace.Path {
	t.Helper()
	checkout.Require(t)
	file, err := os.Open(filepath.Join("testdata", "02006a8", name+".json"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	p, err := trace.Read(file)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

var oldServices = []string{"acknowledgement", "backoff", "goroutines", "one-process", "tick", "connection", "eviction"}

func TestOldPathsFailAtTheirLastMove(t *testing.T) {
	for _, name := range oldServices {
		t.Run(name, func(t *testing.T) {
			service := servicetest.Of(commandSystem(t, oldService(name)))
			report := readOldPath(t, name)
			var labels trace.Path
			for _, step := range report.Steps {
				labels.Steps = append(labels.Steps, trace.Step{Label: step.Label})
			}
			for _, p := range []trace.Path{report, labels} {
				r, err := service.Replay(p)
				if err != nil || r.Violation == nil || r.Violation.Property != "once" || r.Made != len(p.Steps) {
					t.Errorf("after %d of %d moves: %+v, %v\n%s", r.Made, len(p.Steps), r.Violation, err, r.Story.Text())
				}
			}
		})
	}
}

func TestOnlyASearchShowsAFix(t *testing.T) {
	for _, c := range []struct {
		name      string
		faults    Faults
		maxStates int64
		want      trace.Verdict
	}{
		{"no path", Faults{}, 0, trace.Fixed},
		{"another path", Faults{Crashes: 1}, 0, trace.StillFails},
		{"a limit", Faults{Crashes: 1}, 1, trace.Diverged},
	} {
		t.Run(c.name, func(t *testing.T) {
			test := oldService("acknowledgement")
			test.Faults = &c.faults
			o := recheck.Options{Search: explorer.Options{MaxStates: c.maxStates}}
			r, err := recheck.Path(t.Context(), commandSystem(t, test), readOldPath(t, "acknowledgement"), o)
			if err != nil || r.Verdict != c.want || !strings.Contains(r.String(), "exclude its move 3 of 4") {
				t.Errorf("%s, %v; want %s, and the excluded move", r, err, c.want)
			}
		})
	}
}

func TestPathsReplayAndAreTold(t *testing.T) {
	for _, name := range oldServices {
		t.Run(name, func(t *testing.T) {
			sys := commandSystem(t, oldService(name))
			service := servicetest.Of(sys)
			r, err := service.Explore(t.Context(), explorer.Options{Graph: explorer.LabelGraph, Properties: []string{"once"}})
			if err != nil || r.Violation == nil {
				t.Fatalf("there is no violation: %v", err)
			}
			p := trace.Path{Setting: &r.Setting, Steps: r.Violation.Path, Property: "once"}
			if replay, err := service.Replay(p); err != nil || replay.Violation == nil || replay.Made != len(p.Steps) {
				t.Errorf("the replay is %+v, %v", replay, err)
			}
			if o, err := trace.Replay(sys, p); err != nil || o.Verdict != trace.StillFails {
				t.Errorf("on the system: %s, %v", o, err)
			}
			if !slices.EqualFunc(r.Diagram.Path, p.Steps, func(m explorer.PathMove, s trace.Step) bool { return m.Label == s.Label }) {
				t.Errorf("the diagram marks %v, want %v", r.Diagram.Path, p.Steps)
			}
			story := service.Tell(p.Steps)
			charges := 0
			for _, step := range story.Steps {
				if step.Call != nil && story.Lanes[step.Lane] == "bank" && len(step.Stack) > 0 {
					charges++
				}
			}
			if replay, _ := service.Replay(p); charges != 2 || replay.Story.Text() != story.Text() {
				t.Errorf("want two charges, and the same story in a replay:\n%s\n%s", story.Text(), replay.Story.Text())
			}
		})
	}
}

// firstOfTwo is a member of a group that must not be used.
type firstOfTwo struct{ explorer.Group }

func (firstOfTwo) Members() (all, self int) { return 2, 0 }

func TestResumeAndGroupSearchAgain(t *testing.T) {
	search := func(o explorer.Options) (*explorer.Report, string) {
		test := oldService("acknowledgement")
		test.Options = o
		return Explore(t, test)
	}
	file := filepath.Join(t.TempDir(), "checkpoint")
	if r, _ := search(explorer.Options{Checkpoint: file, MaxStates: 2}); r.Verdict != explorer.Incomplete {
		t.Fatalf("with a limit: %s", r.Verdict)
	}
	fresh, want := search(explorer.Options{})
	r, story := search(explorer.Options{Resume: file, Group: firstOfTwo{}})
	notes, same := strings.CutPrefix(story, want)
	if !same || r.States != fresh.States || !strings.Contains(notes, "started again") || !strings.Contains(notes, "searched alone") {
		t.Errorf("%d states:\n%s\nwant %d, and two notes after\n%s", r.States, story, fresh.States, want)
	}
}

// checkpointOfAgents returns a file with the progress of a search of agents.
func checkpointOfAgents(t *testing.T) (file string) {
	file = filepath.Join(t.TempDir(), "checkpoint")
	other := model.System{Agents: []model.Node{model.Of(counting{})}}
	if _, err := explorer.Explore(t.Context(), other, explorer.Options{Checkpoint: file, MaxStates: 30}); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestErrorNamesTheKeptCheckpoint(t *testing.T) {
	file := checkpointOfAgents(t)
	test := oldService("acknowledgement")
	test.Options = explorer.Options{Resume: file, Checkpoint: file, Properties: []string{"no such property"}}
	_, _, err := explore(t, test)
	if err == nil || !strings.Contains(err.Error(), "is kept as "+file+".old") {
		t.Errorf("the error is %v", err)
	}
}

func TestResumeKeepsTheCheckpointOfAnotherSearch(t *testing.T) {
	file := checkpointOfAgents(t)
	before, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	test := oldService("acknowledgement")
	test.Options = explorer.Options{Resume: file, Checkpoint: file}
	for _, isOfAnother := range []bool{true, false} { // the second search resumes the file of the first
		if _, story := Explore(t, test); strings.Contains(story, "is kept as "+file+".old") != isOfAnother {
			t.Errorf("the checkpoint is of another search: %t, but the story is\n%s", isOfAnother, story)
		}
	}
	if kept, err := os.ReadFile(file + ".old"); err != nil || !bytes.Equal(before, kept) {
		t.Errorf("the checkpoint is not kept; error: %v", err)
	}
}

// counting is an agent with endless states.
type counting struct{}

func (counting) Fresh(self model.ID, _ []model.ID, _ int) (int, []model.Message[int]) {
	return 0, model.Send(self, 0)
}

func (counting) Receive(n int, m model.Message[int]) (int, []model.Message[int]) {
	return n + 1, m.Reply(0)
}
