// Package tcp opens what v0.2.0 has stored of connections whose ends notice a break at different times.
package tcp

import (
	"compress/gzip"
	"encoding/json"
	"errors"
	"os"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
	"github.com/caulk-go/caulk/validate"
)

type message = model.Message[int]

// writer counts its restarts, and sends that number at each start.
type writer struct{}

func (writer) Fresh(model.ID, []model.ID, int) (int, []message) { return 0, model.Send(2, 0) }
func (writer) Receive(n int, _ message) (int, []message)        { return n, nil }
func (writer) Persist(n int) int                                { return n }
func (writer) Restart(_ model.ID, _ []model.ID, _ int, n int) (int, []message) {
	return n + 1, model.Send(2, n+1)
}

// reader has the number that it has got last.
type reader struct{}

type last struct{ Number, Messages int }

func (reader) Fresh(model.ID, []model.ID, int) (last, []message) { return last{}, nil }
func (reader) Receive(s last, m message) (last, []message)       { return last{m.Body, s.Messages + 1}, nil }

// line is violated by a message whose sender has since restarted so many times.
func line(restarts int) model.System {
	isRecent := func(before, after model.View) error {
		s := model.StateOf[last](after, 2)
		if s != model.StateOf[last](before, 2) && model.StateOf[int](after, 1)-s.Number >= restarts {
			return errors.New("an old one has arrived")
		}
		return nil
	}
	return model.System{
		Name: "line", Agents: []model.Node{model.Of(writer{}), model.Of(reader{})}, Network: model.TCP,
		Restart: []model.ID{1}, Budgets: map[model.Budget]int{model.Restarts: 3},
		Properties: []model.Property{model.EveryStep("messages are recent", isRecent)},
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// A message arrives after one restart of its sender, or after three. Only max_behind in the steps allows that,
// because the system's own limit is 0.
func TestPathsWithLateMessages(t *testing.T) {
	for name, restarts := range map[string]int{"one-behind": 1, "three-behind": 3} {
		file, err := os.Open("testdata/" + name + ".json")
		check(t, err)
		defer file.Close()
		path, err := trace.Read(file)
		check(t, err)
		sys := line(restarts)
		sys.MaxBehind = new(0)
		o, err := trace.Replay(&sys, path)
		if err != nil || o.Verdict != trace.StillFails || len(o.Made) != restarts+1 {
			t.Errorf("%s: %v after %d moves (error: %v)", name, o.Verdict, len(o.Made), err)
		}
	}
}

// The nodes had a limit of 1, which a search from their traces needs.
func TestLimitInATrace(t *testing.T) {
	setting, files, err := validate.Setting([]string{"testdata/trace"})
	check(t, err)
	r, err := validate.Check(new(line(3)), files, nil)
	check(t, err)
	if r.Verdict != validate.Valid || r.Steps != 3 || setting.MaxBehind == nil || *setting.MaxBehind != 1 {
		t.Errorf("%s in %d steps, with the setting %+v", r.Verdict, r.Steps, setting)
	}
}

// No command shows these fields of a stored report of twins.
func TestSmallestSetting(t *testing.T) {
	file, err := os.Open("testdata/twins.json.gz")
	check(t, err)
	defer file.Close()
	text, err := gzip.NewReader(file)
	check(t, err)
	var r explorer.TwinsReport
	check(t, json.NewDecoder(text).Decode(&r))
	if r.Smallest == nil || r.Smallest.Lowered["commands"] != 1 || !r.Broken.Violation.IsShortest {
		t.Errorf("the smallest setting is %+v, and the violation %+v", r.Smallest, r.Broken.Violation)
	}
}
