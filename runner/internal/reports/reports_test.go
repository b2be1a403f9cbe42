package reports

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
	"github.com/caulk-go/caulk/trace/tracelog"
)

func TestOnlyTheFirstForbiddenFaultOfAKindIsReported(t *testing.T) {
	const check = ", which the checked system does not allow: check it with explore "
	restarts, logged := 1, 0
	r := Reports{
		System: &model.System{Restart: []model.ID{1, 2}, Budgets: map[model.Budget]int{model.Restarts: 1}},
		Self:   2, Explore: "explore", Count: func(model.Budget) int { return restarts },
		Log: nodelog.New(func(string) { logged++ }, nil),
	}
	r.CheckStart(tracelog.Restart)
	r.Add(Drift, "")
	if logged > 0 {
		t.Fatalf("an allowed restart gives %q", r.List())
	}
	r.CheckLoss("a message was lost")
	r.CheckLoss("another one was lost")
	restarts++
	r.CheckLimit(model.Restarts)
	want := []string{
		"agent 2 knows of 2 restarts, more than the limit of 1" + check + "--restart 1,2 --max-restarts 2",
		"a message was lost" + check + "--lossy",
	}
	if !slices.Equal(r.List(), want) || logged != 2 {
		t.Errorf("%d lines are logged, and the reports are %q", logged, r.List())
	}
}
