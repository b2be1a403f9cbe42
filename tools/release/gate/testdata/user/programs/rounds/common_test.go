// Package rounds opens files that v0.1.9 has stored of a log that is shipped over tcp.
package rounds

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/cli"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// With the variable AS_PROGRAM, the test binary is the user's program.
func TestMain(m *testing.M) {
	if os.Getenv("AS_PROGRAM") == "" {
		os.Exit(m.Run())
	}
	os.Exit(cli.Main([]model.Algorithm{shipping(false)}))
}

// run runs that program, checks its exit status, and returns its standard output.
func run(t *testing.T, want int, args ...string) []byte {
	t.Helper()
	var errs strings.Builder
	cmd := exec.Command(os.Args[0], args...)
	cmd.Env = append(os.Environ(), "AS_PROGRAM=1")
	cmd.Stderr = &errs
	out, _ := cmd.Output()
	if got := cmd.ProcessState.ExitCode(); got != want {
		t.Fatalf("%q: the status is %d, want %d\n%s%s", args, got, want, out, &errs)
	}
	return out
}

// report is like run, and returns the report.
func report(t *testing.T, want int, args ...string) (r explorer.Report) {
	t.Helper()
	check(t, json.Unmarshal(run(t, want, append(args, "--json", "-")...), &r))
	return r
}

func explore(t *testing.T, sys model.System, o explorer.Options) *explorer.Report {
	t.Helper()
	r, err := explorer.Explore(t.Context(), sys, o)
	check(t, err)
	return r
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// entry is the number of an entry of the log, or its acknowledgement.
type entry struct {
	Number int
	IsAck  bool
}

type message = model.Message[entry]

type sending struct {
	Acked     int
	IsWaiting bool
}

// primary sends one entry after another, and sends the last one again after a restart.
type primary struct{ entries int }

func (primary) Fresh(model.ID, []model.ID, int) (sending, []message) { return sending{}, nil }
func (primary) Persist(s sending) sending                            { return sending{Acked: s.Acked} }

func (primary) Restart(_ model.ID, _ []model.ID, _ int, s sending) (sending, []message) {
	return s, nil
}

func (primary) Receive(s sending, m message) (sending, []message) {
	if m.Body.Number == s.Acked+1 {
		return sending{Acked: m.Body.Number}, nil
	}
	return s, nil
}

func (p primary) Actions() []model.Action[sending, entry] {
	send := func(s sending) (sending, []message, bool) {
		isDue := !s.IsWaiting && s.Acked < p.entries
		s.IsWaiting = true
		return s, []message{{To: 2, Body: entry{Number: s.Acked + 1}}}, isDue
	}
	return []model.Action[sending, entry]{{Name: "send", Kind: model.Step, Fair: true, Do: send}}
}

type replica struct{ Last, Applied int }

// backup applies entries. Unless it is careful, it applies a repeated entry again.
type backup struct{ isCareful bool }

func (backup) Fresh(model.ID, []model.ID, int) (replica, []message) { return replica{}, nil }
func (backup) Persist(s replica) replica                            { return s }

func (backup) Restart(_ model.ID, _ []model.ID, _ int, s replica) (replica, []message) {
	return s, nil
}

func (b backup) Receive(s replica, m message) (replica, []message) {
	if !b.isCareful || m.Body.Number > s.Last {
		s = replica{Last: m.Body.Number, Applied: s.Applied + 1}
	}
	return s, []message{{To: 1, Body: entry{Number: m.Body.Number, IsAck: true}}}
}

var appliedOnce = model.EachAgent("each entry is applied once", func(_ model.ID, s replica) error {
	if s.Applied != s.Last {
		return fmt.Errorf("%d entries were applied %d times", s.Last, s.Applied)
	}
	return nil
})

// shipping returns the algorithm, with or without the fix of its backup. Its primary can restart once.
func shipping(isFixed bool) model.Algorithm {
	return model.Algorithm{
		Name: "shipping",
		Params: []model.Param{
			{Name: "entries", Default: 2, Min: 1, Max: 9, IsSize: true},
			{Name: "careful", Max: 1},
		},
		Make: func(c model.Config) model.System {
			entries := c.Params["entries"]
			isShipped := func(v model.View) bool { return model.StateOf[sending](v, 1).Acked == entries }
			return model.System{
				Agents:     []model.Node{model.Of(primary{entries}), model.Of(backup{isFixed || c.Params["careful"] == 1})},
				Network:    model.TCP,
				Restart:    []model.ID{1},
				Budgets:    map[model.Budget]int{model.Restarts: 1},
				Properties: []model.Property{appliedOnce, model.Eventually("the log is shipped", isShipped)},
			}
		},
	}
}
