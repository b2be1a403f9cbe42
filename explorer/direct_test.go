package explorer_test

import (
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/bench/effort/queue"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// scribe appends to a log that it also sends. It relies on the forms that caulk promises, and sends
// in the order of a map. atEnd is called when its log is full.
type scribe struct{ atEnd func() }

type scribeState struct {
	Self model.ID
	Log  []model.ID
	Seen map[model.ID]bool
}

const fullScribe = 12

func (scribe) Fresh(self model.ID, all []model.ID, _ int) (scribeState, []model.Message[[]model.ID]) {
	return scribeState{Self: self}, model.ToOthers(self, all, make([]model.ID, 0, 64))
}

func (a scribe) Receive(s scribeState, m model.Message[[]model.ID]) (_ scribeState, sent []model.Message[[]model.ID]) {
	if len(m.Body) == fullScribe {
		a.atEnd()
		return s, nil
	}
	s.Seen = maps.Clone(s.Seen)
	s.Seen[m.From] = true
	if len(m.Body) < len(s.Log) {
		return s, nil
	}
	s.Log = append(m.Body, s.Self)
	for peer := range s.Seen {
		sent = append(sent, model.Message[[]model.ID]{To: peer, Body: s.Log})
	}
	return s, sent
}

func (a scribe) system(check func(model.ID, scribeState) error) model.System {
	n := model.Of(a)
	return model.System{Name: "scribes", Agents: []model.Node{n, n, n}, Properties: []model.Property{model.EachAgent("p", check)}}
}

func endsWithItsOwn(id model.ID, s scribeState) error {
	if len(s.Log) > 0 && s.Log[len(s.Log)-1] != id {
		return errors.New("another agent has written to the array")
	}
	return nil
}

func walkDirectly(t *testing.T, sys model.System) *explorer.Report {
	return spend(t, sys, explorer.Options{}, littleWork, only(schedule.DirectWalks))
}

func TestDirectWalksGetPromisedValuesAndAreNoEvidence(t *testing.T) {
	ends := 0
	r := walkDirectly(t, scribe{func() { ends++ }}.system(endsWithItsOwn))
	if e := r.Effort; r.Verdict != explorer.Incomplete || ends == 0 || e.Spent < 1 || e.SampledMoves == 0 || r.Properties[0].Tested > r.States {
		t.Errorf("%s after %d full logs, with %+v", r.Verdict, ends, e)
	}
}

func TestThePathOfADirectWalkIsShortAndAlwaysTheSame(t *testing.T) {
	sys := scribe{func() {}}.system(func(_ model.ID, s scribeState) error {
		if len(s.Log) == fullScribe {
			return errors.New("full")
		}
		return nil
	})
	r := walkDirectly(t, sys)
	if r.Violation == nil || r.Violation.Moves > fullScribe+3 || r.Effort.FoundBy != "direct walks" {
		t.Fatalf("the violation is %+v", r.Violation)
	}
	for range 3 {
		if got, want := render(t, walkDirectly(t, sys)), render(t, r); got != want {
			t.Fatalf("the report is\n%s\nand was\n%s", got, want)
		}
	}
}

func TestADirectWalkMeetsAPanic(t *testing.T) {
	r := walkDirectly(t, scribe{func() { panic("full") }}.system(endsWithItsOwn))
	if r.Violation == nil || !strings.Contains(r.Violation.Reason, "full") {
		t.Errorf("the violation is %+v", r.Violation)
	}
}

func TestADirectWalkMeetsAHang(t *testing.T) {
	sys := scribe{func() { <-t.Context().Done() }}.system(endsWithItsOwn)
	o := explorer.Options{HandlerTime: 500 * time.Millisecond}
	_, err := explorer.ExploreWithWork(t.Context(), sys, o, littleWork, only(schedule.DirectWalks))
	if !effort.IsHang(err) || !strings.Contains(err.Error(), "Receive") {
		t.Errorf("the error is %v", err)
	}
}

func TestDirectWalksEndIfTheirProposalsFail(t *testing.T) {
	sys := scribe{func() {}}.system(endsWithItsOwn)
	sys.Properties = []model.Property{model.Always("p", func(v model.View) error {
		if strings.HasPrefix(fmt.Sprintf("%T", v), "*direct.") {
			return errors.New("only a walk sees this")
		}
		return nil
	})}
	if r := spend(t, sys, explorer.Options{}, 100*littleWork, only(schedule.DirectWalks)); r.Violation != nil || r.Effort.Spent > 0.5 {
		t.Errorf("%s after %v of the effort", r.Verdict, r.Effort.Spent)
	}
}

// diarist has large states that never repeat, so they fill the memo of the direct walks.
type diarist struct{}

func (diarist) Fresh(model.ID, []model.ID, int) ([]int, []model.Message[int]) {
	return make([]int, 300), nil
}
func (diarist) Receive(s []int, _ model.Message[int]) ([]int, []model.Message[int]) { return s, nil }

func (diarist) Actions() (all []model.Action[[]int, int]) {
	for n := range 8 {
		note := func(s []int) ([]int, []model.Message[int], bool) { return append(s, n), nil, true }
		all = append(all, model.Action[[]int, int]{Name: fmt.Sprint("note ", n), Do: note})
	}
	return all
}

// walkWithDiarist makes direct walks for long enough to fill their largest memo.
func walkWithDiarist(t *testing.T, o explorer.Options) *explorer.Report {
	anything := model.EachAgent("p", func(model.ID, []int) error { return nil })
	sys := model.System{Agents: []model.Node{model.Of(diarist{})}, Properties: []model.Property{anything}}
	return spend(t, sys, o, 40*littleWork, only(schedule.DirectWalks))
}

func TestDirectWalksGoOnWithLittleMemory(t *testing.T) {
	longtest.Require(t)
	if raceDetector {
		t.Skip("the race detector takes memory of its own")
	}
	const limit = 56e6
	if r := exploreHungry(t, "direct walks", limit); r.Effort.Spent < 1 || r.PeakMemoryBytes > limit {
		t.Errorf("the walks have spent %v of the effort, in %d bytes", r.Effort.Spent, r.PeakMemoryBytes)
	}
}

func TestDirectWalksFindTheTenMovesOfTheQueue(t *testing.T) {
	longtest.Require(t)
	sys, err := queue.Algorithm.System(model.Config{Params: map[string]int{"fix": 2}})
	if err != nil {
		t.Fatal(err)
	}
	r := spend(t, sys, explorer.Options{}, int64(effort.Unit), only(schedule.DirectWalks))
	if r.Violation == nil || r.Violation.Moves != 10 {
		t.Errorf("the violation is %+v", r.Violation)
	}
}
