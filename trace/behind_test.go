package trace_test

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/debug"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// returner tells agent 2 the number of each of its processes. Agent 2 lists what it receives.
type returner struct{}

func (returner) Fresh(self model.ID, _ []model.ID, _ int) (string, []model.Message[string]) {
	if self == 1 {
		return "", model.Send(2, "old")
	}
	return "", nil
}

func (returner) Receive(s string, m model.Message[string]) (string, []model.Message[string]) {
	return s + m.Body, nil
}

func (returner) Persist(s string) string { return s }

func (returner) Restart(_ model.ID, _ []model.ID, _ int, s string) (string, []model.Message[string]) {
	return s, model.Send(2, "new")
}

// returning returns a system that fails if agent 2 receives certain messages after the restart.
func returning(bad string) model.System {
	afterRestart := func(s string, e model.Event) string {
		switch e.Move.Kind {
		case model.Restart:
			return ">"
		case model.Deliver:
			return s + e.Move.Body.(string)
		}
		return s
	}
	return model.System{
		Name: "returning", Agents: []model.Node{model.Of(returner{}), model.Of(returner{})}, Network: model.TCP,
		Restart: []model.ID{1}, Budgets: map[model.Budget]int{model.Restarts: 1}, Observer: model.Observe("", afterRestart),
		Properties: []model.Property{model.Always("good", func(v model.View) error {
			if model.ObserverOf[string](v) == ">"+bad {
				return errors.New("it is bad")
			}
			return nil
		})},
	}
}

// wantToFail replays the text of a path, with and without debugging.
func wantToFail(t *testing.T, sys model.System, text string) {
	t.Helper()
	p, err := trace.Read(strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	if o, err := trace.Replay(&sys, p); err != nil || o.Verdict != trace.StillFails || len(o.Made) != len(p.Steps) {
		t.Errorf("the replay of %s: %s, %v", text, o, err)
	}
	if r, err := debug.Follow(sys, p, io.Discard); err != nil || !r.Fails {
		t.Errorf("debugging %s: %s, %v", text, r.Text, err)
	}
}

func TestAPathKeepsItsLimit(t *testing.T) {
	for _, c := range []struct {
		bad   string
		limit *int
	}{{"new", new(0)}, {"new", nil}, {"oldnew", nil}} {
		sys := returning(c.bad)
		setting := trace.SettingOf(&sys)
		sys.MaxBehind = c.limit
		r, err := explorer.Explore(t.Context(), sys, explorer.Options{})
		if err != nil || r.Violation == nil {
			t.Fatalf("%s: %+v, %v", c.bad, r, err)
		}
		var file bytes.Buffer
		if err := trace.Write(&file, trace.Path{Setting: &setting, Steps: r.Violation.Path, Property: "good"}); err != nil {
			t.Fatal(err)
		}
		if isOld := c.limit != nil; strings.Contains(file.String(), "max_behind") == isOld {
			t.Errorf("the path is %s", &file)
		}
		wantToFail(t, returning(c.bad), file.String())
	}
}

const lateLabels = `["Restart 1", "{string;1->2}", "Reconnect {old connection;1->2}", "{string;1->2}"]`

func TestLabelsOfBothRules(t *testing.T) {
	wantToFail(t, returning("new"), `["Restart 1", "{string;1->2}"]`)
	p, err := trace.Read(strings.NewReader(lateLabels))
	if err != nil {
		t.Fatal(err)
	}
	if o, err := trace.Replay(new(returning("oldnew")), p); err != nil || o.Verdict != trace.StillFails {
		t.Errorf("%s, %v", o, err)
	}
}

func TestDebuggingLabelsWithALateEnd(t *testing.T) { wantToFail(t, returning("oldnew"), lateLabels) }
