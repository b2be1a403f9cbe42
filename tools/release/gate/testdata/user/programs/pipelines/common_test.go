// Package pipelines opens files that v0.1.8 has stored of agents with notices and idle timers.
package pipelines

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
	os.Exit(cli.Main([]model.Algorithm{
		own("capped", counters(3)),
		own("greeters", greeters(notBothGreeted)),
		own("polite", greeters(greetedOnce)),
	}))
}

func own(name string, sys model.System) model.Algorithm {
	return model.Algorithm{Name: name, Make: func(model.Config) model.System { return sys }}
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

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

type message = model.Message[int]

// counter counts up to a limit. Its timer can never expire.
type counter struct{ limit int }

func (counter) Fresh(model.ID, []model.ID, int) (int, []message) { return 0, nil }
func (counter) Receive(n int, _ message) (int, []message)        { return n, nil }

func (c counter) Actions() []model.Action[int, int] {
	count := func(n int) (int, []message, bool) { return n + 1, nil, n < c.limit }
	reset := func(n int) (int, []message, bool) { return 0, nil, n < 0 }
	return []model.Action[int, int]{{Name: "count", Do: count}, {Name: "reset", Kind: model.Timer, Do: reset}}
}

func atMost(limit int) model.Property {
	return model.EachAgent("bounded", func(_ model.ID, n int) error {
		if n > limit {
			return fmt.Errorf("%d is too much", n)
		}
		return nil
	})
}

// counters is violated with a limit above 3.
func counters(limit int) model.System {
	agent := model.Of(counter{limit})
	return model.System{Agents: []model.Node{agent, agent, agent}, Properties: []model.Property{atMost(3)}}
}

type session struct {
	Peer                          model.ID
	IsBack, HasSent, IsSuspicious bool
	Greetings                     int
}

// greeter greets its peer once after a restart, and notices a broken connection.
type greeter struct{}

func (greeter) Fresh(self model.ID, _ []model.ID, _ int) (session, []message) {
	return session{Peer: 3 - self}, nil
}

func (greeter) Persist(session) session { return session{} }

func (greeter) Restart(self model.ID, _ []model.ID, _ int, _ session) (session, []message) {
	return session{Peer: 3 - self, IsBack: true}, nil
}

func (greeter) Receive(s session, _ message) (session, []message) {
	s.Greetings++
	return s, nil
}

func (greeter) Disconnected(s session, _ model.Break) (session, []message) {
	s.IsSuspicious = true
	s.Greetings = 0
	return s, nil
}

func (greeter) Actions() []model.Action[session, int] {
	greet := func(s session) (session, []message, bool) {
		isDue := s.IsBack && !s.HasSent
		s.HasSent = true
		return s, []message{{To: s.Peer, Body: 1}}, isDue
	}
	return []model.Action[session, int]{{Name: "greet", Do: greet}}
}

// notBothGreeted is violated after both agents have restarted.
var notBothGreeted = model.Always("not both are greeted", func(v model.View) error {
	if model.StateOf[session](v, 1).Greetings > 0 && model.StateOf[session](v, 2).Greetings > 0 {
		return errors.New("both are greeted")
	}
	return nil
})

var greetedOnce = model.EachAgent("one greeting for each connection", func(_ model.ID, s session) error {
	if s.Greetings > 1 {
		return fmt.Errorf("there are %d greetings", s.Greetings)
	}
	return nil
})

func greeters(property model.Property) model.System {
	return model.System{
		Agents:       []model.Node{model.Of(greeter{}), model.Of(greeter{})},
		Network:      model.TCP,
		Restart:      []model.ID{1, 2},
		SlowRestarts: true,
		Budgets:      map[model.Budget]int{model.Restarts: 2},
		Properties:   []model.Property{property},
	}
}
