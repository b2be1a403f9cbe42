package reports

import (
	"slices"
	"strings"
	"testing"
	"time"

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

type quiet struct{}

func (quiet) Fresh(model.ID, []model.ID, int) (int, []model.Message[int]) { return 0, nil }

func (quiet) Receive(s int, _ model.Message[int]) (int, []model.Message[int]) { return s, nil }

func TestOnlyAnUnchangedSystemIsNamedByItsAlgorithm(t *testing.T) {
	const withoutName = "check it with --lossy"
	a := model.Algorithm{Name: "quiet", Make: func(model.Config) model.System { return model.System{Agents: []model.Node{model.Of(quiet{})}} }}
	holds := model.Always("holds", func(model.View) error { return nil })
	for _, c := range []struct {
		change func(*model.System)
		want   string
	}{
		{func(*model.System) {}, "check it with explore --algo quiet --agents 1 --network bag --lossy"},
		{func(s *model.System) { s.Properties = []model.Property{holds} }, withoutName},
		{func(s *model.System) { s.Name = "other" }, withoutName},
		{func(s *model.System) { s.Drift = 1 }, withoutName},
		{func(s *model.System) { *s = model.System{Name: s.Name, Agents: s.Agents} }, withoutName},
	} {
		sys, err := a.System(model.Config{})
		if err != nil {
			t.Fatal(err)
		}
		c.change(&sys)
		r := Reports{System: &sys, Self: 1, Log: nodelog.New(func(string) {}, nil)}
		r.CheckLoss("a message was lost")
		if got := r.List(); len(got) != 1 || !strings.HasSuffix(got[0], c.want) {
			t.Errorf("the reports are %q, want one that ends with %q", got, c.want)
		}
	}
}

func TestTheAdviceHasEachFlagOnce(t *testing.T) {
	a := model.Algorithm{Name: "quiet", Make: func(model.Config) model.System { return model.System{Agents: []model.Node{model.Of(quiet{})}} }}
	sys, err := a.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	sys.Budgets = map[model.Budget]int{model.Timeouts: 4}
	sys.TimersLast = true
	r := Reports{System: &sys, Self: 1, Log: nodelog.New(func(string) {}, nil)}
	r.Exceed(model.Timeouts, "a fifth timeout", "--max-timeouts unlimited")
	if got := r.List()[0]; !strings.HasSuffix(got, "--network bag --timers-last --max-timeouts unlimited") {
		t.Errorf("the report is %q", got)
	}
}

func TestTheAdviceReplacesTheFlagsOfAGivenCommand(t *testing.T) {
	const flags = "--lossy and without --max-drops"
	for _, command := range []string{"x --max-drops 1 'a  b' 2", "x --lossy 'a  b' --max-drops=1 2"} {
		r := Reports{System: &model.System{}, Explore: command, Log: nodelog.New(func(string) {}, nil)}
		r.Exceed(model.Drops, "a second loss", flags)
		if got := r.List()[0]; !strings.HasSuffix(got, "with x 'a  b' 2 "+flags) {
			t.Errorf("the report is %q", got)
		}
	}
}

// A wipe takes no time in a search, even with slow restarts.
func TestALongAbsenceNeedsARestart(t *testing.T) {
	for restarting, want := range map[model.ID]int{1: 1, 2: 0} {
		agent := model.Of(quiet{})
		sys := &model.System{Agents: []model.Node{agent, agent}, Wipe: []model.ID{2}, Restart: []model.ID{restarting}, SlowRestarts: true}
		r := &Reports{System: sys, Self: 1, Log: nodelog.New(func(string) {}, nil)}
		breaks := NewBreaks(r)
		breaks.Silent(2, time.Second)
		breaks.Restarted(2)
		if len(r.List()) != want {
			t.Errorf("if agent %d can restart, the reports are %q", restarting, r.List())
		}
	}
}
