package cli

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario/testdata/rounds"
	"github.com/caulk-go/caulk/trace"
)

// wantOutput runs a command, and checks its status and parts of what it prints.
func wantOutput(t *testing.T, algorithms []model.Algorithm, line string, status int, parts ...string) {
	t.Helper()
	var out strings.Builder
	got := Run(t.Context(), algorithms, strings.Fields("caulk "+line), Streams{Out: &out, Err: &out})
	if got != status {
		t.Errorf("%s: the status is %d, want %d:\n%s", line, got, status, &out)
	}
	for _, part := range parts {
		if !strings.Contains(out.String(), part) {
			t.Errorf("%s: the output lacks %q:\n%s", line, part, &out)
		}
	}
}

func algorithmWith(name string, sys model.System) model.Algorithm {
	return model.Algorithm{Name: name, Make: func(model.Config) model.System { return sys }}
}

func TestAllOutputsFailAtAViolationWithoutAPath(t *testing.T) {
	longtest.Require(t)
	t.Chdir(t.TempDir())
	const headline = `incomplete: "a miss" fails, but no path`
	all := []model.Algorithm{algorithmWith("rounds", rounds.System(4, 10))}
	const outputs = " --json r.json --junit r.xml --sarif r.sarif --markdown r.md"
	wantOutput(t, all, "explore --effort 1 --strict --accept unrepeated"+outputs, 1, headline, "next: to get its path")
	wantOutput(t, all, "show r.json", 0, headline)
	for file, want := range map[string]string{
		"r.json": `"violation": null`, "r.xml": `failures="1"`, "r.sarif": `"level": "error"`, "r.md": "## caulk: rounds fails",
	} {
		text, err := os.ReadFile(file)
		if err != nil || !strings.Contains(string(text), want) {
			t.Errorf("%s lacks %s (%v):\n%s", file, want, err, text)
		}
	}
}

func TestShowOfStoredEfforts(t *testing.T) {
	t.Chdir(t.TempDir())
	const (
		effort = `{"schema": "caulk/report/v1", "verdict": "incomplete", "effort": {"amount": 1, "factors": [], "remedy": {}}`
		known  = effort + `, "caveats": [{"kind": "smaller-violation", "property": "p", "text": "a proof has met a violation of it"}]}`
		twins  = `{"schema": "caulk/twins/v1", "proof": {}, "broken": {"verdict": "violated", "violation": {"property": "p"}}, "fixed": ` + known + "}"
	)
	for text, want := range map[string]string{effort + "}": "no forecast", known: `"p" fails`, twins: `"p" is not fixed`} {
		if err := os.WriteFile("r.json", []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		wantOutput(t, nil, "show r.json", 0, want)
	}
}

func TestAVerdictClaimsOnlyWhatWasChecked(t *testing.T) {
	wantOutput(t, algos.All(), "explore mark3 --wipe 3", 0, "any number of wipes (only of agent 3)\n")
	wantOutput(t, algos.All(), "explore mark3 --wipe all --depth 1", 0, "any number of wipes\n")

	sys := rounds.System(1, 1)
	sys.Properties = append(sys.Properties, model.EachAgent("true", func(model.ID, int) error { return nil }))
	two := []model.Algorithm{algorithmWith("two", sys)}
	wantOutput(t, two, "explore --property true", 0, "holds: 1 of 2 properties", `not checked: 1 of 2 properties, "a miss"`)
	wantOutput(t, two, "diff two two", 0, "a miss still violated")

	sys.Properties = nil
	wantOutput(t, []model.Algorithm{algorithmWith("none", sys)}, "explore --depth 2 --strict", 1, "there is no property")
}

func TestNamesOfAlgorithms(t *testing.T) {
	own := algorithmWith("resend", rounds.System(1, 1))
	wantOutput(t, append(algos.All(), own), "explore resend", 1, rounds.Property)
	wantOutput(t, slices.Insert(algos.All(), 0, own), "explore resend", 1, rounds.Property)
	wantOutput(t, algos.All(), "explore --algo Mark2 --wipe 3", 1, "mark2: 3 agents")
	own.Name = "Mark2"
	wantOutput(t, append(algos.All(), own), "explore Mark2", 1, rounds.Property)
	wantOutput(t, append(algos.All(), own), "explore MARK2", 2, "there is no algorithm")
}

func TestTheFlagsOfAPictureMakeItsSystem(t *testing.T) {
	longtest.RequireOrRace(t)
	changes := map[string]func(*model.System){
		"nothing": func(*model.System) {},
		"faults":  func(s *model.System) { *s = s.WithFaults() },
		"no faults": func(s *model.System) {
			s.Wipe, s.Restart, s.Crash = nil, nil, nil
			s.Lossy, s.Budgets = false, nil
		},
		"no budgets":    func(s *model.System) { s.Budgets = nil },
		"a set":         func(s *model.System) { s.Network, s.Budgets = model.Set, nil },
		"no starts":     func(s *model.System) { s.Starts, s.OtherStarts = nil, nil },
		"early timers":  func(s *model.System) { s.TimersLast = false },
		"no properties": func(s *model.System) { s.Properties = nil },
	}
	meaningOf := func(sys *model.System) string {
		s := trace.SettingOf(sys)
		timeouts, isLimited := sys.Budgets[model.Timeouts]
		return fmt.Sprint(s.Allowed(), s.Network, s.Starts, s.OtherStarts, s.TimersLast, timeouts, isLimited, len(sys.Properties))
	}
	withZeros := 0
	for _, a := range algos.All() {
		for name, change := range changes {
			sys, _ := a.System(model.Config{})
			change(&sys)
			flags := walk.SettingOf(&sys)
			isLeftOut := flags == "" && name != "nothing"
			if isLeftOut || sys.Check() != nil {
				continue
			}
			withZeros += strings.Count(flags, "--max-restarts 0")
			p, err := parseLine([]model.Algorithm{a}, "caulk explore "+flags)
			if err != nil {
				t.Errorf("%s with %s: %v", a.Name, name, err)
			} else if got, want := meaningOf(p.sys), meaningOf(&sys); got != want {
				t.Errorf("%s with %s: %s gives %s, want %s", a.Name, name, flags, got, want)
			}
		}
	}
	if withZeros == 0 {
		t.Error("no flags take back the restarts of an algorithm")
	}
}
