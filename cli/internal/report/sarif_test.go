package report

import (
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/live"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

func TestSARIFText(t *testing.T) {
	if got, want := sarifText("{0} has [1] and [this](1)")["text"], "{{0}} has [1] and [this] (1)"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestSARIFStaysWithinTheLimitsOfGitHub(t *testing.T) {
	longtest.Require(t)
	r := &explorer.Report{
		Violation: &explorer.Violation{Property: NoPanic, Path: slices.Repeat([]trace.Step{{Label: "tick"}}, 10_002)},
		Unhandled: new(make([]explorer.Unhandled, 25_002)),
	}
	var log strings.Builder
	if err := SARIF(&log, r, &model.System{}, &model.Algorithm{}); err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]int{
		`"location":`: 10_000, `"2  tick"`: 0, `"3  tick"`: 1, `"10002  tick"`: 1, "only the last 10,000 moves": 1,
		`"ruleId":`: 25_000, "left out: 3 more unhandled messages": 1,
	} {
		if got := strings.Count(log.String(), text); got != want {
			t.Errorf("%s occurs %d times, want %d", text, got, want)
		}
	}
}

func TestSARIFOfALibraryPointsAtTheUsersCode(t *testing.T) {
	a := model.Algorithm{Make: func(model.Config) model.System {
		nodes := live.New(live.Adapter[int, int]{
			New:     func(model.ID, []model.ID) *int { return new(0) },
			Receive: func(*int, model.Message[int], live.Send[int]) {},
			Actions: []live.Action[int, int]{{Name: "tick", Do: func(*int, live.Send[int]) {}}},
		})
		return model.System{Agents: nodes.Agents(1)}
	}}
	path := []trace.Step{{Move: "deliver", To: 1}, {Move: "tick", To: 1}}
	r := &explorer.Report{Violation: &explorer.Violation{Property: NoPanic, Path: path}}
	var log strings.Builder
	if err := SARIF(&log, r, new(a.Make(model.Config{})), &a); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(log.String(), "live/") || !strings.Contains(log.String(), "sarif_test.go") {
		t.Errorf("the log is %s", &log)
	}
}
