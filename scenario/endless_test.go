package scenario_test

import (
	"bufio"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

func TestEndlessSystemsOnABagAreDecided(t *testing.T) {
	longtest.Require(t)
	holds := scenario.Want{Verdict: explorer.Holds}
	scenario.Run(t, []scenario.Case{
		{Name: "commit", System: retriedCommit(3), Want: holds},
		{Name: "flood", System: flood(model.Bag), Want: holds},
		{Name: "gossip", System: gossip(model.Bag), Want: holds},
		{Name: "early commit", System: retriedCommit(2), Want: scenario.Want{Verdict: explorer.Violated, Moves: new(4)}},
	})
}

func TestEndlessSystemsGetTheirCause(t *testing.T) {
	const proved, suspected = "so the search never ends unless", "if nothing limits it"
	for name, c := range map[string]struct {
		sys            model.System
		cause, certain string
	}{
		"commit":            {retriedCommit(3), "copies of Prepare from agent 1", proved},
		"flood":             {flood(model.Bag), "copies of Rumour", proved},
		"flood, in queues":  {flood(model.Fifo), "copies of Rumour", suspected},
		"gossip, on tcp":    {gossip(model.TCP), "copies of Max", suspected},
		"a lock, in queues": {fencedLock(model.Fifo), "Token of agent 1 keeps growing", suspected},
		"a routing loop":    {routingLoop(model.Fifo), "N of a message keeps growing", suspected},
	} {
		r, err := explorer.Explore(t.Context(), c.sys, explorer.Options{MaxStates: 1000, CheapLabels: true})
		if err != nil {
			t.Fatal(err)
		}
		if len(r.Notes) != 1 || !strings.Contains(r.Notes[0], c.cause) || !strings.Contains(r.Notes[0], c.certain) {
			t.Errorf("%s: the notes are %q", name, r.Notes)
		}
	}
}

// subjectVariable names the system for TestEndlessSubject, which the tests below run in a process of its own.
const subjectVariable = "SCENARIO_ENDLESS_SUBJECT"

func TestEndlessSubject(t *testing.T) {
	holds := scenario.Want{Verdict: explorer.Holds}
	switch os.Getenv(subjectVariable) {
	case "undecided":
		scenario.Run(t, []scenario.Case{{Name: "commit", System: eventualCommit(), Want: holds}})
	case "suspected":
		scenario.Run(t, []scenario.Case{{Name: "flood", System: flood(model.Fifo), Want: holds}, {Name: "lock", System: fencedLock(model.Fifo), Want: holds}})
	}
}

func subject(t *testing.T, name string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestEndlessSubject$", "-test.parallel=2", "-test.timeout=2m")
	cmd.Env = append(os.Environ(), subjectVariable+"="+name)
	return cmd
}

func wantParts(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing in:\n%s", part, text)
		}
	}
}

func TestAnEndlessCaseThatWantsAProofFails(t *testing.T) {
	longtest.Require(t)
	out, _ := subject(t, "undecided").Output()
	wantParts(t, string(out), "--- FAIL", "copies of Prepare", "System.TimersLast", "it can never be complete")
}

func TestAnInterruptedCaseWritesWhatItKnows(t *testing.T) {
	longtest.Require(t)
	if runtime.GOOS == "windows" {
		t.Skip("Windows cannot send an interrupt")
	}
	cmd := subject(t, "suspected")
	stderr, err := cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for lines := bufio.NewScanner(stderr); lines.Scan(); {
		text.WriteString(lines.Text() + "\n")
		if strings.HasPrefix(lines.Text(), "TestEndlessSubject/flood: the number of copies") {
			if err := cmd.Process.Signal(os.Interrupt); err != nil {
				t.Error(err)
			}
		}
	}
	if cmd.Wait() == nil {
		t.Error("the test has passed")
	}
	wantParts(t, text.String(), "flood: incomplete", "lock: incomplete", "The search was interrupted.")
}
