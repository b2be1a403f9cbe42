package endless_test

import (
	"errors"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// The tests of package explorer cover the proof on a set, and the shortest path. These cover when the search ends.

type messages = []model.Message[int]

// client asks two servers in turn, for ever.
type client struct{}

func (client) Fresh(model.ID, []model.ID, int) (bool, messages)      { return false, nil }
func (client) Receive(s bool, _ model.Message[int]) (bool, messages) { return s, nil }

func (client) Actions() []model.Action[bool, int] {
	return []model.Action[bool, int]{{Name: "retry", Kind: model.Timer, Fair: true, Do: func(isSecond bool) (bool, messages, bool) {
		if isSecond {
			return false, messages{{To: 3}}, true
		}
		return true, messages{{To: 2}}, true
	}}}
}

// server counts the requests, up to a number.
type server struct{ most int }

func (server) Fresh(model.ID, []model.ID, int) (int, messages)       { return 0, nil }
func (s server) Receive(n int, _ model.Message[int]) (int, messages) { return min(n+1, s.most), nil }

func retrying(most int, properties ...model.Property) model.System {
	return model.System{Agents: []model.Node{model.Of(client{}), model.Of(server{most}), model.Of(server{most})}, Properties: properties}
}

func neverAt(n int) model.Property {
	return model.Always("never", func(v model.View) error {
		if model.StateOf[int](v, 2) == n {
			return errors.New("it is there")
		}
		return nil
	})
}

func reaches(n int) model.Property {
	return model.Eventually("reaches", func(v model.View) bool { return model.StateOf[int](v, 2) == n })
}

func explore(t *testing.T, sys model.System, o explorer.Options) *explorer.Report {
	t.Helper()
	longtest.Require(t)
	o.CheapLabels = true
	r, err := explorer.Explore(t.Context(), sys, o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// The search would need minutes to get there.
func TestAKnownViolationEndsTheSearchIfAnyPathWillDo(t *testing.T) {
	r := explore(t, retrying(1000, neverAt(1000)), explorer.Options{AnyPath: true})
	if r.Violation == nil || r.Effort == nil || !r.Endless {
		t.Errorf("%s, with the effort %+v", r.Verdict, r.Effort)
	}
}

func TestInvariantsAreProvedBesideLiveness(t *testing.T) {
	r := explore(t, retrying(300, neverAt(301), reaches(300)), explorer.Options{})
	if r.Verdict != explorer.Incomplete || r.Properties[0].Verdict != explorer.Holds || r.EndedBy().Name != explorer.BoundEndless {
		t.Errorf("%s, with the properties %+v and the bounds %+v", r.Verdict, r.Properties, r.Bounds)
	}
}

func TestALoopEndsTheSearch(t *testing.T) {
	if r := explore(t, retrying(3, neverAt(4), reaches(4)), explorer.Options{}); r.Violation == nil || r.Violation.LoopFrom == nil {
		t.Errorf("%s, with the properties %+v", r.Verdict, r.Properties)
	}
}
