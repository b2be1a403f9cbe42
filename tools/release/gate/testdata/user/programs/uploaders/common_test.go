// Package uploaders opens a checkpoint and a path that v0.1.8 has stored of agents on tcp.
package uploaders

import (
	"encoding/json"
	"errors"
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
	os.Exit(cli.Main([]model.Algorithm{*uploads, *forgetful}))
}

// run runs that program, checks its exit status, and returns its standard output.
func run(t *testing.T, want int, args ...string) []byte {
	t.Helper()
	var errs strings.Builder
	cmd := exec.Command(os.Args[0], args...)
	cmd.Env, cmd.Stderr = append(os.Environ(), "AS_PROGRAM=1"), &errs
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

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// The body of a message is the number of a file.
type message = model.Message[int]

// The uploader, agent 2, has its files on disk. After a restart or a break, it sends again what the
// store has not confirmed.
type uploader struct{ files int }

type outbox struct{ Issued, Confirmed int }

func (s outbox) unconfirmed() (sent []message) {
	for n := s.Confirmed + 1; n <= s.Issued; n++ {
		sent = append(sent, message{To: 1, Body: n})
	}
	return sent
}

func (uploader) Fresh(model.ID, []model.ID, int) (outbox, []message)      { return outbox{}, nil }
func (uploader) Persist(s outbox) outbox                                  { return s }
func (uploader) Disconnected(s outbox, _ model.Break) (outbox, []message) { return s, s.unconfirmed() }

func (uploader) Restart(_ model.ID, _ []model.ID, _ int, s outbox) (outbox, []message) {
	return s, s.unconfirmed()
}

func (uploader) Receive(s outbox, m message) (outbox, []message) {
	s.Confirmed = max(s.Confirmed, m.Body)
	return s, nil
}

func (u uploader) Actions() []model.Action[outbox, int] {
	upload := func(s outbox) (outbox, []message, bool) {
		s.Issued++
		return s, model.Send(1, s.Issued), s.Issued <= u.files
	}
	return []model.Action[outbox, int]{{Name: "upload", Kind: model.Input, Do: upload}}
}

// The store, agent 1, bills each file. Unless it is fixed, it also bills a repeated one.
type store struct{ isFixed bool }

type shelf struct{ Last, Billed int }

func (store) Fresh(model.ID, []model.ID, int) (shelf, []message)                  { return shelf{}, nil }
func (store) Persist(s shelf) shelf                                               { return s }
func (store) Restart(_ model.ID, _ []model.ID, _ int, s shelf) (shelf, []message) { return s, nil }

func (a store) Receive(s shelf, m message) (shelf, []message) {
	if m.Body == s.Last+1 || !a.isFixed {
		s.Last, s.Billed = max(s.Last, m.Body), s.Billed+1
	}
	return s, m.Reply(s.Last)
}

var billedOnce = model.EachAgent("billed once", func(_ model.ID, s shelf) error {
	if s.Billed > s.Last {
		return fmt.Errorf("%d bills for %d files", s.Billed, s.Last)
	}
	return nil
})

var inOrder = model.EachAgent("confirmed after issued", func(_ model.ID, s outbox) error {
	if s.Confirmed > s.Issued {
		return fmt.Errorf("%d of %d files are confirmed", s.Confirmed, s.Issued)
	}
	return nil
})

var uploads = &model.Algorithm{
	Name:   "uploads",
	Params: []model.Param{{Name: "fixed", Default: 1, Max: 1}, {Name: "files", Default: 2, Min: 1, Max: 20, IsSize: true}},
	Make: func(c model.Config) model.System {
		return model.System{
			Agents: []model.Node{
				model.Named("store", model.Of(store{c.Params["fixed"] == 1})),
				model.Named("uploader", model.Of(uploader{c.Params["files"]})),
			},
			Network:    model.TCP,
			Budgets:    map[model.Budget]int{model.Disconnects: 1},
			Properties: []model.Property{billedOnce, inOrder},
		}
	},
}

// lazyUploader has a bug: it resends after a notice, but not after a restart.
type lazyUploader struct{ uploader }

func (lazyUploader) Restart(_ model.ID, _ []model.ID, _ int, s outbox) (outbox, []message) {
	return s, nil
}

var forgetful = &model.Algorithm{Name: "forgetful", Make: func(model.Config) model.System {
	noGap := model.EachAgent("no gap", func(_ model.ID, s shelf) error {
		if s.Billed < s.Last {
			return fmt.Errorf("it has %d of %d files", s.Billed, s.Last)
		}
		return nil
	})
	allArrive := model.AtEnd("all arrive", func(v model.View) error {
		if model.StateOf[shelf](v, 1).Last < model.StateOf[outbox](v, 2).Issued {
			return errors.New("a file is missing")
		}
		return nil
	})
	return model.System{
		Agents:     []model.Node{model.Of(store{}), model.Of(lazyUploader{uploader{2}})},
		Network:    model.TCP,
		Restart:    []model.ID{2},
		Budgets:    map[model.Budget]int{model.Restarts: 1},
		Properties: []model.Property{noGap, allArrive},
	}
}}
