package cli

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/kballard/go-shellquote"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/flags"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
	"github.com/caulk-go/caulk/trace"
)

// parsed is a command line that was read, but not run.
type parsed struct {
	call    *command.Call
	sys     *model.System
	options explorer.Options
}

func parseLine(algorithms []model.Algorithm, line string) (p parsed, err error) {
	words, err := shellquote.Split(line)
	if err != nil {
		return p, err
	}
	var ignored strings.Builder
	program := programOver(algorithms, words[0], Streams{Out: &ignored, Err: &ignored})
	for _, cmd := range program.Commands {
		cmd.Action = func(c *command.Call) error {
			p.call = c
			p.sys, p.options = flags.ReadResumable(c)
			return nil
		}
	}
	if status := program.Run(context.Background(), words[1:]); status != command.StatusOK || p.call == nil {
		return p, fmt.Errorf("%s: %s", line, &ignored)
	}
	p.options.Algorithm = nil
	return p, nil
}

// randomLine returns a command line of explore, which can be invalid.
func randomLine(rng *rand.Rand, a model.Algorithm) string {
	sys, _ := a.System(model.Config{})
	pick := func(values ...string) string { return values[rng.IntN(len(values))] }
	choices := [][]string{
		{"--agents", pick("2", "3", "4")}, {"--start=1=" + pick("x", "it's; $x", "-h", "a,b")}, {"--network", pick("bag", "set", "fifo", "tcp")},
		{"--faults"}, {"--lossy"}, {"--wipe", pick("1", "all")}, {"--restart", pick("1", "2,1")}, {"--slow-restarts"}, {"--crash", "2"},
		{"--max-" + model.AllBudgets()[rng.IntN(len(model.AllBudgets()))].String(), pick("0", "2", "unlimited")}, {"--timers-last"},
		{"--effort", pick("1", "1000000")}, {"--search", pick("dfs", "random")}, {"--seed", "7"}, {"--shard", "1/2"}, {"--reduce", "none"},
		{"--keep-going"}, {"--symmetry"}, {"--shift"}, {"--depth", "0"}, {"--max-states", "10"}, {"--max-time", "90s"},
		{"--max-memory", "1.5 GB"}, {"--workers", "1"}, {"--handler-time", "1m"}, {"--json", "-"}, {"--verbose"}, {"--secret", "hidden"},
	}
	if len(sys.Properties) > 0 {
		property := []string{"--property=" + sys.Properties[rng.IntN(len(sys.Properties))].Name}
		choices = append(choices, property)
	}
	for _, q := range a.Params {
		choices = append(choices, []string{"--param", fmt.Sprintf("%s=%d", q.Name, []int{q.Min, q.Default}[rng.IntN(2)])})
	}
	words := []string{"caulk", "explore", "--algo=" + a.Name}
	for _, choice := range choices {
		if rng.IntN(7) == 0 {
			words = append(words, choice...)
		}
	}
	return shellquote.Join(words...)
}

// awkward has names that need quotes, and several starts.
func awkward() model.Algorithm {
	return model.Algorithm{Name: "it's odd", Agents: 2, Make: func(model.Config) model.System {
		always := func(name string) model.Property { return model.Always(name, func(model.View) error { return nil }) }
		return model.System{
			Agents: []model.Node{model.Of(markedAgent{}), model.Of(markedAgent{})}, Properties: []model.Property{always("a leader, or none"), always("one")},
			Starts: map[model.ID]string{1: "x"}, OtherStarts: []map[model.ID]string{{2: "y"}},
		}
	}}
}

func TestSuggestedCommandsKeepTheSetting(t *testing.T) {
	longtest.Require(t)
	all := append(algos.All(), awkward())
	rng := rand.New(rand.NewPCG(1, 2))
	valid := 0
	tries := longtest.Scale(50, 1000)
	for i := range tries {
		a := all[rng.IntN(len(all))]
		if i%10 == 0 {
			a = awkward()
		}
		line := randomLine(rng, a)
		given, err := parseLine([]model.Algorithm{a}, line)
		if err != nil {
			continue
		}
		valid++
		lines := commandLinesOf(given.call, given.sys)
		o := given.options
		resources := explorer.Options{MaxMemory: o.MaxMemory, HandlerTime: o.HandlerTime, Shift: o.Shift}
		withEffort := resources
		withEffort.Effort, withEffort.Properties, withEffort.Seed, withEffort.NoReduction, withEffort.Symmetry = flags.MostEffort, o.Properties, o.Seed, o.NoReduction, o.Symmetry
		listing := resources
		listing.Shift, listing.Properties, listing.Depth, listing.MaxStates, listing.MaxTime = false, o.Properties, o.Depth, o.MaxStates, o.MaxTime
		listing.Workers = o.Workers
		inGo := o
		inGo.Workers = 0
		copied := *given.sys // as if it were a smaller one
		for suggested, want := range map[string]explorer.Options{
			lines.explore():                            o,
			lines.list():                               listing,
			lines.withEffort(4 * flags.MostEffort):     withEffort,
			lines.inSetting(lines.flagsOf(&copied)...): resources,
			scenario.Command(given.sys, o):             inGo,
		} {
			got, err := parseLine([]model.Algorithm{a}, suggested)
			if err != nil || strings.Contains(suggested, "hidden") {
				t.Fatalf("%s suggests %s: %v", line, suggested, err)
			}
			difference := cmp.Diff(trace.SettingOf(given.sys), trace.SettingOf(got.sys)) + cmp.Diff(want, got.options, cmpopts.EquateEmpty())
			if difference != "" {
				t.Fatalf("%s suggests %s:\n%s", line, suggested, difference)
			}
		}
	}
	if valid < tries/5 {
		t.Errorf("only %d of %d command lines are valid", valid, tries)
	}
}

func TestValuesThatLookLikeFlags(t *testing.T) {
	a := awkward()
	a.Name = "--help"
	given, err := parseLine([]model.Algorithm{a}, "caulk explore --algo=--help")
	if err == nil {
		_, err = parseLine([]model.Algorithm{a}, commandLinesOf(given.call, given.sys).explore())
	}
	if err != nil {
		t.Error(err)
	}
}

func TestCommandsAfterResumeKeepTheProperty(t *testing.T) {
	t.Chdir(t.TempDir())
	_, errs, _ := runLine(t, algos.All(), "caulk explore twophase --param managers=6 --property consistent --max-states 10 --checkpoint 'a file' --handler-time 1m")
	resume := regexp.MustCompile(`caulk explore .*`).FindString(errs)
	if want := "caulk explore --resume 'a file' --checkpoint 'a file' --handler-time 1m"; resume != want {
		t.Fatalf("%s, want %s", errs, want)
	}
	out, _, _ := runLine(t, algos.All(), resume+" --max-states 2000")
	next, err := parseLine(algos.All(), regexp.MustCompile(`caulk explore .*`).FindString(out))
	if err != nil || next.sys.Params["managers"] != 6 || !slices.Equal(next.options.Properties, []string{"consistent"}) {
		t.Errorf("%v:\n%s", err, out)
	}
}

func TestFooterOfThePageRepeatsTheSearch(t *testing.T) {
	longtest.Require(t) // Graphviz takes long to start
	const line = "caulk explore --algo mark2 --wipe 3 --effort 1 --property consistent"
	page, _, _ := runLine(t, algos.All(), line+" --html -")
	if !strings.Contains(page, line) {
		t.Errorf("the page lacks %s", line)
	}
}

func TestGoRun(t *testing.T) {
	root := t.TempDir()
	for name, content := range map[string]string{
		"own/go.mod": "module example.org/own\r\n", "own/two/main.go": "package main", "own/two/agent.go": "package main", "own/one.go": "package main",
		"user/go.mod": "module user\nrequire example.org/own v1.0.0\n",
	} {
		name = filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(content), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	local := debug.BuildInfo{Path: "example.org/own/two", Main: debug.Module{Path: "example.org/own"}}
	tagged, downloaded, files := local, local, debug.BuildInfo{Path: "command-line-arguments"}
	tagged.Settings = []debug.BuildSetting{{Key: "-tags", Value: "a,b"}}
	downloaded.Main.Version, downloaded.Main.Sum = "v1.0.0", "h1:"
	for _, c := range []struct {
		info             debug.BuildInfo
		here, main, want string
	}{
		{local, "own", "", "./two"},
		{tagged, "own", "", "-tags a,b ./two"},
		{local, "own/two", "", "example.org/own/two"},
		{downloaded, "user", "", "example.org/own/two"},
		{downloaded, "", "", "example.org/own/two@v1.0.0"},
		{files, "own", "own/one.go", "./one.go"},
		{files, "own", "own/two/main.go", "./two"},
		{files, "own/two", "own/two/main.go", "."},
	} {
		got := strings.Join(goRun(&c.info, filepath.Join(root, c.here), filepath.Join(root, c.main)), " ")
		if got != "go run "+c.want {
			t.Errorf("in %q: %s, want go run %s", c.here, got, c.want)
		}
	}
}

// No flag takes away a fault that the algorithm allows, but a file can.
func TestNoCommandStandsForASettingThatFlagsCannotMake(t *testing.T) {
	t.Chdir(t.TempDir())
	mark2, err := model.FindAlgorithm(algos.All(), "mark2")
	if err != nil {
		t.Fatal(err)
	}
	lossy := *mark2
	lossy.Make = func(c model.Config) model.System {
		sys := mark2.Make(c)
		sys.Lossy = true
		return sys
	}
	runLine(t, algos.All(), "caulk explore mark2 --wipe 3 --json report.json")
	runLine(t, algos.All(), "caulk explore mark2 --wipe 3 --max-states 5 --checkpoint saved")
	for _, c := range []struct{ line, ifExact, otherwise string }{
		{"caulk test report.json --expr all --package found", "//\tcaulk explore --algo mark2 ", "//\tgo test -run '^Test"},
		{"caulk replay report.json --html -", `"caulk explore --algo mark2 `, `"caulk replay report.json"`},
		{"caulk explore --resume saved --html -", `"caulk explore --algo mark2 `, `"caulk explore --resume saved`},
	} {
		if out, errs, _ := runLine(t, []model.Algorithm{*mark2}, c.line); !strings.Contains(out, c.ifExact) {
			t.Errorf("%s lacks %q: %s", c.line, c.ifExact, errs)
		}
		if out, errs, _ := runLine(t, []model.Algorithm{lossy}, c.line); strings.Contains(out, c.ifExact) || !strings.Contains(out, c.otherwise) {
			t.Errorf("with a lossy algorithm, %s has %q, or lacks %q: %s", c.line, c.ifExact, c.otherwise, errs)
		}
	}
	given, err := parseLine([]model.Algorithm{lossy}, "caulk explore mark2")
	if err != nil {
		t.Fatal(err)
	}
	reliable := *given.sys
	reliable.Lossy = false
	lines := commandLinesOf(given.call, given.sys)
	if line := lines.inSetting(lines.flagsOf(&reliable)...); line != "" {
		t.Errorf("%s is suggested for a network without losses", line)
	}
}
