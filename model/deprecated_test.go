//lint:file-ignore SA1019 the former names are what is tested

package model_test

import (
	"testing"

	"github.com/caulk-go/caulk/model"
)

func TestWithFormerNames(t *testing.T) {
	for _, a := range []model.Algorithm{{Bug: "a", BugFlags: "b"}, {Hole: "a", HoleFlags: "b"}, {Bug: "a", Hole: "x", HoleFlags: "b"}} {
		if b := a.WithFormerNames(); b.Bug != "a" || b.Hole != "a" || b.BugFlags != "b" || b.HoleFlags != "b" {
			t.Errorf("%+v becomes %+v", a, b)
		}
	}
}

// census keeps the tens of its count, and adds the size of the population when it restarts.
type census struct{}

func (census) Fresh(model.ID, []model.ID, int) (int, []model.Message[int])     { return 0, nil }
func (census) Receive(s int, _ model.Message[int]) (int, []model.Message[int]) { return s, nil }
func (census) Persist(s int) int                                               { return s / 10 * 10 }

func (census) Restart(_ model.ID, all []model.ID, _ int, s int) (int, []model.Message[int]) {
	return s + len(all), nil
}

func TestFormerWaysToRestart(t *testing.T) {
	n, all := model.Of(census{}), []model.ID{1, 2}
	o := model.Restart.Outcomes(model.Site{Node: n, Self: 1, Population: all}, model.Local{State: 15}, model.Message[any]{})
	if r := n.Restart(1, all, 0, 15); r.State != 12 || o[0].Next.State != 12 {
		t.Errorf("the states are %v and %v, not 12", r.State, o[0].Next.State)
	}
}
