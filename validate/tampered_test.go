package validate

import (
	"bytes"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// exampleRun is a run in which agent 1 sends to 2 and 2 to 3, agent 3 is restarted
// after a step that was not durable, and agent 2 ticks.
func exampleRun(t *testing.T, sys *model.System) *run {
	r := newRun(t, sys)
	r.deliver(0) // 3 from 1 to 2
	r.commit(2)
	r.deliver(0) // 2 from 2 to 3: undone
	r.reincarnate(3, tracelog.Restart)
	r.tick(2)
	r.tick(2)
	r.commit(2)
	r.deliver(0) // 1 from 2 to 3
	r.commit(3)
	return r
}

// at returns a step of a node.
func (r *run) at(id model.ID, incarnation, seq int) *tracelog.Step {
	for _, lines := range r.nodes[id-1].files {
		for _, l := range lines {
			if l.Step != nil && l.Step.Incarnation == incarnation && l.Step.Seq == seq {
				return l.Step
			}
		}
	}
	r.t.Fatalf("agent %d has no step %d in incarnation %d", id, seq, incarnation)
	return nil
}

func other(b []byte) []byte { return append(slices.Clone(b[:len(b)-1]), b[len(b)-1]+2) }

func TestExampleRunIsValid(t *testing.T) {
	sys := tills(model.Bag)
	report := check(t, sys, exampleRun(t, sys).write())
	if report.Verdict != Valid || report.Steps != 9 || report.Done != 8 || report.Undone != 1 || report.Received != 2 || report.Assumed != 0 || report.Judged != 6 {
		t.Errorf("%+v", report)
	}
}

// tampering changes the example run. The changed step must be reported with the reason.
type tampering struct {
	name   string
	system func(s *model.System) // changes it before the run; may be nil
	change func(r *run)
	at     tracelog.Point
	reason string
}

func TestTamperedSteps(t *testing.T) {
	for _, c := range []tampering{
		{"another state after", nil, func(r *run) { r.at(2, 0, 3).After = r.at(2, 0, 2).Before }, tracelog.Point{Agent: 2, Seq: 3}, "the state after it is different"},
		{"another state before", nil, func(r *run) { r.at(2, 0, 3).Before = r.at(2, 0, 2).Before }, tracelog.Point{Agent: 2, Seq: 3}, "the state before it is not the one after"},
		{"a missing message", nil, func(r *run) { r.at(2, 0, 2).Sent = nil }, tracelog.Point{Agent: 2, Seq: 2}, "it sends nothing"},
		{"another body sent", nil, func(r *run) { r.at(2, 0, 3).Sent[0].Body = other(r.at(2, 0, 3).Sent[0].Body) }, tracelog.Point{Agent: 2, Seq: 3}, "it sends coin(2) to 3"},
		{"sent to another", nil, func(r *run) { r.at(2, 0, 3).Sent[0].To = 1 }, tracelog.Point{Agent: 2, Seq: 3}, "it sends coin(1) to 1"},
		{"another body received", nil, func(r *run) { r.at(3, 1, 2).Message.Body = other(r.at(3, 1, 2).Message.Body) }, tracelog.Point{Agent: 3, Incarnation: 1, Seq: 2}, "the state after it is different"},
		{"received from another", nil, func(r *run) { r.at(3, 1, 2).Message.From = 1 }, tracelog.Point{Agent: 3, Incarnation: 1, Seq: 2}, "it receives a message from agent 1, but refers to a step of agent 2"},
		{"no reference", nil, func(r *run) { r.at(3, 1, 2).Message.Ref = nil }, tracelog.Point{Agent: 3, Incarnation: 1, Seq: 2}, "it does not say which message of agent 2"},
		{"a client with a reference", nil, func(r *run) {
			r.client(3)
			r.at(3, 1, 3).Message.Ref = r.at(3, 1, 2).Message.Ref
		}, tracelog.Point{Agent: 3, Incarnation: 1, Seq: 3}, "it refers to the step that sent the message, but agent 9 is a client"},
		{"a message that was not sent", nil, func(r *run) { r.at(3, 1, 2).Message.Ref.Index = 1 }, tracelog.Point{Agent: 3, Incarnation: 1, Seq: 2}, "agent 2 did not send it that message in its step"},
		{"a fault that may not be", func(s *model.System) { s.Restart = nil }, nil, tracelog.Point{Agent: 3, Incarnation: 1, Seq: 1}, "the setting does not allow a restart of agent 3"},
		{"a fault too many", func(s *model.System) { s.Budgets = map[model.Budget]int{model.Restarts: 0} }, nil, tracelog.Point{Agent: 3, Incarnation: 1, Seq: 1}, "it exceeds the setting's budget of 0 restarts"},
		{"delivered twice", nil, func(r *run) {
			r.wire, r.to = append(r.wire, *r.at(3, 1, 2).Message), append(r.to, 3)
			r.deliver(len(r.wire) - 1)
			r.commit(3)
		}, tracelog.Point{Agent: 3, Incarnation: 1, Seq: 3}, "the message was delivered before"},
	} {
		c.test(t)
	}
}

func TestImpossibleSteps(t *testing.T) {
	for _, c := range []tampering{
		{"not possible", nil, func(r *run) {
			s := *r.at(2, 0, 4)
			s.Seq, s.Before = 5, s.After
			r.nodes[1].line(tracelog.Line{Step: &s})
		}, tracelog.Point{Agent: 2, Seq: 5}, `the action "tick" is not possible`},
		{"no such action", nil, func(r *run) { r.at(2, 0, 3).Action = "tock" }, tracelog.Point{Agent: 2, Seq: 3}, `the agent has no action "tock"`},
		{"no such move", nil, func(r *run) { r.at(2, 0, 3).Move = "leap" }, tracelog.Point{Agent: 2, Seq: 3}, `unknown move "leap"`},
		{"begins in the middle", nil, func(r *run) { r.at(2, 0, 3).Move = tracelog.Begin }, tracelog.Point{Agent: 2, Seq: 3}, "only the first step of an incarnation can be a begin"},
		{"does not begin", nil, func(r *run) { r.at(2, 0, 1).Move = tracelog.Act }, tracelog.Point{Agent: 2, Seq: 1}, "the first step of an incarnation must be begin"},
		{"begins again", nil, func(r *run) { r.at(3, 1, 1).Move = tracelog.Begin }, tracelog.Point{Agent: 3, Incarnation: 1, Seq: 1}, "the agent began before"},
		{"a gap", nil, func(r *run) { r.nodes[1].files[0] = slices.Delete(r.nodes[1].files[0], 5, 6) }, tracelog.Point{Agent: 2, Seq: 3}, "it is step 4, but the next step is 3"},
		{"of another agent", nil, func(r *run) { r.at(2, 0, 3).Agent = 1 }, tracelog.Point{Agent: 2, Seq: 3}, "it is of agent 1, incarnation 0, in a trace of agent 2"},
		{"durable before it was made", nil, func(r *run) {
			p := r.nodes[1].Point
			p.Seq = 9
			r.nodes[1].line(tracelog.Line{Commit: &tracelog.Commit{Point: p}})
		}, tracelog.Point{Agent: 2, Seq: 5}, "it refers to step 9, which is not in the trace before it"},
		{"another disk", nil, func(r *run) {
			kept, _ := r.machine.Codecs.States[2].Append(nil, drawer{Next: 1, Total: 2})
			r.nodes[2].files[1][0].Head.Kept = kept
			s := r.at(3, 1, 1)
			s.Kept, s.After = r.machine.Digest(3, kept), r.machine.Digest(3, kept)
		}, tracelog.Point{Agent: 3, Incarnation: 1, Seq: 1}, "the state on its disk is not the one that its last durable step, 1, persisted"},
		{"a disk that the head does not know", nil, func(r *run) { r.nodes[2].files[1][0].Head.Kept = nil }, tracelog.Point{Agent: 3, Incarnation: 1, Seq: 1}, "the state on its disk is not the one in the head"},
		{"a disk of a step that was not made", nil, func(r *run) { r.at(3, 1, 1).Durable.Seq = 7 }, tracelog.Point{Agent: 3, Incarnation: 1, Seq: 1}, "its disk names step 7"},
		{"an answer to what was rolled back", nil, func(r *run) {
			sent := r.at(3, 0, 2).Sent[0]
			r.wire = append(r.wire, tracelog.Received{From: 3, Ref: &tracelog.Ref{Point: tracelog.Point{Agent: 3, Seq: 2}}, Body: sent.Body})
			r.to = append(r.to, 1)
			r.deliver(len(r.wire) - 1)
		}, tracelog.Point{Agent: 1, Seq: 2}, "step 2 of agent 3, which sent the message, was rolled back"},
		{"received before it was sent", nil, func(r *run) {
			r.at(2, 0, 2).Message.Ref = &tracelog.Ref{Point: tracelog.Point{Agent: 2, Seq: 4}}
			r.at(2, 0, 2).Message.From = 2
		}, tracelog.Point{Agent: 2, Seq: 2}, "the message that it receives is sent only later"},
		{"out of order", func(s *model.System) { s.Network = model.Fifo; s.Lossy = true }, func(r *run) {
			m := *r.at(3, 0, 2).Message
			r.wire, r.to = append(r.wire, m), append(r.to, 3)
			r.deliver(len(r.wire) - 1)
			r.commit(3)
		}, tracelog.Point{Agent: 3, Incarnation: 1, Seq: 3}, "a later message to the same agent"},
		{"lost where nothing is", func(s *model.System) { s.Network = model.Fifo }, nil, tracelog.Point{Agent: 3, Incarnation: 1, Seq: 2}, "1 earlier messages to the same agent"},
	} {
		c.test(t)
	}
}

func (c tampering) test(t *testing.T) {
	t.Run(c.name, func(t *testing.T) {
		sys := tills(model.Bag)
		if c.system != nil {
			c.system(sys)
		}
		r := exampleRun(t, sys)
		if c.change != nil {
			c.change(r)
		}
		report := check(t, sys, r.write())
		p := report.FirstInvalid
		if report.Verdict != Invalid || p == nil {
			t.Fatalf("it is %s", report.Verdict)
		}
		if p.Point != c.at || !strings.HasPrefix(p.Reason, c.reason) {
			t.Errorf("at %+v: %s\nwant %+v: %s", p.Point, p.Reason, c.at, c.reason)
		}
	})
}

func edit(t *testing.T, files []string, name string, f func([]byte) []byte) {
	t.Helper()
	for _, file := range files {
		if filepath.Base(file) == name {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(file, f(text), 0o666); err != nil {
				t.Fatal(err)
			}
			return
		}
	}
	t.Fatalf("there is no %s in %v", name, files)
}

// A line that is not JSON is the first invalid step, not an error.
func TestLineThatIsNotJSON(t *testing.T) {
	sys := tills(model.Bag)
	files := exampleRun(t, sys).write()
	edit(t, files, "agent-2.jsonl", func(b []byte) []byte {
		lines := bytes.SplitAfter(b, []byte("\n"))
		lines[3] = []byte("{\"step\":\n")
		return bytes.Join(lines, nil)
	})
	report := check(t, sys, files)
	if p := report.FirstInvalid; report.Verdict != Invalid || p.Line != 4 || p.Point != (tracelog.Point{Agent: 2, Seq: 2}) || !strings.Contains(p.Reason, "not the JSON") {
		t.Errorf("%s: %+v", report.Verdict, p)
	}
}

// A trace that is cut anywhere is valid as far as it goes.
func TestCutTraces(t *testing.T) {
	sys := tills(model.Bag)
	rng := rand.New(rand.NewPCG(1, 1))
	assumed := 0
	for range longtest.Scale(15, 60) {
		files := exampleRun(t, sys).write()
		edit(t, files, "agent-2.jsonl", func(b []byte) []byte {
			head := bytes.IndexByte(b, '\n') + 1
			return b[:head+rng.IntN(len(b)-head)]
		})
		report := check(t, sys, files)
		if report.Verdict != Valid {
			t.Fatalf("%s: %s %s", report.Verdict, report.FirstInvalid.Place, report.FirstInvalid.Reason)
		}
		if ends := report.Traces[1].Ends; ends == "stopped" {
			t.Errorf("a trace that is cut ends %s", ends)
		}
		assumed += report.Assumed
		if report.Assumed > 0 && report.NotJudged == "" {
			t.Error("properties were evaluated although messages were assumed")
		}
	}
	if assumed == 0 {
		t.Error("no message was assumed")
	}
}

func TestMissingTraces(t *testing.T) {
	sys := tills(model.Bag, model.Always("fine", func(model.View) error { return nil }))
	r := exampleRun(t, sys)
	files := slices.DeleteFunc(r.write(), func(f string) bool { return strings.Contains(f, "agent-2.") })
	report := check(t, sys, files)
	if report.Verdict != Valid || report.Assumed != 1 || len(report.Missing) != 1 || report.Missing[0] != 2 || report.Judged != 0 {
		t.Errorf("%+v", report)
	}
	if p := report.Properties[0]; p.Verdict != "not judged" || report.NotJudged != "there is no trace of agent 2" {
		t.Errorf("%s: %s", p.Verdict, report.NotJudged)
	}

	// Only the oldest file is missing: the trace of agent 3 begins with its restart.
	files = slices.DeleteFunc(r.write(), func(f string) bool { return strings.Contains(f, "agent-3.1.") })
	report = check(t, sys, files)
	if report.Verdict != Valid || report.Assumed != 0 || report.NotJudged != "the beginning of the trace of agent 3 is missing" {
		t.Errorf("%s: %d assumed, %s", report.Verdict, report.Assumed, report.NotJudged)
	}
}

// A node that is killed while it creates a file leaves one without a head.
func TestTracesWithoutHeads(t *testing.T) {
	sys := tills(model.Bag)
	whole := exampleRun(t, sys).write()
	dir := filepath.Dir(whole[0])
	text, err := os.ReadFile(whole[0])
	if err != nil {
		t.Fatal(err)
	}
	head, _, _ := bytes.Cut(text, []byte("\n"))
	for _, size := range []int{0, 1, len(head)} {
		name := filepath.Join(dir, "agent-3.2.jsonl")
		if err := os.WriteFile(name, head[:size], 0o666); err != nil {
			t.Fatal(err)
		}
		_, files, err := Setting([]string{dir})
		if err != nil || !slices.Equal(files, whole) {
			t.Errorf("with %d bytes of a head: %q, %v", size, files, err)
		}
		want := name + " is not a trace: it is empty, or ends in the middle of its first line"
		if _, _, err := Setting([]string{name}); err == nil || err.Error() != want {
			t.Errorf("alone: %v", err)
		}
	}
}
