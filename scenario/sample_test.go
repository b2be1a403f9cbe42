package scenario

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

func TestNoViolationNeedsACheck(t *testing.T) {
	count := func(v model.View) int { return model.StateOf[int](v, 1) }
	fine := model.EachAgent("fine", func(model.ID, int) error { return nil })
	for says, change := range map[string]func(s *model.System){
		"": func(*model.System) {},
		"no agent has the type *int": func(s *model.System) {
			s.Properties = append(s.Properties, model.EachAgent("wrong", func(model.ID, *int) error { return nil }))
		},
		"the boundary allows no move": func(s *model.System) {
			s.Boundary = func(v model.View) bool { return count(v) > 3 }
		},
		"the assumptions prevent every crash": func(s *model.System) {
			s.Crash = []model.ID{1}
			s.Assumptions = []model.Assumption{{Name: "all are up", Holds: func(v model.View) bool { return !v.Crashed(1) }}}
		},
	} {
		sys := model.System{Agents: []model.Node{model.Of(ticker{})}, Properties: []model.Property{fine}}
		change(&sys)
		failure := check(t.Context(), t, Case{System: sys, Options: explorer.Options{Depth: new(3)}, Want: Want{NoViolation: true}}, time.Minute)
		if (failure == "") != (says == "") || !strings.Contains(failure, says) {
			t.Errorf("want a failure with %q, got:\n%s", says, failure)
		}
	}
}

func TestNoViolationNeedsAMove(t *testing.T) {
	fine := model.EachAgent("fine", func(model.ID, int) error { return nil })
	sys := model.System{Agents: []model.Node{model.Of(ticker{})}, Properties: []model.Property{fine}}
	failure := check(t.Context(), t, Case{System: sys, Options: explorer.Options{Depth: new(0)}, Want: Want{NoViolation: true}}, time.Minute)
	if !strings.Contains(failure, "has made no move") {
		t.Errorf("the failure is %q", failure)
	}
}

func TestNoViolationNeedsAPropertyThatCanFail(t *testing.T) {
	for floor, says := range map[int]string{2: "", 100: "has reached none of them"} {
		reached := model.Sometimes("there", func(v model.View) bool { return model.StateOf[int](v, 1) == floor })
		sys := model.System{Agents: []model.Node{model.Of(ticker{})}, Properties: []model.Property{reached}}
		failure := check(t.Context(), t, Case{System: sys, Options: explorer.Options{Depth: new(5)}, Want: Want{NoViolation: true}}, time.Minute)
		if (failure == "") != (says == "") || !strings.Contains(failure, says) {
			t.Errorf("with the goal %d, the failure is %q", floor, failure)
		}
	}
}

// sluggard counts for ever, and needs a tenth of a second for each step.
type sluggard struct{ counter }

func (sluggard) Actions() []model.Action[int, claim] {
	return []model.Action[int, claim]{{Name: "work", Do: func(n int) (int, []model.Message[claim], bool) {
		<-time.After(time.Second / 10)
		return n + 1, nil, true
	}}}
}

// The clock is simulated.
func TestASlowEffortWarnsOnStandardError(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	original := os.Stderr
	os.Stderr = file
	defer func() { os.Stderr = original }()

	synctest.Test(t, func(t *testing.T) {
		fine := model.EachAgent("fine", func(model.ID, int) error { return nil })
		sys := model.System{Agents: []model.Node{model.Of(sluggard{})}, Properties: []model.Property{fine}}
		check(t.Context(), t, Case{System: sys, Options: explorer.Options{Effort: 1, MaxTime: 20 * time.Second}, Want: Want{NoViolation: true}}, 0)
	})
	said, err := os.ReadFile(file.Name())
	if err != nil || !strings.Contains("\n"+string(said), "\n"+t.Name()+": at this pace, an effort of 1 takes about ") {
		t.Errorf("after 20 s, standard error has %q; the error is %v", said, err)
	}
}
