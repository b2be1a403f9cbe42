package runner

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/link"
	"github.com/caulk-go/caulk/trace/tracelog"
	"github.com/caulk-go/caulk/validate"
)

// Clients can make inputs, steps are made immediately, and timers expire. Actions that are not
// possible return errors.
func TestOwnActions(t *testing.T) {
	s := newShop(t, nil)
	if status := s.dropIn(); status != 200 {
		t.Errorf("an input is answered by %d", status)
	}
	s.shows("Passing: []") // the step
	friend := s.greet(2)
	if _, err := friend.Write(s.coin(2, 1, 5000)); err != nil {
		t.Fatal(err)
	}
	until(t, "the input is not possible", func() bool {
		status, answer := s.ask("POST", "/input", map[string]any{"action": "drop in"})
		return status == 409 && answer["error"] == `"drop in" is not possible now`
	})
	s.shows("Total: 0,") // the timer
	if status := s.dropIn(); status != 200 {
		t.Errorf("afterwards, an input is answered by %d", status)
	}
	for _, other := range []string{"pass on", "clear"} { // clients cannot make these
		if status, _ := s.ask("POST", "/input", map[string]any{"action": other}); status != 404 {
			t.Errorf("%s is answered by %d", other, status)
		}
	}
	s.Stop()
	if err := s.Wait(); err != nil {
		t.Error(err)
	}
	s.judged()
}

// Steps that wait together share a commit, unless EachCommits is set.
func TestGroupCommit(t *testing.T) {
	for _, each := range []bool{false, true} {
		s := openShop(t, func(c *Config) { c.EachCommits, c.Timer = each, time.Hour })
		const coins = 40
		done := make(chan error, coins)
		for range coins { // all wait before the first step
			if !s.inbox.Request(link.Event{Step: tracelog.Step{Move: tracelog.Act, Action: "drop in"}, Done: func(err error) { done <- err }}) {
				t.Fatal("the inbox is full")
			}
		}
		s.serve()
		for range coins {
			<-done
		}
		s.Stop()
		if err := s.Wait(); err != nil {
			t.Error(err)
		}
		if s.vitals.commits.Load() > 2 != each || each && s.vitals.commits.Load() != coins {
			t.Errorf("%d coins took %d commits; each its own: %t", coins, s.vitals.commits.Load(), each)
		}
		s.judged()
	}
}

// If the code of an agent panics, the node ends. The error contains the state and the message, and
// the trace ends with this step.
func TestAnAgentThatPanics(t *testing.T) {
	s := newShop(t, nil)
	friend := s.greet(3)
	if _, err := friend.Write(s.coin(3, 1, slug)); err != nil {
		t.Fatal(err)
	}
	err := s.Wait()
	var agent *AgentError
	if !errors.As(err, &agent) || agent.Halted {
		t.Fatalf("the node ends with %v", err)
	}
	for _, part := range []string{"agent 1, incarnation 0, step ", "deliver of coin(13) from 3 in state drawer{Self: 1,", "panics: a slug", "; the steps before it are in " + filepath.Join(s.c.Trace, "agent-1.jsonl")} {
		if !strings.Contains(err.Error(), part) {
			t.Errorf("%q does not say %q", err, part)
		}
	}
	if !strings.Contains(agent.Stack, "till.Receive") {
		t.Errorf("its stack is %q", agent.Stack)
	}
	f, err := os.Open(filepath.Join(s.c.Trace, "agent-1.jsonl"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	var last tracelog.Line
	for in := tracelog.NewReader(f); err == nil; {
		var l tracelog.Line
		if l, err = in.Next(); err == nil {
			last = l
		}
	}
	if p := last.Panic; p == nil || p.Reason != "a slug" || p.Message == nil || p.Message.From != 3 {
		t.Errorf("the trace ends with %+v", last)
	}
	if v := s.judgedAs(validate.Violated).Violation; v == nil || v.Property != "no panic" || v.Reason != "a slug" {
		t.Errorf("the violation is %+v", v)
	}
}

// After an agent halts, its last step is durable, and nothing else happens.
func TestAnAgentThatHalts(t *testing.T) {
	s := newShop(t, nil)
	friend := s.greet(3)
	packet := s.coin(3, 1, lost)
	second, _ := bytes.CutPrefix(s.coin(3, 2, 5), s.packet(3, 3))
	if _, err := friend.Write(append(packet, second...)); err != nil {
		t.Fatal(err)
	}
	err := s.Wait()
	var agent *AgentError
	if !errors.As(err, &agent) || !agent.Halted || agent.Seq != 2 || !strings.Contains(err.Error(), "Lost: true") {
		t.Errorf("the node ends with %v", err)
	}
	if r := s.judged(); r.Done != 2 {
		t.Errorf("%d steps are durable, not its beginning and the one at which it halts", r.Done)
	}
}

// When a trace file is full, the trace continues in a new file, without a gap.
func TestATraceThatRotates(t *testing.T) {
	s := openShop(t, nil)
	s.tracer.writer.FileBytes = 4000
	s.tracer.writer.Files = 1000
	s.serve()
	var all sync.WaitGroup
	for range 4 {
		all.Go(func() {
			for range 25 {
				s.dropIn()
			}
		})
	}
	all.Wait()
	s.Stop()
	if err := s.Wait(); err != nil {
		t.Error(err)
	}
	files, err := tracelog.List(s.c.Trace)
	if err != nil || len(files) < 4 {
		t.Errorf("there are %d files, %v", len(files), err)
	}
	if r := s.judged(); r.Steps < 200 || r.Traces[0].Steps != r.Steps || !r.Traces[0].Begins || r.Traces[0].Ends != "stopped" {
		t.Errorf("the traces are %+v", r.Traces)
	}
}

// thrifty accepts a coin above 100 only if its total is at least as high.
type thrifty struct{ till }

func (thrifty) Accepts(d drawer, m model.Message[coin]) bool { return m.Body <= 100 || d.Total >= 100 }

// A message that the agent does not accept waits. On fifo, it delays the other messages of its
// sender.
func TestMessagesThatWait(t *testing.T) {
	for _, network := range []model.Network{model.Bag, model.Fifo} {
		s := newShop(t, func(c *Config) {
			c.System.Agents = []model.Node{model.Of(thrifty{}), model.Of(thrifty{}), model.Of(thrifty{})}
			c.System.Network = network
		})
		s.sys = s.c.System
		two, three := s.greet(2), s.greet(3)
		for i, value := range []coin{1000, 30} {
			if _, err := two.Write(s.coin(2, i+1, value)); err != nil {
				t.Fatal(err)
			}
		}
		if network == model.Bag {
			s.shows("Total: 30,")
		}
		if _, err := three.Write(s.coin(3, 1, 80)); err != nil {
			t.Fatal(err)
		}
		if network == model.Fifo {
			s.shows("Total: 80,")
			if _, err := three.Write(s.coin(3, 2, 20)); err != nil {
				t.Fatal(err)
			}
		}
		s.shows(map[model.Network]string{model.Bag: "Total: 1110,", model.Fifo: "Total: 1130,"}[network])
		s.Stop()
		if err := s.Wait(); err != nil {
			t.Error(err)
		}
		s.judged()
	}
}
