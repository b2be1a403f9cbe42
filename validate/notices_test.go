package validate

import (
	"errors"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// speaker sends to agent 2. Its state counts its notices.
type speaker struct{}

type word = model.Message[int]

func (speaker) Fresh(model.ID, []model.ID, int) (int, []word) { return 0, nil }
func (speaker) Receive(s int, _ word) (int, []word)           { return s, nil }
func (speaker) Actions() []model.Action[int, int] {
	return []model.Action[int, int]{{Name: "send", Kind: model.Input, Do: func(s int) (int, []word, bool) { return s, []word{{To: 2}}, true }}}
}

type toldSpeaker struct{ speaker }

func (toldSpeaker) Disconnected(s int, _ model.Break) (int, []word) { return s + 1, nil }

// speakers returns two agents. Those whose IDs are in told have the method.
func speakers(told string) *model.System {
	sys := &model.System{Name: "speakers", Agents: []model.Node{model.Of(speaker{}), model.Of(speaker{})}, Network: model.TCP, Wipe: model.IDs(2)}
	for _, id := range told {
		sys.Agents[id-'1'] = model.Of(toldSpeaker{})
	}
	return sys
}

// converse writes the traces of a script. Agent 1 sends (s), or is wiped (w). Agent 2 receives the
// next message (r), or that is lost (l). A digit is a notice for that agent.
func converse(t *testing.T, sys *model.System, script string) (files []string) {
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	m, err := machine.New(sys)
	must(err)
	dir := t.TempDir()
	writers := []*tracelog.Writer{nil, tracelog.NewWriter(dir, 1), tracelog.NewWriter(dir, 2)}
	points := []tracelog.Point{{}, {Agent: 1}, {Agent: 2}}
	var states [3][]byte
	var queue []*tracelog.Received
	var clock int64
	step := func(id model.ID, s tracelog.Step) {
		if tracelog.First(s.Move) {
			must(writers[id].Begin(tracelog.Head{Schema: tracelog.Schema, Setting: trace.SettingOf(sys), Point: points[id], States: m.StateTypes[id-1], Messages: m.Messages}))
		}
		points[id].Seq++
		clock++
		s.Point, s.At = points[id], clock
		o, _ := m.Execute(&s, states[id]) // Check must find an error
		s.Before, s.After, s.Sent = m.Digest(id, states[id]), m.Digest(id, o.After), o.Sent
		states[id] = o.After
		for _, sent := range o.Sent {
			queue = append(queue, &tracelog.Received{From: id, Ref: &tracelog.Ref{Point: s.Point}, Body: sent.Body})
		}
		must(writers[id].Write(tracelog.Line{Step: &s}))
		must(writers[id].Write(tracelog.Line{Commit: &tracelog.Commit{Point: s.Point}}))
	}
	step(1, tracelog.Step{Move: tracelog.Begin})
	step(2, tracelog.Step{Move: tracelog.Begin})
	for _, event := range script {
		switch event {
		case 's':
			step(1, tracelog.Step{Move: tracelog.Act, Action: "send"})
		case 'w':
			points[1] = tracelog.Point{Agent: 1, Incarnation: points[1].Incarnation + 1}
			step(1, tracelog.Step{Move: tracelog.Wipe})
		case 'r':
			step(2, tracelog.Step{Move: tracelog.Deliver, Message: queue[0]})
			queue = queue[1:]
		case 'l':
			queue = queue[1:]
		default:
			id := model.ID(event - '0')
			step(id, machine.Notice(3-id))
		}
	}
	must(errors.Join(writers[1].Close(), writers[2].Close()))
	_, files, err = Setting([]string{dir})
	must(err)
	return files
}

func TestTheOrderOfNotices(t *testing.T) {
	for _, c := range []struct{ told, script, want string }{
		{"12", "srw2sr", ""},
		{"12", "srsl12sr", "--max-disconnects 1"},
		{"12", "1122sr", "--max-disconnects 2"},
		{"2", "srsls2r", "--max-disconnects 1"},
		{"12", "s2r", "agent 1 has not been told"},
		{"12", "1sr", "agent 2 has not been told"},
		{"12", "12ssr2r", "crosses a break"},
		{"2", "2srwsr", "crosses a break"},
		{"2", "2srslsr", "was lost, and agent 2"},
		{"2", "slsr", "was lost, and agent 2"},
		{"1", "1slsr", "was lost, and agent 1"},
		{"1", "2", "no method Disconnected"},
	} {
		sys := speakers(c.told)
		r, err := Check(sys, converse(t, sys, c.script), nil)
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(r.Notes, "\n")
		if r.FirstInvalid != nil {
			got = r.FirstInvalid.Reason
		}
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") || len(r.Notes) > 1 {
			t.Errorf("%+v gives %q", c, got)
		}
	}
}

func TestPathsAndSnapshotsWithNotices(t *testing.T) {
	sys := speakers("2")
	sys.Properties = []model.Property{model.Always("untold", func(v model.View) error {
		if model.StateOf[int](v, 2) > 0 {
			return errors.New("agent 2 is told")
		}
		return nil
	})}
	for script, noPath := range map[string]string{"srw2": "", "sr2": hiddenBreaks} {
		files := converse(t, sys, script)
		r, err := Check(sys, files, nil)
		if err != nil || r.Violation == nil || r.Violation.NoPath != noPath {
			t.Fatalf("%s gives %+v, %v", script, r, err)
		}
		_, before := Snapshot(sys, files, files[len(files)-1], 2)
		_, after := Snapshot(sys, files, files[len(files)-1], 3)
		if before != nil || after == nil || !strings.Contains(after.Error(), hiddenBreaks) {
			t.Errorf("the snapshots of %s give %v and %v", script, before, after)
		}
	}
}
